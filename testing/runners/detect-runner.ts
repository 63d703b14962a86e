/** Finds out where `mockube/register` was loaded. A test's child processes and threads may inherit the preload. */
import { existsSync, realpathSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
import { realProcess } from "../../host/processes/real-process.js";

type TestRunner = "vitest" | "jest" | "mocha" | "node:test";

/** Is set once a process has an address, to the NODE_TEST_CONTEXT of that process. */
const OWNER_VARIABLE = "MOCKUBE_REDIRECTED";

const testContext = (): string => process.env.NODE_TEST_CONTEXT ?? "main";

export const ownerVariables = (): NodeJS.ProcessEnv => ({ [OWNER_VARIABLE]: testContext() });

function isMocha(): boolean {
  const [, script = ""] = process.argv;
  return existsSync(script) && /node_modules[\\/]mocha[\\/]/.test(realpathSync(script));
}

function runsNodeTests(): boolean {
  if (process.env.NODE_TEST_CONTEXT) return true;
  const flags = process.execArgv.join(" ");
  // `node --test` runs the files in other processes, unless their isolation is off.
  return process.execArgv.includes("--test")
    ? /test-isolation[= ]none/.test(flags)
    : flags.includes("mockube/register");
}

export function detectRunner(): TestRunner | undefined {
  if ("__vitest_worker__" in globalThis) return "vitest";
  if (process !== realProcess) return "jest";
  if (!isMainThread) return undefined;
  if (isMocha()) return "mocha";
  return runsNodeTests() ? "node:test" : undefined;
}

/** Each worker of a runner has its own address. A process that a test has started keeps the test's. */
export function needsOwnAddress(runner: TestRunner | undefined): boolean {
  const owner = process.env[OWNER_VARIABLE];
  if (owner === undefined) return true;
  return runner === "node:test" ? owner !== testContext() : runner !== undefined;
}
