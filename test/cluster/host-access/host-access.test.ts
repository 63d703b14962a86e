import { once } from "node:events";
import { connect } from "node:net";
import { gzipSync } from "node:zlib";
import request from "supertest";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster, type WebProgram } from "../../../cluster/index.js";

const echo: WebProgram = {
  port: 8080,
  async fetch(incoming) {
    const { pathname } = new URL(incoming.url);
    if (pathname === "/gzip") return new Response(gzipSync("small"), { headers: { "content-encoding": "gzip" } });
    if (pathname === "/loop") return new Response("again", { status: 302, headers: { location: "/loop" } });
    if (pathname !== "/") return new Response(null, { status: Number(pathname.slice(1)), headers: { location: "/" } });
    return new Response(`${incoming.method} ${await incoming.text()}`);
  },
};
const labels = { app: "echo" };
const ECHO_POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "echo", labels },
  spec: { containers: [{ name: "echo", image: "example/echo", ports: [{ name: "http", containerPort: 8080 }] }] },
};
const ECHO_SERVICE = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "echo" },
  spec: { selector: labels, ports: [{ name: "web", port: 80, targetPort: "http" }] },
};

let origin: Cluster;
let cluster: Cluster;
const writePage = (target: Cluster, pod: string, text: string) =>
  target.exec(`pod/${pod}`, ["sh", "-c", `printf ${text} > /usr/share/nginx/html/index.html`]);
const textOf = async (response: Promise<Response>): Promise<string> => (await response).text();

beforeAll(async () => {
  origin = await startCluster({ nodes: 1, clock: "manual", programs: { "example/echo": echo } });
  await origin.apply(["examples/statefulset/web.yaml", ECHO_POD, ECHO_SERVICE]);
  await origin.wait("pods", "ready", { labels: {}, count: 4 });
  for (const pod of ["web-0", "web-1"]) await writePage(origin, pod, pod);
});
beforeEach(async () => {
  cluster = await origin.fork();
});
afterEach(() => cluster.stop());
afterAll(() => origin.stop());

describe("fetch", () => {
  it("reaches each pod of a StatefulSet, separately in a fork and its origin", async () => {
    expect(await textOf(cluster.fetch("http://web-1.nginx"))).toBe("web-1");
    await writePage(cluster, "web-0", "fork");
    expect(await textOf(cluster.fetch("http://web-0.nginx.default", { namespace: "kube-system" }))).toBe("fork");
    expect(await textOf(origin.fetch(new URL("http://web-0.nginx.default.svc.cluster.local.")))).toBe("web-0");
  });

  it("sends and receives bodies through a Service", async () => {
    const body = "é".repeat(300_000);
    expect(await textOf(cluster.fetch(new Request("http://echo", { method: "DELETE", body })))).toBe(`DELETE ${body}`);
    expect(await textOf(cluster.fetch("http://echo/gzip"))).toBe("small");
    expect(await cluster.fetch("http://echo/204")).toMatchObject({ status: 204, body: null });
  });

  it("follows redirects like the global fetch", async () => {
    const post = { method: "POST", body: "order" };
    expect(await textOf(cluster.fetch("http://echo/302", post))).toBe("GET ");
    expect(await textOf(cluster.fetch("http://echo/307", post))).toBe("POST order");
    expect(await cluster.fetch("http://echo/301")).toMatchObject({ url: "http://echo/", redirected: true });
    expect((await cluster.fetch("http://echo/301", { redirect: "manual" })).status).toBe(301);
    await expect(cluster.fetch("http://echo/loop")).rejects.toThrow("redirect count exceeded");
  });

  it("verifies the certificate of an HTTPS server", async () => {
    expect(await textOf(cluster.fetch("https://kubernetes/livez"))).toBe("ok");
    const ca = cluster.user({ name: "jane" }).cert;
    await expect(cluster.fetch("https://kubernetes/livez", { ca })).rejects.toThrow("certificate");
  });

  it("rejects with the cause of a failure", async () => {
    const codeOf = (url: string) => cluster.fetch(url).catch((error) => error.cause.code);
    expect(await codeOf("http://web-9.nginx")).toBe("ENOTFOUND");
    expect(await codeOf(`http://${"a".repeat(300)}`)).toBe("ENOTFOUND");
    expect(await codeOf("http://web-0.nginx:81")).toBe("ECONNREFUSED");
    await expect(cluster.fetch("echo:80")).rejects.toThrow("must start with http://");
    await expect(cluster.fetch("http://echo", { signal: AbortSignal.abort() })).rejects.toMatchObject({
      name: "AbortError",
    });
    await cluster.apply({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "deny" },
      spec: { podSelector: {} },
    });
    expect(await codeOf("http://web-0.nginx")).toBe("ETIMEDOUT");
    cluster.fault({ dns: "SERVFAIL" });
    expect(await codeOf("http://echo")).toBe("EAI_AGAIN");
  });
});

describe("portForward", () => {
  const pageAt = (port: number) =>
    request(`http://127.0.0.1:${port}`)
      .get("/")
      .then(({ text }) => text);

  it("keeps its port when the pod is replaced", async () => {
    const port = await cluster.portForward("pod/web-1", 80);
    expect(await pageAt(port)).toBe("web-1");
    await cluster.delete("pod/web-1");
    await cluster.wait("pod/web-1", "ready");
    expect(await pageAt(port)).toBe("web-1");
    expect(await cluster.portForward("pods/web-1", 80)).toBe(port);
  });

  it("translates Service ports and port names", async () => {
    expect(await pageAt(await cluster.portForward("svc/echo", 80))).toBe("GET ");
    expect(await pageAt(await cluster.portForward(ECHO_SERVICE, "web"))).toBe("GET ");
    await expect(cluster.portForward("svc/echo", 8080)).rejects.toThrow("has no TCP port 8080");
    await expect(cluster.portForward("pod/echo", "web")).rejects.toThrow("has no port named web");
    await expect(cluster.portForward("pod/echo", "8080:80")).rejects.toThrow("from 1 to 65535");
    await expect(cluster.portForward("pod/missing", 80)).rejects.toMatchObject({ code: 404 });
  });

  it("resets connections to a closed port, and closes the others with the cluster", async () => {
    await expect(pageAt(await cluster.portForward("pod/web-0", 81))).rejects.toThrow(/ECONNRESET|EPIPE|hang up/);
    const socket = connect(await cluster.portForward("pod/web-0", 80), "127.0.0.1");
    socket.write("GET / HTTP/1.1\r\nHost: web\r\n\r\n");
    await once(socket, "data");
    await Promise.all([once(socket, "close"), cluster.stop()]);
    await expect(cluster.portForward("pod/web-0", 80)).rejects.toThrow("this cluster has stopped");
  });

  it("is refused over HTTP if the cluster is closed to its machine", async () => {
    const closed = await startCluster({ nodes: 0, dnsPort: false, controllers: false, outside: false });
    const { body } = await request(closed.app).post("/mockube/port-forward?object=pod/web&port=80");
    await closed.stop();
    expect(body.message).toContain("use kubectl port-forward");
  });
});
