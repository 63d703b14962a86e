// Runs Kubernetes' own end-to-end tests against one or more clusters. README.md says how to begin.
import { spawn, spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { focusOf, isSerial, LISTS, namesIn, toBatches, verdictOf, verdictsIn } from "./tests.mjs";

const HELP = `Usage: node scripts/e2e/run.mjs PROGRAM KUBECONFIG... [options]

Runs the tests of PROGRAM, an e2e.test of Kubernetes, and skips those that already have a result.
With several kubeconfigs, it divides the tests between their clusters.

  --list NAME        ${Object.keys(LISTS).join(" or ")}, or a file with the name of a test on each line (default: conformance)
  --focus REGEXP     only tests whose names match
  --results FILE     the table of verdicts (default: e2e-results.tsv); logs of tests that did not pass go to FILE.logs
  --again            run those again that did not pass
  --at-once COUNT    how many tests run at the same time in each cluster (default: 4)
  --batch COUNT      how many tests one process of PROGRAM runs, one after another (default: 1)
  --limit SECONDS    how long a test may take; the tests of a batch pool their time (default: 900)
  --kubectl PATH     the kubectl that tests run (default: kubectl)
  --dry-run          only print the names
`;

const OPTIONS = {
  list: { type: "string", default: "conformance" },
  focus: { type: "string", default: "" },
  results: { type: "string", default: "e2e-results.tsv" },
  again: { type: "boolean", default: false },
  "at-once": { type: "string", default: "4" },
  batch: { type: "string", default: "1" },
  limit: { type: "string", default: "900" },
  kubectl: { type: "string", default: "kubectl" },
  "dry-run": { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
};

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function parseCommandLine() {
  try {
    return parseArgs({ options: OPTIONS, allowPositionals: true });
  } catch (error) {
    return fail(error.message);
  }
}

function countOf(values, option) {
  const count = Number(values[option]);
  return Number.isInteger(count) && count > 0
    ? count
    : fail(`--${option} needs a number above 0, not "${values[option]}"`);
}

/** The names of the tests that the options select. */
function selectTests(program, { list, focus }) {
  let matches;
  try {
    matches = new RegExp(focus);
  } catch (error) {
    return fail(`--focus: ${error.message}`);
  }
  const isKnown = Object.hasOwn(LISTS, list);
  if (!isKnown && !existsSync(list)) return fail(`--list: there is neither a list nor a file ${list}`);
  const listing = spawnSync(program, ["--list-tests"], { encoding: "utf8", maxBuffer: 1e9 });
  if (listing.error || listing.status !== 0)
    return fail(`${program} does not list its tests: ${listing.error?.message ?? listing.stderr.trim()}`);
  const listedNames = isKnown
    ? undefined
    : new Set(
        readFileSync(list, "utf8")
          .split("\n")
          .map((line) => line.trim()),
      );
  return namesIn(listing.stdout).filter(
    (name) => (listedNames ? listedNames.has(name) : LISTS[list](name)) && matches.test(name),
  );
}

/** How long a test may clean up after its limit, in seconds. */
const GRACE_SECONDS = 60;

/** Runs tests in one process. The verdict is for the process as a whole. */
function run({ program, kubeconfig, kubectl, limitPerTest }, names, moreFlags = []) {
  const limit = limitPerTest * names.length;
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    `--kubectl-path=${kubectl}`,
    "--provider=skeleton",
    // simulated clusters have no pods of the system to wait for
    "--allowed-not-ready-nodes=-1",
    "--minStartupPods=-1",
    "--num-nodes=2",
    "--disable-log-dump",
    "--dump-logs-on-failure=false",
    "--ginkgo.no-color",
    `--ginkgo.timeout=${limit}s`,
    `--ginkgo.focus=${names.map(focusOf).join("|")}`,
    ...moreFlags,
  ];
  return new Promise((resolve) => {
    const chunks = [];
    let isLate = false;
    const child = spawn(program, flags, { stdio: ["ignore", "pipe", "pipe"] });
    const timer = setTimeout(
      () => {
        isLate = true;
        child.kill("SIGKILL");
      },
      (limit + GRACE_SECONDS) * 1000,
    );
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => chunks.push(chunk));
    child.on("error", (error) => chunks.push(Buffer.from(error.message)));
    child.on("close", (code) => {
      clearTimeout(timer);
      const output = Buffer.concat(chunks).toString();
      resolve({ output, ...verdictOf(output, { code, isLate }) });
    });
  });
}

/** Returns no suites if the process has died before it has finished its report. */
function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    return [];
  }
}

/** Runs several tests in one process, and returns the results that Ginkgo's report has for them. */
async function runTogether(settings, names) {
  const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-e2e-"));
  try {
    const report = path.join(folder, "report.json");
    const { output } = await run(settings, names, [`--ginkgo.json-report=${report}`]);
    return verdictsIn(readReport(report), names).map((result) => ({ ...result, output }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Yields a result for each test. A test that gets no verdict in its batch, as after a crash, runs again alone. */
async function* runBatch(settings, names) {
  const reported = names.length > 1 ? await runTogether(settings, names) : [];
  yield* reported;
  for (const name of names) {
    if (reported.some((result) => result.name === name)) continue;
    const startedAt = Date.now();
    const result = await run(settings, [name]);
    yield { ...result, name, seconds: Math.round((Date.now() - startedAt) / 1000) };
  }
}

/** The rows of the results so far. */
const readRows = (file) =>
  existsSync(file)
    ? readFileSync(file, "utf8")
        .split("\n")
        .filter((line) => line.includes("\t"))
    : [];

function record(results, { name, verdict, seconds, why, output }) {
  appendFileSync(results, `${[verdict, seconds, name, why.replace(/\s/g, " ").slice(0, 200)].join("\t")}\n`);
  process.stdout.write(`${verdict.padEnd(8)}${String(seconds).padStart(4)} s  ${name}\n`);
  if (verdict === "passed") return;
  mkdirSync(`${results}.logs`, { recursive: true });
  writeFileSync(path.join(`${results}.logs`, `${name.replace(/\W+/g, "-").slice(0, 150)}.log`), output);
}

async function runAll(settings, kubeconfigs, { names, left, verdicts, results, atOnce, batchSize }) {
  const work = async (kubeconfig, queue) => {
    for (let batch = queue.shift(); batch !== undefined; batch = queue.shift()) {
      for await (const result of runBatch({ ...settings, kubeconfig }, batch)) {
        verdicts.set(result.name, result.verdict);
        record(results, result);
      }
    }
  };
  const parallelNames = left.filter((name) => !isSerial(name));
  const parallel = toBatches(parallelNames, batchSize, kubeconfigs.length * atOnce);
  const serial = toBatches(left.filter(isSerial), batchSize, kubeconfigs.length);
  await Promise.all(
    kubeconfigs.map(async (kubeconfig) => {
      await Promise.all(Array.from({ length: atOnce }, () => work(kubeconfig, parallel)));
      // A serial test needs its cluster to itself.
      await work(kubeconfig, serial);
    }),
  );
  const counts = new Map();
  for (const name of names) counts.set(verdicts.get(name), (counts.get(verdicts.get(name)) ?? 0) + 1);
  process.stdout.write(
    `${names.length} tests: ${[...counts].map(([verdict, count]) => `${count} ${verdict}`).join(", ")}\n`,
  );
  process.exitCode = ["failed", "late", "broken"].some((verdict) => counts.has(verdict)) ? 1 : 0;
}

async function main() {
  const { values, positionals } = parseCommandLine();
  if (values.help) return void process.stdout.write(HELP);
  if (positionals.length < 2) return fail(HELP);
  const [program, ...kubeconfigs] = positionals.map((file) => path.resolve(file));
  const missing = kubeconfigs.find((file) => !existsSync(file));
  if (missing) return fail(`there is no kubeconfig ${missing}`);
  const settings = { program, kubectl: values.kubectl, limitPerTest: countOf(values, "limit") };
  const batchSize = countOf(values, "batch");
  const atOnce = countOf(values, "at-once");
  const { results } = values;
  const rows = readRows(results);
  const verdicts = new Map(rows.map((row) => [row.split("\t")[2], row.split("\t")[0]]));
  const names = selectTests(program, values);
  const left = names.filter((name) => !verdicts.has(name) || (values.again && verdicts.get(name) !== "passed"));
  if (values["dry-run"]) return void process.stdout.write(left.map((name) => `${name}\n`).join(""));
  // a test that runs again gets a new row
  const kept = rows.filter((row) => !left.includes(row.split("\t")[2]));
  if (kept.length < rows.length) writeFileSync(results, kept.map((row) => `${row}\n`).join(""));
  await runAll(settings, kubeconfigs, { names, left, verdicts, results, atOnce, batchSize });
}

await main();
