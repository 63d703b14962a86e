import { Resolver } from "node:dns/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Cluster, FaultOptions } from "../../../cluster/index.js";
import { freshCluster } from "../../support/fresh-cluster.js";
import { HttpClient } from "../../support/http.js";

let cluster: Cluster;
let api: HttpClient;
beforeEach(async () => {
  cluster = await freshCluster({ nodes: 1, environment: "kind", clock: "manual" });
  api = new HttpClient(cluster.url, cluster);
});
afterEach(async () => {
  api?.close();
  await cluster?.stop();
});

const NAME = "kubernetes.default.svc.cluster.local";

describe("DNS faults", () => {
  const resolveName = async (name = NAME, timeout = 30_000): Promise<string> => {
    const resolver = new Resolver({ timeout, tries: 1 });
    resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
    return resolver.resolve4(name).then(
      (addresses) => addresses.join(),
      (error: { code: string }) => error.code,
    );
  };
  const cases: readonly [string, FaultOptions, string][] = [
    ["returns SERVFAIL for all names", { dns: "SERVFAIL" }, "ESERVFAIL"],
    ["returns NXDOMAIN for an exact name", { dns: "NXDOMAIN", name: `${NAME}.` }, "ENOTFOUND"],
    ["returns REFUSED for a name pattern", { dns: "REFUSED", name: "*.svc.cluster.local" }, "EREFUSED"],
    ["drops queries that match case-insensitively", { dns: "silent", name: "KUBERNETES.*" }, "ETIMEOUT"],
    ["leaves other names alone", { dns: "SERVFAIL", name: "other.default.svc.cluster.local" }, "10.96.0.1"],
  ];
  it.each(cases)("%s", async (_name, options, answer) => {
    // a cached answer must not bypass the fault
    expect(await resolveName()).toBe("10.96.0.1");
    const fault = cluster.fault(options);
    expect(await (answer === "ETIMEOUT" ? resolveName(NAME, 50) : resolveName())).toBe(answer);
    await fault.end();
    expect(await resolveName()).toBe("10.96.0.1");
  });
});

describe("faults: volumes and nodes", () => {
  it("fails provisioning with an event until the fault ends", async () => {
    const claims = cluster.client.resource({ group: "", version: "v1", resource: "persistentvolumeclaims" });
    const fault = cluster.fault({ claim: "data-*", message: "no space left in zone a" });
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const pod = {
      containers: [{ name: "c", image: "nginx" }],
      volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data-0" } }],
    };
    await claims.create("default", {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data-0" },
      spec,
    } as never);
    await cluster.client
      .resource({ group: "", version: "v1", resource: "pods" })
      .create("default", { apiVersion: "v1", kind: "Pod", metadata: { name: "user" }, spec: pod } as never);
    await cluster.time?.settle(5_000);
    const phase = async () =>
      ((await claims.get("default", "data-0")) as unknown as { status: { phase: string } }).status.phase;
    expect([await phase(), fault.hits > 0]).toEqual(["Pending", true]);
    const { body } = await api.get("/api/v1/namespaces/default/events?fieldSelector=reason=ProvisioningFailed");
    expect(body.items[0].message).toBe(
      'failed to provision volume with StorageClass "standard": rpc error: code = ResourceExhausted desc = no space left in zone a',
    );
    await fault.end();
    await cluster.time?.settle();
    expect(await phase()).toBe("Bound");
  });

  it("makes a node unreachable until the fault ends", async () => {
    const ready = async (): Promise<string> => {
      const { body } = await api.get("/api/v1/nodes/node-0");
      return body.status.conditions.find(({ type }: { type: string }) => type === "Ready").status;
    };
    const fault = await cluster.fault({ node: "node-0" });
    await cluster.time?.advance(60_000);
    expect(await ready()).toBe("Unknown");
    await fault.end();
    await cluster.time?.advance(60_000);
    expect(await ready()).toBe("True");
    await expect(cluster.fault({ node: "node-9" })).rejects.toThrow('nodes "node-9" not found');
  });
});

describe("/mockube/faults", () => {
  const faults = (method: string, query = "") => api.request(method, `/mockube/faults${query}`);

  it("adds, lists and removes faults", async () => {
    const { body } = await faults("POST", "?verb=get&verb=list&resource=secrets&error=503&times=2");
    const codes = [];
    for (let i = 0; i < 3; i++) codes.push((await api.get("/api/v1/secrets")).code);
    expect(codes).toEqual([503, 503, 200]);
    const options = { verb: ["get", "list"], resource: "secrets", error: 503, times: 2 };
    expect((await faults("GET")).body).toEqual({ faults: [{ id: body.id, hits: 2, options }] });
    expect([(await faults("DELETE", `?id=${body.id}`)).code, (await faults("DELETE", `?id=${body.id}`)).code]).toEqual([
      200, 404,
    ]);
    expect((await faults("GET")).body).toEqual({ faults: [] });
  });

  it.each([
    ["?error=x", "error must be a whole number, from 400 to 599"],
    ["?error=500&times=", "times must be a whole number, 1 or more"],
    ["?reset=yes", "reset must be true"],
    ["?verb=get", "a fault needs one of error, reset, delay, hold, lag, watch, stale, dns, claim, node"],
    ["?dns=slow", "dns must be SERVFAIL, NXDOMAIN, REFUSED or silent"],
    ["?claim=a&operation=mount", "operation must be provision, attach or resize"],
    [
      "?claim=a&error=500",
      "there is no option error, only claim, namespace, operation, message, times, skip or chance",
    ],
    ["?node=a&times=1", "there is no option times, only node"],
    ["?delay=5&delayMs=5", "delayMs and delay are equivalent: use only one"],
    ["?delayMs=2s", "delayMs must be a number"],
    ["?erorr=500", "there is no option erorr, only verb, "],
  ])("rejects %s", async (query, message) => {
    const { code, body } = await faults("POST", query);
    expect([code, body.message]).toEqual([400, expect.stringContaining(message)]);
  });

  it("accepts delayMs and retryAfterSeconds", async () => {
    const { body } = await faults("POST", "?resource=secret&error=503&delayMs=5&retryAfterSeconds=7");
    expect((await faults("GET")).body.faults).toMatchObject([{ options: { delay: 5, retryAfter: 7 } }]);
    expect((await api.get("/api/v1/secrets")).headers["retry-after"]).toBe("7");
    await faults("DELETE", `?id=${body.id}`);
  });
});

describe("faults and built-in controllers", () => {
  const pods = async (app: string): Promise<number> =>
    (await api.get(`/api/v1/namespaces/default/pods?labelSelector=app=${app}`)).body.items.length;

  it.each<[string, string, string | undefined, number]>([
    ["does not affect controllers by default", "spared", undefined, 1],
    ["affects a controller whose user is named", "named", "system:serviceaccount:kube-system:replicaset-controller", 0],
  ])("%s", async (_name, app, user, created) => {
    const fault = cluster.fault({ verb: "create", resource: "pods", error: 500, user });
    const template = { metadata: { labels: { app } }, spec: { containers: [{ name: "c", image: "nginx" }] } };
    const spec = { replicas: 1, selector: { matchLabels: { app } }, template };
    await api.request("POST", "/apis/apps/v1/namespaces/default/replicasets", {
      body: { metadata: { name: app }, spec },
    });
    await cluster.settle();
    expect(await pods(app)).toBe(created);
    await fault.end();
    await cluster.time?.settle();
    expect(await pods(app)).toBe(1);
  });

  it("combines faults of different types in a controller's requests", async () => {
    const selection = { verb: "create", resource: "pods", user: "system:serviceaccount:*", times: 1 } as const;
    const delay = cluster.fault({ ...selection, delayMs: 1 });
    const hold = cluster.fault({ ...selection, hold: true });
    const error = cluster.fault({ ...selection, error: 504, committed: true });
    const labels = { app: "combined" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } };
    await api.request("POST", "/apis/apps/v1/namespaces/default/replicasets", {
      body: { metadata: { name: "combined" }, spec: { selector: { matchLabels: labels }, template } },
    });
    await expect.poll(() => pods("combined")).toBe(1);
    expect([delay.hits, hold.hits, error.hits]).toEqual([1, 1, 1]);
    await hold.end();
    await expect.poll(() => cluster.events("replicaset/combined")).toMatchObject([{ reason: "FailedCreate" }]);
  });
});
