import { describe, expect, it } from "vitest";
import type { Taint, Toleration } from "../../../api/kinds/schema/api/core.v1.js";
import { getTolerationTime } from "../../../controllers/node/eviction-plan.js";
import { taintEvictionController } from "../../../controllers/node/index.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";
import type { Fixture } from "../../support/fixture.js";

const NODES = { group: "", version: "v1", resource: "nodes" };
const PODS = { group: "", version: "v1", resource: "pods" };
const taint: Taint = { key: "own", value: "x", effect: "NoExecute" };
const pod = (name: string, ...tolerations: Toleration[]): Fixture => ({
  kind: "Pod",
  metadata: { name, namespace: "d" },
  spec: { nodeName: "n", tolerations },
  status: { phase: "Running", conditions: [] },
});

describe("taint eviction", () => {
  it.each<[string, Toleration[], Taint[], number | undefined]>([
    ["does not evict without taints", [], [], undefined],
    ["does not evict for a NoSchedule taint", [], [{ ...taint, effect: "NoSchedule" }], undefined],
    ["evicts immediately for an untolerated taint", [], [taint], 0],
    [
      "evicts if the toleration has another effect",
      [{ key: "own", operator: "Exists", effect: "NoSchedule" }],
      [taint],
      0,
    ],
    ["does not evict if key and value are tolerated", [{ key: "own", value: "x" }], [taint], undefined],
    ["evicts if the toleration has another value", [{ key: "own", operator: "Equal", value: "y" }], [taint], 0],
    ["does not evict with a wildcard toleration", [{ operator: "Exists" }], [taint], undefined],
    ["evicts after tolerationSeconds", [{ key: "own", operator: "Exists", tolerationSeconds: 300 }], [taint], 300_000],
    [
      "uses the shortest tolerationSeconds",
      [
        { key: "own", operator: "Exists", tolerationSeconds: 300 },
        { key: "b", operator: "Exists", tolerationSeconds: 5 },
      ],
      [taint, { key: "b", effect: "NoExecute" }],
      5_000,
    ],
    [
      "evicts immediately for negative tolerationSeconds",
      [{ key: "own", operator: "Exists", tolerationSeconds: -1 }],
      [taint],
      0,
    ],
  ])("%s", (_, tolerations, taints, ms) => {
    expect(getTolerationTime(pod("p", ...tolerations), taints)).toBe(ms);
  });

  it.each([
    ["keeps a scheduled eviction for a new taint that is tolerated for 0 seconds", ["zero"], false],
    ["evicts at once if another new taint is not tolerated at all", ["zero", "other"], true],
  ])("%s", async (_, keys, isEvicted) => {
    const cluster = new FakeControlPlane();
    taintEvictionController.start(cluster.ctx);
    await cluster.add(NODES, { metadata: { name: "n" }, spec: { taints: [taint] } });
    const tolerate = (key: string, tolerationSeconds: number) => ({ key, operator: "Exists", tolerationSeconds });
    await cluster.add(PODS, pod("p", tolerate("own", 900), tolerate("zero", 0)));
    await cluster.advance(2_000);
    const taints = [taint, ...keys.map((key) => ({ ...taint, key }))];
    await cluster.ctx.client.resource(NODES).modify("", "n", (n) => ({ ...n, spec: { taints } }));
    const isDeleting = (): boolean => Boolean(cluster.store(PODS).get("d", "p")?.metadata.deletionTimestamp);
    await cluster.advance(897_000);
    expect(isDeleting()).toBe(isEvicted);
    await cluster.advance(1_000);
    expect(isDeleting()).toBe(true);
  });

  it("deletes pods when their toleration expires, cancels when the taint is removed, and emits Events", async () => {
    const cluster = new FakeControlPlane();
    taintEvictionController.start(cluster.ctx);
    await cluster.add(NODES, { metadata: { name: "n" }, spec: {} });
    await cluster.add(PODS, pod("now"));
    await cluster.add(PODS, pod("later", { key: "own", operator: "Exists", tolerationSeconds: 10 }));
    await cluster.add(PODS, pod("never", { key: "own", operator: "Exists" }));
    await cluster.settle();
    const deleting = (): string[] =>
      cluster
        .store(PODS)
        .list()
        .filter((p) => p.metadata.deletionTimestamp)
        .map((p) => p.metadata.name ?? "");
    const set = (taints: Taint[]): Promise<unknown> =>
      cluster.ctx.client.resource(NODES).modify("", "n", (n) => ({ ...n, spec: { taints } }));
    expect(deleting()).toEqual([]);
    await set([taint]);
    await cluster.settle();
    expect(deleting()).toEqual(["now"]);
    expect(cluster.store(PODS).get("d", "now")?.status.conditions).toMatchObject([
      {
        type: "DisruptionTarget",
        status: "True",
        reason: "DeletionByTaintManager",
        message: "Taint manager: deleting due to NoExecute taint",
      },
    ]);
    await cluster.advance(9_000);
    await set([]);
    await cluster.advance(5_000);
    expect(deleting()).toEqual(["now"]);
    await set([taint]);
    await cluster.advance(10_000);
    expect(deleting()).toEqual(["later", "now"]);
    expect(cluster.events.map((e) => e.message)).toEqual([
      "Marking for deletion Pod d/now",
      "Cancelling deletion of Pod d/later",
      // the pod is still terminating when the taint is added again
      "Marking for deletion Pod d/now",
      "Marking for deletion Pod d/later",
    ]);
  });
});
