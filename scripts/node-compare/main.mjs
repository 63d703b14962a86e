// Compares how pods behave on two clusters. See README.md.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { judge, normalize } from "./normalize.mjs";
import { openNamespace } from "./play.mjs";
import { generate } from "./scenarios.mjs";

const USAGE = `usage: node scripts/node-compare/main.mjs COMMAND [--only ID,FAMILY,…]
  record --kubeconfig FILE --seed N --count N --out FILE [--parallel N] [--timeout SECONDS]
  replay RECORDING --kubeconfig FILE --out FILE [--parallel N] [--timeout SECONDS]
  compare REAL OURS [--second REAL]
  show RECORDING`;

const names = ["kubeconfig", "seed", "count", "out", "parallel", "timeout", "only", "second"];
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: Object.fromEntries(names.map((name) => [name, { type: "string" }])),
});
const [command, ...files] = positionals;

function usage() {
  console.error(USAGE);
  process.exit(2);
}

function number(name, fallback) {
  const value = Number(values[name] ?? fallback);
  return Number.isInteger(value) && value > 0 ? value : usage();
}

const isSelected = ({ id, family }) => values.only?.split(",").some((word) => word === id || word === family) ?? true;

function read(file = usage()) {
  const lines = readFileSync(file, "utf8").split("\n").filter(Boolean);
  const records = lines.map((line) => JSON.parse(line)).filter(isSelected);
  return records.sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
}

/** Plays the scenarios that the output lacks, and appends each to it. Returns whether all could be played. */
async function record(scenarios) {
  const { kubeconfig = usage(), out = usage() } = values;
  const [parallel, timeout] = [number("parallel", 5), number("timeout", 420)];
  const done = new Set(existsSync(out) ? read(out).map(({ id }) => id) : []);
  const queue = scenarios.filter((scenario) => isSelected(scenario) && !done.has(scenario.id));
  // The client takes seconds to load, which the other commands can do without.
  const { connect } = await import("./api.mjs");
  const namespace = await openNamespace(await connect(kubeconfig));
  let isComplete = true;

  async function work() {
    while (queue.length) {
      const { id, family, steps } = queue.shift();
      try {
        const observed = await namespace.play({ id, steps }, timeout);
        appendFileSync(out, `${JSON.stringify({ id, family, steps, observed })}\n`);
        const outcome = observed.timedOut === undefined ? "" : `, timed out at step ${observed.timedOut}`;
        console.log(`${id} ${family}: ${Math.round(observed.ms / 1000)} s${outcome}`);
      } catch (error) {
        isComplete = false;
        console.error(`${id} ${family}: not recorded: ${error.message}`);
      }
    }
  }

  await Promise.race([Promise.all(Array.from({ length: parallel }, work)), namespace.failure]);
  await namespace.close();
  return isComplete;
}

function compare() {
  const results = judge(read(files[0]), read(files[1]), values.second ? read(values.second) : []);
  const show = (value) => (value === undefined ? "(absent)" : JSON.stringify(value));
  for (const { id, family, verdict, differences } of results) {
    if (verdict !== "same") console.log(`${id} ${family}: ${verdict}`);
    const other = verdict === "unstable" ? "then" : "ours";
    for (const { key, left, right } of differences) {
      console.log(`  ${key}\n    real ${show(left)}\n    ${other} ${show(right)}`);
    }
  }
  const ids = (verdict) => results.filter((result) => result.verdict === verdict).map(({ id }) => id);
  for (const verdict of ["different", "missing", "unstable"]) {
    if (ids(verdict).length) console.log(`${verdict}: ${ids(verdict).join(",")}`);
  }
  const [same, unstable] = [ids("same").length, ids("unstable").length];
  console.log(`${same} of ${results.length - unstable} scenarios match; ${unstable} unstable ones are left out`);
  return same === results.length - unstable;
}

function show() {
  for (const record of read(files[0])) {
    console.log(`${record.id} ${record.family}`);
    for (const [key, value] of normalize(record)) console.log(`  ${key} = ${JSON.stringify(value)}`);
  }
  return true;
}

const commands = {
  record: () => record(Array.from({ length: number("count") }, (_, index) => generate(number("seed"), index))),
  replay: () => record(read(files[0])),
  compare,
  show,
};
const succeeded = await (commands[command] ?? usage)();
// The watches never end, so exit as soon as the output is written.
process.stdout.write("", () => process.exit(succeeded ? 0 : 1));
