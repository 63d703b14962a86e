/**
 * MOCKUBE_KIND=real,run chooses kinds of containers. MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=1 runs 100 seeds,
 * starting at MOCKUBE_SEED. MOCKUBE_CLI names the cli/main.js of another build, such as the last release.
 */
import { expect, it } from "vitest";
import { buildPackage } from "../../support/built.js";
import { longRunCount } from "../../support/long.js";
import { Driver } from "./driver.js";
import { generate } from "./generate.js";
import type { Kind } from "./kinds.js";
import type { Machine } from "./machine.js";

const { MOCKUBE_KIND, MOCKUBE_SEED, MOCKUBE_CLI } = process.env;

function chooseSeeds(usualSeeds: readonly number[]): readonly number[] {
  const length = longRunCount(100) || (MOCKUBE_SEED ? 1 : 0);
  return length > 0 ? Array.from({ length }, (_, index) => Number(MOCKUBE_SEED ?? 1) + index) : usualSeeds;
}

export function testSeeds(kind: Kind, usualSeeds: readonly number[], startMachine: () => Promise<Machine>): void {
  if (MOCKUBE_KIND && !MOCKUBE_KIND.split(",").includes(kind.name)) return;
  const title = `keep their data, with kind ${kind.name} and seed %i`;
  // A seed mostly waits, so Vitest runs five at a time.
  it.concurrent.for(chooseSeeds(usualSeeds))(title, { timeout: 900_000 }, async (seed, { onTestFinished }) => {
    const cli = MOCKUBE_CLI ?? buildPackage().cli;
    const scenario = generate(kind, seed);
    const machine = await startMachine();
    onTestFinished(() => machine.stop());
    const driver = new Driver(machine, cli, scenario);
    await driver.play();

    const workloads = [...scenario.workloads, scenario.latecomer].map((workload) => JSON.stringify(workload));
    const replay = `MOCKUBE_KIND=${kind.name} MOCKUBE_SEED=${seed}`;
    if (driver.problems.size > 0) expect.fail([replay, ...workloads, ...driver.report].join("\n"));
  });
}
