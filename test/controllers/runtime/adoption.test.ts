import { describe, expect, it } from "vitest";
import { labelSelectorAsSelector } from "../../../api/kinds/labels.js";
import { PODS, type Pod } from "../../../client/api.js";
import {
  addControllerIndex,
  claimObjects,
  listControlledBy,
  listOrphans,
} from "../../../controllers/runtime/adoption.js";
import { FakeCluster } from "../support/fake.js";

const GVK = { apiVersion: "apps/v1", kind: "ReplicaSet" };

describe("controller runtime: adoption", () => {
  const owner = { ...GVK, metadata: { name: "rs", namespace: "default", uid: "owner" } };
  const ref = (uid: string) => ({ ...GVK, name: "rs", uid, controller: true, blockOwnerDeletion: true });
  async function run(over: object = {}) {
    const cluster = new FakeCluster();
    const informer = cluster.context.informers.informer<Pod>(PODS);
    addControllerIndex(informer);
    const pod = (name: string, labels: Record<string, string>, more: object = {}) =>
      cluster.add("pods", { metadata: { name, uid: name, labels, ...more }, spec: { containers: [] } });
    pod("orphan", { app: "a" });
    pod("stranger", { app: "b" });
    pod("mine", { app: "a" }, { ownerReferences: [ref("owner")] });
    pod("strayed", { app: "b" }, { ownerReferences: [ref("owner")] });
    pod("other", { app: "a" }, { ownerReferences: [ref("someone")] });
    pod("leaving", { app: "a" }, { deletionTimestamp: "2024-01-01T00:00:00Z" });
    const claimed = await claimObjects({
      owner,
      ownerGvk: GVK,
      candidateKind: "Pod",
      selector: labelSelectorAsSelector({ matchLabels: { app: "a" } }),
      candidates: [...listControlledBy(informer, "owner"), ...listOrphans(informer, "default")],
      resource: cluster.context.client.resource<Pod>(PODS),
      getLatestOwner: async () => owner,
      ...over,
    });
    return { cluster, names: claimed.map((p) => p.metadata.name).sort() };
  }
  it("adopts matching orphans and releases what no longer matches", async () => {
    const { cluster, names } = await run();
    expect(names).toEqual(["mine", "orphan"]);
    expect(cluster.get("pods", "orphan")?.metadata.ownerReferences).toEqual([ref("owner")]);
    expect(cluster.get("pods", "strayed")?.metadata.ownerReferences).toBeUndefined();
    expect(cluster.calls.map((c) => `${c.verb} ${c.name}`).sort()).toEqual(["patch orphan", "patch strayed"]);
  });
  it("neither adopts nor releases while the owner is terminating", async () => {
    const leaving = { ...owner, metadata: { ...owner.metadata, deletionTimestamp: "2024-01-01T00:00:00Z" } };
    const { cluster, names } = await run({ owner: leaving });
    expect(names).toEqual(["mine"]);
    expect(cluster.calls).toEqual([]);
  });
  it.each([
    ["NotFound", "mine"],
    ["Invalid", "orphan failed"],
    ["Conflict", "[strayed failed, orphan failed]"],
  ])("handles patches that fail with %s", async (reason, expected) => {
    const patch = (_namespace: string, name: string) =>
      Promise.reject(Object.assign(new Error(`${name} failed`), { status: { reason } }));
    const outcome = await run({ resource: { patch } }).then(
      ({ names }) => names.join(),
      (error: Error) => error.message,
    );
    expect(outcome).toBe(expected);
  });
  it("refuses to adopt for an owner that was just deleted or replaced", async () => {
    const gone = { ...owner, metadata: { ...owner.metadata, deletionTimestamp: "2024-01-01T00:00:00Z" } };
    await expect(run({ getLatestOwner: async () => gone })).rejects.toThrow(
      "can't adopt Pod default/orphan (orphan): default/rs has just been deleted at",
    );
    await expect(
      run({ getLatestOwner: async () => ({ ...owner, metadata: { ...owner.metadata, uid: "new" } }) }),
    ).rejects.toThrow("is gone: got uid new, wanted owner");
  });
});
