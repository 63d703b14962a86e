import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { KubeObject, OwnerReference } from "../../../api/kinds/object.js";
import { servedResources } from "../../../cluster/components/controllers.js";
import { createGarbageCollector } from "../../../controllers/gc/index.js";
import type { ServedResource } from "../../../controllers/runtime/served-resources.js";
import { World } from "../../kubelet/world.js";

const CM: ServedResource = { group: "", version: "v1", resource: "configmaps", kind: "ConfigMap", namespaced: true };
const SECRET: ServedResource = { group: "", version: "v1", resource: "secrets", kind: "Secret", namespaced: true };
const NODE: ServedResource = { group: "", version: "v1", resource: "nodes", kind: "Node", namespaced: false };

function world(list: readonly ServedResource[] = [CM, SECRET, NODE]): World {
  const w = new World();
  createGarbageCollector({ list: () => list }).start(w.ctx);
  return w;
}
const make = (
  w: World,
  r: ServedResource,
  name: string,
  owners: OwnerReference[] = [],
  meta: object = {},
): Promise<KubeObject> =>
  w.add(r, {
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
const cm = (w: World, name: string): KubeObject | undefined => w.store(CM).get("a", name);

describe("garbage collector", () => {
  it("deletes an object whose owner UID does not exist, but not one with a live or unknown owner", async () => {
    const w = world();
    const o = await make(w, CM, "owner");
    await make(w, CM, "kept", [owner(o)]);
    await make(w, CM, "stray", [owner({ ...o, metadata: { name: "owner", uid: "another" } })]);
    await make(w, CM, "odd", [{ apiVersion: "example.com/v1", kind: "Thing", name: "x", uid: "y" }]);
    await w.settle();
    expect(cm(w, "kept")).toBeDefined();
    expect(cm(w, "stray")).toBeUndefined();
    expect(cm(w, "odd")).toBeDefined();
  });

  it("keeps a dependent until the API version in its owner reference is served", async () => {
    const builtIn = new KindCatalogue().findKind("", "v1", "ConfigMap") as Kind;
    const kinds = new KindCatalogue([builtIn]);
    const w = new World();
    createGarbageCollector(servedResources(kinds)).start(w.ctx);
    const o = await make(w, CM, "owner");
    await make(w, CM, "served", [owner(o)]);
    await make(w, CM, "unserved", [owner(o, { apiVersion: "v2" })]);
    await w.ctx.client.resource(CM).delete("a", "owner");
    await w.settle();
    expect(w.store(CM).list()).toEqual([cm(w, "unserved")]);
    kinds.change({ added: [{ ...builtIn, version: "v2", storedAs: { kind: builtIn } as Kind["storedAs"] }] });
    await w.settle();
    expect(w.store(CM).list()).toEqual([]);
  });

  it("cascades a background deletion through several levels", async () => {
    const w = world();
    const top = await make(w, CM, "top");
    const mid = await make(w, SECRET, "mid", [owner(top)]);
    await make(w, CM, "leaf", [owner(mid)]);
    await w.settle();
    await w.ctx.client.resource(CM).delete("a", "top", { propagationPolicy: "Background" });
    await w.settle();
    expect([...w.store(CM).list(), ...w.store(SECRET).list()]).toEqual([]);
    expect(w.writes.filter((x) => x.verb === "delete" && x.user.endsWith(":generic-garbage-collector")).length).toBe(2);
  });

  it("keeps dependents and removes their owner reference with the Orphan policy", async () => {
    const w = world();
    const o = await make(w, CM, "owner");
    await make(w, CM, "kept", [owner(o, { blockOwnerDeletion: true })]);
    await w.ctx.client.resource(CM).delete("a", "owner", { propagationPolicy: "Orphan" });
    await w.settle();
    expect(cm(w, "owner")).toBeUndefined();
    expect(cm(w, "kept")?.metadata.ownerReferences).toBeUndefined();
  });

  it("deletes the owner only after its blocking dependents with the Foreground policy", async () => {
    const w = world();
    const o = await make(w, CM, "front");
    await make(w, CM, "blocker", [owner(o, { blockOwnerDeletion: true })], { finalizers: ["example.com/hold"] });
    await make(w, CM, "other", [owner(o)]);
    await w.ctx.client.resource(CM).delete("a", "front", { propagationPolicy: "Foreground" });
    await w.settle();
    expect(cm(w, "other")).toBeUndefined();
    expect(cm(w, "front")?.metadata.finalizers).toEqual(["foregroundDeletion"]);
    expect(cm(w, "blocker")?.metadata.deletionTimestamp).toBeDefined();
    await w.ctx.client
      .resource(CM)
      .modify("a", "blocker", (b) => ({ ...b, metadata: { ...b.metadata, finalizers: [] } }));
    await w.settle();
    expect(cm(w, "front")).toBeUndefined();
  });

  it("keeps a dependent that is created during a foreground deletion until another one is gone", async () => {
    const w = world();
    const configMaps = w.ctx.client.resource(CM);
    const blocking = owner(await make(w, CM, "front"), { blockOwnerDeletion: true });
    await make(w, CM, "blocker", [blocking], { finalizers: ["example.com/hold"] });
    await configMaps.delete("a", "front", { propagationPolicy: "Foreground" });
    await w.settle();

    await make(w, CM, "late", [blocking]);
    await configMaps.modify("a", "front", (front) => ({ ...front, data: { changed: "true" } }));
    await w.settle();
    expect(cm(w, "late")).toBeDefined();

    await configMaps.modify("a", "blocker", (b) => ({ ...b, metadata: { ...b.metadata, finalizers: [] } }));
    await w.settle();
    expect([cm(w, "late"), cm(w, "front")]).toEqual([undefined, undefined]);
  });

  it("completes a foreground deletion when blockOwnerDeletion is removed", async () => {
    const w = world();
    const o = await make(w, CM, "front");
    await make(w, CM, "blocker", [owner(o, { blockOwnerDeletion: true })], { finalizers: ["example.com/hold"] });
    await w.ctx.client.resource(CM).delete("a", "front", { propagationPolicy: "Foreground" });
    await w.settle();
    await w.ctx.client
      .resource(CM)
      .modify("a", "blocker", (b) => ({ ...b, metadata: { ...b.metadata, ownerReferences: [owner(o)] } }));
    await w.settle();
    expect(cm(w, "front")).toBeUndefined();
    expect(cm(w, "blocker")).toBeDefined();
  });

  it("deletes a dependent whose owner is in another namespace, with a warning Event", async () => {
    const w = world();
    const o = await w.add(CM, { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "far", namespace: "b" } });
    await make(w, CM, "lost", [owner(o)]);
    await w.settle();
    expect(cm(w, "lost")).toBeUndefined();
    expect(w.events).toEqual([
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
    const w = world();
    const node = await make(w, NODE, "n");
    const o = await make(w, CM, "owner");
    await make(w, CM, "on-node", [owner(node)]);
    await make(w, NODE, "owned-node", [owner(o)]);
    await w.settle();
    // the invalid reference is still reported
    expect(w.events.map(({ about, reason, message }) => [about, reason, message])).toEqual([
      [
        "Node/owned-node",
        "OwnerRefInvalidNamespace",
        `ownerRef [v1/ConfigMap, namespace: , name: owner, uid: ${o.metadata.uid}] does not exist in namespace ""`,
      ],
    ]);
    await w.ctx.client.resource(CM).delete("a", "owner");
    await w.settle();
    expect(cm(w, "on-node")).toBeDefined();
    expect(w.store(NODE).get("", "owned-node")).toBeDefined();
    await w.ctx.client.resource(NODE).delete("", "n");
    await w.settle();
    expect(cm(w, "on-node")).toBeUndefined();
  });

  it("resolves the owners of existing objects at startup, regardless of resource order", async () => {
    const w = new World();
    const o = await make(w, CM, "owner");
    await make(w, SECRET, "kept", [owner(o)]);
    await make(w, SECRET, "stray", [owner({ ...o, metadata: { name: "gone", uid: "gone" } })]);
    createGarbageCollector({ list: () => [SECRET, CM] }).start(w.ctx);
    await w.settle();
    expect(
      w
        .store(SECRET)
        .list()
        .map((s) => s.metadata.name),
    ).toEqual(["kept"]);
  });
});
