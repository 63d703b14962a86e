// Compares the garbage collectors of two clusters. See README.md.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { generate, removableParts, without } from "./graphs.mjs";
import { playAll } from "./play.mjs";

const defaults = { seed: "1", count: "100", shrink: "5", runs: "2" };
const names = ["real", "ours", "recording", "only", ...Object.keys(defaults)];
const { values } = parseArgs({ options: Object.fromEntries(names.map((name) => [name, { type: "string" }])) });
const [seed, count, shrinkCount, runs] = Object.keys(defaults).map((name) => Number(values[name] ?? defaults[name]));
if (!values.real || !values.ours || ![seed, count, shrinkCount, runs].every(Number.isInteger) || runs < 1) {
  console.error(`usage: node scripts/gc-compare/main.mjs --real KUBECONFIG --ours KUBECONFIG
  [--seed N] [--count N] [--only INDEX,…] [--runs N] [--shrink N] [--recording FILE]`);
  process.exit(2);
}

/** The histories of the real runs, by the JSON of the graph. */
const recorded = values.recording && existsSync(values.recording) ? JSON.parse(readFileSync(values.recording)) : {};

async function playOnReal(graphs) {
  const missing = [...new Set(graphs.map((steps) => JSON.stringify(steps)))].flatMap((key) => {
    recorded[key] ??= [];
    return Array.from({ length: runs - recorded[key].length }, () => key);
  });
  const steps = missing.map((key) => JSON.parse(key));
  for (const [index, history] of (await playAll(values.real, steps)).entries()) recorded[missing[index]].push(history);
  if (values.recording) writeFileSync(values.recording, JSON.stringify(recorded));
  return graphs.map((graph) => recorded[JSON.stringify(graph)].slice(0, runs));
}

const firstDifference = (a, b) => a.findIndex((state, step) => state !== b[step]);

async function compare(graphs) {
  const real = await playOnReal(graphs);
  const ours = await playAll(values.ours, graphs);
  return graphs.map((steps, index) => {
    const [first, ...others] = real[index];
    const at = firstDifference(first, ours[index]);
    const isUnstable = others.some((history) => firstDifference(first, history) >= 0);
    const verdict = isUnstable ? "unstable" : at < 0 ? "same" : "different";
    return { steps: steps.slice(0, at + 1), verdict, real: first[at], ours: ours[index][at] };
  });
}

/** For each difference, tries several lists of parts to remove. Returns the attempts that still differ. */
async function tryRemoving(differences, listAttempts) {
  const attempts = differences.map((difference, index) =>
    listAttempts(difference, index).map((parts) => ({ parts, graph: without(difference.steps, parts) })),
  );
  const results = await compare(attempts.flat().map(({ graph }) => graph));
  return attempts.map((list) =>
    list.map(({ parts }) => ({ parts, ...results.shift() })).filter(({ verdict }) => verdict === "different"),
  );
}

/** Finds the parts that can each be removed, and then removes as many of them together as it can. */
async function shrink(differences) {
  const singles = await tryRemoving(differences, ({ steps }) => removableParts(steps).map((part) => [part]));
  const combined = await tryRemoving(differences, (_, index) =>
    singles[index].map((_, last, attempts) => attempts.slice(0, last + 1).flatMap(({ parts }) => parts)),
  );
  const size = ({ steps }) => removableParts(steps).length;
  return differences.map(
    (difference, index) => [difference, ...singles[index], ...combined[index]].sort((a, b) => size(a) - size(b))[0],
  );
}

function print(title, { steps, real, ours }) {
  console.log([title, ...steps.map((step) => JSON.stringify(step)), `real: ${real}`, `ours: ${ours}`].join("\n  "));
}

const indexes = values.only?.split(",").map(Number) ?? Array.from({ length: count }, (_, index) => index);
const results = await compare(indexes.map((index) => generate(seed, index)));
const withVerdict = (verdict) =>
  results.map((result, i) => ({ ...result, index: indexes[i] })).filter((result) => result.verdict === verdict);
const [same, different, unstable] = ["same", "different", "unstable"].map(withVerdict);
for (const result of different) print(`graph ${result.index} differs:`, result);
if (unstable.length > 0) console.log(`unstable: ${unstable.map(({ index }) => index)}`);
console.log(
  `${same.length} of ${same.length + different.length} graphs match; ${unstable.length} unstable ones are left out`,
);
for (const [i, result] of (await shrink(different.slice(0, shrinkCount))).entries())
  print(`graph ${different[i].index}, shrunk:`, result);
process.exitCode = different.length > 0 ? 1 : 0;
