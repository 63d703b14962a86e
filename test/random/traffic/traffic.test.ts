import type { Duplex } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { inspect } from "node:util";
import { describe, expect, it, vi } from "vitest";
import { type Logger, manualClock, startCluster } from "../../../cluster/index.js";
import { ContainerConnections } from "../../../simulation/kernel/connections.js";
import { Task } from "../../../simulation/kernel/task.js";
import { longRunCount } from "../../support/long.js";
import { sampled } from "../../support/sampled.js";
import { waitFor } from "../../support/wait-for.js";
import { TrafficScenario } from "./scenario.js";

const STEPS = 20;
/** MOCKUBE_SEED=7 replays that seed. MOCKUBE_MINUTES=30 runs seeds for that long, and MOCKUBE_LONG=500 that many. */
const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEED_COUNT = longRunCount(300) || (process.env.MOCKUBE_SEED ? 1 : 2);
const DURATION_MS = Number(process.env.MOCKUBE_MINUTES ?? 0) * 60_000;
const SEED_TIMEOUT_MS = 300_000;

async function runSeed(seed: number): Promise<void> {
  const errors: string[] = [];
  const record = (error: unknown): void => void errors.push(inspect(error));
  const ignore = (): void => {};
  const log: Logger = { debug: ignore, info: ignore, warn: ignore, error: (...entry) => record(entry) };
  const clock = manualClock(Date.parse("2030-01-01T00:00:00Z"));
  const cluster = await startCluster({ seed, clock, log, environment: "kind", pace: "instant" });
  const scenario = new TrafficScenario(cluster, seed);
  const keep = vi.spyOn(ContainerConnections.prototype, "track");
  const openConnections = (): Duplex[] => keep.mock.calls.flat().filter(({ destroyed }) => !destroyed);
  // the kernel ends only the container of a program with a bug, and the kubelet would restart it unnoticed
  const fail = vi.spyOn(Task.prototype, "fail");
  const programBugs = (): unknown[] =>
    fail.mock.calls.flat().filter((error) => error instanceof TypeError || error instanceof RangeError);
  process.on("unhandledRejection", record).on("uncaughtException", record);
  try {
    await scenario.deploy();
    expect(openConnections()).not.toHaveLength(0);
    for (let step = 0; step < STEPS; step++) {
      await scenario.step();
      expect(errors).toEqual([]);
    }
    await scenario.drain();
    await waitFor(() => expect(openConnections().length, "hanging connections").toBe(0));
    await cluster.stop();
    await setImmediate();
    expect([...errors, ...scenario.problems, ...programBugs()]).toEqual([]);
  } catch (cause) {
    throw new Error(`MOCKUBE_SEED=${seed} failed after:\n${scenario.history.join("\n")}`, { cause });
  } finally {
    await cluster.stop();
    process.off("unhandledRejection", record).off("uncaughtException", record);
    keep.mockRestore();
    fail.mockRestore();
  }
}

describe("traffic between pods while pods, Services, nodes and forks are removed", () => {
  const timeout = DURATION_MS + SEED_COUNT * SEED_TIMEOUT_MS;
  it("leaves no unhandled rejection and no hanging connection", { timeout }, async () => {
    const end = performance.now() + DURATION_MS;
    const seeds = Array.from({ length: SEED_COUNT }, (_, i) => FIRST_SEED + i);
    for (const seed of sampled(seeds, 1)) await runSeed(seed);
    let count = SEED_COUNT;
    while (performance.now() < end) await runSeed(FIRST_SEED + count++);
    if (DURATION_MS > 0) console.log(`${count} seeds passed, starting at ${FIRST_SEED}`);
  });
});
