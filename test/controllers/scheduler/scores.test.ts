import { describe, expect, it } from "vitest";
import type { Node, Pod } from "../../../client/api.js";
import { ClusterInfo } from "../../../controllers/scheduler/cluster-info.js";
import { joinSelectors } from "../../../controllers/scheduler/default-selector.js";
import { type NodeInfo, podInfo } from "../../../controllers/scheduler/node-info.js";
import { balanceScore } from "../../../controllers/scheduler/scores.js";
import { scoreSpread } from "../../../controllers/scheduler/spread-score.js";
import { node, pod } from "../volume/support.js";
import { schedulingContext, schedulingMessage } from "./support.js";

const asking = (name: string, requests: object) => pod(name, { containers: [{ name: "c", resources: { requests } }] });
const infoOf = (fixture: ReturnType<typeof pod>, more: object = {}) =>
  podInfo({ ...fixture, metadata: { ...fixture.metadata, namespace: "default", ...more } } as unknown as Pod);
/** Builds a cluster with the given number of `app=web` pods on each node. */
function clusterWith(
  pods: readonly number[],
  zones: readonly (string | undefined)[] = [],
): { cluster: ClusterInfo; nodes: NodeInfo[] } {
  const cluster = new ClusterInfo();
  pods.forEach((count, i) => {
    const zone = zones[i];
    cluster.setNode(
      node(`n${i}`, { labels: zone === undefined ? {} : { "topology.kubernetes.io/zone": zone } }) as unknown as Node,
    );
    for (let k = 0; k < count; k++) cluster.setPod(infoOf(pod(`n${i}-${k}`, {}, { app: "web" })), `n${i}`);
  });
  return { cluster, nodes: [...cluster.nodes] };
}

describe("NodeResourcesBalancedAllocation", () => {
  it.each([
    { size: ["10", "20k"], used: { cpu: "3" }, asked: { cpu: "3", memory: "5k" }, score: 73 },
    { size: ["10", "50k"], used: { cpu: "3", memory: "5k" }, asked: { cpu: "3", memory: "5k" }, score: 70 },
    { size: ["3", "5k"], used: { cpu: "3" }, asked: { memory: "5k" }, score: 100 },
    { size: ["3", "5k"], used: {}, asked: { memory: "5k" }, score: 50 },
    { size: ["6", "10k"], used: { cpu: "3", memory: "5k" }, asked: { cpu: "3" }, score: 62 },
    { size: ["6", "10k"], used: { cpu: "3" }, asked: {}, score: 0 },
  ])(
    "scores $score for a request of $asked on a node of size $size with $used in use",
    ({ size: [cpu, memory], used, asked, score }) => {
      const cluster = new ClusterInfo();
      cluster.setNode(node("n", { cpu, memory }) as unknown as Node);
      cluster.setPod(infoOf(asking("used", used)), "n");
      expect(balanceScore(infoOf(asking("new", asked)), cluster.node("n") as NodeInfo)).toBe(score);
    },
  );
});

describe("PodTopologySpread", () => {
  const web = () => joinSelectors({ app: "web" });
  const contextOf = (cluster: ClusterInfo, defaultSelector = web) => ({
    ...schedulingContext({}),
    cluster,
    defaultSelector,
  });
  const spread = (topologyKey: string, maxSkew = 1) =>
    pod("new", {
      topologySpreadConstraints: [
        { topologyKey, maxSkew, whenUnsatisfiable: "ScheduleAnyway", labelSelector: { matchLabels: { app: "web" } } },
      ],
    });

  it("prefers the nodes with the fewest pods that a constraint selects", () => {
    const { cluster, nodes } = clusterWith([2, 1, 0, 3]);
    expect(scoreSpread(infoOf(spread("kubernetes.io/hostname")), nodes, contextOf(cluster))).toEqual([20, 60, 100, 0]);
    expect(scoreSpread(infoOf(spread("kubernetes.io/hostname", 2)), nodes, contextOf(cluster))).toEqual([
      33, 66, 100, 16,
    ]);
  });

  it("scores 0 for a node without the topology label", () => {
    const { cluster, nodes } = clusterWith([1, 0, 0], ["a", "b", undefined]);
    expect(scoreSpread(infoOf(spread("topology.kubernetes.io/zone")), nodes, contextOf(cluster))).toEqual([0, 100, 0]);
  });

  it("spreads the pods of a Service without constraints, also where nodes have no zone", () => {
    const { cluster, nodes } = clusterWith([4, 3, 2, 1]);
    expect(scoreSpread(infoOf(pod("new")), nodes, contextOf(cluster))).toEqual([44, 66, 77, 100]);
    expect(
      scoreSpread(
        infoOf(pod("new")),
        nodes,
        contextOf(cluster, () => joinSelectors({})),
      ),
    ).toEqual([0, 0, 0, 0]);
  });

  it("spreads by node and zone without constraints, also where nodes have no zone", () => {
    const { cluster, nodes } = clusterWith([3, 0, 0, 0], ["a", "a", "b", undefined]);
    const [used, beside, other, zoneless] = scoreSpread(infoOf(pod("new")), nodes, contextOf(cluster)) as [
      number,
      number,
      number,
      number,
    ];
    expect(used).toBeLessThan(beside);
    expect(beside).toBeLessThan(other);
    expect(other).toBeLessThan(zoneless);
  });

  it("does not count pods that are being deleted or live in another namespace", () => {
    const { cluster, nodes } = clusterWith([0, 0, 1]);
    cluster.setPod(infoOf(pod("leaving", {}, { app: "web" }), { deletionTimestamp: "2026-01-01T00:00:00Z" }), "n0");
    cluster.setPod(infoOf(pod("elsewhere", {}, { app: "web" }), { namespace: "other" }), "n1");
    const [a, b, c] = scoreSpread(infoOf(pod("new")), nodes, contextOf(cluster)) as [number, number, number];
    expect(a).toBe(b);
    expect(c).toBeLessThan(a);
  });
});

describe("InterPodAffinity", () => {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } };
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 10, podAffinityTerm: term }] };
  const web = pod("new", {}, { app: "web" });

  it.each([
    ["avoids a pod whose preferred anti-affinity matches", { podAntiAffinity: preferred }, "node-0", web, "on node-1"],
    ["favours a pod whose preferred affinity matches", { podAffinity: preferred }, "node-1", web, "on node-1"],
    [
      "favours a pod whose required affinity matches",
      { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
      "node-1",
      web,
      "on node-1",
    ],
    [
      "ignores affinity terms that do not match the incoming pod",
      { podAffinity: preferred },
      "node-1",
      pod("new"),
      "on node-0",
    ],
  ])("%s", (_, affinity, at, incoming, expected) => {
    expect(schedulingMessage(incoming, { placed: [[pod("old", { affinity }), at]] })).toBe(expected);
  });
});
