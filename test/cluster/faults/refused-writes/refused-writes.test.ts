import { describe, expect, it } from "vitest";
import { longRunCount } from "../../../support/long.js";
import { sampled } from "../../../support/sampled.js";
import { Player } from "./player.js";
import { CLUSTER_SCENARIOS } from "./scenarios/cluster.js";
import { NODE_SCENARIOS } from "./scenarios/nodes.js";
import { STORAGE_SCENARIOS } from "./scenarios/storage.js";
import { WORKLOAD_SCENARIOS } from "./scenarios/workloads.js";
import { LATEST } from "./steps.js";

const SCENARIOS = [...NODE_SCENARIOS, ...WORKLOAD_SCENARIOS, ...STORAGE_SCENARIOS, ...CLUSTER_SCENARIOS];

/** The components that no scenario names, each with the reason. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  "deleted-pods": "It only observes, for the diagnosis.",
  "external-addresses": "It only explains missing addresses.",
  "former-addresses": "It only observes, for the diagnosis.",
  "former-failures": "It only observes, for the diagnosis.",
  "working-revisions": "It only observes, for the diagnosis.",
  "identity-lease-controller": "It bypasses faults, and the next read repeats a failed renewal.",
  "portallocator-repair-controller": "It writes only Events.",
  "data-history": "It writes files, but no API objects.",
  "skip-history": "It writes files, but no API objects.",
};

describe("built-in components whose write is refused", () => {
  it.each(sampled(SCENARIOS, 1))("reach the same state: $name", async (scenario) => {
    const isRefused = (component: string): boolean => longRunCount(1) > 0 || scenario.components.includes(component);
    const { writes, problems } = await new Player().play(scenario, isRefused);
    expect(problems).toEqual([]);
    expect(scenario.components.filter((name) => !writes.some(({ component }) => component === name))).toEqual([]);
  });

  it("are each named by a scenario, or left out for a reason", async () => {
    const player = new Player();
    const addOns = { certManager: true, gatewayApi: true, placeholderSecrets: true };
    await (await player.start({ ...LATEST, ...addOns, environment: "eks" })).stop();
    const named = SCENARIOS.flatMap(({ components }) => components);
    expect([...player.components].filter((name) => !named.includes(name)).sort()).toEqual(Object.keys(LEFT_OUT).sort());
  });
});
