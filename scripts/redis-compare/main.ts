/** Runs generated sequences on simulated and real Redis servers, and prints their differences and a summary. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { COMPARISON_FLAGS, exitWithUsage } from "../compare/options.js";
import { SeededChoices } from "../compare/random.js";
import { reportComparison, seedRange } from "../compare/report.js";
import { DivergedError, SequenceComparison } from "./comparison.js";
import { RedisDeployment } from "./deployment.js";
import { GeneratedSequence, TooSlowError } from "./sequence.js";
import { realLauncher, simulatedLauncher } from "./servers.js";

const SEQUENCE_TIMEOUT_MS = 90_000;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...COMPARISON_FLAGS,
    sequences: { type: "string", default: "500" },
    jobs: { type: "string", default: "8" },
    port: { type: "string", default: "16400" },
  },
});
const [firstSeed, count, jobs, firstPort] = [options.seed, options.sequences, options.jobs, options.port].map(Number);
if (!options.image || positionals.length !== 1 || ![firstSeed, count, jobs, firstPort].every((number) => number > 0))
  exitWithUsage("[--sequences COUNT] [--jobs COUNT] [--port FIRST] -- REDIS_SERVER");

async function runSequence(seed: number, port: number, briefMs = 300): Promise<SequenceComparison> {
  const folder = mkdtempSync(join(tmpdir(), "redis-compare-"));
  const simulated = new RedisDeployment(simulatedLauncher(options.image, folder));
  const real = new RedisDeployment(realLauncher(positionals[0], folder, port));
  const comparison = new SequenceComparison(simulated, real);
  const ticker = setInterval(() => simulated.launcher.syncClock?.(), 10);
  let timeout: NodeJS.Timeout | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      timeout = setTimeout(() => reject(new Error("The sequence timed out")), SEQUENCE_TIMEOUT_MS);
      new GeneratedSequence(new SeededChoices(String(seed)), comparison, briefMs).run().then(resolve, reject);
    });
    return comparison;
  } catch (error) {
    if (!(error instanceof DivergedError)) comparison.differences.push(`${comparison.steps.at(-1)}\n  ${error}`);
    if (!(error instanceof TooSlowError)) return comparison;
  } finally {
    clearTimeout(timeout);
    for (const side of [simulated, real]) for (const name of side.names) await side.stop(name, "KILL");
    clearInterval(ticker);
    rmSync(folder, { recursive: true, maxRetries: 3 });
  }
  return runSequence(seed, port, 2 * briefMs);
}

await reportComparison({
  title: options.image,
  cases: seedRange(firstSeed, count),
  jobs,
  verbose: options.verbose,
  compare: (seed, job) => runSequence(seed, firstPort + job),
});
