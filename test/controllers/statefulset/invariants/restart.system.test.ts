import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { longRunCount } from "../../../support/long.js";
import { Arena } from "./arena.js";
import { perform, SCENARIOS, SETTINGS } from "./scenarios.js";

const LONG = longRunCount(1) > 0;
/** Rolling updates alone, and all strategies with MOCKUBE_LONG. */
const settings = LONG ? SETTINGS : SETTINGS.filter((setting) => setting.strategy === "RollingUpdate");

describe.each(settings)("statefulset invariants with a crash after every step: $management, $strategy", (setting) => {
  // the scenarios are divided among the settings
  const names = Object.keys(SCENARIOS).filter(
    (_, i) => LONG || (i + settings.indexOf(setting)) % settings.length === 0,
  );
  it.each(names)("reaches the same state in scenario '%s' as without crashes", async (name) => {
    const actions = SCENARIOS[name](setting);
    // grid.system.test.ts already checks this run for determinism
    const undisturbed = await Arena.open({ decidesOnce: true });
    const folder = mkdtempSync(join(tmpdir(), "mockube-restart-"));
    let kills = 0;
    const at = (n: number): string => join(folder, String(n));
    const killed = await Arena.open({ file: join(at(0), "store.db"), decidesOnce: true });
    // Copies the open files, which is what a new process would find after kill -9.
    const kill = async (): Promise<void> => {
      cpSync(at(kills), at(kills + 1), { recursive: true });
      await killed.reopen(join(at(++kills), "store.db"));
      rmSync(at(kills - 1), { recursive: true });
    };
    try {
      await perform(undisturbed, actions);
      await perform(killed, actions, kill);
      expect(kills).toBeGreaterThan(15);
      expect(killed.outcome()).toEqual(undisturbed.outcome());
    } finally {
      await undisturbed.close();
      await killed.close();
      rmSync(folder, { recursive: true });
    }
  });
});
