import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import type { ResourceRef } from "../../../client/client.js";
import { createNodeLifecycleController, taintEvictionController } from "../../../controllers/node/index.js";
import { createKubelet, defaultNodes } from "../../../kubelet/index.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";
import type { Fixture } from "../../support/fixture.js";

const NODES: ResourceRef = { group: "", version: "v1", resource: "nodes" };
const PODS: ResourceRef = { group: "", version: "v1", resource: "pods" };
const STOPPED = "simulate.mockube.dev/stopped";

/** Three nodes and their kubelets; settled. */
async function createCluster(count = 3): Promise<FakeControlPlane> {
  const cluster = new FakeControlPlane();
  createKubelet({ pace: "instant" }).start(cluster.ctx);
  createNodeLifecycleController().start(cluster.ctx);
  taintEvictionController.start(cluster.ctx);
  for (const node of defaultNodes(count)) await cluster.add(NODES, node);
  await cluster.advance(10_000);
  return cluster;
}
const node = (cluster: FakeControlPlane, name = "node-0"): KubeObject =>
  cluster.store(NODES).get("", name) as KubeObject;
const pod = (cluster: FakeControlPlane, name = "p"): KubeObject | undefined => cluster.store(PODS).get("default", name);
const conditionsOf = (o: KubeObject | undefined): Record<string, string> =>
  Object.fromEntries((o?.status.conditions ?? []).map((c: { type: string; status: string }) => [c.type, c.status]));
const taintsOf = (cluster: FakeControlPlane, name?: string): string[] =>
  (node(cluster, name).spec.taints ?? []).map((t: { key: string; effect: string }) =>
    `${t.key}:${t.effect}`.replace("node.kubernetes.io/", ""),
  );
const add = (cluster: FakeControlPlane, name = "p", spec: object = {}): Promise<KubeObject> =>
  cluster.add(PODS, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default" },
    spec: { nodeName: "node-0", containers: [{ name: "c", image: "nginx" }], ...spec },
    status: { phase: "Pending", conditions: [] },
  });
const set = (cluster: FakeControlPlane, value: string | undefined, name = "node-0"): Promise<KubeObject> =>
  cluster.ctx.client.resource<Fixture>(NODES).modify("", name, (o) => {
    const { [STOPPED]: _, ...annotations } = o.metadata.annotations ?? {};
    return {
      ...o,
      metadata: {
        ...o.metadata,
        annotations: value === undefined ? annotations : { ...annotations, [STOPPED]: value },
      },
    };
  });
const texts = (cluster: FakeControlPlane, component: string): string[] =>
  cluster.events.filter((e) => e.component === component).map((e) => `${e.about} ${e.reason} ${e.message}`);
const tolerations = ["not-ready", "unreachable"].map((r) => ({
  key: `node.kubernetes.io/${r}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 300,
}));

describe("a stopped node", () => {
  it("becomes Unknown after the grace period, and has its pods evicted after their tolerationSeconds", async () => {
    const cluster = await createCluster();
    await add(cluster, "p", { tolerations });
    await cluster.settle();
    expect(conditionsOf(pod(cluster)).Ready).toBe("True");
    await set(cluster, "true");
    cluster.events.length = 0;
    await cluster.advance(50_000);
    expect(conditionsOf(node(cluster)).Ready).toBe("True");
    await cluster.advance(5_000);
    const at = new Date(cluster.clock.now()).toISOString().replace(".000", "");
    expect(node(cluster).status.conditions).toEqual(
      ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"].map((type) => ({
        type,
        status: "Unknown",
        lastHeartbeatTime: "2025-01-01T00:00:00Z",
        lastTransitionTime: at,
        reason: "NodeStatusUnknown",
        message: "Kubelet stopped posting node status.",
      })),
    );
    expect(taintsOf(cluster)).toEqual(["unreachable:NoSchedule", "unreachable:NoExecute"]);
    expect(conditionsOf(pod(cluster))).toMatchObject({ Ready: "False", ContainersReady: "True" });
    expect(pod(cluster)?.status.phase).toBe("Running");
    expect(texts(cluster, "node-controller")).toEqual([
      "Node/node-0 NodeNotReady Node node-0 status is now: NodeNotReady",
      "Pod/p NodeNotReady Node is not ready",
    ]);
    expect(cluster.events.map((e) => e.type)).toEqual(["Normal", "Warning"]);
    await cluster.advance(299_000);
    expect(pod(cluster)?.metadata.deletionTimestamp).toBeUndefined();
    await cluster.advance(1_000);
    expect(pod(cluster)?.metadata.deletionTimestamp).toBeDefined();
    expect(texts(cluster, "taint-eviction-controller")).toEqual([
      "Pod/p TaintManagerEviction Marking for deletion Pod default/p",
    ]);
    // no kubelet finishes the deletion
    await cluster.advance(3600_000);
    expect(pod(cluster)).toBeDefined();
    expect(conditionsOf(pod(cluster))).toMatchObject({ DisruptionTarget: "True" });
    expect([1, 2].map((i) => conditionsOf(node(cluster, `node-${i}`)).Ready)).toEqual(["True", "True"]);
  });

  it("becomes Ready, loses its taints and finishes pending pod deletions when restarted", async () => {
    const cluster = await createCluster();
    for (const name of ["kept", "deleted", "forced"]) await add(cluster, name, { tolerations });
    await cluster.settle();
    await set(cluster, "true");
    await cluster.advance(100_000);
    await cluster.ctx.client.resource<Fixture>(PODS).delete("default", "deleted");
    await cluster.ctx.client.resource<Fixture>(PODS).delete("default", "forced", { gracePeriodSeconds: 0 });
    await add(cluster, "new");
    await cluster.advance(100_000);
    expect(
      cluster
        .store(PODS)
        .list()
        .map((p) => p.metadata.name),
    ).toEqual(["deleted", "kept", "new"]);
    cluster.events.length = 0;
    await set(cluster, undefined);
    await cluster.settle();
    expect(conditionsOf(node(cluster))).toMatchObject({ Ready: "True", MemoryPressure: "False" });
    expect(taintsOf(cluster)).toEqual([]);
    expect(conditionsOf(pod(cluster, "kept")).Ready).toBe("True");
    expect(
      cluster
        .store(PODS)
        .list()
        .map((p) => p.metadata.name),
    ).toEqual(["kept"]);
    expect(texts(cluster, "taint-eviction-controller").sort()).toEqual([
      "Pod/deleted TaintManagerEviction Cancelling deletion of Pod default/deleted",
      "Pod/kept TaintManagerEviction Cancelling deletion of Pod default/kept",
    ]);
    expect(texts(cluster, "kubelet").filter((t) => t.startsWith("Node/"))).toContain(
      "Node/node-0 NodeReady Node node-0 status is now: NodeReady",
    );
    await cluster.advance(600_000);
    expect(conditionsOf(node(cluster)).Ready).toBe("True");
    expect(pod(cluster, "kept")).toBeDefined();
  });

  it("stays Ready if it restarts within the grace period", async () => {
    const cluster = await createCluster();
    await add(cluster);
    await cluster.settle();
    await set(cluster, "true");
    await cluster.advance(30_000);
    cluster.events.length = 0;
    await set(cluster, undefined);
    await cluster.advance(100_000);
    expect(conditionsOf(node(cluster)).Ready).toBe("True");
    expect(cluster.events.map((e) => e.reason)).toEqual([
      "Starting",
      "NodeHasSufficientMemory",
      "NodeHasNoDiskPressure",
      "NodeHasSufficientPID",
      "NodeAllocatableEnforced",
    ]);
  });

  it("leaves its pods Pending until it is started, even across a kubelet restart", async () => {
    const cluster = await createCluster();
    await set(cluster, "true");
    await add(cluster, "p", { tolerations: [{ operator: "Exists" }] });
    await cluster.advance(100_000);
    expect(pod(cluster)?.status.phase).toBe("Pending");
    const running = createKubelet({ pace: "instant" }).start(cluster.ctx);
    await cluster.advance(100_000);
    expect(pod(cluster)?.status.phase).toBe("Pending");
    expect(conditionsOf(node(cluster)).Ready).toBe("Unknown");
    await set(cluster, "false");
    await cluster.settle();
    expect(pod(cluster)?.status.phase).toBe("Running");
    running.stop();
  });

  it("gets NodeStatusNeverUpdated after a minute if it never reported", async () => {
    const cluster = await createCluster();
    await cluster.add(NODES, { kind: "Node", metadata: { name: "late", annotations: { [STOPPED]: "true" } } });
    await cluster.advance(60_000);
    expect(node(cluster, "late").status).toBeUndefined();
    await cluster.advance(5_000);
    expect(node(cluster, "late").status.conditions.map((c: { reason: string }) => c.reason)).toEqual(
      Array(4).fill("NodeStatusNeverUpdated"),
    );
    expect(taintsOf(cluster, "late")).toEqual(["unreachable:NoSchedule", "unreachable:NoExecute"]);
    await set(cluster, undefined, "late");
    await cluster.settle();
    expect(conditionsOf(node(cluster, "late")).Ready).toBe("True");
    expect(taintsOf(cluster, "late")).toEqual([]);
  });

  it("keeps its pods while all other nodes are down too", async () => {
    const cluster = await createCluster();
    await add(cluster, "p", { tolerations });
    await cluster.settle();
    for (const i of [0, 1, 2]) await set(cluster, "true", `node-${i}`);
    await cluster.advance(600_000);
    for (const i of [0, 1, 2]) expect(taintsOf(cluster, `node-${i}`)).toEqual(["unreachable:NoSchedule"]);
    expect(pod(cluster)?.metadata.deletionTimestamp).toBeUndefined();
    await set(cluster, undefined, "node-2");
    await cluster.advance(20_000);
    expect(taintsOf(cluster, "node-2")).toEqual([]);
    expect(taintsOf(cluster, "node-0")).toEqual(["unreachable:NoSchedule", "unreachable:NoExecute"]);
  });

  it("has its remaining pods marked unready by a restarted controller, which retries on errors", async () => {
    const cluster = new FakeControlPlane();
    await cluster.add(NODES, {
      kind: "Node",
      metadata: { name: "node-0", annotations: { [STOPPED]: "true" } },
      status: { conditions: [{ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }] },
    });
    const p = await add(cluster);
    await cluster.ctx.client
      .resource<Fixture>(PODS)
      .updateStatus("default", { ...p, status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } });
    createNodeLifecycleController().start(cluster.ctx);
    cluster.failNext = { verb: "update", resource: "pods", error: new Error("no") };
    await cluster.advance(5_000);
    expect(conditionsOf(pod(cluster)).Ready).toBe("True");
    await cluster.advance(5_000);
    expect(conditionsOf(pod(cluster)).Ready).toBe("False");
  });
});

describe("a healthy node", () => {
  it("stays Ready when the clock jumps forward", async () => {
    const cluster = await createCluster();
    cluster.clock.advance(3600_000);
    await cluster.advance(60_000);
    expect(cluster.events.filter((e) => e.reason === "NodeNotReady")).toEqual([]);
    for (const n of cluster.store(NODES).list()) expect(conditionsOf(n).Ready).toBe("True");
  });

  it("reports Ready again after being marked Unknown", async () => {
    const cluster = await createCluster();
    const unknown = (o: KubeObject) =>
      o.status.conditions.map((c: object) => ({ ...c, status: "Unknown", reason: "NodeStatusUnknown" }));
    await cluster.ctx.client
      .resource<Fixture>(NODES)
      .modify("", "node-0", (o) => ({ ...o, status: { ...o.status, conditions: unknown(o) } }), {
        subresource: "status",
      });
    await cluster.settle();
    expect(conditionsOf(node(cluster)).Ready).toBe("True");
  });

  it("causes no writes while no client reads its Lease", async () => {
    const cluster = await createCluster();
    cluster.writes.length = 0;
    await cluster.advance(60_000);
    expect(cluster.writes).toEqual([]);
  });

  const overwrite = (cluster: FakeControlPlane, type: string, status: string) =>
    cluster.ctx.client.resource<Fixture>(NODES).modify(
      "",
      "node-0",
      (o) => {
        const others = o.status.conditions.filter((c: { type: string }) => c.type !== type);
        return { ...o, status: { ...o.status, conditions: [...others, { type, status, reason: "Test" }] } };
      },
      { subresource: "status" },
    );

  it.each([
    ["Ready", "False", "not-ready:NoSchedule", "NodeReady"],
    ["MemoryPressure", "True", "memory-pressure:NoSchedule", "NodeHasSufficientMemory"],
    ["DiskPressure", "True", "disk-pressure:NoSchedule", "NodeHasNoDiskPressure"],
    ["PIDPressure", "True", "pid-pressure:NoSchedule", "NodeHasSufficientPID"],
  ])("restores %s ten seconds after a client sets it to %s", async (type, status, taint, event) => {
    const cluster = await createCluster();
    await add(cluster, "p", { tolerations: [{ operator: "Exists", effect: "NoExecute", tolerationSeconds: 300 }] });
    await cluster.settle();
    const healthy = conditionsOf(node(cluster));
    await overwrite(cluster, type, status);
    await cluster.advance(9_000);
    expect(taintsOf(cluster)).toContain(taint);
    cluster.events.length = 0;
    await cluster.advance(1_000);
    expect([conditionsOf(node(cluster)), texts(cluster, "kubelet")]).toEqual([
      healthy,
      [`Node/node-0 ${event} Node node-0 status is now: ${event}`],
    ]);
    await cluster.advance(600_000);
    expect([taintsOf(cluster), pod(cluster)?.status.phase]).toEqual([[], "Running"]);
  });

  it("keeps custom conditions", async () => {
    const cluster = await createCluster();
    await overwrite(cluster, "KernelDeadlock", "True");
    await overwrite(cluster, "Ready", "False");
    await cluster.advance(10_000);
    expect(conditionsOf(node(cluster))).toMatchObject({ KernelDeadlock: "True", Ready: "True" });
  });

  it("does not restore conditions after its kubelet is stopped", async () => {
    const cluster = await createCluster();
    await overwrite(cluster, "Ready", "False");
    await cluster.ctx.client
      .resource<Fixture>(NODES)
      .modify("", "node-0", (o) => ({ ...o, metadata: { ...o.metadata, annotations: { [STOPPED]: "true" } } }));
    await cluster.advance(20_000);
    expect(conditionsOf(node(cluster)).Ready).toBe("False");
  });
});
