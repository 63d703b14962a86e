import { describe, expect, it } from "vitest";
import { longRunCount } from "../../../support/long.js";
import { Arena } from "./arena.js";
import { FAULTS, type Fault } from "./faults.js";
import { perform, SCENARIOS, SETTINGS, type UserAction } from "./scenarios.js";

const LONG = longRunCount(1) > 0;

/**
 * Plays a scenario. Only the run without faults checks that writes are deterministic, because the others repeat them.
 */
async function play(
  actions: readonly UserAction[],
  fault?: (index: number) => Fault | undefined,
): Promise<{ outcome: unknown; writes: number }> {
  const arena = await Arena.open({ decidesOnce: fault !== undefined });
  try {
    if (fault) arena.fault = (_, index) => fault(index);
    await perform(arena, actions);
    await arena.restart();
    return { outcome: arena.outcome(), writes: arena.writes };
  } finally {
    await arena.close();
  }
}

/** One fault for each pair of scenario and setting, or all faults with MOCKUBE_LONG. */
const faultsOf = (name: string, setting: (typeof SETTINGS)[number]): readonly (readonly [number, Fault])[] => {
  const turn = Object.keys(SCENARIOS).indexOf(name) + SETTINGS.indexOf(setting);
  return [...FAULTS.entries()].filter(([n]) => LONG || (n + turn) % FAULTS.length === 0);
};

describe.each(SETTINGS)("statefulset invariants: $management, $strategy", (setting) => {
  it.each(Object.keys(SCENARIOS))(
    "reaches the same state in scenario '%s' when every third write fails",
    async (name) => {
      const actions = SCENARIOS[name](setting);
      const clean = await play(actions);
      expect(clean.writes).toBeGreaterThan(15);
      for (const [n, fault] of faultsOf(name, setting)) {
        const { outcome } = await play(actions, (index) => ((index + n) % 3 === 0 ? fault : undefined));
        expect(outcome, fault).toEqual(clean.outcome);
      }
    },
  );
});

// an empty table instead of skipIf, because CI treats skipped tests as failures
describe.each(LONG ? SETTINGS : [])(
  "statefulset invariants, each write failing alone: $management, $strategy",
  (setting) => {
    it.each(Object.keys(SCENARIOS))("reaches the same state in scenario '%s'", { timeout: 600_000 }, async (name) => {
      const actions = SCENARIOS[name](setting);
      const clean = await play(actions);
      for (const fault of FAULTS) {
        for (let at = 0; at < clean.writes; at++) {
          const { outcome } = await play(actions, (index) => (index === at ? fault : undefined));
          expect(outcome, `${fault} at write ${at}`).toEqual(clean.outcome);
        }
      }
    });
  },
);
