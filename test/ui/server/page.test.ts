import { get } from "node:http";
import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import type { HistoryChange, HistoryStart } from "../../../ui/history/history.js";
import { createPageApi } from "../../../ui/requests/api.js";
import { isAllowedHost } from "../../../ui/server/hosts.js";
import { type ClusterPage, serveClusterPage } from "../../../ui/server/index.js";
import { HttpClient } from "../../support/http.js";

let cluster: Cluster;
let page: ClusterPage;
let [base, token] = ["", ""];

beforeAll(async () => {
  cluster = await startCluster({ environment: "none", nodes: 1, page: () => page.url });
  page = await serveClusterPage(cluster, { port: 0 });
  [base = "", token = ""] = page.url.split("/#");
});
afterAll(async () => {
  page.close();
  await cluster.stop();
});

const request = (
  path: string,
  headers: Record<string, string> = { authorization: `Bearer ${token}` },
  method = "GET",
): Promise<Response> => fetch(base + path, { method, headers });

/** The status code from the API server itself. */
async function codeOf(path: string, { url, ca, token }: Pick<Cluster, "url" | "ca" | "token">): Promise<number> {
  const api = new HttpClient(url, { ca, token });
  const { code } = await api.request("GET", path);
  api.close();
  return code;
}

describe("the web UI server", () => {
  it("streams the current state and then changes", async () => {
    const lines = createPageApi(token, base).streamLines("/film")[Symbol.asyncIterator]();
    const start = JSON.parse((await lines.next()).value) as HistoryStart;
    expect(start.scene.find(([key]) => key === "Node//node-0")?.[1]).toMatchObject({ kind: "Node", ready: true });
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "web", namespace: "default" },
      spec: {
        containers: [{ name: "web", image: "nginx" }],
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: "own" } }],
      },
    });
    const seen: HistoryChange[] = [];
    while (!seen.some(({ key }) => key === "Pod/default/web"))
      seen.push(...(JSON.parse((await lines.next()).value) as HistoryChange[]));
    expect(seen.find(({ key }) => key === "Pod/default/web")?.now).toEqual({
      kind: "Pod",
      containers: [{ name: "web", image: "nginx", state: "waiting", restarts: 0 }],
      namespace: "default",
      name: "web",
      uid: expect.any(String),
      status: "Pending",
      ready: false,
      restarts: 0,
      claims: ["own"],
    });
    await lines.return?.();
  });
  it("proxies object reads and /mockube/why", async () => {
    expect(await (await request("/api/v1/nodes/node-0")).json()).toMatchObject({ kind: "Node" });
    expect(await (await request("/mockube/why?object=node/node-0")).json()).toMatchObject({ kind: "Explanation" });
  });
  it("publishes its URL at /mockube/page, except in forks", async () => {
    expect(await (await request("/mockube/page")).json()).toEqual({ url: page.url });
    // the page shows the original cluster, not its forks
    const fork = await cluster.fork();
    expect(await codeOf("/mockube/page", fork)).toBe(400);
    await fork.stop();
  });
});

describe("access control of the web UI", () => {
  it("returns 401 for data requests without the page's token", async () => {
    for (const path of ["/film", "/lab", "/api/v1/nodes", "/mockube/page"])
      for (const headers of [
        {},
        { authorization: "Bearer " },
        { authorization: `Bearer ${token}x` },
        { authorization: `Bearer ${cluster.token}` },
      ])
        expect((await request(path, headers as Record<string, string>)).status, path).toBe(401);
  });
  it("accepts only IP addresses and this machine's names as the Host header", async () => {
    const { port } = new URL(base);
    const as = (host: string, path: string): Promise<number> =>
      new Promise((resolve, reject) => {
        const headers = { host, authorization: `Bearer ${token}` };
        get({ host: "127.0.0.1", port, path, headers }, (response) => resolve(response.resume().statusCode ?? 0)).on(
          "error",
          reject,
        );
      });
    for (const path of ["/api/v1/nodes", "/mockube/why?object=node/node-0", "/lab"]) {
      for (const host of [`localhost:${port}`, `192.0.2.1:${port}`, hostname()])
        expect(await as(host, path), host + path).toBe(200);
      expect(await as("elsewhere.example", path), path).toBe(403);
    }
  });
  it.each([
    ["accepts its host name with a port", "vm", "vm:6480", true],
    ["accepts its host name in upper case with a trailing dot", "vm", "VM.", true],
    ["accepts an IPv6 address as the host", "vm", "[::1]:6480", true],
    ["rejects a domain that only starts with its host name", "vm", "vm.elsewhere.example", false],
    ["rejects a foreign host name on loopback", "127.0.0.1", "elsewhere.example:6480", false],
    // a user who opens the page to other machines does not know all names that they have for this one
    ["accepts any host name on 0.0.0.0", "0.0.0.0", "box.example:6480", true],
    ["rejects an empty Host header", "127.0.0.1", "", false],
  ])("%s", (_name, host, asked, is) => expect(isAllowedHost(host, asked)).toBe(is));
  it("the UI's token does not grant access to the API server", async () => {
    expect(await codeOf("/api/v1/nodes", { ...cluster, token })).toBe(401);
  });
  it("rejects cross-origin requests, even with the token", async () => {
    const answer = await request("/film", { authorization: `Bearer ${token}`, origin: "http://elsewhere.example" });
    expect(answer.status).toBe(403);
    expect(answer.headers.get("access-control-allow-origin")).toBeNull();
    expect(
      (
        await request(
          "/film",
          { origin: "http://elsewhere.example", "access-control-request-headers": "authorization" },
          "OPTIONS",
        )
      ).status,
    ).toBe(401);
  });
  it("does not list forks, whose token is the administrator's", async () => {
    for (const path of ["/mockube/forks", "/mockube/forks/", "/mockube/%66orks", "/api/..%2Fmockube/forks"])
      expect((await request(path)).status, path).toBe(404);
  });
  it("rejects writes with 405", async () => {
    for (const method of ["POST", "PUT", "PATCH", "DELETE"])
      expect((await request("/api/v1/nodes/node-0", undefined, method)).status).toBe(405);
  });
  it("sets a same-origin Content-Security-Policy and Cross-Origin-Resource-Policy", async () => {
    const { headers } = await request("/film", {});
    expect(headers.get("content-security-policy")).toMatch(
      /^default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'/,
    );
    expect(headers.get("cross-origin-resource-policy")).toBe("same-origin");
  });
});
