import { afterAll, describe, expect, it } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";

const running: Cluster[] = [];
const start = async (options: ClusterOptions): Promise<Cluster> => {
  const cluster = await startCluster({ dnsPort: false, environment: "none", nodes: 0, ...options });
  running.push(cluster);
  return cluster;
};
afterAll(() => Promise.all(running.map((cluster) => cluster.stop())));

const CONFIG_MAPS = { group: "", version: "v1", resource: "configmaps" };
const NAMESPACES = { group: "", version: "v1", resource: "namespaces" };
const PODS = { group: "", version: "v1", resource: "pods" };
const SERVICES = { group: "", version: "v1", resource: "services" };
const DEPLOYMENTS = { group: "apps", version: "v1", resource: "deployments" };
const REPLICA_SETS = { group: "apps", version: "v1", resource: "replicasets" };

const deployment = {
  metadata: { name: "web" },
  spec: {
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web", image: "nginx" }] } },
  },
};

describe("startCluster: controllers", () => {
  it("runs only the listed controllers", async () => {
    const cluster = await start({ controllers: ["gc", "namespace-controller"] });
    const { client } = cluster;
    await client.resource(NAMESPACES).create("", { metadata: { name: "leaving" } });
    const owner = await client.resource(DEPLOYMENTS).create("default", deployment);
    const { name = "", uid = "" } = owner.metadata;
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "Deployment", name, uid }];
    await client.resource(CONFIG_MAPS).create("default", { metadata: { name: "owned", ownerReferences } });
    await cluster.settle();
    expect((await client.resource(REPLICA_SETS).list("default")).items).toEqual([]);
    await client.resource(DEPLOYMENTS).delete("default", "web");
    await client.resource(NAMESPACES).delete("", "leaving");
    await expect
      .poll(async () => (await client.resource(CONFIG_MAPS).list("default")).items.map((o) => o.metadata.name))
      .toEqual([]);
    await expect
      .poll(async () => (await client.resource(NAMESPACES).list("")).items.map((o) => o.metadata.name))
      .toEqual(["default", "kube-node-lease", "kube-public", "kube-system"]);
  });
  it.each([
    ["disables a controller prefixed with a minus", ["*", "-deployment"], []],
    ["runs a single named controller", ["deployment"], ["web"]],
  ])("%s", async (_name, controllers, sets) => {
    const cluster = await start({ controllers });
    await cluster.client.resource(DEPLOYMENTS).create("default", deployment);
    await cluster.settle();
    const found = (await cluster.client.resource(REPLICA_SETS).list("default")).items;
    expect(found.map((o) => o.metadata.ownerReferences?.[0]?.name)).toEqual(sets);
  });
  it("lists the known controllers when a name is unknown", () =>
    expect(startCluster({ controllers: ["garbage"] })).rejects.toThrow(
      /^"garbage" is not in the list of known controllers: all, gc, namespace, .*garbage-collector-controller/,
    ));
});

describe("startCluster: API server options", () => {
  it("allocates from serviceClusterIPRange", async () => {
    const { client } = await start({ controllers: false, serviceClusterIPRange: "10.0.0.0/24" });
    expect((await client.resource(SERVICES).get("default", "kubernetes")).spec?.clusterIP).toBe("10.0.0.1");
    const created = await client
      .resource(SERVICES)
      .create("default", { metadata: { name: "web" }, spec: { ports: [{ port: 80 }] } });
    expect(created.spec?.clusterIP).toMatch(/^10\.0\.0\.\d+$/);
  });
  it("disables admission plugins", async () => {
    const { client } = await start({ controllers: false, admission: { disable: ["NamespaceLifecycle"] } });
    const created = await client.resource(CONFIG_MAPS).create("nowhere", { metadata: { name: "kept" } });
    expect(created.metadata.namespace).toBe("nowhere");
  });
});

describe("startCluster: Pod Security configuration", () => {
  it("applies cluster-wide defaults, also in forks", async () => {
    const cluster = await start({
      controllers: false,
      admission: { disable: ["ServiceAccount"], podSecurity: { defaults: { enforce: "baseline" } } },
    });
    const fork = await cluster.fork();
    const pod = { metadata: { name: "a" }, spec: { hostPID: true, containers: [{ name: "c", image: "i" }] } };
    for (const { client } of [cluster, fork])
      await expect(client.resource(PODS).create("kube-system", pod)).rejects.toThrow(
        'violates PodSecurity "baseline:latest": host namespaces (hostPID=true)',
      );
    await fork.stop();
  });
  it("rejects an invalid configuration", () =>
    expect(startCluster({ admission: { podSecurity: { exemptions: { namespaces: ["a", "a"] } } } })).rejects.toThrow(
      'PodSecurity invalid: exemptions.namespaces[1]: Duplicate value: "a"',
    ));
});
