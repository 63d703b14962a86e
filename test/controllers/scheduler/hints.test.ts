import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import type { SchedulerPlugin } from "../../../controllers/scheduler/filters.js";
import { type HintResources, shouldRequeuePod } from "../../../controllers/scheduler/hints.js";
import { podInfo } from "../../../controllers/scheduler/node-info.js";
import { claim, node, pod, storageClass, volume, withClaim } from "../volume/support.js";
import { schedulingContext } from "./support.js";

type Of = ReturnType<typeof pod>;
const containers = (cpu: string, port?: number) => ({
  containers: [
    { name: "c", resources: { requests: { cpu } }, ...(port ? { ports: [{ containerPort: 1, hostPort: port }] } : {}) },
  ],
});
const inDefault = <T extends { metadata: object }>(object: T): T => ({
  ...object,
  metadata: { ...object.metadata, namespace: "default" },
});
const near = { labelSelector: { matchLabels: { app: "b" } }, topologyKey: "zone" };
const affinity = (kind: string) => ({
  affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: [near] } },
});
const spread = {
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", labelSelector: near.labelSelector },
  ],
};
const tainted = { spec: { taints: [{ key: "k", effect: "NoSchedule" }] } };
const inZone = (zone: string) => ({ labels: { zone } });
const [a, b] = [{ app: "a" }, { app: "b" }];
const bound = { ...claim("c"), status: { phase: "Bound" } };
const going = { ...claim("c"), metadata: { name: "c", deletionTimestamp: "2026-01-01T00:00:00Z" } };

/** What changed: `now`, then `old`. */
type Change = readonly [what: keyof HintResources, now: object | undefined, old?: object];

describe("scheduler queueing hints", () => {
  it.each<
    [title: string, rejectedBy: SchedulerPlugin, waiting: Of, helps: readonly Change[], doesNot: readonly Change[]]
  >([
    [
      "insufficient resources",
      "NodeResourcesFit",
      pod("p", containers("2")),
      [
        ["Node", node("n")],
        ["Node", node("n", { cpu: "8" }), node("n")],
        ["Pod", undefined, pod("x")],
        ["Pod", pod("x", containers("1")), pod("x", containers("2"))],
        ["Self", pod("p", containers("1")), pod("p", containers("2"))],
      ],
      [
        ["Node", node("n", { cpu: "1" })],
        ["Node", node("n", { labels: a }), node("n")],
        ["Node", undefined, node("n")],
        ["Pod", pod("x")],
        ["Pod", pod("x", containers("2")), pod("x", containers("1"))],
        ["Claim", claim("c")],
        ["Self", pod("p", containers("2"), a), pod("p", containers("2"))],
      ],
    ],
    [
      "its node selector",
      "NodeAffinity",
      pod("p", { nodeSelector: a }),
      [
        ["Node", node("n", { labels: a })],
        ["Node", node("n", { labels: a }), node("n")],
      ],
      [
        ["Node", node("n")],
        ["Node", node("n", { labels: { ...a, more: "1" } }), node("n", { labels: a })],
        ["Pod", undefined, pod("x")],
      ],
    ],
    [
      "a cordoned node",
      "NodeUnschedulable",
      pod("p"),
      [["Node", node("n"), node("n", { spec: { unschedulable: true } })]],
      [["Node", node("n", { spec: { unschedulable: true } })]],
    ],
    [
      "a taint",
      "TaintToleration",
      pod("p"),
      [["Node", node("n"), node("n", tainted)]],
      [["Node", node("n", tainted), node("n")]],
    ],
    [
      "a host port conflict",
      "NodePorts",
      pod("p", containers("1", 80)),
      [["Pod", undefined, pod("x", containers("1", 80))]],
      [
        ["Pod", undefined, pod("x", containers("1", 81))],
        ["Pod", undefined, pod("x")],
      ],
    ],
    [
      "a missing or unbound PVC",
      "Claims",
      pod("p", withClaim("c")),
      [
        ["Claim", claim("c")],
        ["Claim", bound, claim("c")],
        ["Claim", claim("c", "1Gi", { storageClassName: "gp2" }), claim("c")],
        ["Claim", going, claim("c")],
        ["Class", storageClass("s")],
      ],
      [
        ["Claim", undefined, claim("c")],
        ["Claim", claim("other")],
        ["Claim", claim("c"), claim("c")],
        ["Volume", volume("v")],
        ["Pod", undefined, pod("x")],
      ],
    ],
    [
      "missing node features",
      "NodeDeclaredFeatures",
      pod("p"),
      [
        ["Node", node("n")],
        ["Node", { ...node("n"), status: { declaredFeatures: ["A"] } }, node("n")],
      ],
      [["Node", node("n", { labels: a }), node("n")]],
    ],
    [
      "volume binding",
      "VolumeBinding",
      pod("p", withClaim("c")),
      [
        ["Volume", volume("v")],
        ["Volume", undefined, volume("v")],
        ["Node", node("n", { labels: a }), node("n")],
      ],
      [["Node", node("n", { cpu: "8" }), node("n")]],
    ],
    [
      "a volume conflict",
      "VolumeRestrictions",
      pod("p", withClaim("c")),
      [["Pod", undefined, pod("x", withClaim("c"))]],
      [
        ["Pod", undefined, pod("x", withClaim("d"))],
        ["Pod", undefined, pod("x")],
      ],
    ],
    [
      "its pod affinity",
      "InterPodAffinity",
      pod("p", affinity("podAffinity")),
      [
        ["Pod", pod("x", {}, b)],
        ["Pod", pod("x", {}, b), pod("x", {}, a)],
        ["Node", node("n", inZone("z")), node("n")],
      ],
      [
        ["Pod", pod("x", {}, a)],
        ["Pod", undefined, pod("x", {}, b)],
        ["Node", node("n", { cpu: "8" }), node("n")],
      ],
    ],
    [
      "its pod anti-affinity",
      "InterPodAffinity",
      pod("p", affinity("podAntiAffinity")),
      [["Pod", undefined, pod("x", {}, b)]],
      [["Pod", pod("x", {}, b)]],
    ],
    [
      "another pod's anti-affinity",
      "InterPodAffinity",
      pod("p", {}, b),
      [["Pod", undefined, pod("x", affinity("podAntiAffinity"))]],
      [["Pod", undefined, pod("x")]],
    ],
    [
      "topology spread",
      "PodTopologySpread",
      pod("p", spread, b),
      [
        ["Pod", pod("x", {}, b)],
        ["Pod", undefined, pod("x", {}, b)],
        ["Node", undefined, node("n", inZone("z"))],
        ["Node", node("n", inZone("z")), node("n", inZone("y"))],
      ],
      [
        ["Pod", pod("x", {}, a)],
        ["Node", node("n")],
      ],
    ],
  ])("requeues a pod only on relevant changes after rejection for %s", (_title, plugin, waiting, helps, doesNot) => {
    const asChanged = (what: string, object: object | undefined) => {
      const changed = object && inDefault(object as { metadata: object });
      return changed && what === "Pod" ? podInfo(changed as Pod) : changed;
    };
    const verdict = ([what, now, old]: Change): boolean =>
      shouldRequeuePod(what, new Set([plugin]), {
        current: asChanged(what, now),
        old: asChanged(what, old),
        waitingPod: podInfo(inDefault(waiting) as unknown as Pod),
        context: schedulingContext({}),
      } as never);
    expect([helps.map(verdict), doesNot.map(verdict)]).toEqual([helps.map(() => true), doesNot.map(() => false)]);
  });

  it("requeues if any rejecting plugin agrees, and only on Node changes if there were no nodes", () => {
    const news = {
      current: node("n", { labels: a }),
      waitingPod: podInfo(inDefault(pod("p", { nodeSelector: a })) as unknown as Pod),
      context: schedulingContext({}),
    } as never;
    expect(shouldRequeuePod("Node", new Set<SchedulerPlugin>(["NodePorts", "NodeAffinity"]), news)).toBe(true);
    expect(shouldRequeuePod("Node", new Set(), news)).toBe(true);
    expect(shouldRequeuePod("Pod", new Set(), news)).toBe(false);
  });
});
