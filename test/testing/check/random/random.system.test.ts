/**
 * Changes small applications at random. `check` must fail exactly if the upgrade harms a second cluster.
 * MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=1 runs 500 seeds, starting at MOCKUBE_SEED.
 */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster } from "../../../../cluster/index.js";
import { longRunCount } from "../../../support/long.js";
import { hasTool } from "../../../support/tools.js";
import { generateUpgrade } from "./changes.js";
import { runCheck, writeUpgrade } from "./seed.js";
import { findHarm, startOrigin } from "./truth.js";

const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEEDS = Array.from({ length: longRunCount(500) || (process.env.MOCKUBE_SEED ? 1 : 6) }, (_, i) => FIRST_SEED + i);

describe.runIf(hasTool("helm") && hasTool("kubectl"))("check of a random upgrade", () => {
  let origin: Cluster;
  beforeAll(async () => {
    origin = await startOrigin();
  });
  afterAll(() => origin.stop());

  it.each(SEEDS)("agrees with a second cluster for seed %i", async (seed) => {
    const parent = realpathSync(mkdtempSync(path.join(tmpdir(), "upgrade-")));
    const upgrade = generateUpgrade(seed);
    const folders = writeUpgrade(upgrade, parent);
    const harm = await findHarm(origin, upgrade.old.form, folders);
    const reports = await runCheck(folders);

    const story = [
      `MOCKUBE_SEED=${seed}: ${upgrade.changes.join("; ")}`,
      `to repeat it: mockube check ${folders.current} --against ${folders.old}`,
      ...harm.map(({ type, evidence }) => `second cluster: ${type}: ${evidence}`),
      ...reports.flatMap(({ findings }) => findings).map(({ severity, message }) => `check: ${severity}: ${message}`),
      ...reports.flatMap(({ reason }) => reason ?? []),
    ];
    const verdicts = reports.map(({ verdict }) => verdict);
    expect(verdicts, story.join("\n")).toEqual([harm.length > 0 ? "failed" : "passed"]);
    // A seed that fails keeps its files.
    rmSync(parent, { recursive: true });
  });
});
