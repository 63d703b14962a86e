import { describe, expect, it } from "vitest";
import type { Node, Pod } from "../../../client/api.js";
import { podGCController } from "../../../controllers/podgc/index.js";
import { type PodGCInput, planCollection } from "../../../controllers/podgc/plan.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";

const NODES = { group: "", version: "v1", resource: "nodes" };
const PODS = { group: "", version: "v1", resource: "pods" };
const GOING = { deletionTimestamp: "2025-01-01T00:00:00Z" };
const pod = (
  name: string,
  nodeName: string | undefined,
  phase: string,
  metadata: object = {},
  status: object = {},
): Pod =>
  ({
    metadata: { name, namespace: "d", ...metadata },
    spec: { nodeName },
    status: { phase, ...status },
  }) as unknown as Pod;
const node = (ready: string, ...taints: string[]): Node =>
  ({
    metadata: { name: "n" },
    spec: { taints: taints.map((key) => ({ key: `node.kubernetes.io/${key}`, effect: "NoExecute" })) },
    status: { conditions: [{ type: "Ready", status: ready }] },
  }) as unknown as Node;
const plan = (look: Partial<PodGCInput>): string[] =>
  planCollection({
    pods: [],
    nodeOf: () => undefined,
    quarantine: new Map(),
    terminatedPodThreshold: 0,
    now: 0,
    ...look,
  }).map(({ pod: { metadata }, isOrphaned: orphan }) => `${metadata.name}${orphan ? " orphan" : ""}`);

describe("pod garbage collection planning", () => {
  it.each<[string, Node | undefined, Pod, string[]]>([
    ["deletes an unscheduled terminating pod", undefined, pod("p", undefined, "Pending", GOING), ["p"]],
    ["keeps an unscheduled pod that is not terminating", undefined, pod("p", undefined, "Pending"), []],
    [
      "deletes a terminating pod on an out-of-service node",
      node("Unknown", "out-of-service"),
      pod("p", "n", "Running", GOING),
      ["p"],
    ],
    [
      "keeps a terminating pod if the out-of-service node is Ready",
      node("True", "out-of-service"),
      pod("p", "n", "Running", GOING),
      [],
    ],
    [
      "keeps a terminating pod on a node that is only unreachable",
      node("Unknown", "unreachable"),
      pod("p", "n", "Running", GOING),
      [],
    ],
    ["keeps a running pod on an out-of-service node", node("Unknown", "out-of-service"), pod("p", "n", "Running"), []],
  ])("%s", (_, n, p, names) => {
    expect(plan({ pods: [p], nodeOf: () => n })).toEqual(names);
  });

  it("deletes pods whose node is still missing after the 40-second quarantine", () => {
    const quarantine = new Map<string, number>();
    const pods = [pod("a", "gone", "Running"), pod("b", "late", "Running"), pod("c", "gone", "Succeeded")];
    let late = false;
    const look = (now: number): string[] =>
      plan({ pods, quarantine, now, nodeOf: (name) => (name === "late" && late ? node("True") : undefined) });
    expect(look(0)).toEqual([]);
    late = true;
    expect(look(20_000)).toEqual([]);
    expect(look(40_000)).toEqual(["a orphan", "c orphan"]);
    late = false;
    // a new quarantine starts for pods that are found later
    expect(look(60_000)).toEqual([]);
    expect([...quarantine]).toEqual([
      ["gone", 100_000],
      ["late", 100_000],
    ]);
  });

  it("deletes terminated pods above the threshold, evicted ones first and then the oldest", () => {
    const at = (name: string, hour: number, status: object = {}): Pod =>
      pod(name, "n", "Failed", { creationTimestamp: `2025-01-01T0${hour}:00:00Z` }, status);
    const pods = [
      at("new", 3),
      at("b", 1),
      at("evicted", 5, { reason: "Evicted" }),
      at("a", 1),
      pod("runs", "n", "Running"),
    ];
    expect(plan({ pods, nodeOf: () => node("True"), terminatedPodThreshold: 2 })).toEqual(["evicted", "a"]);
    expect(plan({ pods, nodeOf: () => node("True"), terminatedPodThreshold: 4 })).toEqual([]);
  });
});

describe("pod garbage collector", () => {
  it("marks a deleted node's pods as Failed and force-deletes them within a minute", async () => {
    const cluster = new FakeControlPlane();
    await cluster.add(NODES, { kind: "Node", metadata: { name: "n" } });
    const spec = { nodeName: "n", containers: [] };
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    await cluster.add(PODS, { kind: "Pod", metadata: { name: "p", namespace: "d" }, spec, status });
    await cluster.add(PODS, {
      kind: "Pod",
      metadata: { name: "held", namespace: "d", finalizers: ["example.com/hold"] },
      spec,
      status,
    });
    podGCController.start(cluster.ctx);
    await cluster.advance(30_000);
    cluster.store(NODES).drop("/n");
    await cluster.advance(40_000);
    expect(cluster.writes.filter((x) => x.resource === "pods" && x.verb !== "create")).toEqual([]);
    await cluster.advance(10_000);
    expect(cluster.store(PODS).get("d", "p")).toBeUndefined();
    expect(cluster.store(PODS).get("d", "held")).toMatchObject({
      metadata: { deletionGracePeriodSeconds: 0 },
      status: {
        phase: "Failed",
        observedGeneration: 1,
        conditions: [
          { type: "Ready", status: "True" },
          {
            type: "DisruptionTarget",
            observedGeneration: 1,
            status: "True",
            lastTransitionTime: "2025-01-01T00:01:20Z",
            reason: "DeletionByPodGC",
            message: "PodGC: node no longer exists",
          },
        ],
      },
    });
    expect(
      new Set(cluster.writes.filter((x) => x.resource === "pods" && x.verb !== "create").map((x) => x.user)),
    ).toEqual(new Set(["system:serviceaccount:kube-system:pod-garbage-collector"]));
  });

  it("continues after a failed deletion, and retries it", async () => {
    const cluster = new FakeControlPlane();
    for (const name of ["a", "b"])
      await cluster.add(PODS, {
        kind: "Pod",
        metadata: { name, namespace: "d" },
        spec: { nodeName: "gone" },
        status: { phase: "Succeeded" },
      });
    podGCController.start(cluster.ctx);
    cluster.failNext = { verb: "delete", resource: "pods", error: new Error("no") };
    await cluster.advance(40_000);
    expect(
      cluster
        .store(PODS)
        .list()
        .map((p) => p.metadata.name),
    ).toEqual(["a"]);
    await cluster.advance(60_000);
    expect(cluster.store(PODS).list()).toEqual([]);
  });
});
