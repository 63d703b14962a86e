/** Runs cases on a simulated and a real web server, and prints their differences and a summary. */
import { readdirSync, readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { COMPARISON_FLAGS, exitWithUsage } from "../compare/options.js";
import { writeRecording } from "../compare/recording.js";
import { reportComparison, seedRange } from "../compare/report.js";
import { generateCase } from "./cases.js";
import { compareOutcomes, type RecordedCase, type WebCase } from "./outcome.js";
import { runReal } from "./real.js";
import { runSimulated } from "./simulated.js";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...COMPARISON_FLAGS,
    cases: { type: "string", default: "300" },
    inputs: { type: "string" },
    record: { type: "string" },
  },
});
const { image, inputs, record, verbose } = options;
const [firstSeed, count] = [options.seed, options.cases].map(Number);
if (!image || positionals.length !== 1 || !(firstSeed > 0 && count > 0))
  exitWithUsage("[--cases COUNT] [--inputs FOLDER] [--record FILE] -- PROGRAM");
// A configuration can listen on any port, and proxy to any host.
if (Object.keys(networkInterfaces()).join() !== "lo") {
  console.error("Run this script in a network namespace that has only loopback. See its README.md.");
  process.exit(2);
}

const recorded: RecordedCase[] = [];
await reportComparison<number | string>({
  title: image,
  cases: inputs ? readdirSync(inputs).map((name) => join(inputs, name)) : seedRange(firstSeed, count),
  verbose,
  async compare(input) {
    const webCase: WebCase =
      typeof input === "number" ? generateCase(image, input) : JSON.parse(readFileSync(input, "utf8"));
    for (const [path, text] of Object.entries(webCase.files))
      if (verbose && path.endsWith(".conf")) console.log(`# ${input}: ${path}\n${text}`);
    const results = await runReal(image, resolve(positionals[0]), webCase);
    if (typeof input === "number") recorded.push({ image, seed: input, results });
    return compareOutcomes(webCase, await runSimulated(image, webCase), results);
  },
});
if (record) writeRecording(record, recorded);
