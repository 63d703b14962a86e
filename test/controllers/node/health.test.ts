import { describe, expect, it } from "vitest";
import type { Node } from "../../../client/api.js";
import {
  GRACE_MS,
  isUnresponsive,
  type NodeHealth,
  observeHealth,
  STARTUP_GRACE_MS,
  unknownConditions,
} from "../../../controllers/node/health.js";
import { Zones, zoneOf, zoneState } from "../../../controllers/node/zones.js";

const MADE = "2025-01-01T00:00:00Z";
const T0 = Date.parse(MADE);
const ready = (status: string, heartbeat = MADE) => [{ type: "Ready", status, lastHeartbeatTime: heartbeat }];
const node = (conditions: object[] | undefined, labels: Record<string, string> = {}, name = "n"): Node =>
  ({
    metadata: { name, labels, creationTimestamp: MADE },
    spec: {},
    status: conditions ? { conditions } : {},
  }) as unknown as Node;
const lease = (renewTime: string) => ({ metadata: {}, spec: { renewTime } });

describe("node heartbeat tracking", () => {
  const now = T0 + 30_000;
  const saved: NodeHealth = {
    lastSeenAt: T0 + 10_000,
    reported: true,
    heartbeat: MADE,
    renewTime: "2025-01-01T00:00:10.000000Z",
  };
  it.each<[string, Node, object | true | undefined, NodeHealth | undefined, number]>([
    ["starts at the creation time for a node that never reported", node(undefined), undefined, undefined, T0],
    ["starts at the first observation for a node that has reported", node(ready("True")), undefined, undefined, now],
    [
      "ignores an unchanged Lease and status",
      node(ready("True")),
      lease("2025-01-01T00:00:10.000000Z"),
      saved,
      saved.lastSeenAt,
    ],
    [
      "ignores an older Lease renewal",
      node(ready("True")),
      lease("2025-01-01T00:00:00.000000Z"),
      saved,
      saved.lastSeenAt,
    ],
    ["counts a Lease renewal", node(ready("True")), lease("2025-01-01T00:00:20.000000Z"), saved, now],
    ["counts a live kubelet that skips Lease renewals", node(ready("True")), true, saved, now],
    [
      "counts a live kubelet even if its Lease is in the future",
      node(ready("True")),
      true,
      { ...saved, renewTime: "2025-01-01T01:00:00.000000Z" },
      now,
    ],
    ["counts a new lastHeartbeatTime", node(ready("True", "2025-01-01T00:00:20Z")), undefined, saved, now],
    ["counts the first status report", node(ready("True")), undefined, { lastSeenAt: T0, reported: false }, now],
    [
      "counts the Lease of a node that never reported",
      node(undefined),
      lease("2025-01-01T00:00:10.000000Z"),
      undefined,
      now,
    ],
    ["ignores a removed Ready condition", node(undefined), undefined, saved, saved.lastSeenAt],
  ])("%s", (_, n, l, before, probe) => {
    expect(observeHealth(n, l as never, before, now).lastSeenAt).toBe(probe);
  });

  it("applies the grace period, or the startup grace period before the first report", () => {
    expect(isUnresponsive({ lastSeenAt: T0, reported: true }, T0 + GRACE_MS)).toBe(false);
    expect(isUnresponsive({ lastSeenAt: T0, reported: true }, T0 + GRACE_MS + 1)).toBe(true);
    expect(isUnresponsive({ lastSeenAt: T0, reported: false }, T0 + STARTUP_GRACE_MS)).toBe(false);
    expect(isUnresponsive({ lastSeenAt: T0, reported: false }, T0 + STARTUP_GRACE_MS + 1)).toBe(true);
  });

  it("sets all conditions except NetworkUnavailable to Unknown for an unresponsive node", () => {
    const at = "2025-01-01T00:01:00Z";
    const stopped = {
      status: "Unknown",
      lastTransitionTime: at,
      reason: "NodeStatusUnknown",
      message: "Kubelet stopped posting node status.",
    };
    const never = {
      status: "Unknown",
      lastTransitionTime: at,
      reason: "NodeStatusNeverUpdated",
      message: "Kubelet never posted node status.",
    };
    const network = { type: "NetworkUnavailable", status: "False" };
    expect(unknownConditions(node([network, ...ready("True")]), at)).toEqual([
      network,
      { type: "Ready", lastHeartbeatTime: MADE, ...stopped },
      ...["MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({ type, lastHeartbeatTime: MADE, ...never })),
    ]);
    expect(unknownConditions(node(undefined), at)?.[0]).toEqual({ type: "Ready", lastHeartbeatTime: MADE, ...never });
    expect(unknownConditions(node(ready("Unknown")), at)).toBeUndefined();
  });
});

describe("per-zone eviction rate limiting", () => {
  const zone = (z: string) => ({ "topology.kubernetes.io/region": "r", "topology.kubernetes.io/zone": z });
  const nodes = (z: string, good: number, bad: number, labels: Record<string, string> = {}): Node[] =>
    Array.from({ length: good + bad }, (_, i) =>
      node(ready(i < good ? "True" : "Unknown"), { ...zone(z), ...labels }, `${z}-${i}`),
    );

  it.each([
    ["only ready nodes as normal", 3, 0, "normal"],
    ["no ready node as fully disrupted", 0, 1, "whole"],
    ["only two unready nodes as normal", 1, 2, "normal"],
    ["three of five nodes unready as partially disrupted", 2, 3, "part"],
    ["half of its nodes unready as normal", 3, 3, "normal"],
  ])("classifies a zone with %s", (_title, good, bad, state) => {
    expect(zoneState(good, bad)).toBe(state);
  });

  it("identifies a zone by the topology labels, preferring the beta label", () => {
    expect(zoneOf(node([]))).toBe("");
    expect(zoneOf(node([], zone("a")))).toBe("r:\u0000:a");
    expect(zoneOf(node([], { ...zone("a"), "failure-domain.beta.kubernetes.io/zone": "b" }))).toBe("r:\u0000:b");
  });

  it("evicts from one node every ten seconds per zone", () => {
    const zones = new Zones();
    const all = [...nodes("a", 2, 2), ...nodes("b", 2, 2)];
    expect(zones.update(all, T0)).toBeUndefined();
    const [a1, a2] = all.slice(2, 4);
    const [b1] = all.slice(6);
    expect([zones.takeEvictionToken(a1, T0), zones.takeEvictionToken(b1, T0), zones.takeEvictionToken(a2, T0)]).toEqual(
      [0, 0, 10_000],
    );
    expect(zones.takeEvictionToken(a2, T0 + 9_000)).toBe(1_000);
    expect(zones.takeEvictionToken(a2, T0 + 10_000)).toBe(0);
  });

  it("stops evictions in a small partially disrupted zone, and slows them in a large one", () => {
    const zones = new Zones();
    const all = [...nodes("a", 1, 4), ...nodes("b", 20, 40), ...nodes("c", 0, 3)];
    zones.update(all, T0);
    expect(zones.takeEvictionToken(all[1], T0)).toBe(Number.POSITIVE_INFINITY);
    expect(zones.takeEvictionToken(all[30], T0)).toBe(0);
    expect(zones.takeEvictionToken(all[31], T0)).toBe(100_000);
    // a fully disrupted zone keeps the normal rate while another zone has ready nodes
    expect(zones.takeEvictionToken(all[66], T0)).toBe(0);
  });

  it("stops evictions when no node is ready, and resumes when one recovers", () => {
    const zones = new Zones();
    zones.update(nodes("a", 3, 0), T0);
    expect(zones.update(nodes("a", 0, 3), T0)).toBe("stop");
    expect(zones.update(nodes("a", 0, 3), T0)).toBeUndefined();
    const [, down] = nodes("a", 1, 2);
    expect(zones.takeEvictionToken(down, T0 + 60_000)).toBe(Number.POSITIVE_INFINITY);
    expect(zones.update(nodes("a", 1, 2), T0 + 60_000)).toBe("resume");
    expect(zones.takeEvictionToken(down, T0 + 60_000)).toBe(10_000);
    expect(zones.update([], T0 + 60_000)).toBeUndefined();
  });

  it("ignores nodes with the exclude-disruption label", () => {
    const zones = new Zones();
    const out = { "node.kubernetes.io/exclude-disruption": "" };
    expect(zones.update([...nodes("a", 1, 0), ...nodes("b", 0, 3, out)], T0)).toBeUndefined();
    expect(zones.takeEvictionToken(nodes("b", 0, 1)[0], T0)).toBe(0);
  });
});
