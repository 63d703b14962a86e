import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import {
  byAverage,
  byShare,
  byUtilization,
  byValue,
  type CalculatorInput,
} from "../../../controllers/horizontalpodautoscaler/calculator.js";
import { requestsOf, samplesOf } from "../../../controllers/horizontalpodautoscaler/samples.js";

const NOW = Date.parse("2030-01-01T12:00:00Z");
const ago = (seconds: number): string => new Date(NOW - seconds * 1000).toISOString();

/** A pod in a few words: what it uses in thousandths of a processor, or why that does not count. */
type Short = number | "missing" | "pending" | "failed" | "leaving" | "starting" | "fresh" | "broken";

/** Started so many seconds ago, and ready or not for so many. */
const state = (started: number, since: number, ready = "True"): object => ({
  phase: "Running",
  startTime: ago(started),
  conditions: [{ type: "Ready", status: ready, lastTransitionTime: ago(since) }],
});
const STATES: Readonly<Record<string, object>> = {
  pending: { phase: "Pending" },
  failed: { phase: "Failed" },
  starting: state(60, 60, "False"),
  // no whole window since it is ready
  fresh: state(60, 10),
  // not ready now, but it was: it may well be its load
  broken: state(3600, 60, "False"),
};
const REQUESTS = { requests: { cpu: "1" } };
const podOf = (short: Short, i: number): Pod =>
  ({
    metadata: { name: `p${i}`, ...(short === "leaving" ? { deletionTimestamp: ago(1) } : {}) },
    spec: { containers: [{ name: "c", resources: REQUESTS }] },
    status: STATES[short] ?? state(3600, 3590),
  }) as unknown as Pod;

/** Pods that do not say how much they use use 2000m. */
function measured(replicas: number, shorts: readonly Short[], resource = "cpu"): CalculatorInput {
  const pods = shorts.map(podOf);
  const metrics = shorts.flatMap((short, i) =>
    short === "missing" || short === "pending"
      ? []
      : {
          metadata: { name: `p${i}` },
          timestamp: ago(0),
          window: "15s",
          containers: [{ name: "c", usage: { [resource]: typeof short === "number" ? `${short}m` : "2000m" } }],
        },
  );
  return {
    resource,
    replicas,
    pods,
    samples: samplesOf(metrics, resource, ""),
    tolerances: { up: 0.1, down: 0.1 },
    now: NOW,
  };
}

describe("autoscaler: how many replicas a share of requests asks for", () => {
  it.each<[string, number, readonly Short[], number, replicas: number, utilization: number]>([
    ["twice the target", 3, [600, 600, 600], 30, 6, 60],
    ["half the target", 4, [100, 100, 100, 100], 20, 2, 10],
    ["within the tolerance", 3, [540, 540, 540], 50, 3, 54],
    ["just outside", 3, [560, 560, 560], 50, 4, 56],
    ["whole percents only", 3, [559, 559, 559], 50, 3, 55],
    ["nothing at all", 3, [0, 0, 0], 50, 0, 0],
    ["pods without metrics count as idle on the way up", 4, [900, 900, 900, "missing"], 30, 9, 90],
    ["and as busy on the way down", 4, [100, 100, 100, "missing"], 50, 3, 10],
    ["busy enough to stay", 2, [400, "missing"], 60, 2, 40],
    ["pods that start count as idle on the way up", 3, [600, 600, "starting"], 30, 4, 60],
    ["which may turn it round: then nothing is done", 3, [400, "starting", "fresh"], 30, 3, 40],
    ["and not at all on the way down", 3, [100, 100, "pending"], 50, 1, 10],
    ["those that leave or have failed are no pods", 4, [600, 600, "leaving", "failed"], 30, 4, 60],
    ["one that is not ready any more counts with what it uses", 2, [500, "broken"], 50, 5, 125],
  ])("%s", (_, replicas, shorts, target, wanted, utilization) => {
    const given = measured(replicas, shorts);
    expect(byUtilization(given, target, () => requestsOf(given.pods, "cpu", ""))).toMatchObject({
      replicas: wanted,
      utilization,
    });
  });

  it.each<[string, readonly Short[]]>([
    ["no pods returned by selector while calculating replica count", []],
    ["did not receive metrics for targeted pods (pods might be unready)", ["starting", "pending"]],
  ])("%s", (message, shorts) => {
    expect(() => byUtilization(measured(2, shorts), 50, () => new Map())).toThrow(message);
  });

  it("has its own tolerance for each way", () => {
    const given = { ...measured(10, Array(10).fill(530)), tolerances: { up: 0.05, down: 0.5 } };
    const ask = (target: number): number =>
      byUtilization(given, target, () => requestsOf(given.pods, "cpu", "")).replicas;
    expect([ask(50), ask(100), ask(110)]).toEqual([11, 10, 5]);
  });
});

describe("autoscaler: how many replicas an amount for each asks for", () => {
  it.each<[string, string, number, readonly Short[], number, replicas: number, average: number]>([
    ["more", "cpu", 2, [300, 500], 200, 4, 400],
    ["fewer", "cpu", 4, [100, 100, 100, 100], 400, 1, 100],
    ["missing pods use the target on the way down", "cpu", 4, [100, 100, 100, "missing"], 400, 2, 100],
    ["the memory of a pod that starts counts at once", "memory", 2, [200, "starting"], 200, 11, 1100],
  ])("%s", (_, resource, replicas, shorts, target, wanted, average) => {
    expect(byAverage(measured(replicas, shorts, resource), target)).toEqual({ replicas: wanted, average });
  });
});

describe("autoscaler: how many replicas a value of something else asks for", () => {
  const running = [state(3600, 60), state(3600, 60), state(3600, 60, "False"), STATES.pending];
  const known = {
    replicas: 4,
    pods: running.map((status) => ({ status }) as unknown as Pod),
    tolerances: { up: 0.1, down: 0.1 },
  };

  it.each([
    ["a bit more than wanted: nothing", 1100, 4],
    ["twice as much: twice as many as are ready", 2000, 4],
    ["five times as much", 5000, 10],
    ["a bit of it", 100, 1],
    ["none of it", 0, 0],
  ])("%s", (_, value, replicas) => expect(byValue(known, value, 1000)).toBe(replicas));

  it("says that there are no pods, where that matters", () => {
    const none = { ...known, pods: [] };
    expect(byValue(none, 1000, 1000)).toBe(4);
    expect(() => byValue(none, 5000, 1000)).toThrow(
      "unable to calculate ready pods: no pods returned by selector while calculating replica count",
    );
  });

  it.each([
    [4, 4200, { replicas: 4, average: 1050 }],
    [4, 4500, { replicas: 5, average: 1125 }],
    [4, 1, { replicas: 1, average: 1 }],
    [0, 2500, { replicas: 3, average: 0 }],
  ])("%d pods that share %d thousandths", (pods, value, expected) =>
    expect(byShare(pods, known.tolerances, value, 1000)).toEqual(expected),
  );
});

describe("autoscaler: what pods request", () => {
  const pod = (spec: object): readonly Pod[] => [{ metadata: { name: "p" }, spec } as unknown as Pod];
  const asking = (name: string, cpu?: string, more: object = {}) => ({
    name,
    resources: { requests: cpu ? { cpu } : {} },
    ...more,
  });
  const sidecar = asking("s", "50m", { restartPolicy: "Always" });

  it.each<[string, object, string, number | string]>([
    [
      "all containers and sidecars",
      { containers: [asking("a", "100m"), asking("b", "1")], initContainers: [sidecar, asking("i", "4")] },
      "",
      1150,
    ],
    ["one container", { containers: [asking("a", "100m"), asking("b")] }, "a", 100],
    [
      "one that asks for nothing",
      { containers: [asking("a", "100m"), asking("b")] },
      "",
      "missing request for cpu in container b of Pod p",
    ],
    ["one that is not there", { containers: [asking("a", "100m")] }, "x", "container x not found in Pod p"],
    ["the pod itself", { containers: [asking("a")], resources: { requests: { cpu: "2" } } }, "", 2000],
    [
      "the pod itself, of something else",
      { containers: [asking("a")], resources: { requests: { memory: "1Gi" } } },
      "",
      "missing pod-level request for cpu in Pod p",
    ],
  ])("%s", (_, spec, container, expected) => {
    const ask = () => requestsOf(pod(spec), "cpu", container).get("p");
    if (typeof expected === "string") expect(ask).toThrow(expected);
    else expect(ask()).toBe(expected);
  });
});
