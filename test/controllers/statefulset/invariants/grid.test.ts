import { describe, expect, it } from "vitest";
import { longRun } from "../../../support/long.js";
import { Arena } from "./arena.js";
import { FAULTS, type Fault } from "./faults.js";
import { type Deed, perform, SCENARIOS, SETTINGS } from "./scenarios.js";

const LONG = longRun(1) > 0;

/** Without a fault it also shows that each decision would be the same again; with faults the same writes follow. */
async function play(
  deeds: readonly Deed[],
  fault?: (index: number) => Fault | undefined,
): Promise<{ outcome: unknown; writes: number }> {
  const arena = await Arena.open({ decidesOnce: fault !== undefined });
  try {
    if (fault) arena.fault = (_, index) => fault(index);
    await perform(arena, deeds);
    await arena.restart();
    return { outcome: arena.outcome(), writes: arena.writes };
  } finally {
    await arena.close();
  }
}

/** Scenarios and settings share the faults, one for each pair: with MOCKUBE_LONG each has all of them. */
const faultsOf = (name: string, setting: (typeof SETTINGS)[number]): readonly (readonly [number, Fault])[] => {
  const turn = Object.keys(SCENARIOS).indexOf(name) + SETTINGS.indexOf(setting);
  return [...FAULTS.entries()].filter(([n]) => LONG || (n + turn) % FAULTS.length === 0);
};

describe.each(SETTINGS)("statefulset invariants: $management, $strategy", (setting) => {
  it.each(Object.keys(SCENARIOS))(
    "%s ends the same although every third write conflicts, fails, times out or is the controller's last",
    async (name) => {
      const deeds = SCENARIOS[name](setting);
      const clean = await play(deeds);
      expect(clean.writes).toBeGreaterThan(15);
      for (const [n, fault] of faultsOf(name, setting)) {
        const { outcome } = await play(deeds, (index) => ((index + n) % 3 === 0 ? fault : undefined));
        expect(outcome, fault).toEqual(clean.outcome);
      }
    },
  );
});

// a test that is not run would count as skipped: these are there for those who ask for them
describe.each(LONG ? SETTINGS : [])(
  "statefulset invariants, each write failing alone: $management, $strategy",
  (setting) => {
    it.each(Object.keys(SCENARIOS))("%s", { timeout: 600_000 }, async (name) => {
      const deeds = SCENARIOS[name](setting);
      const clean = await play(deeds);
      for (const fault of FAULTS) {
        for (let at = 0; at < clean.writes; at++) {
          const { outcome } = await play(deeds, (index) => (index === at ? fault : undefined));
          expect(outcome, `${fault} at write ${at}`).toEqual(clean.outcome);
        }
      }
    });
  },
);
