import { once } from "node:events";
import { createServer } from "node:http";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import type { PodProgram } from "../../../simulation/modules/types.js";
import { pollUntil } from "../../support/cluster.js";
import { HttpClient } from "../../support/http.js";
import { issueCertificate } from "../../support/pki.js";

/** A WebSocket echo server in a pod. `/closed` returns 401, and `/bye` closes with a custom code. */
const chat: PodProgram = async (process, { signal }) => {
  const sockets = new WebSocketServer({
    noServer: true,
    handleProtocols: (names) => (names.has("chat") ? "chat" : false),
  });
  const server = createServer((_, response) => response.end("no socket"));
  server.on("upgrade", (request, connection, head) => {
    if (request.url === "/closed")
      return void connection.end("HTTP/1.1 401 Unauthorized\r\nContent-Length: 8\r\nX-Why: secret\r\n\r\nkeep out");
    sockets.handleUpgrade(request, connection, head, (socket) => {
      socket.send(`${request.url} for ${request.headers.host}`);
      if (request.url === "/bye") socket.close(4001, "enough");
      socket.on("message", (message, isBinary) => socket.send(message, { binary: isBinary }));
      socket.on("close", () => process.stdout.write(`${request.url} is over\n`).catch(() => {}));
    });
  });
  const close = process.machine.network.listen(8080, (connection) => server.emit("connection", connection));
  await process.until(new Promise((resolve) => signal.addEventListener("abort", resolve))).finally(close);
};

let cluster: Cluster;
async function startPod(): Promise<void> {
  await cluster.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "chat", labels: { app: "chat" } },
    spec: { containers: [{ name: "c", image: "example.com/chat", ports: [{ containerPort: 8080 }] }] },
  });
  await cluster.wait("pod/chat", "ready");
  await cluster.settle();
}
beforeAll(async () => {
  const certificate = issueCertificate("CN=chat.example", { purposes: ["server"] });
  cluster = await startCluster({
    environment: "none",
    dnsPort: false,
    publishIngress: { port: 0, tlsPort: 0 },
    programs: { "example.com/chat": chat },
  });
  const rule = (host: string) => ({
    host,
    http: { paths: [{ path: "/", pathType: "Prefix", backend: { service: { name: "chat", port: { number: 80 } } } }] },
  });
  await cluster.apply([
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "chat" },
      spec: { selector: { app: "chat" }, ports: [{ port: 80, targetPort: 8080 }] },
    },
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "cert" },
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": certificate.cert, "tls.key": certificate.key },
    },
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "chat" },
      spec: {
        rules: [rule("plain.example"), rule("chat.example")],
        tls: [{ hosts: ["chat.example"], secretName: "cert" }],
      },
    },
  ]);
  await startPod();
});
afterAll(() => cluster.stop());

type Open = (path: string, protocols?: readonly string[]) => WebSocket;

const byIngress: Open = (path, protocols = []) =>
  new WebSocket(`ws://127.0.0.1:${cluster.ingress?.port}${path}`, [...protocols], {
    headers: { Host: "plain.example" },
  });
const byTls: Open = (path, protocols = []) =>
  new WebSocket(`wss://127.0.0.1:${cluster.ingress?.tlsPort}${path}`, [...protocols], {
    headers: { Host: "chat.example" },
    rejectUnauthorized: false,
  });
const byServer =
  (place: string): Open =>
  (path, protocols = []) => {
    const { url, ca, token } = cluster;
    const headers = { authorization: `Bearer ${token}`, Host: "api.example" };
    return new WebSocket(
      `${url.replace("https", "wss")}/api/v1/namespaces/default/${place}/proxy${path}`,
      [...protocols],
      { ca, headers },
    );
  };

const next = async (socket: WebSocket): Promise<Buffer> => (await once(socket, "message"))[0];

describe.each<[way: string, open: Open, greeting: string]>([
  ["an Ingress", byIngress, "/a?b=1 for plain.example"],
  ["an Ingress with TLS", byTls, "/a?b=1 for chat.example"],
  // the API server does not pass on the query, as upstream
  ["services/proxy", byServer("services/chat:80"), "/a for api.example"],
  ["pods/proxy", byServer("pods/chat:8080"), "/a for api.example"],
])("WebSockets through %s", (way, open, greeting) => {
  it("carries small and large messages both ways", async () => {
    const socket = open("/a?b=1", ["other", "chat"]);
    expect(String(await next(socket))).toBe(greeting);
    expect(socket.protocol).toBe("chat");
    const large = Buffer.alloc(5_000_000, "0123456789");
    for (const message of ["hello", large]) {
      socket.send(message);
      expect((await next(socket)).equals(Buffer.from(message))).toBe(true);
    }
    socket.close(1000);
    expect((await once(socket, "close"))[0]).toBe(1000);
  });

  it("passes on the backend's close code", async () => {
    const [code, reason] = await once(open("/bye"), "close");
    expect([code, String(reason)]).toEqual([4001, "enough"]);
  });

  it("passes on the backend's rejection of the upgrade", async () => {
    const socket = open("/closed");
    socket.on("error", () => {});
    const [, answer] = await once(socket, "unexpected-response");
    const chunks: Buffer[] = await answer.toArray();
    expect([answer.statusCode, answer.headers["x-why"], Buffer.concat(chunks).toString()]).toEqual([
      401,
      "secret",
      "keep out",
    ]);
  });

  it("closes the backend connection when the client disconnects", async () => {
    const path = `/${way.replaceAll(/\W/g, "-")}`;
    const socket = open(path);
    await next(socket);
    socket.terminate();
    await pollUntil(
      () => cluster.logs("pod/chat"),
      (log) => log.includes(`${path} is over\n`),
    );
  });

  it("handles 50 concurrent connections", async () => {
    const all = Array.from({ length: 50 }, () => open("/a"));
    await Promise.all(all.map(next));
    for (const [i, socket] of all.entries()) socket.send(`message ${i}`);
    expect((await Promise.all(all.map(next))).map(String)).toEqual(all.map((_, i) => `message ${i}`));
    for (const socket of all) socket.terminate();
  });
});

it("closes all WebSockets when the pod is deleted", async () => {
  onTestFinished(async () => {
    await cluster.wait("pod/chat", "deleted");
    await startPod();
  });
  const all = [byIngress, byTls, byServer("services/chat:80")].map((open) => open("/a"));
  await Promise.all(all.map(next));
  const over = all.map((socket) => once(socket, "close"));
  const api = new HttpClient(cluster.url, cluster);
  await api.request("DELETE", "/api/v1/namespaces/default/pods/chat?gracePeriodSeconds=1");
  api.close();
  expect((await Promise.all(over)).map(([code]) => code)).toEqual([1006, 1006, 1006]);
});
