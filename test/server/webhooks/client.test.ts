import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseServiceOverrides } from "../../../cluster/options/service-overrides.js";
import { generateCertificates } from "../../../server/auth/ca.js";
import type { WebhookAddress } from "../../../server/webhooks/address.js";
import { createWebhookClient } from "../../../server/webhooks/client.js";
import { SimulatedServiceError } from "../../../server/webhooks/errors.js";
import { formatGoNetworkError } from "../../../server/webhooks/go-errors.js";
import { verifyHostname } from "../../../server/webhooks/hostname.js";
import { SERVED_AT_ANNOTATION } from "../../../server/webhooks/programs.js";
import { createServiceResolver, type ServiceRouting } from "../../../server/webhooks/services.js";
import { httpProxy } from "../../support/proxy.js";
import { waitFor } from "../../support/wait-for.js";
import { startWebhook, type Webhook, type WebhookHandler } from "../../support/webhook.js";
import { createPipeline } from "../pipeline/test-pipeline.js";

const BROKEN = "net/http: HTTP/1.x transport connection broken: ";

describe("webhook client", () => {
  const client = createWebhookClient((namespace, name) => {
    if (name === "none") throw new Error('service "none" not found');
    return { host: "127.0.0.1", port: namespace === "own" ? hook.port : 1 };
  });
  let hook: Webhook;
  let answer: WebhookHandler = () => ({});
  beforeAll(async () => {
    const certificates = await generateCertificates(["localhost", "hook.own.svc"], ["127.0.0.1"], Date.now());
    hook = await startWebhook((body, request, response) => answer(body, request, response), 0, certificates);
  });
  afterAll(async () => {
    client.close();
    await hook.stop();
  });

  const post = (to: Partial<WebhookAddress> = {}, seconds = 30): Promise<string> =>
    client
      .post({ url: `https://127.0.0.1:${hook.port}/x`, caBundle: hook.caBundle, ...to }, '{"a":1}', seconds)
      .catch((error: Error) => error.message);
  const plain = (text: string): string => text.replaceAll(String(hook.port), "PORT");

  it("sends upstream's headers and timeout parameter, and reuses the connection", async () => {
    const seen: unknown[] = [];
    answer = (body, { method, url, headers, socket }) => {
      seen.push([method, url, headers.accept, headers["content-type"], headers["user-agent"], body, socket.remotePort]);
      return "yes";
    };
    expect([await post(), await post({ url: `https://localhost:${hook.port}` }, 7), await post()]).toEqual([
      "yes",
      "yes",
      "yes",
    ]);
    const asked = (path: string, port: unknown) => [
      "POST",
      path,
      "application/json, */*",
      "application/json",
      "kube-apiserver-admission",
      { a: 1 },
      port,
    ];
    const ports = seen.map((request) => (request as unknown[]).at(-1));
    expect(seen).toEqual([
      asked("/x?timeout=30s", ports[0]),
      asked("/?timeout=7s", ports[1]),
      asked("/x?timeout=30s", ports[0]),
    ]);
  });

  it.each<[string, Partial<WebhookAddress>, string]>([
    [
      "verifies the certificate against the Service's DNS name",
      { service: { namespace: "own", name: "hook", path: "/p" } },
      "yes",
    ],
    [
      "rejects a certificate for another name",
      { service: { namespace: "own", name: "other" } },
      'Post "https://other.own.svc:443/?timeout=30s": tls: failed to verify certificate: x509: certificate is valid for localhost, hook.own.svc, not other.own.svc',
    ],
    [
      "reports a missing Service",
      { service: { namespace: "a", name: "none", port: 8443 } },
      'Post "https://none.a.svc:8443/?timeout=30s": service "none" not found',
    ],
    [
      "reports a refused connection",
      { service: { namespace: "a", name: "b" } },
      'Post "https://b.a.svc:443/?timeout=30s": dial tcp 127.0.0.1:1: connect: connection refused',
    ],
    [
      "rejects a certificate from an unknown CA",
      { caBundle: undefined },
      'Post "https://127.0.0.1:PORT/x?timeout=30s": tls: failed to verify certificate: x509: certificate signed by unknown authority',
    ],
  ])("%s", async (_, to, expected) => {
    answer = () => "yes";
    expect(plain(await post(to.service ? { url: undefined, ...to } : to))).toBe(expected);
  });

  const status = (code: number, body = "", headers: Record<string, string> = {}): WebhookHandler => {
    return (_, __, response) => void response.writeHead(code, headers).end(body);
  };
  const failed = (message: string): string =>
    JSON.stringify({ kind: "Status", apiVersion: "v1", status: "Failure", message });
  it.each<[string, WebhookHandler, string]>([
    [
      "500",
      status(500, "went wrong\n"),
      'an error on the server ("went wrong") has prevented the request from succeeding',
    ],
    [
      "500 with a JSON body",
      status(500, "{}", { "content-type": "application/json" }),
      'an error on the server ("unknown") has prevented the request from succeeding',
    ],
    ["404", status(404, "x"), "the server could not find the requested resource"],
    ["403", status(403, "not you"), "not you"],
    ["418", status(418), "the server responded with the status code 418 but did not return more information"],
    ["a Status", status(409, failed("taken"), { "content-type": "application/json" }), "taken"],
    ["an empty body", status(200), "0-length response with status code: 200 and content type: application/json"],
    [
      "a closed connection",
      (_, { socket }) => void socket.destroy(),
      'Post "https://127.0.0.1:PORT/x?timeout=30s": EOF',
    ],
    [
      "a truncated body",
      (_, { socket }, response) =>
        void response.writeHead(200, { "content-length": 9 }).write("{", () => socket.destroy()),
      "unexpected error when reading response body. Please retry. Original error: unexpected EOF",
    ],
  ])("reports upstream's error for %s", async (_, how, expected) => {
    answer = how;
    expect(plain(await post())).toBe(expected);
  });

  it("reconnects after an idle connection was closed", async () => {
    answer = () => "yes";
    const got: string[] = [];
    for (let i = 0; i < 5; i++) {
      got.push(await post());
      hook.server.closeIdleConnections();
    }
    expect(got).toEqual(Array(5).fill("yes"));
  });

  it("times out while waiting for the headers or the body", async () => {
    // on a busy machine, these timeouts can expire before the server has seen the request
    await waitFor(async () => {
      answer = () => undefined;
      expect(plain(await post({}, 0.05))).toBe('Post "https://127.0.0.1:PORT/x?timeout=1s": context deadline exceeded');
      answer = (_, __, response) => void response.writeHead(200).write("{");
      expect(await post({}, 0.2)).toBe(
        "unexpected error when reading response body. Please retry. Original error: context deadline exceeded",
      );
    });
  });

  it("honours Retry-After and follows redirects", async () => {
    const ways: unknown[] = [];
    answer = (body, { url = "", method }, response) => {
      ways.push([method, url, body]);
      const [code, headers] =
        ways.length === 1
          ? [503, { "retry-after": "0" }]
          : ways.length === 2
            ? [307, { location: "/b" }]
            : [302, { location: "/c" }];
      return url === "/c" ? "there" : void response.writeHead(code as number, headers as Record<string, string>).end();
    };
    expect(await post()).toBe("there");
    expect(ways).toEqual([
      ["POST", "/x?timeout=30s", { a: 1 }],
      ["POST", "/x?timeout=30s", { a: 1 }],
      ["POST", "/b", { a: 1 }],
      ["GET", "/c", undefined],
    ]);
  });

  it("reports a plain HTTP response to an HTTPS request", async () => {
    const server = createServer((socket) =>
      socket.on("error", () => {}).on("data", () => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n")),
    );
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    expect(await post({ url: `https://127.0.0.1:${port}/` })).toBe(
      `Post "https://127.0.0.1:${port}/?timeout=30s": http: server gave HTTP response to HTTPS client`,
    );
    await new Promise((resolve) => server.close(resolve));
  });

  it.each([
    [
      "ECONNREFUSED",
      { code: "ECONNREFUSED", syscall: "connect", address: "::1", port: 9 },
      "dial tcp [::1]:9: connect: connection refused",
    ],
    [
      "EHOSTUNREACH",
      { errors: [{ code: "EHOSTUNREACH", syscall: "connect", address: "10.0.0.1", port: 9 }] },
      "dial tcp 10.0.0.1:9: connect: no route to host",
    ],
    ["ENOTFOUND", { code: "ENOTFOUND", syscall: "getaddrinfo" }, "dial tcp: lookup hook: no such host"],
    [
      "ECONNRESET",
      { code: "ECONNRESET", syscall: "read" },
      "read tcp 10.0.0.1:5->10.0.0.2:9: read: connection reset by peer",
    ],
    [
      "a non-HTTP response",
      { code: "HPE_INVALID_CONSTANT", rawPacket: Buffer.from("SSH-2.0\r\n") },
      `${BROKEN}malformed HTTP response "SSH-2.0"`,
    ],
    [
      "a malformed status code",
      { code: "HPE_INVALID_CONSTANT", rawPacket: Buffer.from("220 mail ready\r\n") },
      `${BROKEN}malformed HTTP status code "mail"`,
    ],
    [
      "a malformed HTTP version",
      { code: "HPE_INVALID_VERSION", rawPacket: Buffer.from("HTTP/3.x 200 OK\r\n\r\n") },
      `${BROKEN}malformed HTTP version "HTTP/3.x"`,
    ],
    [
      "a malformed header",
      { code: "HPE_INVALID_HEADER_TOKEN", rawPacket: Buffer.from("HTTP/1.1 200 OK\r\nno colon\r\n\r\n") },
      `${BROKEN}malformed MIME header: missing colon: "no colon"`,
    ],
  ])("translates %s to Go's message", (_name, error, expected) => {
    expect(formatGoNetworkError(Object.assign(new Error("?"), error), "hook", "10.0.0.1:5->10.0.0.2:9")).toBe(expected);
  });

  it.each([
    ["a.example.com", "DNS:a.example.com", undefined],
    ["A.example.com.", "DNS:*.example.com", undefined],
    ["a.b.example.com", "DNS:*.example.com", "x509: certificate is valid for *.example.com, not a.b.example.com"],
    ["hook", "", "x509: certificate relies on legacy Common Name field, use SANs instead"],
    ["a", "", "x509: certificate is not valid for any names, but wanted to match a"],
    ["::1", "IP Address:0:0:0:0:0:0:0:1", undefined],
    ["10.0.0.1", "DNS:a", "x509: cannot validate certificate for 10.0.0.1 because it doesn't contain any IP SANs"],
    ["10.0.0.1", "IP Address:10.0.0.2", "x509: certificate is valid for 10.0.0.2, not 10.0.0.1"],
  ])("verifies host %s against SAN '%s' as Go does", (host, subjectaltname, expected) => {
    expect(verifyHostname(host, subjectaltname, "hook")).toBe(expected);
  });
});

describe("webhook Service resolution", () => {
  /** A pipeline with a resolver that returns a Service's address, or the error and its warning. */
  async function finder(reach?: ServiceRouting) {
    const pipeline = await createPipeline();
    const find = createServiceResolver(pipeline.store, reach);
    const resolveOrError = (name: string, port = 443): unknown => {
      try {
        return find("default", name, port);
      } catch (error) {
        return error instanceof SimulatedServiceError ? [error.message, error.warning] : (error as Error).message;
      }
    };
    return { ...pipeline, resolveOrError };
  }
  const ready = (name: string, conditions = {}) => ({
    metadata: { labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    endpoints: [{ addresses: ["10.244.0.7"], conditions }],
    ports: [{ port: 9443 }],
  });

  it("resolves Services as kube-apiserver does", async () => {
    const { create, resolveOrError } = await finder();
    const { clusterIP } = (await create("services/hook", { spec: { ports: [{ port: 443 }] } })).spec;
    await create("services/headless", { spec: { clusterIP: "None" } });
    await create("services/away", { spec: { type: "ExternalName", externalName: "hook.example.com" } });
    expect([
      resolveOrError("hook"),
      resolveOrError("hook", 80),
      resolveOrError("headless"),
      resolveOrError("nobody"),
      resolveOrError("away", 8443),
    ]).toEqual([
      `dial tcp ${clusterIP}:443: connect: connection refused`,
      'no service port 80 found for service "hook"',
      'cannot route to service with ClusterIP "None"',
      'service "nobody" not found',
      { host: "hook.example.com", port: 8443 },
    ]);
  });

  it("adds a warning if only simulated pods back the Service, except in strict mode", async () => {
    for (const strict of [false, true]) {
      const { create, resolveOrError } = await finder({ refusesSimulatedPods: strict });
      const { clusterIP } = (await create("services/hook", { spec: { ports: [{ port: 443 }] } })).spec;
      const refused = `dial tcp ${clusterIP}:443: connect: connection refused`;
      await create("endpointslices/other", ready("other"));
      await create("endpointslices/starting", ready("hook", { ready: false }));
      expect(resolveOrError("hook")).toBe(refused);
      await create("endpointslices/hook", ready("hook"));
      const warning =
        'the webhook behind service "hook.default" was not asked, because its pods are only simulated; ' +
        "to run it on this machine, use mockube run, or start mockube with --service hook.default=127.0.0.1:PORT";
      expect(resolveOrError("hook")).toEqual(strict ? refused : [refused, warning]);
    }
  });

  it("blocks outbound connections from a closed cluster, except to overrides", async () => {
    const { create, resolveOrError } = await finder({
      blocksExternalAddresses: true,
      externalServices: parseServiceOverrides({ "known.default": "127.0.0.1:9443" }),
    });
    const spec = { ports: [{ port: 443 }] };
    const { clusterIP } = (
      await create("services/near", { metadata: { annotations: { [SERVED_AT_ANNOTATION]: "127.0.0.1:1" } }, spec })
    ).spec;
    await create("services/away", { spec: { type: "ExternalName", externalName: "hook.example.com" } });
    await create("services/known", { spec });
    expect([resolveOrError("near"), resolveOrError("away"), resolveOrError("known")]).toEqual([
      `dial tcp ${clusterIP}:443: connect: connection refused`,
      "dial tcp hook.example.com:443: connect: network is unreachable",
      { host: "127.0.0.1", port: 9443 },
    ]);
    const client = createWebhookClient(() => ({ host: "", port: 0 }), true);
    await expect(client.post({ url: "https://127.0.0.1:1/x" }, "{}", 1)).rejects.toThrow(
      'Post "https://127.0.0.1:1/x?timeout=1s": dial tcp 127.0.0.1:1: connect: network is unreachable',
    );
    client.close();
  });
  it("routes to a --service override or a local served-at address", async () => {
    const programs = parseServiceOverrides({ "hook.default": "127.0.0.1:9443", "hook.default:80": "[::1]:9080" });
    const { create, resolveOrError } = await finder({ externalServices: programs });
    const served = (at: string) => ({
      metadata: { annotations: { [SERVED_AT_ANNOTATION]: at } },
      spec: { ports: [{ port: 80 }, { port: 443 }].map((port) => ({ ...port, name: `p${port.port}` })) },
    });
    expect(resolveOrError("hook")).toBe('service "hook" not found');
    await create("services/hook", served("127.0.0.1:1"));
    await create("services/other", served("localhost:9444"));
    await create("services/far", served("192.0.2.1:9444"));
    expect([
      resolveOrError("hook"),
      resolveOrError("hook", 80),
      resolveOrError("hook", 81),
      resolveOrError("other"),
      resolveOrError("far"),
    ]).toEqual([
      { host: "127.0.0.1", port: 9443 },
      { host: "::1", port: 9080 },
      'no service port 81 found for service "hook"',
      { host: "localhost", port: 9444 },
      'annotation mockube.dev/served-at of service "far" must be an address of this machine, such as 127.0.0.1:9443, not "192.0.2.1:9444"',
    ]);
  });

  it.each([
    [
      "hook",
      "127.0.0.1:1",
      '"hook" is not a Service name: use NAME.NAMESPACE, or NAME.NAMESPACE:PORT for one of its ports',
    ],
    [
      "hook.default.svc",
      "127.0.0.1:1",
      '"hook.default.svc" is not a Service name: use NAME.NAMESPACE, or NAME.NAMESPACE:PORT for one of its ports',
    ],
    ...[
      "9443",
      "127.0.0.1",
      "127.0.0.1:0",
      "127.0.0.1:65536",
      "::1:9443",
      "https://127.0.0.1:9443",
      "[127.0.0.1]:1",
    ].map((address) => [
      "hook.default",
      address,
      `"${address}" is not a valid address: use HOST:PORT, such as 127.0.0.1:9443`,
    ]),
  ])("rejects the override %s=%s", (name, address, expected) => {
    expect(() => parseServiceOverrides({ [name as string]: address as string })).toThrow(expected as string);
  });
});

describe("webhooks behind a proxy", () => {
  it("uses the proxy for URL webhooks but not for Service webhooks", async () => {
    const certificates = await generateCertificates(["hook.example", "hook.own.svc"], ["127.0.0.1"], Date.now());
    const hook = await startWebhook(() => "yes", 0, certificates);
    const [plain, secure] = [
      await httpProxy(() => hook.port),
      await httpProxy(() => hook.port, { tls: certificates.server }),
    ];
    const refusing = await httpProxy(() => hook.port, { refusal: "HTTP/1.1 407 Proxy Authentication Required" });
    const through: Readonly<Record<number, string>> = {
      443: `http://jane:secret@127.0.0.1:${plain.port}`,
      444: `https://127.0.0.1:${secure.port}`,
      445: `http://127.0.0.1:${refusing.port}`,
      446: "http://127.0.0.1:1",
    };
    const client = createWebhookClient(
      () => ({ host: "127.0.0.1", port: hook.port }),
      false,
      ({ port }) => new URL(through[port] ?? ""),
    );
    const post = (to: WebhookAddress): Promise<string> =>
      client.post({ caBundle: hook.caBundle, ...to }, "{}", 30).catch((error: Error) => error.message);
    try {
      expect(await post({ url: "https://hook.example/x" })).toBe("yes");
      expect(await post({ url: "https://hook.example:444/x" })).toBe("yes");
      expect(await post({ service: { namespace: "own", name: "hook" } })).toBe("yes");
      expect([plain.requests, secure.requests]).toEqual([
        [`CONNECT hook.example:443 Basic ${Buffer.from("jane:secret").toString("base64")}`],
        ["CONNECT hook.example:444"],
      ]);
      expect(await post({ url: "https://hook.example:445" })).toBe(
        'Post "https://hook.example:445/?timeout=30s": Proxy Authentication Required',
      );
      expect(await post({ url: "https://hook.example:446" })).toBe(
        'Post "https://hook.example:446/?timeout=30s": proxyconnect tcp: dial tcp 127.0.0.1:1: connect: connection refused',
      );
    } finally {
      client.close();
      await Promise.all([plain, secure, refusing, hook].map((server) => server.stop()));
    }
  });
});
