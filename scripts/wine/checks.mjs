// @ts-check
// What clone.mjs and smoke.mjs share.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

export const TIMEOUT_MS = 120_000;

/** @type {(what: string, isTrue: () => unknown) => Promise<void>} */
export async function until(what, isTrue) {
  for (const end = Date.now() + TIMEOUT_MS; !(await isTrue()); await sleep(200))
    assert(Date.now() < end, `timed out waiting for ${what}`);
}

/**
 * Runs the checks that the command line names, or all.
 * @param {Record<string, () => unknown>} checks
 */
export async function runChecks(checks) {
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(checks)) {
    try {
      await checks[name]();
      console.log(`ok ${name}`);
    } catch (error) {
      console.log(`FAILED ${name}:`, error);
      process.exitCode = 1;
    }
  }
}
