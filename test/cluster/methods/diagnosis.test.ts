import request from "supertest";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const MAP = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "owner" } };
const brokenPod = (name: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { containers: [{ name: "web", image: "nginx:9.99" }] },
});

let origin: Cluster;
let cluster: Cluster;
beforeAll(async () => {
  origin = await startCluster({ nodes: 1, dnsPort: false });
});
beforeEach(async () => {
  cluster = await origin.fork();
});
afterEach(() => cluster.stop());
afterAll(() => origin.stop());

describe("diagnose", () => {
  it("lists a failed test's last 404s, but not those of an object that came or went", async () => {
    const send = (method: "get" | "delete" | "post", url: string, body?: object) =>
      request(cluster.url)[method](url).ca(cluster.ca).auth(cluster.token, { type: "bearer" }).send(body);
    await send("get", `${MAPS}/owner`);
    await send("post", MAPS, MAP);
    await send("get", `${MAPS}/typo`);
    await send("get", "/api/v1/namespaces/kube-public/configmaps/owner");
    await send("post", MAPS, { ...MAP, metadata: { name: "gone" } });
    for (const method of ["delete", "get"] as const) await send(method, `${MAPS}/gone`);

    const [section] = (await cluster.diagnose({ failure: "failed" })).split("\n\n");
    expect(section.split("\n")).toEqual([
      "Objects that were not found:",
      "  404 get configmaps/owner in namespace kube-public by admin. There is one in namespace default",
      "  404 get configmaps/typo in namespace default by admin",
    ]);
    expect(await cluster.diagnose()).toBe("");
  });

  it("is empty for a healthy cluster, also one that records no requests", async () => {
    expect(await cluster.diagnose()).toBe("");
    const silent = await startCluster({ nodes: 0, dnsPort: false, controllers: false, requests: false });
    expect(await silent.diagnose().finally(() => silent.stop())).toBe("");
  });

  it("reports a workload that has an owner, and not its pods again", async () => {
    const [{ metadata }] = await cluster.apply(MAP);
    const ownerReferences = [{ ...MAP, metadata: undefined, name: "owner", uid: metadata.uid, controller: true }];
    const labels = { app: "web" };
    await cluster.apply({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web", ownerReferences },
      spec: {
        replicas: 12,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: brokenPod("").spec },
      },
    });
    await cluster.wait(
      "pods",
      ({ status }) => /Pull/.test(`${status?.containerStatuses?.[0].state?.waiting?.reason}`),
      {
        labels,
        count: 12,
        timeoutMs: 60_000,
      },
    );
    await cluster.settle();
    const report = await cluster.diagnose();
    expect(report).toContain("nginx:9.99");
    expect(report.match(/^ {2}\S.*/gm)).toHaveLength(1);
  });

  it("limits the number of entries, and omits those already in the failure message", async () => {
    await cluster.apply(["a", "b", "c", "d", "e"].map(brokenPod));
    await cluster.settle();
    expect(await cluster.diagnose()).toMatch(/^ {2}a cannot pull.*\n {2}and 2 more$/ms);
    const failure = await cluster.wait("pod/a", "ready", { timeoutMs: 1 }).catch((error) => error.message);
    expect(await cluster.diagnose({ failure })).toMatch(/^Not ready in this test's cluster:\n {2}b cannot pull/);
  });

  it("lists refused requests once, without routine errors and resolved conflicts", async () => {
    const api = request(cluster.app);
    for (const _ of [1, 2]) await api.post(MAPS).set("Impersonate-User", "jane").send(MAP).expect(403);
    await api.get(`${MAPS}/owner`).expect(404);
    await api.post(MAPS).send(MAP).expect(201);
    await api.post(MAPS).send(MAP).expect(409);
    const stale = { ...MAP, metadata: { name: "owner", resourceVersion: "1" } };
    await api.put(`${MAPS}/owner`).send(stale).expect(409);
    expect(await cluster.diagnose()).toContain("409 update configmaps/owner in namespace default by admin");
    await api.put(`${MAPS}/owner`).send(MAP).expect(200);
    cluster.fault({ verb: "list", error: 500, message: "down" });
    await api.get(MAPS).expect(500);
    expect((await cluster.diagnose()).split("\n")).toEqual([
      "Refused requests:",
      expect.stringMatching(/^ {2}403 create configmaps in namespace default by jane, 2 times: .*cannot create/),
      expect.stringMatching(
        /^ {2}500 list configmaps in namespace default by admin \(injected by fault-1: error 500\)/,
      ),
    ]);
  });

  it("shows a wait that is still running, with the state that its predicate saw", async () => {
    await cluster.apply({ ...MAP, data: { color: "red" } });
    const waiting = cluster.wait("cm/owner", ({ data }) => data?.color === "blue", { timeoutMs: 60_000 });
    expect(await cluster.diagnose()).toMatch(/^Still waiting:\n {2}configmap\/owner .*data: \{"color":"red"\}$/s);
    await cluster.patch("cm/owner", { data: { color: "blue" } });
    await waiting;
    expect(await cluster.diagnose()).toBe("");
  });
});

it("a failed wait shows the last state that its predicate saw, without the values of a Secret", async () => {
  await cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "db" }, stringData: { password: "x" } });
  await expect(cluster.wait("secret/db", () => false, { timeoutMs: 1 })).rejects.toThrow(
    /within 0\.001 s\. Last state:\n.*\n {2}data: \{"password":"\(hidden\)"\}\n/,
  );
});
