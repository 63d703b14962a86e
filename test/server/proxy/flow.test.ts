import { request } from "node:http";
import { Duplex } from "node:stream";
import { beforeAll, describe, expect, it } from "vitest";
import { POD, served } from "../streams/served.js";
import { program } from "./program.js";

const server = served();
const inside = program(server);
const WEB = `${POD}/web:8080/proxy`;

beforeAll(async () => {
  const { pipeline } = server;
  await pipeline.patch("pods/web/status", { status: { podIPs: [{ ip: "10.244.0.5" }] } });
});

describe("proxy: upgrades", () => {
  const UPGRADE = "Host: a\r\nConnection: keep-alive, Upgrade\r\nUpgrade: chat\r\n\r\n";

  it("tunnels the connection when the backend switches protocols", async () => {
    inside.says("HTTP/1.1 101 Switching Protocols\r\nUpgrade: chat\r\nConnection: Upgrade\r\nx-odd: 1\r\n\r\nhello");
    const answer = await inside.request(`GET ${WEB}/talk?a=1 HTTP/1.1\r\n${UPGRADE}`, /hello$/);
    expect(answer).toBe(
      "HTTP/1.1 101 Switching Protocols\r\nUpgrade: chat\r\nConnection: Upgrade\r\nx-odd: 1\r\n\r\nhello",
    );
    // the query is dropped, as upstream does
    expect(inside.asked.at(-1)).toBe(
      "GET /talk HTTP/1.1\r\nHost: a\r\nUser-Agent: Go-http-client/1.1\r\nConnection: keep-alive, Upgrade\r\nUpgrade: chat\r\nX-Forwarded-For: 127.0.0.1\r\n\r\n",
    );
  });

  it.each([
    [
      "passes on an error response",
      "HTTP/1.1 418 Teapot\r\nContent-Length: 2\r\n\r\nno",
      /^HTTP\/1.1 418 Teapot\r\n[\s\S]*\r\n\r\nno$/,
    ],
    [
      "returns 500 if the backend answers an upgrade with 200",
      "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
      /^HTTP\/1.1 500 [\s\S]*"invalid upgrade response: status code 200"/,
    ],
  ])("%s", async (_, answer, expected) => {
    inside.says(answer);
    expect(await inside.request(`GET ${WEB}/ HTTP/1.1\r\n${UPGRADE}`)).toMatch(expected);
  });

  it("reports a refused connection as 'error dialing backend'", async () => {
    const answer = await inside.request(`GET ${POD}/web:1/proxy/ HTTP/1.1\r\n${UPGRADE}`);
    expect(answer).toContain(
      '"message":"error dialing backend: dial tcp 10.244.0.5:1: connect: connection refused","code":500',
    );
  });
});

describe("proxy: large bodies", () => {
  const BLOCK = Buffer.alloc(64 * 1024, "x");

  it("forwards a body above the API server's size limit", async () => {
    inside.says("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
    const body = "y".repeat(5 * 1024 * 1024);
    expect(
      await inside.request(
        `POST ${WEB}/ HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
      ),
    ).toMatch(/ok$/);
    expect(inside.asked.at(-1)?.endsWith(body)).toBe(true);
  });

  it("applies backpressure to the backend when the client stops reading", async () => {
    let createdCount = 0;
    const endless: Duplex = new Duplex({
      read() {
        createdCount += BLOCK.length;
        endless.push(createdCount === BLOCK.length ? "HTTP/1.1 200 OK\r\n\r\n" : BLOCK);
      },
      write: (_bytes, _encoding, done) => done(),
    });
    const { connect } = server.pods;
    server.pods.connect = async () => endless;
    const gone = new Promise((resolve) => endless.on("close", resolve));
    await new Promise<void>((resolve) => {
      const asked = request(`${server.url}${WEB}/`, (answer) => {
        answer.pause();
        // a stalled client does not block others
        void server.get(`${POD}/web`).then(({ code }) => {
          expect(code).toBe(200);
          asked.destroy();
          resolve();
        });
      });
      asked.on("error", () => {});
      asked.end();
    });
    await gone;
    expect(createdCount).toBeLessThan(64 * 1024 * 1024);
    server.pods.connect = connect;
  });
});
