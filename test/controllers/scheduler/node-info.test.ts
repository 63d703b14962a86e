import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { ClusterInfo } from "../../../controllers/scheduler/cluster-info.js";
import { joinSelectors } from "../../../controllers/scheduler/default-selector.js";
import type { PodMatcher } from "../../../controllers/scheduler/matching-pods.js";
import { podInfo } from "../../../controllers/scheduler/node-info.js";

const pod = (name: string, set: string, rest: object = {}): Pod =>
  ({
    kind: "Pod",
    apiVersion: "v1",
    metadata: {
      name,
      namespace: "default",
      uid: name,
      labels: { set },
      ...rest,
    },
    spec: { containers: [{ name: "main" }] },
  }) as Pod;

describe("scheduler cache", () => {
  it.each([3, 40])("counts groups of %i pods, and clears the counts and node usage when pods are removed", (size) => {
    const cluster = new ClusterInfo();
    cluster.setNode({ kind: "Node", apiVersion: "v1", metadata: { name: "n" }, spec: {} });
    for (let i = 0; i < 2 * size; i++) cluster.setPod(podInfo(pod(`a-${i}`, `set-${i % 2}`)), "n");
    const node = cluster.node("n");
    const selectors = [{ matchLabels: { set: "set-0" } }, { matchExpressions: [{ key: "set", operator: "Exists" }] }];
    const counts = (): number[] =>
      selectors.flatMap((owner) => [
        ...cluster.countMatchingPods("default", joinSelectors({}, owner) as PodMatcher).values(),
      ]);
    expect(counts()).toEqual([size, 2 * size]);
    cluster.setPod(podInfo(pod("a-1", "set-0")), "n");
    expect(counts()).toEqual([size + 1, 2 * size]);
    // a graceful deletion: first terminating, then removed
    cluster.setPod(podInfo(pod("a-0", "set-0", { deletionTimestamp: "2026-01-01T00:00:00Z" })), "n");
    expect(counts()).toEqual([size, 2 * size - 1]);
    for (let i = 0; i < 2 * size; i++) cluster.removePod(`default/a-${i}`);
    expect([counts(), node?.pods.size, node?.requested.cpu]).toEqual([[], 0, 0]);
  });
  it("keeps per-node selector counts and affinity terms current as pods are removed", () => {
    const cluster = new ClusterInfo();
    const likes = { podAffinityTerm: { topologyKey: "zone", labelSelector: {} }, weight: 1 };
    const affinity = { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [likes] } };
    const selected = (): number[] => [
      ...cluster.countMatchingPods("default", joinSelectors({ set: "set-0" }) as PodMatcher).values(),
    ];
    for (let i = 0; i < 10; i++) {
      const member = pod(`a-${i}`, "set", { labels: { set: `set-${i % 3}` } });
      cluster.setPod(podInfo({ ...member, spec: { ...member.spec, affinity } }), "n");
    }
    expect([selected(), [...cluster.preferences.all()].length]).toEqual([[4], 1]);
    cluster.setPod(
      podInfo(pod("a-0", "set", { labels: { set: "set-0" }, deletionTimestamp: "2026-01-01T00:00:00Z" })),
      "n",
    );
    expect(selected()).toEqual([3]);
    for (let i = 0; i < 10; i++) cluster.removePod(`default/a-${i}`);
    expect([selected(), [...cluster.preferences.all()]]).toEqual([[], []]);
  });
  it("references only the latest version of a pod", () => {
    const cluster = new ClusterInfo();
    const info = podInfo(pod("a", "set"));
    cluster.setPod(info, "n");
    const later = pod("a", "set", { resourceVersion: "2" });
    cluster.renewPod("default/a", later);
    expect(info.pod).toBe(later);
  });
});
