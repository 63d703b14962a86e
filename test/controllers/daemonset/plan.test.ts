import { describe, expect, it } from "vitest";
import type { DaemonSet, Node, Pod } from "../../../client/api.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { FailedPodBackoff } from "../../../controllers/daemonset/failures.js";
import {
  buildDaemonPod,
  daemonTolerations,
  isUpdated,
  nodeEligibility,
  targetNode,
} from "../../../controllers/daemonset/nodes.js";
import { type DaemonSetState, planDaemonSetUpkeep, planRollingUpdate } from "../../../controllers/daemonset/plan.js";
import { calculateStatus } from "../../../controllers/daemonset/status.js";

const NOW = Date.UTC(2026, 0, 2);
const HASH = "new";

const node = (name: string, taints: object[] = [], labels: object = {}): Node =>
  ({ metadata: { name, labels }, spec: { taints } }) as Node;
function set(
  spec: object = {},
  strategy: object = { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1, maxSurge: 0 } },
): DaemonSet {
  return {
    metadata: {
      name: "ds",
      namespace: "ns",
      uid: "u",
      generation: 3,
      annotations: { "deprecated.daemonset.template.generation": "2" },
    },
    spec: {
      selector: { matchLabels: { a: "b" } },
      updateStrategy: strategy,
      template: { metadata: { labels: { a: "b" } }, spec: { containers: [], ...spec } },
    },
  } as DaemonSet;
}
interface PodOptions {
  hash?: string;
  ready?: boolean;
  readyAgo?: number;
  phase?: string;
  going?: boolean;
  age?: number;
  placed?: boolean;
}
const pod = (
  name: string,
  on: string,
  { hash = HASH, ready = true, readyAgo = 100, phase = "Running", going, age = 100, placed = true }: PodOptions = {},
): Pod =>
  ({
    metadata: {
      name,
      namespace: "ns",
      labels: { a: "b", "controller-revision-hash": hash },
      creationTimestamp: formatTimestamp(NOW - age * 1000),
      ...(going ? { deletionTimestamp: formatTimestamp(NOW) } : {}),
    },
    spec: { containers: [], ...(placed ? { nodeName: on } : {}) },
    status: {
      phase,
      conditions: [
        { type: "Ready", status: ready ? "True" : "False", lastTransitionTime: formatTimestamp(NOW - readyAgo * 1000) },
      ],
    },
  }) as Pod;
const stateWith = (nodes: string[], pods: Record<string, Pod[]>, s = set()): DaemonSetState => ({
  set: s,
  nodes: nodes.map((name) => node(name)),
  podsByNode: new Map(Object.entries(pods)),
  hash: HASH,
  now: NOW,
});
const SURGE = { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
const stale = { hash: "old" };

describe("DaemonSet pod placement", () => {
  const taint = (effect: string, key = "k") => ({ key, effect });
  it.each<[string, object, Node, boolean, boolean]>([
    ["runs on an untainted node", {}, node("n"), true, true],
    ["skips a node that differs from nodeName", { nodeName: "m" }, node("n"), false, false],
    ["runs on the node in nodeName", { nodeName: "n" }, node("n"), true, true],
    [
      "skips a node that does not match nodeSelector",
      { nodeSelector: { disk: "ssd" } },
      node("n", [], { disk: "hdd" }),
      false,
      false,
    ],
    [
      "skips a node that does not match the node affinity",
      {
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [{ matchExpressions: [{ key: "x", operator: "Exists" }] }],
            },
          },
        },
      },
      node("n"),
      false,
      false,
    ],
    ["keeps but does not create pods on a NoSchedule node", {}, node("n", [taint("NoSchedule")]), false, true],
    ["removes pods from a NoExecute node", {}, node("n", [taint("NoExecute")]), false, false],
    ["ignores a PreferNoSchedule taint", {}, node("n", [taint("PreferNoSchedule")]), true, true],
    [
      "runs on a node with a tolerated taint",
      { tolerations: [{ operator: "Exists" }] },
      node("n", [taint("NoExecute")]),
      true,
      true,
    ],
    [
      "tolerates the not-ready and unschedulable taints",
      {},
      node("n", [
        taint("NoExecute", "node.kubernetes.io/not-ready"),
        taint("NoSchedule", "node.kubernetes.io/unschedulable"),
      ]),
      true,
      true,
    ],
    [
      "creates no pod on a network-unavailable node",
      {},
      node("n", [taint("NoSchedule", "node.kubernetes.io/network-unavailable")]),
      false,
      true,
    ],
    [
      "tolerates network-unavailable with hostNetwork",
      { hostNetwork: true },
      node("n", [taint("NoSchedule", "node.kubernetes.io/network-unavailable")]),
      true,
      true,
    ],
  ])("%s", (_, spec, on, shouldRun, shouldContinueRunning) => {
    expect(nodeEligibility(set(spec), on)).toEqual({ shouldRun, shouldContinueRunning });
  });

  it("pins a pod to its node with node affinity, and adds the daemon tolerations", () => {
    const terms = [{ matchExpressions: [{ key: "x", operator: "Exists" }] }];
    const preferred = [{ weight: 1, preference: terms[0] }];
    const affinity = {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms },
        preferredDuringSchedulingIgnoredDuringExecution: preferred,
      },
    };
    const template = set({
      affinity,
      tolerations: [
        { key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute", tolerationSeconds: 5 },
      ],
    });
    const daemonPod = buildDaemonPod(template, "n1", HASH);
    expect(daemonPod.metadata).toMatchObject({
      generateName: "ds-",
      labels: { a: "b", "pod-template-generation": "2", "controller-revision-hash": HASH },
      ownerReferences: [{ kind: "DaemonSet", name: "ds", controller: true }],
    });
    expect(daemonPod.spec.affinity).toEqual({
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: preferred,
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] }],
        },
      },
    });
    // replaces the template's toleration, which had tolerationSeconds
    expect(daemonPod.spec.tolerations?.[0]).toEqual({
      key: "node.kubernetes.io/not-ready",
      operator: "Exists",
      effect: "NoExecute",
    });
    expect(daemonPod.spec.tolerations).toHaveLength(6);
    expect(daemonTolerations({ containers: [], hostNetwork: true })).toHaveLength(7);
    expect([
      targetNode(daemonPod),
      targetNode(pod("p", "n2")),
      targetNode({ metadata: {}, spec: { containers: [] } } as Pod),
    ]).toEqual(["n1", "n2", undefined]);
    expect(template.spec.template.spec?.tolerations).toHaveLength(1);
  });

  it("recognizes updated pods by controller-revision-hash or pod-template-generation", () => {
    const of = (labels: object): Pod => ({ metadata: { labels } }) as Pod;
    expect(
      [
        of({ "controller-revision-hash": HASH }),
        of({ "pod-template-generation": "2" }),
        of({ "pod-template-generation": "1" }),
      ].map((p) => isUpdated(set(), p, HASH)),
    ).toEqual([true, true, false]);
  });
});

describe("DaemonSet pod management", () => {
  it.each<[string, DaemonSetState, string[], string[]]>([
    ["creates a pod on a node without one", stateWith(["a", "b"], { a: [pod("p", "a")] }), ["b"], []],
    [
      "waits for a terminating pod before replacing it",
      stateWith(["a"], { a: [pod("p", "a", { going: true })] }),
      [],
      [],
    ],
    [
      "deletes duplicates, keeping the oldest scheduled pod",
      stateWith(["a"], {
        a: [pod("young", "a", { age: 1 }), pod("unplaced", "a", { placed: false, age: 900 }), pod("old", "a")],
      }),
      [],
      ["young", "unplaced"],
    ],
    [
      "deletes pods on ineligible nodes",
      stateWith(["a"], { a: [pod("p", "a"), pod("q", "a", { going: true })] }, set({ nodeName: "b" })),
      [],
      ["p"],
    ],
    [
      "keeps pods that predate a NoSchedule taint",
      { ...stateWith([], { a: [pod("p", "a")] }), nodes: [node("a", [{ key: "k", effect: "NoSchedule" }])] },
      [],
      [],
    ],
    ["deletes a Succeeded pod", stateWith(["a"], { a: [pod("done", "a", { phase: "Succeeded" })] }), [], ["done"]],
    [
      "deletes an unscheduled pod for a deleted node",
      stateWith(["a"], { a: [pod("p", "a")], gone: [pod("q", "gone", { placed: false }), pod("r", "gone")] }),
      [],
      ["q"],
    ],
    [
      "replaces a terminating pod immediately with maxSurge",
      stateWith(["a"], { a: [pod("p", "a", { going: true })] }, set({}, SURGE)),
      ["a"],
      [],
    ],
    [
      "keeps the old pod until the surge pod is ready",
      stateWith(["a"], { a: [pod("o", "a", stale), pod("n", "a", { ready: false })] }, set({}, SURGE)),
      [],
      [],
    ],
    [
      "deletes an unready old pod next to a surge pod",
      stateWith(
        ["a"],
        { a: [pod("o", "a", { ...stale, ready: false }), pod("n", "a", { ready: false })] },
        set({}, SURGE),
      ),
      [],
      ["o"],
    ],
    [
      "deletes the old pod once the surge pod is ready",
      stateWith(["a"], { a: [pod("o", "a", stale), pod("n", "a")] }, set({}, SURGE)),
      [],
      ["o"],
    ],
    [
      "keeps one old and one new pod per node with maxSurge",
      stateWith(
        ["a"],
        {
          a: [
            pod("o1", "a", { ...stale, age: 9 }),
            pod("o2", "a", { ...stale, age: 1 }),
            pod("n1", "a", { ready: false, age: 5 }),
            pod("n2", "a", { age: 2 }),
          ],
        },
        set({}, SURGE),
      ),
      [],
      ["n2", "o2"],
    ],
  ])("%s", (_, w, create, remove) => {
    const plan = planDaemonSetUpkeep(w, () => 0);
    expect([plan.nodesNeedingPods, plan.podsToDelete]).toEqual([create, remove]);
  });

  it("replaces failed pods with exponential backoff", () => {
    const failures = new FailedPodBackoff();
    const failed = stateWith(["a"], { a: [pod("p", "a", { phase: "Failed" })] });
    const at = (ms: number) => planDaemonSetUpkeep(failed, () => failures.checkOrStart("a", NOW + ms));
    expect(at(0)).toMatchObject({ podsToDelete: ["p"], retryMs: undefined, terminatedPods: [{ node: "a" }] });
    expect(at(500)).toMatchObject({ podsToDelete: [], retryMs: 1000, terminatedPods: [] });
    expect(at(1000).podsToDelete).toEqual(["p"]);
    expect(at(2500)).toMatchObject({ podsToDelete: [], retryMs: 2000 });
    // the backoff resets after twice its maximum
    expect(at(3_000_000).podsToDelete).toEqual(["p"]);
    expect(at(3_000_500).retryMs).toBe(1000);
  });
});

describe("DaemonSet rolling update", () => {
  const strategy = (maxUnavailable: number | string, maxSurge: number | string = 0) => ({
    type: "RollingUpdate",
    rollingUpdate: { maxUnavailable, maxSurge },
  });
  const all = (options: PodOptions, names = ["a", "b", "c", "d"]) =>
    Object.fromEntries(names.map((name) => [name, [pod(`p-${name}`, name, options)]]));
  const names = ["a", "b", "c", "d"];
  it.each<[string, DaemonSetState, string[], string[]]>([
    ["does nothing when all pods are updated", stateWith(names, all({})), [], []],
    ["deletes one pod at a time with maxUnavailable 1", stateWith(names, all(stale)), [], ["p-a"]],
    [
      "rounds a maxUnavailable percentage up",
      stateWith(names, all(stale), set({}, strategy("30%"))),
      [],
      ["p-a", "p-b"],
    ],
    [
      "waits while an updated pod is unavailable",
      stateWith(names, { ...all(stale), d: [pod("p-d", "d", { ready: false })] }),
      [],
      [],
    ],
    [
      "deletes unavailable old pods first, counting them against maxUnavailable",
      stateWith(names, { ...all(stale), d: [pod("p-d", "d", { ...stale, ready: false })] }),
      [],
      ["p-d"],
    ],
    ["counts nodes without a pod as unavailable", stateWith([...names, "e"], all(stale)), [], []],
    [
      "waits for minReadySeconds",
      stateWith(
        names,
        { ...all(stale), d: [pod("p-d", "d", { readyAgo: 5 })] },
        { ...set(), spec: { ...set().spec, minReadySeconds: 10 } },
      ),
      [],
      [],
    ],
    [
      "deletes one pod when maxUnavailable and maxSurge are both 0",
      stateWith(names, all(stale), set({}, strategy(0))),
      [],
      ["p-a"],
    ],
    [
      "counts a node with two old pods against maxUnavailable",
      stateWith(names, { ...all(stale), a: [pod("x", "a", stale), pod("y", "a", stale)] }, set({}, strategy(2))),
      [],
      ["p-b"],
    ],
    [
      "counts a node with two old pods against maxSurge",
      stateWith(names, { ...all(stale), a: [pod("x", "a", stale), pod("y", "a", stale)] }, set({}, strategy(0, 2))),
      ["b"],
      [],
    ],
    ["creates a surge pod next to an old pod", stateWith(names, all(stale), set({}, SURGE)), ["a"], []],
    [
      "waits for a surge pod to become available",
      stateWith(names, { ...all(stale), b: [pod("o", "b", stale), pod("n", "b", { ready: false })] }, set({}, SURGE)),
      [],
      [],
    ],
    [
      "deletes the old pod once its surge pod is available",
      stateWith(names, { ...all({}), b: [pod("o", "b", stale), pod("n", "b")] }, set({}, SURGE)),
      [],
      ["o"],
    ],
    [
      "replaces unavailable old pods regardless of maxSurge",
      stateWith(names, all({ ...stale, ready: false }), set({}, SURGE)),
      names,
      [],
    ],
  ])("%s", (_, w, nodesNeedingPods, remove) => {
    expect(planRollingUpdate(w)).toEqual({ nodesNeedingPods, podsToDelete: remove });
  });

  it("keeps an available pod on an ineligible node until a surge pod is available elsewhere", () => {
    const onlyB = (b: Pod[]) => stateWith(["a", "b"], { a: [pod("o", "a", stale)], b }, set({ nodeName: "b" }, SURGE));
    expect(planRollingUpdate(onlyB([pod("n", "b", { ready: false })])).podsToDelete).toEqual([]);
    expect(planRollingUpdate(onlyB([pod("n", "b")])).podsToDelete).toEqual(["o"]);
    expect(
      planRollingUpdate(
        stateWith(["a", "b"], { a: [pod("o", "a", { ...stale, ready: false })] }, set({ nodeName: "b" }, SURGE)),
      ).podsToDelete,
    ).toEqual(["o"]);
  });
});

describe("DaemonSet status", () => {
  it("counts only the oldest pod on each node", () => {
    const w = stateWith(["a", "b", "c", "d"], {
      a: [pod("n", "a", { age: 1 }), pod("o", "a", { ...stale, ready: false })],
      b: [pod("p", "b")],
      c: [pod("q", "c", { readyAgo: 1 })],
    });
    const minReady = {
      ...w.set,
      spec: { ...w.set.spec, minReadySeconds: 10 },
      status: { collisionCount: 2 },
    } as DaemonSet;
    expect(calculateStatus({ ...w, set: minReady })).toEqual({
      currentNumberScheduled: 3,
      numberMisscheduled: 0,
      desiredNumberScheduled: 4,
      numberReady: 2,
      observedGeneration: 3,
      updatedNumberScheduled: 2,
      numberAvailable: 1,
      numberUnavailable: 3,
      collisionCount: 2,
    });
  });
  it("counts misscheduled pods, and omits optional fields that are zero", () => {
    expect(calculateStatus(stateWith(["a"], { a: [pod("p", "a")] }, set({ nodeName: "b" })))).toEqual({
      currentNumberScheduled: 0,
      numberMisscheduled: 1,
      desiredNumberScheduled: 0,
      numberReady: 0,
      observedGeneration: 3,
    });
  });
});
