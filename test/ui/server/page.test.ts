import { get } from "node:http";
import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { createPageApi } from "../../../ui/api.js";
import type { HistoryChange, HistoryStart } from "../../../ui/history/history.js";
import { isAllowedHost } from "../../../ui/server/hosts.js";
import { type ClusterPage, openPage } from "../../../ui/server/index.js";
import { Api } from "../../support/http.js";

let cluster: Cluster;
let page: ClusterPage;
let [base, token] = ["", ""];

beforeAll(async () => {
  cluster = await startCluster({ environment: "none", nodes: 1, page: () => page.url });
  page = await openPage(cluster, { port: 0 });
  [base = "", token = ""] = page.url.split("/#");
});
afterAll(async () => {
  page.close();
  await cluster.stop();
});

const ask = (
  path: string,
  headers: Record<string, string> = { authorization: `Bearer ${token}` },
  method = "GET",
): Promise<Response> => fetch(base + path, { method, headers });

/** What the API itself answers. */
async function codeOf(path: string, { url, ca, token }: Pick<Cluster, "url" | "ca" | "token">): Promise<number> {
  const api = new Api(url, { ca, token });
  const { code } = await api.ask("GET", path);
  api.close();
  return code;
}

describe("the page's server", () => {
  it("tells what is there, and then what changes", async () => {
    const lines = createPageApi(token, base).lines("/film")[Symbol.asyncIterator]();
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
      namespace: "default",
      name: "web",
      status: "Pending",
      ready: false,
      restarts: 0,
      claims: ["own"],
    });
    await lines.return?.();
  });
  it("reads objects, and what they wait for", async () => {
    expect(await (await ask("/api/v1/nodes/node-0")).json()).toMatchObject({ kind: "Node" });
    expect(await (await ask("/mockube/why?object=node/node-0")).json()).toMatchObject({ kind: "Explanation" });
  });
  it("is found by those who ask the cluster", async () => {
    expect(await (await ask("/mockube/page")).json()).toEqual({ url: page.url });
    // the page shows the first cluster, not its copies
    const fork = await cluster.fork();
    expect(await codeOf("/mockube/page", fork)).toBe(400);
    await fork.stop();
  });
});

describe("the page is safe", () => {
  it("shows its files to everybody, and nothing else without the token", async () => {
    for (const path of ["/film", "/lab", "/api/v1/nodes", "/mockube/page"])
      for (const headers of [
        {},
        { authorization: "Bearer " },
        { authorization: `Bearer ${token}x` },
        { authorization: `Bearer ${cluster.token}` },
      ])
        expect((await ask(path, headers as Record<string, string>)).status, path).toBe(401);
  });
  it("answers to addresses and to names of this machine, and to no other", async () => {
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
    ["vm", "vm:6480", true],
    ["vm", "VM.", true],
    ["vm", "[::1]:6480", true],
    ["vm", "vm.elsewhere.example", false],
    ["127.0.0.1", "elsewhere.example:6480", false],
    // a user who opens the page to other machines does not know all names that they have for this one
    ["0.0.0.0", "box.example:6480", true],
    ["127.0.0.1", "", false],
  ])("a page at %s, asked as %j: %s", (host, asked, is) => expect(isAllowedHost(host, asked)).toBe(is));
  it("has a token that the API does not know", async () => {
    expect(await codeOf("/api/v1/nodes", { ...cluster, token })).toBe(401);
  });
  it("gives other origins nothing, even with the token", async () => {
    const answer = await ask("/film", { authorization: `Bearer ${token}`, origin: "http://elsewhere.example" });
    expect(answer.status).toBe(403);
    expect(answer.headers.get("access-control-allow-origin")).toBeNull();
    expect(
      (
        await ask(
          "/film",
          { origin: "http://elsewhere.example", "access-control-request-headers": "authorization" },
          "OPTIONS",
        )
      ).status,
    ).toBe(401);
  });
  it("changes nothing", async () => {
    for (const method of ["POST", "PUT", "PATCH", "DELETE"])
      expect((await ask("/api/v1/nodes/node-0", undefined, method)).status).toBe(405);
  });
  it("lets the page load only what comes from its own server", async () => {
    const { headers } = await ask("/film", {});
    expect(headers.get("content-security-policy")).toMatch(
      /^default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'/,
    );
    expect(headers.get("cross-origin-resource-policy")).toBe("same-origin");
  });
});
