/** Runs generated cases or script files on a simulated and a real MongoDB, and prints their differences. */
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { COMPARISON_FLAGS, exitWithUsage } from "../compare/options.js";
import { SeededChoices } from "../compare/random.js";
import { writeRecording } from "../compare/recording.js";
import { type ComparedCase, describeDifference, reportComparison, seedRange } from "../compare/report.js";
import { generateCase } from "./grammar.js";
import { startRealMongo } from "./real.js";
import { isRefused, type RecordedStep } from "./session.js";
import { runSimulated } from "./simulated.js";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...COMPARISON_FLAGS,
    cases: { type: "string", default: "300" },
    record: { type: "string" },
    "replica-set": { type: "boolean" },
  },
});
const [mongod, mongosh, ...files] = positionals;
const [firstSeed, count] = [options.seed, options.cases].map(Number);
if (!options.image || !mongosh || !(firstSeed > 0 && count > 0))
  exitWithUsage("[--cases COUNT] [--record FILE] [--replica-set] -- MONGOD MONGOSH [FILE...]");

const server = await startRealMongo(mongod, mongosh, options["replica-set"]);
const recording: RecordedStep[][] = [];

async function compare(input: number | string): Promise<ComparedCase> {
  const steps =
    typeof input === "number"
      ? generateCase(new SeededChoices(String(input)))
      : readFileSync(input, "utf8").split(/\r?\n/).filter(Boolean);
  const results = await runSimulated(options.image, steps, options["replica-set"]);
  const recorded: RecordedStep[] = [];
  const differences: string[] = [];
  await server.reset();
  let realData = "";
  for (const [index, step] of steps.entries()) {
    const simulated = results.at(index);
    const real = isRefused(simulated) ? undefined : await server.run(step);
    recorded.push(real ? { step, real } : { step });
    if (real && real.output !== simulated?.output)
      differences.push(describeDifference(step, simulated?.output, real.output));
    realData = real?.data ?? realData;
    if (simulated?.data === realData) continue;
    differences.push(describeDifference(`the data after ${step}`, simulated?.data, realData));
    break;
  }
  recording.push(recorded);
  return { steps: steps.slice(0, recorded.length), differences, refusals: recorded.filter(({ real }) => !real).length };
}

try {
  const cases: readonly (number | string)[] = files.length > 0 ? files : seedRange(firstSeed, count);
  await reportComparison({ title: options.image, cases, verbose: options.verbose, compare });
  if (options.record) writeRecording(options.record, recording);
} finally {
  await server.stop();
}
