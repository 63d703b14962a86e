import { describe, expect, it } from "vitest";
import { longRunCount } from "../../support/long.js";
import { sampled } from "../../support/sampled.js";
import { onSlowMachine } from "../../support/slow-machine.js";
import { generate } from "../generate.js";
import { EXTRA_ACTIONS, play } from "./play.js";

const STEPS = 20;
/** MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=1 runs 200 seeds, starting at MOCKUBE_SEED. */
const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEED_COUNT = longRunCount(200) || (process.env.MOCKUBE_SEED ? 1 : 4);

function describeFirstDifference(fast: string[], slow: string[]): string | undefined {
  const row = [...fast, undefined].findIndex((line, index) => line !== slow[index]);
  if (row < 0) return undefined;
  const [left = "", right = ""] = [fast[row], slow[row]];
  const column = `${left}\0`.split("").findIndex((character, index) => character !== right[index]);
  const excerpt = (line: string): string =>
    column < 200 ? line.slice(0, 300) : `${line.slice(0, 100)} … ${line.slice(column - 100, column + 100)}`;
  const before = fast.slice(Math.max(0, row - 3), row).map((line) => `both: ${line.slice(0, 120)}`);
  return [...before, `fast: ${excerpt(left)}`, `slow: ${excerpt(right)}`].join("\n");
}

describe("a seeded run with servers, faults, forks and restarts", () => {
  const seeds = Array.from({ length: SEED_COUNT }, (_, i) => FIRST_SEED + i);
  it.each(sampled(seeds, 1))("repeats every write and log on a slow machine with seed %i", async (seed) => {
    const sequence = generate(seed, STEPS, EXTRA_ACTIONS);
    const fast = await play(sequence);
    const difference = describeFirstDifference(fast, await onSlowMachine(() => play(sequence)));
    if (difference) expect.fail(`${difference}\n\n${JSON.stringify(sequence)}`);
    expect(fast.some((line) => line.includes("put /registry/"))).toBe(true);
  });
});
