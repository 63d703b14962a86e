import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { ROOT } from "../repository/files.js";

const load = (file: string) => import(pathToFileURL(path.join(ROOT, "scripts/node-compare", file)).href);
const { generate } = await load("scenarios.mjs");
const { differences, judge } = await load("normalize.mjs");

/** A recording of a pod that is told to end after one second. */
function recording({ id = "s1-0", namespace = "compare-a", exitCode = 0, events = [] as object[] } = {}) {
  const containerStatuses = [{ name: "main", image: "busybox", restartCount: 0, state: { terminated: { exitCode } } }];
  return {
    id,
    steps: [{ do: "delete", ends: true }],
    observed: {
      namespace,
      stepTimes: [1000],
      checkpoints: [{ label: "gone", historyLength: 1, logs: [] }],
      history: [{ type: "DELETED", name: id, status: { containerStatuses } }],
      events: events.map((event) => ({ at: 0, kind: "Pod", name: id, reason: "Unhealthy", ...event })),
    },
  };
}

describe("the comparison with a real node", () => {
  it("generates scenarios that depend only on the seed and the index", () => {
    const scenarios = (seed: number) => Array.from({ length: 100 }, (_, index) => generate(seed, index));
    const withoutIds = (seed: number) => JSON.stringify(scenarios(seed)).replace(/s\d+-\d+/g, "");
    expect(scenarios(1)).toEqual(scenarios(1));
    expect(withoutIds(1)).not.toBe(withoutIds(2));
  });

  it("ignores namespaces and pod addresses", () => {
    const run = (namespace: string, ip: string) =>
      recording({ namespace, events: [{ message: `${namespace} ${ip}` }] });
    expect(differences(run("compare-a", "10.244.0.7"), run("compare-b", "10.0.1.2"))).toEqual([]);
    expect(differences(run("compare-a", "10.244.0.7"), run("compare-b", "127.0.0.1"))).toHaveLength(2);
  });

  it("ignores failed probes only after the pod was told to end", () => {
    expect(differences(recording(), recording({ events: [{ at: 500 }] }))).toHaveLength(1);
    expect(differences(recording(), recording({ events: [{ at: 1500 }] }))).toEqual([]);
  });

  it("tells differences from unstable and missing scenarios", () => {
    const real = ["a", "b", "c", "d"].map((id) => recording({ id }));
    const ours = [recording({ id: "a" }), recording({ id: "b", exitCode: 1 }), recording({ id: "c", exitCode: 1 })];
    const second = [recording({ id: "b" }), recording({ id: "c", exitCode: 2 })];
    const verdicts = judge(real, ours, second).map(({ verdict }: { verdict: string }) => verdict);
    expect(verdicts).toEqual(["same", "different", "unstable", "missing"]);
  });
});
