import https from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { PassThrough } from "node:stream";
import tls, { type TLSSocket } from "node:tls";
import { describe, expect, it } from "vitest";
import { generateCertificates } from "../../../server/auth/ca.js";
import { handleClientError, keepParsing } from "../../../server/transport/connection.js";
import { CORE_DEFAULT, configMap, MERGE, useTestServer } from "../http/support.js";

const server = useTestServer();
const { request, create } = server;

/** A TLS connection for pipelined requests. `answers` reads the status codes of the given number of responses. */
function connect(port: number, ca?: string) {
  const socket = tls.connect({ port, host: "127.0.0.1", ca, rejectUnauthorized: ca !== undefined });
  return { socket: socket.pause(), answers: (count: number) => read(socket, count) };
}

function read(socket: TLSSocket, count: number): Promise<number[]> {
  return new Promise((resolve, reject) => {
    const codes: number[] = [];
    let head = "";
    let body = 0;
    const take = (chunk: Buffer): void => {
      if (body > 0) {
        const rest = chunk.subarray(body);
        body = Math.max(0, body - chunk.length);
        if (rest.length) take(rest);
        else if (codes.length === count && body === 0) resolve(codes);
        return;
      }
      head += chunk.toString("latin1");
      const end = head.indexOf("\r\n\r\n");
      if (end < 0) return;
      codes.push(Number(head.slice(9, 12)));
      const rest = Buffer.from(head.slice(end + 4), "latin1");
      body = Number(/^content-length: (\d+)/im.exec(head)?.[1] ?? 0);
      head = "";
      if (rest.length) take(rest);
      else if (codes.length === count && body === 0) resolve(codes);
    };
    socket.on("data", take).on("error", reject);
    socket.on("close", () =>
      codes.length === count
        ? resolve(codes)
        : reject(new Error(`the connection ended after ${codes.length} of ${count} answers: ${codes.slice(-3)}`)),
    );
    socket.resume();
  });
}

describe("HTTP connections", () => {
  it("serves a pipelined request that spans TLS records while a large response is being sent", async () => {
    await create(`${CORE_DEFAULT}/configmaps`, configMap("long", { text: "x".repeat(1_000_000) }));
    const { port } = new URL(server.cluster.url);
    const { socket, answers } = connect(Number(port), server.cluster.ca);
    const head = `HTTP/1.1\r\nHost: test\r\nAuthorization: Bearer ${server.cluster.token}\r\n`;
    // more than the buffers between the two hold, so that the last request comes while the server waits for the client
    // to read
    for (let i = 0; i < 20; i++) socket.write(`GET ${CORE_DEFAULT}/configmaps/long ${head}\r\n`);
    const patch = JSON.stringify({ data: { more: "y".repeat(40_000) } });
    socket.write(
      `PATCH ${CORE_DEFAULT}/configmaps/long ${head}Content-Type: ${MERGE}\r\nContent-Length: ${patch.length}\r\n\r\n${patch}`,
    );
    expect(await answers(21)).toEqual(Array.from({ length: 21 }, () => 200));
    socket.destroy();
  });

  it("upgrades a pipelined request only after the earlier responses", async () => {
    const { port } = new URL(server.cluster.url);
    const { socket, answers } = connect(Number(port), server.cluster.ca);
    const head = `HTTP/1.1\r\nHost: test\r\nAuthorization: Bearer ${server.cluster.token}\r\n`;
    const upgrade =
      "Connection: Upgrade\r\nUpgrade: websocket\r\nOrigin: http://test\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
    socket.write(
      `GET /version ${head}\r\nGET /version ${head}\r\nGET ${CORE_DEFAULT}/events?watch=1 ${head}${upgrade}\r\n`,
    );
    expect(await answers(3)).toEqual([200, 200, 101]);
    socket.destroy();
  });

  it("stops reading from a client that does not read its responses", async () => {
    const { server: tlsPair } = await generateCertificates([], ["127.0.0.1"], Date.now());
    const answer = Buffer.alloc(1_000_000);
    const bare = https.createServer(tlsPair, (_request, response) => response.end(answer));
    keepParsing(bare);
    const paused = new Promise<void>((resolve) =>
      bare.on("secureConnection", (socket: TLSSocket) => socket.on("pause", resolve)),
    );
    await new Promise<void>((resolve) => bare.listen(0, "127.0.0.1", resolve));
    const { socket, answers } = connect((bare.address() as AddressInfo).port);
    for (let i = 0; i < 40; i++) socket.write("GET / HTTP/1.1\r\nHost: test\r\n\r\n");
    await paused;
    expect(await answers(40)).toHaveLength(40);
    socket.destroy();
    bare.close();
  });

  it("accepts headers of up to 1 MiB and returns 431 for larger ones", async () => {
    const names = Array.from({ length: 40_000 }, (_, i) => `name-${i}`).join(",");
    const { code, body } = await request("get", `${CORE_DEFAULT}/configmaps?labelSelector=app%20in%20(${names})`);
    expect([code, body.kind, body.items]).toEqual([200, "ConfigMapList", []]);
    expect((await request("get", `/${"a".repeat(1_000_000)}`)).code).toBe(404);
    const { socket, answers } = connect(Number(new URL(server.cluster.url).port), server.cluster.ca);
    socket.write(`GET /${"a".repeat(3_000_000)} HTTP/1.1\r\nHost: test\r\n\r\n`);
    expect(await answers(1)).toEqual([431]);
    socket.destroy();
  });
});

describe("handleClientError", () => {
  it("closes idle connections silently and answers malformed requests with 400", () => {
    const heard = (code: string): unknown[] => {
      const socket = new PassThrough();
      handleClientError(Object.assign(new Error(code), { code }), socket as unknown as Socket);
      return [socket.destroyed, String(socket.read() ?? "").split("\r\n")[0]];
    };
    expect(heard("ERR_HTTP_REQUEST_TIMEOUT")).toEqual([true, ""]);
    expect(heard("HPE_INVALID_METHOD")).toEqual([false, "HTTP/1.1 400 Bad Request"]);
  });
});
