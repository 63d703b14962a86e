import { describe, expect, it } from "vitest";
import type { Taint } from "../../../api/kinds/schema/api/core.v1.js";
import { createNodeLifecycleController } from "../../../controllers/node/index.js";
import { planTaints } from "../../../controllers/node/plan.js";
import { createKubelet } from "../../../kubelet/index.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";

const NODES = { group: "", version: "v1", resource: "nodes" };
const NOW = "2025-01-01T00:00:00Z";
const node = (ready: string | undefined, taints: Taint[] = [], spec: object = {}) => ({
  metadata: { name: "n" },
  spec: { ...(taints.length ? { taints } : {}), ...spec },
  status: ready === undefined ? {} : { conditions: [{ type: "Ready", status: ready }] },
});
const notReady: Taint = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };
const own: Taint = { key: "own", value: "x", effect: "NoSchedule" };

describe("node lifecycle taints", () => {
  it.each([
    ["leaves a ready, untainted node unchanged", node("True"), undefined],
    ["removes only the not-ready taint from a ready node", node("True", [own, notReady]), [own]],
    ["keeps the not-ready taint until the node reports", node(undefined, [notReady]), undefined],
    [
      "adds both not-ready taints to an unready node",
      node("False", [own]),
      [own, { ...notReady, timeAdded: NOW }, { ...notReady, effect: "NoExecute", timeAdded: NOW }],
    ],
    [
      "adds the unschedulable taint to a cordoned node",
      node("True", [], { unschedulable: true }),
      [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule", timeAdded: NOW }],
    ],
    [
      "removes the unschedulable taint from an uncordoned node",
      node("True", [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }]),
      [],
    ],
  ])("%s", (_, n, taints) => {
    expect(planTaints(n, NOW, true)).toEqual(taints);
  });

  it("removes the not-ready taint once the kubelet reports, and emits RegisteredNode", async () => {
    const cluster = new FakeControlPlane();
    createKubelet({ pace: "instant" }).start(cluster.ctx);
    createNodeLifecycleController().start(cluster.ctx);
    await cluster.add(NODES, { kind: "Node", metadata: { name: "n" }, spec: { taints: [own, notReady] } });
    await cluster.settle();
    expect(cluster.store(NODES).get("", "n")?.spec.taints).toEqual([own]);
    expect(cluster.events.filter((e) => e.component === "node-controller").map((e) => e.message)).toEqual([
      "Node n event: Registered Node n in Controller",
    ]);
  });
});

describe("node lifecycle labels", () => {
  it("copies the OS and architecture labels to their beta names, and keeps a beta label without a source", async () => {
    const cluster = new FakeControlPlane();
    createNodeLifecycleController().start(cluster.ctx);
    const labelsOfNode = () => cluster.store(NODES).get("", "n")?.metadata.labels;
    const labels = { "kubernetes.io/arch": "arm64", "beta.kubernetes.io/os": "linux" };
    await cluster.add(NODES, { kind: "Node", metadata: { name: "n", labels }, spec: {} });
    await cluster.settle();
    expect(labelsOfNode()).toEqual({ ...labels, "beta.kubernetes.io/arch": "arm64" });

    await cluster.ctx.client.resource(NODES).modify("", "n", (n) => ({
      ...n,
      metadata: { ...n.metadata, labels: { ...n.metadata.labels, "kubernetes.io/os": "windows" } },
    }));
    await cluster.settle();
    expect(labelsOfNode()?.["beta.kubernetes.io/os"]).toBe("windows");
  });
});
