import { describe, expect, it } from "vitest";
import {
  computeNodeMetrics,
  computePodMetrics,
  isKubeletReachable,
  type UsageSource,
} from "../../../server/pipeline/resources/metrics-usage.js";
import type { Fixture } from "../../support/fixture.js";

const NOON = Date.parse("2030-01-01T12:00:00Z");
const at = (seconds: number): string => new Date(NOON + seconds * 1000).toISOString();
const MIB = 1024 * 1024;

/** Each container that runs uses the same. */
const source = (every: number): UsageSource => ({
  every,
  containers: ({ status }) =>
    new Map(
      status?.containerStatuses?.map(({ name }: { name: string }) => [name, { cpu: 123_456_789, memory: 20 * MIB }]),
    ),
  node: (_, { cpu, memory }) => ({ cpu: cpu + 1, memory: memory + 1 }),
});
const pod = (starts: Record<string, number>): Fixture => ({
  metadata: { name: "p", namespace: "n", labels: { a: "b" } },
  status: {
    containerStatuses: Object.entries(starts).map(([name, start]) => ({
      name,
      state: { running: { startedAt: at(start) } },
    })),
  },
});

describe("pod metrics with a 15 s scrape interval", () => {
  it.each<
    [string, Record<string, number>, number, [timestamp: number, window: string, ...containers: string[]] | undefined]
  >([
    ["reports nothing before the first scrape", { a: 1 }, 14, undefined],
    ["reports a container that is 10 s old at the first scrape", { a: 5 }, 16, [15, "10s", "a"]],
    ["omits a younger container until the second scrape", { a: 6 }, 29, undefined],
    ["reports a younger container at the second scrape", { a: 6 }, 30, [30, "15s", "a"]],
    ["omits the pod if one container is too young", { a: 0, b: 28 }, 31, undefined],
    ["ignores a container that started after the last scrape", { a: 0, b: 32 }, 33, [30, "15s", "a"]],
    ["reports all containers once they are old enough", { a: 0, b: 28 }, 50, [45, "15s", "a", "b"]],
  ])("%s", (_, starts, now, expected) => {
    const found = computePodMetrics(pod(starts), source(15_000), NOON + now * 1000);
    expect(found && [found.timestamp, found.window, ...found.containers.map((c: { name: string }) => c.name)]).toEqual(
      expected && [at(expected[0]).replace(".000", ""), ...expected.slice(1)],
    );
  });

  it("formats quantities as metrics-server does and copies the pod's labels", () => {
    expect(computePodMetrics(pod({ a: 0 }), source(0), NOON)).toEqual({
      metadata: { name: "p", namespace: "n", creationTimestamp: "2030-01-01T12:00:00Z", labels: { a: "b" } },
      timestamp: "2030-01-01T12:00:00Z",
      window: "1s",
      containers: [{ name: "a", usage: { cpu: "123456789n", memory: "20Mi" } }],
    });
  });
});

describe("node metrics", () => {
  const node = (ready: string | undefined): Fixture => ({
    metadata: { name: "node-0", creationTimestamp: at(1) },
    status: { conditions: ready ? [{ type: "Ready", status: ready }] : [] },
  });

  it.each([
    ["True", true],
    ["False", true],
    ["Unknown", false],
    [undefined, false],
  ])("derives kubelet reachability from Ready=%s: %s", (ready, answers) => {
    expect(isKubeletReachable(node(ready))).toBe(answers);
  });

  it.each([
    ["reports nothing before the second scrape", "True", 29, undefined],
    ["reports usage at the second scrape", "True", 30, { cpu: "2n", memory: "3" }],
    ["reports nothing for an unreachable node", "Unknown", 30, undefined],
  ])("%s", (_name, ready, now, usage) => {
    const found = computeNodeMetrics(node(ready), { cpu: 1, memory: 2 }, source(15_000), NOON + now * 1000);
    expect(found?.usage).toEqual(usage);
  });
});
