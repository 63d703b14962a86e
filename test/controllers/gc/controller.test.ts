import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { KubeObject, OwnerReference } from "../../../api/kinds/object.js";
import { servedResources } from "../../../cluster/assembly/controllers.js";
import { createGarbageCollector } from "../../../controllers/gc/index.js";
import type { ServedResource } from "../../../controllers/runtime/served-resources.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";

const CM: ServedResource = { group: "", version: "v1", resource: "configmaps", kind: "ConfigMap", namespaced: true };
const SECRET: ServedResource = { group: "", version: "v1", resource: "secrets", kind: "Secret", namespaced: true };
const NODE: ServedResource = { group: "", version: "v1", resource: "nodes", kind: "Node", namespaced: false };

function createCluster(list: readonly ServedResource[] = [CM, SECRET, NODE]): FakeControlPlane {
  const cluster = new FakeControlPlane();
  createGarbageCollector({ list: () => list }).start(cluster.ctx);
  return cluster;
}
const make = (
  cluster: FakeControlPlane,
  r: ServedResource,
  name: string,
  owners: OwnerReference[] = [],
  meta: object = {},
): Promise<KubeObject> =>
  cluster.add(r, {
    apiVersion: "v1",
    kind: r.kind,
    metadata: {
      name,
      namespace: r.namespaced ? "a" : undefined,
      ...(owners.length ? { ownerReferences: owners } : {}),
      ...meta,
    },
  });
const owner = (o: KubeObject, more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: "v1",
  kind: o.kind ?? "",
  name: o.metadata.name ?? "",
  uid: o.metadata.uid ?? "",
  ...more,
});
const cm = (cluster: FakeControlPlane, name: string): KubeObject | undefined => cluster.store(CM).get("a", name);

describe("garbage collector", () => {
  it("deletes an object whose owner UID does not exist, but not one with a live or unknown owner", async () => {
    const cluster = createCluster();
    const o = await make(cluster, CM, "owner");
    await make(cluster, CM, "kept", [owner(o)]);
    await make(cluster, CM, "stray", [owner({ ...o, metadata: { name: "owner", uid: "another" } })]);
    await make(cluster, CM, "odd", [{ apiVersion: "example.com/v1", kind: "Thing", name: "x", uid: "y" }]);
    await cluster.settle();
    expect(cm(cluster, "kept")).toBeDefined();
    expect(cm(cluster, "stray")).toBeUndefined();
    expect(cm(cluster, "odd")).toBeDefined();
  });

  it("keeps a dependent until the API version in its owner reference is served", async () => {
    const builtIn = new KindCatalogue().findKind("", "v1", "ConfigMap") as Kind;
    const kinds = new KindCatalogue([builtIn]);
    const cluster = new FakeControlPlane();
    createGarbageCollector(servedResources(kinds)).start(cluster.ctx);
    const o = await make(cluster, CM, "owner");
    await make(cluster, CM, "served", [owner(o)]);
    await make(cluster, CM, "unserved", [owner(o, { apiVersion: "v2" })]);
    await cluster.ctx.client.resource(CM).delete("a", "owner");
    await cluster.settle();
    expect(cluster.store(CM).list()).toEqual([cm(cluster, "unserved")]);
    kinds.change({ added: [{ ...builtIn, version: "v2", storedAs: { kind: builtIn } as Kind["storedAs"] }] });
    await cluster.settle();
    expect(cluster.store(CM).list()).toEqual([]);
  });

  it("cascades a background deletion through several levels", async () => {
    const cluster = createCluster();
    const top = await make(cluster, CM, "top");
    const mid = await make(cluster, SECRET, "mid", [owner(top)]);
    await make(cluster, CM, "leaf", [owner(mid)]);
    await cluster.settle();
    await cluster.ctx.client.resource(CM).delete("a", "top", { propagationPolicy: "Background" });
    await cluster.settle();
    expect([...cluster.store(CM).list(), ...cluster.store(SECRET).list()]).toEqual([]);
    expect(
      cluster.writes.filter((x) => x.verb === "delete" && x.user.endsWith(":generic-garbage-collector")).length,
    ).toBe(2);
  });

  it("keeps dependents and removes their owner reference with the Orphan policy", async () => {
    const cluster = createCluster();
    const o = await make(cluster, CM, "owner");
    await make(cluster, CM, "kept", [owner(o, { blockOwnerDeletion: true })]);
    await cluster.ctx.client.resource(CM).delete("a", "owner", { propagationPolicy: "Orphan" });
    await cluster.settle();
    expect(cm(cluster, "owner")).toBeUndefined();
    expect(cm(cluster, "kept")?.metadata.ownerReferences).toBeUndefined();
  });

  it("deletes the owner only after its blocking dependents with the Foreground policy", async () => {
    const cluster = createCluster();
    const o = await make(cluster, CM, "front");
    await make(cluster, CM, "blocker", [owner(o, { blockOwnerDeletion: true })], { finalizers: ["example.com/hold"] });
    await make(cluster, CM, "other", [owner(o)]);
    await cluster.ctx.client.resource(CM).delete("a", "front", { propagationPolicy: "Foreground" });
    await cluster.settle();
    expect(cm(cluster, "other")).toBeUndefined();
    expect(cm(cluster, "front")?.metadata.finalizers).toEqual(["foregroundDeletion"]);
    expect(cm(cluster, "blocker")?.metadata.deletionTimestamp).toBeDefined();
    await cluster.ctx.client
      .resource(CM)
      .modify("a", "blocker", (b) => ({ ...b, metadata: { ...b.metadata, finalizers: [] } }));
    await cluster.settle();
    expect(cm(cluster, "front")).toBeUndefined();
  });

  it("keeps a dependent that is created during a foreground deletion until another one is gone", async () => {
    const cluster = createCluster();
    const configMaps = cluster.ctx.client.resource(CM);
    const blocking = owner(await make(cluster, CM, "front"), { blockOwnerDeletion: true });
    await make(cluster, CM, "blocker", [blocking], { finalizers: ["example.com/hold"] });
    await configMaps.delete("a", "front", { propagationPolicy: "Foreground" });
    await cluster.settle();

    await make(cluster, CM, "late", [blocking]);
    await configMaps.modify("a", "front", (front) => ({ ...front, data: { changed: "true" } }));
    await cluster.settle();
    expect(cm(cluster, "late")).toBeDefined();

    await configMaps.modify("a", "blocker", (b) => ({ ...b, metadata: { ...b.metadata, finalizers: [] } }));
    await cluster.settle();
    expect([cm(cluster, "late"), cm(cluster, "front")]).toEqual([undefined, undefined]);
  });

  it("completes a foreground deletion when blockOwnerDeletion is removed", async () => {
    const cluster = createCluster();
    const o = await make(cluster, CM, "front");
    await make(cluster, CM, "blocker", [owner(o, { blockOwnerDeletion: true })], { finalizers: ["example.com/hold"] });
    await cluster.ctx.client.resource(CM).delete("a", "front", { propagationPolicy: "Foreground" });
    await cluster.settle();
    await cluster.ctx.client
      .resource(CM)
      .modify("a", "blocker", (b) => ({ ...b, metadata: { ...b.metadata, ownerReferences: [owner(o)] } }));
    await cluster.settle();
    expect(cm(cluster, "front")).toBeUndefined();
    expect(cm(cluster, "blocker")).toBeDefined();
  });

  it("deletes a dependent whose owner is in another namespace, with a warning Event", async () => {
    const cluster = createCluster();
    const o = await cluster.add(CM, { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "far", namespace: "b" } });
    await make(cluster, CM, "lost", [owner(o)]);
    await cluster.settle();
    expect(cm(cluster, "lost")).toBeUndefined();
    expect(cluster.events).toEqual([
      {
        component: "garbage-collector-controller",
        host: undefined,
        about: "ConfigMap/lost",
        type: "Warning",
        reason: "OwnerRefInvalidNamespace",
        message: `ownerRef [v1/ConfigMap, namespace: a, name: far, uid: ${o.metadata.uid}] does not exist in namespace "a"`,
      },
    ]);
  });

  it("honours cluster-scoped owners, but never collects a cluster-scoped object with a namespaced owner", async () => {
    const cluster = createCluster();
    const node = await make(cluster, NODE, "n");
    const o = await make(cluster, CM, "owner");
    await make(cluster, CM, "on-node", [owner(node)]);
    await make(cluster, NODE, "owned-node", [owner(o)]);
    await cluster.settle();
    // the invalid reference is still reported
    expect(cluster.events.map(({ about, reason, message }) => [about, reason, message])).toEqual([
      [
        "Node/owned-node",
        "OwnerRefInvalidNamespace",
        `ownerRef [v1/ConfigMap, namespace: , name: owner, uid: ${o.metadata.uid}] does not exist in namespace ""`,
      ],
    ]);
    await cluster.ctx.client.resource(CM).delete("a", "owner");
    await cluster.settle();
    expect(cm(cluster, "on-node")).toBeDefined();
    expect(cluster.store(NODE).get("", "owned-node")).toBeDefined();
    await cluster.ctx.client.resource(NODE).delete("", "n");
    await cluster.settle();
    expect(cm(cluster, "on-node")).toBeUndefined();
  });

  it("resolves the owners of existing objects at startup, regardless of resource order", async () => {
    const cluster = new FakeControlPlane();
    const o = await make(cluster, CM, "owner");
    await make(cluster, SECRET, "kept", [owner(o)]);
    await make(cluster, SECRET, "stray", [owner({ ...o, metadata: { name: "gone", uid: "gone" } })]);
    createGarbageCollector({ list: () => [SECRET, CM] }).start(cluster.ctx);
    await cluster.settle();
    expect(
      cluster
        .store(SECRET)
        .list()
        .map((s) => s.metadata.name),
    ).toEqual(["kept"]);
  });
});
