import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { request as secureRequest } from "node:https";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { issueCertificate } from "../../support/pki.js";

let cluster: Cluster;
const certificate = issueCertificate("CN=secure.example", { purposes: ["server"] });

const app = (name: string, container: object, port: number) => [
  {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels: { app: name } },
    spec: { containers: [{ name: "main", ports: [{ name: "web", containerPort: port }], ...container }] },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ name: "http", port: 80, targetPort: "web" }] },
  },
];
const path = (where: string, name: string, port: object = { name: "http" }) => ({
  path: where,
  pathType: "Prefix",
  backend: { service: { name, port } },
});
const ingress = (name: string, spec: object, annotations = {}) => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata: { name, annotations },
  spec,
});

beforeAll(async () => {
  cluster = await startCluster({
    environment: "none",
    nodes: 1,
    dnsPort: false,
    publishIngress: { port: 0, tlsPort: 0 },
  });
  await cluster.apply([
    ...app(
      "echo",
      { image: "registry.k8s.io/e2e-test-images/agnhost:2.53", args: ["netexec", "--http-port=8080"] },
      8080,
    ),
    ...app("web", { image: "nginx" }, 80),
    ...app("down", { image: "nginx", readinessProbe: { exec: { command: ["cat", "/nothing"] } } }, 80),
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "cert" },
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": certificate.cert, "tls.key": certificate.key },
    },
    ingress("plain", {
      rules: [
        {
          host: "app.example",
          http: {
            paths: [
              path("/", "web"),
              path("/header", "echo"),
              path("/down", "down", { number: 80 }),
              path("/none", "none"),
            ],
          },
        },
      ],
    }),
    ingress("secure", {
      tls: [{ hosts: ["secure.example"], secretName: "cert" }],
      rules: [{ host: "secure.example", http: { paths: [path("/", "echo")] } }],
    }),
    ingress(
      "large",
      // nginx has a limit of its own
      { rules: [{ host: "large.example", http: { paths: [path("/", "echo")] } }] },
      { "nginx.ingress.kubernetes.io/proxy-body-size": "2m" },
    ),
    ingress("other", {
      ingressClassName: "other",
      rules: [{ host: "other.example", http: { paths: [path("/", "web")] } }],
    }),
  ]);
  await cluster.wait("pod/echo", "ready");
  await cluster.wait("pod/web", "ready");
  await cluster.settle();
});
afterAll(() => cluster.stop());

async function sendRequest(
  url: string,
  headers: Record<string, string> = {},
): Promise<{ answer: IncomingMessage; body: string }> {
  const { hostname, pathname, search, protocol } = new URL(url);
  const isSecure = protocol === "https:";
  const { port, tlsPort } = cluster.ingress ?? { port: 0 };
  const options = {
    host: "127.0.0.1",
    port: isSecure ? tlsPort : port,
    path: pathname + search,
    servername: hostname,
    rejectUnauthorized: false,
  };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const asked = (isSecure ? secureRequest : request)(
      { ...options, headers: { Host: hostname, ...headers } },
      resolve,
    );
    asked.on("error", reject).end();
  });
  return { answer, body: await text(answer) };
}

describe("--publish-ingress", () => {
  it.each([
    ["http://app.example/", 200, /Welcome to nginx!/],
    ["http://app.example/nothing", 404, /<hr><center>nginx\/1/],
    ["http://app.example/down", 503, /503 Service Temporarily Unavailable/],
    ["http://app.example/none", 503, /503 Service Temporarily Unavailable/],
    ["http://nobody.example/", 404, /404 Not Found[\s\S]*<center>nginx<\/center>/],
    ["http://other.example/", 404, /404 Not Found/],
    ["https://secure.example/hostname", 200, /^echo$/],
    ["http://secure.example/hostname", 308, /308 Permanent Redirect/],
  ])("answers GET %s with %i", async (url, code, page) => {
    const { answer, body } = await sendRequest(url);
    expect([answer.statusCode, answer.headers.server]).toEqual([code, undefined]);
    expect(body).toMatch(page);
  });

  it("redirects a TLS host to HTTPS", async () => {
    const { answer } = await sendRequest("http://secure.example/hostname?a=1");
    expect(answer.headers.location).toBe(`https://secure.example:${cluster.ingress?.tlsPort}/hostname?a=1`);
  });

  it.each([
    ["secure.example", "secure.example"],
    ["app.example", "kube-apiserver"],
  ])("serves %s with the certificate of %s", async (servername, name) => {
    const socket = connect({
      host: "127.0.0.1",
      port: cluster.ingress?.tlsPort,
      servername,
      rejectUnauthorized: false,
    });
    await once(socket, "secureConnect");
    expect(socket.getPeerCertificate().subject.CN).toBe(name);
    socket.destroy();
  });

  it.each([
    ["Host", "app.example"],
    ["X-Real-Ip", "127.0.0.1"],
    ["X-Forwarded-For", "127.0.0.1"],
    ["X-Original-Forwarded-For", "1.2.3.4"],
    ["X-Forwarded-Proto", "http"],
    ["X-Forwarded-Host", "app.example"],
  ])("sends the backend the header %s", async (name, value) => {
    expect((await sendRequest(`http://app.example/header?key=${name}`, { "X-Forwarded-For": "1.2.3.4" })).body).toBe(
      value,
    );
  });

  it.each([
    ["forwards a body of 1 MiB", "http://app.example/", 2 ** 20, {}, 405],
    ["rejects a body above 1 MiB", "http://app.example/", 2 ** 20 + 1, {}, 413],
    ["rejects a chunked body above 1 MiB", "http://app.example/", 2 ** 20 + 1, { "Transfer-Encoding": "chunked" }, 413],
    ["limits the body for an unknown host", "http://nobody.example/", 2 ** 20 + 1, {}, 413],
    ["forwards a larger body with proxy-body-size", "http://large.example/", 2 ** 20 + 1, {}, 200],
    ["rejects a body above proxy-body-size", "http://large.example/", 2 ** 21 + 1, {}, 413],
  ])("%s", async (_name, url, size, headers, code) => {
    const { hostname } = new URL(url);
    const length = "Transfer-Encoding" in headers ? {} : { "Content-Length": size };
    const options = {
      host: "127.0.0.1",
      port: cluster.ingress?.port,
      method: "POST",
      headers: { Host: hostname, ...headers, ...length },
    };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      request(options, resolve).on("error", reject).end(Buffer.alloc(size));
    });
    const bodies: Record<number, string> = {
      200: "NOW",
      405: "405 Not Allowed",
      413: "<h1>413 Request Entity Too Large</h1>",
    };
    expect([answer.statusCode, await text(answer)]).toEqual([code, expect.stringContaining(bodies[code])]);
  });

  it("sets the load balancer status only on Ingresses of its class", async () => {
    const addresses = await Promise.all(
      ["plain", "secure", "other"].map(
        async (name) => (await cluster.get(`ingress/${name}`)).status?.loadBalancer?.ingress,
      ),
    );
    expect(addresses).toEqual([[{ hostname: "localhost" }], [{ hostname: "localhost" }], undefined]);
    expect((await cluster.get("ingressclass/nginx")).spec?.controller).toBe("k8s.io/ingress-nginx");
  });
});
