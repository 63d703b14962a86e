import { describe, expect, it } from "vitest";
import {
  computeNodeMetrics,
  computePodMetrics,
  isKubeletReachable,
  type UsageSource,
} from "../../../server/resource-metrics/usage.js";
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

describe("metrics of pods, as metrics-server would have them that looks every 15 s", () => {
  it.each<
    [string, Record<string, number>, number, [timestamp: number, window: string, ...containers: string[]] | undefined]
  >([
    ["nothing before it has looked", { a: 1 }, 14, undefined],
    ["a container of 10 s can be told at the first look", { a: 5 }, 16, [15, "10s", "a"]],
    ["a younger one needs a second look", { a: 6 }, 29, undefined],
    ["which is 15 s later", { a: 6 }, 30, [30, "15s", "a"]],
    ["one young container hides the pod", { a: 0, b: 28 }, 31, undefined],
    ["one that came since the last look does not", { a: 0, b: 32 }, 33, [30, "15s", "a"]],
    ["and all of them are told in the end", { a: 0, b: 28 }, 50, [45, "15s", "a", "b"]],
  ])("%s", (_, starts, now, expected) => {
    const found = computePodMetrics(pod(starts), source(15_000), NOON + now * 1000);
    expect(found && [found.timestamp, found.window, ...found.containers.map((c: { name: string }) => c.name)]).toEqual(
      expected && [at(expected[0]).replace(".000", ""), ...expected.slice(1)],
    );
  });

  it("writes amounts as metrics-server does, and gives them the pod's labels", () => {
    expect(computePodMetrics(pod({ a: 0 }), source(0), NOON)).toEqual({
      metadata: { name: "p", namespace: "n", creationTimestamp: "2030-01-01T12:00:00Z", labels: { a: "b" } },
      timestamp: "2030-01-01T12:00:00Z",
      window: "1s",
      containers: [{ name: "a", usage: { cpu: "123456789n", memory: "20Mi" } }],
    });
  });
});

describe("metrics of nodes", () => {
  const node = (ready: string | undefined): Fixture => ({
    metadata: { name: "node-0", creationTimestamp: at(1) },
    status: { conditions: ready ? [{ type: "Ready", status: ready }] : [] },
  });

  it.each([
    ["True", true],
    ["False", true],
    ["Unknown", false],
    [undefined, false],
  ])("a node whose Ready is %s answers: %s", (ready, answers) => {
    expect(isKubeletReachable(node(ready))).toBe(answers);
  });

  it.each([
    ["True", 29, undefined],
    ["True", 30, { cpu: "2n", memory: "3" }],
    ["Unknown", 30, undefined],
  ])("Ready %s after %i s", (ready, now, usage) => {
    const found = computeNodeMetrics(node(ready), { cpu: 1, memory: 2 }, source(15_000), NOON + now * 1000);
    expect(found?.usage).toEqual(usage);
  });
});
