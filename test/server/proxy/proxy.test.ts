import { gzipSync } from "node:zlib";
import { beforeAll, describe, expect, it } from "vitest";
import { POD, served } from "../streams/served.js";
import { program } from "./program.js";

const server = served();
const inside = program(server);
const PODS = `${POD}/web:8080/proxy`;

const HEAD =
  "Host: api.example\r\nAuthorization: Basic eA==\r\nzeta: 1\r\nAccept: */*\r\nX-FORWARDED-FOR: 1.2.3.4\r\nConnection: close\r\n";
const REST = (uri: string) =>
  `Accept: */*\r\nX-Forwarded-For: 1.2.3.4, 127.0.0.1\r\nX-Forwarded-Uri: ${uri}\r\nZeta: 1\r\n`;
const GZIP = "Accept-Encoding: gzip\r\n";

beforeAll(async () => {
  const { pipeline } = server;
  await pipeline.patch("pods/web/status", { status: { podIPs: [{ ip: "10.244.0.5" }] } });
});

describe("proxy: requests", () => {
  // as apimachinery's UpgradeAwareHandler sends them
  it.each([
    [
      "a path with escapes and dot segments",
      `GET ${PODS}/a%20b/c%2Fd/../e//f/;x=1,(y)!?q=a%20b&c=%zz+`,
      "",
      `GET /a%20b/c/e/f/;x=1,%28y%29%21?q=a%20b&c=%zz+`,
      `${REST(`${PODS}/a b/c/e/f/;x=1,(y)!/a%20b/c/e/f/;x=1,%28y%29%21`)}${GZIP}\r\n`,
    ],
    [
      "the client's Accept-Encoding",
      `GET ${PODS}/`,
      "Accept-Encoding: br\r\n",
      "GET /",
      `${REST(`${PODS}/`).replace("X-F", "Accept-Encoding: br\r\nX-F")}\r\n`,
    ],
    ["HEAD", `HEAD ${PODS}/h`, "", "HEAD /h", `${REST(`${PODS}/h`)}\r\n`],
    ["DELETE", `DELETE ${PODS}/d`, "", "DELETE /d", `${REST(`${PODS}/d`)}${GZIP}\r\n`],
    [
      "OPTIONS without identity headers",
      `OPTIONS ${PODS}/o`,
      "Impersonate-User: me\r\nImpersonate-Group: system:masters\r\nX-Remote-User: me\r\n",
      "OPTIONS /o",
      `${REST(`${PODS}/o`)}${GZIP}\r\n`,
    ],
    [
      "a POST with a body",
      `POST ${PODS}?a=1`,
      "Content-Length: 3\r\n\r\nabc",
      "POST /?a=1",
      `Content-Length: 3\r\n${REST(`${PODS}/`)}${GZIP}\r\nabc`,
    ],
    [
      "an empty POST with a User-Agent",
      `POST ${PODS}`,
      "User-Agent: u\r\nContent-Length: 0\r\n",
      "POST /",
      `User-Agent: u\r\nContent-Length: 0\r\n${REST(`${PODS}/`)}${GZIP}\r\n`,
    ],
    [
      "a chunked PATCH without hop-by-hop headers",
      `PATCH ${PODS}/`,
      "Transfer-Encoding: chunked\r\nTE: trailers\r\nConnection: keep-alive, zeta\r\nKeep-Alive: 3\r\n\r\n3\r\nabc\r\n0\r\n\r\n",
      "PATCH /",
      `Transfer-Encoding: chunked\r\n${REST(`${PODS}/`).replace("X-F", "Te: trailers\r\nX-F").replace("Zeta: 1\r\n", "")}${GZIP}\r\n3\r\nabc\r\n0\r\n\r\n`,
    ],
  ])("forwards %s as upstream does", async (_name, line, more, target, rest) => {
    const headers = more.includes("\r\n\r\n") ? more : `${more}\r\n`;
    expect(await inside.request(`${line} HTTP/1.1\r\n${HEAD}${headers}`)).toMatch(/^HTTP\/1.1 200 OK/);
    expect(inside.asked.at(-1)).toBe(`${target} HTTP/1.1\r\nHost: api.example\r\n${rest}`);
  });
});

const packed = gzipSync("packed");
const answered = async (text: string, line = `GET ${PODS}/x`, more = ""): Promise<string> => {
  inside.says(text);
  const answer = await inside.request(`${line} HTTP/1.1\r\nHost: api.example\r\n${more}Connection: close\r\n\r\n`);
  return answer.replace(/^audit-id:.*\r\n|^date:.*\r\n/gim, "");
};

describe("proxy: responses", () => {
  it("merges the headers of the backend and the API server", async () => {
    const answer = await answered(
      "HTTP/1.1 203 Odd\r\nx-b: 2\r\nX-Multi: a\r\nX-Multi: b\r\nCache-Control: max-age=3\r\nKeep-Alive: 1\r\nAccess-Control-Allow-Origin: *\r\nContent-Length: 2\r\n\r\nok",
    );
    const [head = "", body] = answer.split("\r\n\r\n");
    expect(head.toLowerCase().split("\r\n").sort()).toEqual(
      [
        "http/1.1 203 non-authoritative information",
        "cache-control: no-cache, private",
        "cache-control: max-age=3",
        "content-length: 2",
        "x-b: 2",
        "x-multi: a",
        "x-multi: b",
      ].sort(),
    );
    expect(body).toBe("ok");
  });

  it.each([
    ["decompresses gzip that the client did not ask for", "", "packed", false],
    ["passes gzip through if the client accepts it", "Accept-Encoding: gzip\r\n", packed.toString("latin1"), true],
  ])("%s", async (_, more, body, isPacked) => {
    const text = `HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: ${packed.length}\r\n\r\n${packed.toString("latin1")}`;
    const answer = await answered(text, undefined, more);
    expect(answer).toContain(body);
    expect(/content-encoding: gzip/i.test(answer)).toBe(isPacked);
  });

  it.each([
    ["/login?a=1", `${PODS}/login?a=1`],
    ["http://10.244.0.5:8080/a/", `${PODS}/a/`],
    ["http://api.example/a", `http://api.example${PODS}/a`],
    ["https://example.com/a", "https://example.com/a"],
    ["next", "next"],
  ])("maps Location: %s to %s", async (given, location) => {
    const answer = await answered(`HTTP/1.1 302 Found\r\nLocation: ${given}\r\nContent-Length: 0\r\n\r\n`);
    expect(/^location: (.*)$/im.exec(answer)?.[1]?.trim()).toBe(location);
  });

  it("rewrites the links of a page", async () => {
    const page = '<!-- <a href=/x> --><A HREF=/a>b</A><img src="b.png"><script>"<a href=/c>"</script>';
    expect(
      await answered(
        `HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\nContent-Length: ${page.length}\r\n\r\n${page}`,
      ),
    ).toContain(`<!-- <a href=/x> --><a href="${PODS}/a">b</A><img src="b.png"><script>"<a href=/c>"</script>`);
  });

  it("redirects to add a missing trailing slash", async () => {
    expect(await answered("", `GET ${PODS}?a=1`)).toMatch(
      /^HTTP\/1.1 301 [\s\S]*location: \/api\/v1\/namespaces\/default\/pods\/web:8080\/proxy\/\?a=1\r\n/i,
    );
  });
});

describe("proxy: errors", () => {
  const unreachable = (why: string): string => `error trying to reach service: ${why}`;
  it.each([
    ["web:80", 503, unreachable("dial tcp 10.244.0.5:80: connect: connection refused")],
    ["web", 503, unreachable("dial tcp 10.244.0.5:80: connect: connection refused")],
    ["https:web:", 503, unreachable("dial tcp 10.244.0.5:443: connect: connection refused")],
    ["web:81", 503, unreachable("dial tcp 10.244.0.5:81: connect: no route to host")],
    ["web:99999", 503, unreachable("dial tcp: address 99999: invalid port")],
    ["new", 400, "address not allowed"],
    ["none", 404, 'pods "none" not found'],
    ["a:b:c:d", 400, 'invalid pod request "a:b:c:d"'],
    ["ftp:web:1", 400, 'invalid pod request "ftp:web:1"'],
  ])("answers a request for pod %s with %i", async (name, code, message) => {
    const { body } = await server.get(`${POD}/${name}/proxy/`);
    expect([body.code, body.message]).toEqual([code, message]);
  });

  it.each([
    ["nothing", "", "EOF"],
    [
      "a non-HTTP response",
      "hello\r\n\r\n",
      'net/http: HTTP/1.x transport connection broken: malformed HTTP response "hello"',
    ],
    [
      "a malformed status line",
      "-ERR unknown command\r\n",
      'net/http: HTTP/1.x transport connection broken: malformed HTTP status code "unknown"',
    ],
  ])("reports a backend that sends %s", async (_name, text, why) => {
    expect(await answered(text)).toContain(JSON.stringify(unreachable(why)));
  });

  it("ends or aborts the response when the backend does", async () => {
    const answer = await answered("HTTP/1.1 200 OK\r\nTransfer-Encoding: identity\r\n\r\nall of it");
    expect(answer).toMatch(/all of it/);
    inside.says("HTTP/1.1 200 OK\r\nX-Wanted: content\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\nzz");
    expect(await inside.request(`GET ${PODS}/x HTTP/1.1\r\nHost: a\r\n\r\n`)).not.toContain("\r\n0\r\n");
  });
});
