import type { ServerResponse } from "node:http";
import { createSecureServer } from "node:http2";
import { createServer as createSafeServer, type ServerOptions } from "node:https";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SUBJECT_ALT_NAME_OID, writeAlternativeNames } from "../../../api/kinds/certificates/names.js";
import { type Certificates, generateCertificates } from "../../../server/auth/ca.js";
import type { KeyAndCert } from "../../../server/auth/certificate.js";
import { createWebhookClient } from "../../../server/webhooks/client.js";
import { WebhookConfigError } from "../../../server/webhooks/errors.js";
import { issueCa, issueCertificate } from "../../support/pki.js";

const YEAR = 365 * 24 * 3600_000;
const base64 = (...pems: string[]): string => Buffer.from(pems.join("\n")).toString("base64");
const broken = (why: string): string =>
  `unexpected error when reading response body. Please retry. Original error: ${why}`;
const untrusted = (why: string): string => `Post "URL": tls: failed to verify certificate: x509: ${why}`;

/** A self-signed certificate, with or without the SAN 127.0.0.1. */
function selfSigned(name: string, isNamed: boolean): KeyAndCert {
  const names = writeAlternativeNames({
    dns: [],
    email: [],
    uri: [],
    ip: isNamed ? [Buffer.from([127, 0, 0, 1])] : [],
  });
  return issueCertificate(name, {
    from: Date.now() - YEAR,
    until: Date.now() + YEAR,
    purposes: [],
    extensions: names ? [{ type: SUBJECT_ALT_NAME_OID, value: names }] : [],
  });
}

describe("webhook client with a misbehaving server", () => {
  const client = createWebhookClient((_, __, port) => ({ host: "127.0.0.1", port }));
  const servers: Server[] = [];
  const asked: (string | undefined)[] = [];
  let good: Certificates;
  let other: Certificates;
  let port: number;

  /** How the main server answers, by the first part of the path. */
  const handlers: Record<string, (response: ServerResponse) => unknown> = {
    loop: (response) => response.writeHead(307, { location: "/loop" }).end(),
    away: (response) => response.writeHead(307, { location: "ftp://example.com/x" }).end(),
    nowhere: (response) => response.writeHead(307, { location: "https://127.0.0.1:1/x" }).end(),
    lost: (response) => response.writeHead(307, { location: "https://a:b/" }).end(),
    oversized: (response) => writeLargeBody(response.writeHead(200), Buffer.from(`{"a":"${"x".repeat(1024 * 1024)}"}`)),
    words: (response) => writeLargeBody(response, Buffer.alloc(1024 * 1024, "x")),
    blank: (response) => writeLargeBody(response, Buffer.alloc(1024 * 1024, " "), "yes"),
    refusal: (response) =>
      writeLargeBody(response.writeHead(500, { "content-type": "text/plain" }), Buffer.alloc(1024 * 1024, "no ")),
    packed: (response) => response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync("unpacked")),
    bomb: (response) =>
      response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(`{"a":"${"x".repeat(50 * 1024 * 1024)}"}`)),
    unpacked: (response) => response.writeHead(200, { "content-encoding": "gzip" }).end("plain text"),
    cut: (response) =>
      response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync("unpacked").subarray(0, 20)),
    nothing: (response) => response.writeHead(200, { "content-encoding": "gzip" }).end(),
    head: (response) => response.writeHead(200, { "x-oversized": "x".repeat(1024 * 1024) }).end("yes"),
    marked: (response) => response.end("\ufeffyes"),
  };
  /** Writes 30 MB, respecting backpressure. */
  function writeLargeBody(response: ServerResponse, part: Buffer, last = ""): void {
    let left = (30 * 1024 * 1024) / part.length;
    const go = (): void => {
      while (left-- > 0) if (!response.write(part)) return void response.once("drain", go);
      response.end(last);
    };
    go();
  }

  async function listen(server: Server): Promise<number> {
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return (server.address() as AddressInfo).port;
  }
  const listenTls = ({ key, cert }: KeyAndCert, more: ServerOptions = {}): Promise<number> =>
    listen(
      createSafeServer({ key, cert, ...more }, ({ url = "" }, response) => {
        asked.push(url);
        const handler = handlers[url.split(/[/?]/)[1] as string];
        if (handler) handler(response);
        else response.end("yes");
      }),
    );
  const raw = (answer: (socket: Socket) => unknown): Promise<number> =>
    listen(createServer((socket) => void answer(socket.on("error", () => {}))));

  const callWebhook = async (path: string, to = port, caBundle = base64(good.ca.cert)): Promise<string> => {
    const url = `https://127.0.0.1:${to}/${path}`;
    const message = await client.post({ url, caBundle }, "{}", 20).catch((error: Error) => error.message);
    return message.replace(`${url}?timeout=20s`, "URL").replace(/\d{4}-[-\d]+T[\d:]+Z/g, "TIME");
  };

  beforeAll(async () => {
    good = await generateCertificates(["localhost"], ["127.0.0.1"], Date.now());
    other = await generateCertificates(["example.com"], ["10.0.0.1"], Date.now());
    port = await listenTls(good.server);
  });
  afterAll(async () => {
    client.close();
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  });

  it.each([
    ["stops a redirect loop", "loop", 'Post "/loop": stopped after 10 redirects'],
    ["rejects a redirect to ftp", "away", 'Post "ftp://example.com/x": unsupported protocol scheme "ftp"'],
    [
      "reports a redirect to a closed port",
      "nowhere",
      'Post "https://127.0.0.1:1/x": dial tcp 127.0.0.1:1: connect: connection refused',
    ],
    [
      "rejects an invalid Location",
      "lost",
      'Post "URL": failed to parse Location header "https://a:b/": parse "https://a:b/": invalid URL',
    ],
    ["rejects an oversized JSON body", "oversized", broken("more than 4718592 bytes")],
    ["truncates a huge non-JSON body", "words", "x".repeat(16 * 1024)],
    ["skips leading whitespace of any length", "blank", "yes"],
    [
      "truncates a huge error body",
      "refusal",
      `an error on the server ("${"no ".repeat(683).slice(0, 2048).trim()}") has prevented the request from succeeding`,
    ],
    ["decompresses gzip", "packed", "unpacked"],
    ["limits the decompressed size", "bomb", broken("more than 4718592 bytes")],
    ["rejects invalid gzip", "unpacked", broken("gzip: invalid header")],
    ["rejects truncated gzip", "cut", broken("unexpected EOF")],
    [
      "rejects an empty gzip body",
      "nothing",
      "0-length response with status code: 200 and content type: application/json",
    ],
    [
      "rejects oversized headers",
      "head",
      'Post "URL": net/http: HTTP/1.x transport connection broken: net/http: server response headers exceeded 1048576 bytes; aborted',
    ],
    ["strips a byte order mark", "marked", "yes"],
  ])("%s", async (_name, path, expected) => {
    asked.length = 0;
    expect(await callWebhook(path)).toBe(expected);
    expect(asked).toHaveLength(path === "loop" ? 10 : 1);
  });

  it.each([
    ["", "/"],
    ["/a//b/", "/a/b"],
    ["/a/../b/./c", "/b/c"],
    ["/%61%2fb c!é", "/a/b%20c%21%C3%A9"],
  ])("normalizes the path '%s' to '%s'", async (path, expected) => {
    asked.length = 0;
    await client.post({ url: `https://127.0.0.1:${port}${path}`, caBundle: base64(good.ca.cert) }, "{}", 5);
    expect(asked).toEqual([`${expected}?timeout=5s`]);
  });

  it("reports certificate errors with Go's precedence and messages", async () => {
    const old = await generateCertificates([], ["10.0.0.1"], Date.now() - 11 * YEAR);
    const young = await generateCertificates([], ["127.0.0.1"], Date.now() + YEAR);
    const [selfSignedCert, unnamed] = [selfSigned("CN=hook", true), selfSigned("CN=127.0.0.1", false)];
    const selfSignedPort = await listenTls(selfSignedCert);
    const expected = `"x509: ECDSA verification failure" while trying to verify candidate authority certificate "mockube-ca"`;
    expect([
      await callWebhook("", await listenTls(old.server), base64(old.ca.cert)),
      await callWebhook("", await listenTls(young.server), base64(young.ca.cert)),
      await callWebhook("", await listenTls(other.server), base64(other.ca.cert)),
      await callWebhook("", await listenTls(unnamed), base64(unnamed.cert)),
      await callWebhook("", selfSignedPort, ""),
      await callWebhook("", port, base64(other.ca.cert)),
    ]).toEqual([
      untrusted("certificate has expired or is not yet valid: current time TIME is after TIME"),
      untrusted("certificate has expired or is not yet valid: current time TIME is before TIME"),
      untrusted("certificate is valid for 10.0.0.1, not 127.0.0.1"),
      untrusted("certificate relies on legacy Common Name field, use SANs instead"),
      untrusted("certificate signed by unknown authority"),
      untrusted(`certificate signed by unknown authority (possibly because of ${expected})`),
    ]);
    // a bundle may hold the certificate itself, and others
    expect([
      await callWebhook("", selfSignedPort, base64(selfSignedCert.cert)),
      await callWebhook("", port, base64(good.server.cert)),
    ]).toEqual(["yes", "yes"]);
    expect(await callWebhook("", port, base64("some words", other.ca.cert, good.ca.cert))).toBe("yes");
  });

  it("accepts a certificate with the same subject as its CA, as Knative issues", async () => {
    const [ca, stranger] = [issueCa("CN=hook"), issueCa("CN=hook")];
    // subjectAltName with the address 127.0.0.1
    const extensions = [{ type: "2.5.29.17", value: Buffer.from("300687047f000001", "hex") }];
    const [server, ofClient] = await Promise.all(
      ["server", "client"].map((purpose) =>
        listenTls(issueCertificate("CN=hook", { purposes: [purpose], extensions }, ca)),
      ),
    );
    expect(await callWebhook("", server, base64(ca.cert))).toBe("yes");
    expect(await callWebhook("", server, base64(stranger.cert))).toContain("certificate signed by unknown authority");
    expect(await callWebhook("", ofClient, base64(ca.cert))).toContain("incompatible key usage");
  });

  it("rejects a caBundle without certificates", async () => {
    const failure = await client
      .post({ url: "https://127.0.0.1:1", caBundle: base64("no PEM") }, "{}", 1)
      .catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(WebhookConfigError);
    expect((failure as Error).message).toBe("unable to load root certificates: unable to parse bytes as PEM block");
  });

  it("reports failed TLS handshakes with Go's messages", async () => {
    const wantsMore = { requestCert: true, rejectUnauthorized: true, ca: good.ca.cert };
    expect([
      await callWebhook("", await raw((socket) => socket.resume().end())),
      await callWebhook(
        "",
        await raw((socket) => socket.on("data", () => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"))),
      ),
      (await callWebhook("", await raw((socket) => socket.on("data", () => socket.resetAndDestroy())))).replace(
        /:\d+/g,
        ":PORT",
      ),
      await callWebhook("", await listenTls(good.server, wantsMore)),
    ]).toEqual([
      'Post "URL": EOF',
      'Post "URL": http: server gave HTTP response to HTTPS client',
      'Post "URL": read tcp 127.0.0.1:PORT->127.0.0.1:PORT: read: connection reset by peer',
      'Post "URL": remote error: tls: certificate required',
    ]);
  });

  it("falls back to HTTP/2 only for webhooks on loopback", async () => {
    const { key, cert } = generateCertificates(["hook.default.svc"], ["127.0.0.1"], Date.now()).server;
    const modern = createSecureServer({ key, cert, allowHTTP1: false }, (request, response) => {
      if (request.url.startsWith("/wait")) response.write("{");
      else if (!request.url.startsWith("/hang")) response.end(`${request.method} ${request.url}`);
    });
    const at = await listen(modern.on("sessionError", () => {}));
    const service = { namespace: "default", name: "hook", port: at };
    const post = (to: object, seconds: number) =>
      client.post({ caBundle: base64(cert), ...to }, "{}", seconds).catch((error: Error) => error.message);
    expect([
      await post({ url: `https://127.0.0.1:${at}/a` }, 20),
      await post({ url: `https://127.0.0.1:${at}/hang` }, 0.3),
      await post({ service }, 20),
    ]).toEqual([
      "POST /a?timeout=20s",
      `Post "https://127.0.0.1:${at}/hang?timeout=1s": context deadline exceeded`,
      `Post "https://hook.default.svc:${at}/?timeout=20s": remote error: tls: no application protocol`,
    ]);
    // the deadline must pass after the response headers, which take longer on a busy machine
    let seconds = 0.15;
    await expect
      .poll(() => {
        seconds *= 2;
        return post({ url: `https://127.0.0.1:${at}/wait` }, seconds);
      })
      .toBe(broken("context deadline exceeded"));
  });
});
