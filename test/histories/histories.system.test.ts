import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { seededRandom } from "../../cluster/randomness/random.js";
import { type BuiltPackage, buildPackage } from "../support/built.js";
import { longRunCount } from "../support/long.js";
import { violationsOf } from "./check.js";
import type { Answer } from "./history.js";
import { makeHistory } from "./run.js";
import { report } from "./shorten.js";

/** A thousand with MOCKUBE_LONG=1. */
const HISTORIES = Math.max(2, longRunCount(1000));
const SEED = Number(process.env.MOCKUBE_SEED ?? Math.floor(Math.random() * 2 ** 32));

let built: BuiltPackage;
let folder: string;
beforeAll(() => {
  built = buildPackage();
  folder = mkdtempSync(path.join(os.tmpdir(), "mockube-histories-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function kindOf(answer: Answer | undefined): "answered" | "open" | "refused" | "full" {
  if (answer === undefined) return "open";
  if (!("refused" in answer)) return "answered";
  return answer.refused.includes("space exceeded") ? "full" : "refused";
}

describe("the API server under kills, clock jumps and a full disk", () => {
  it(
    `stays linearizable in ${HISTORIES} random histories (seed ${SEED})`,
    async () => {
      const seen = { answered: 0, open: 0, refused: 0, full: 0, reported: 0 };
      // On a busy machine, a short history can end before a write meets the full disk, so up to ten more may follow.
      const lacksOutcome = () => Object.values(seen).includes(0);
      for (let i = 0; i < HISTORIES + (lacksOutcome() ? 10 : 0); i++) {
        const state = path.join(folder, String(i));
        const history = await makeHistory(built, state, seededRandom(SEED + i), {
          clients: 4,
          watchers: 2,
          operations: 120,
          kills: 2,
        });
        if (violationsOf(history).length > 0) throw new Error(`seed ${SEED + i}: ${report(history)}`);
        rmSync(state, { recursive: true });
        for (const { answer } of history.operations) seen[kindOf(answer)]++;
        seen.reported += history.watches.reduce((sum, watch) => sum + watch.seen.length, 0);
      }
      console.log(`${HISTORIES} histories: ${JSON.stringify(seen)}`);
      // otherwise they would prove nothing
      for (const count of Object.values(seen)) expect(count).toBeGreaterThan(0);
    },
    300_000 + HISTORIES * 20_000,
  );
});
