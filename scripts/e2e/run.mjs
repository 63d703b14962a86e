// Runs Kubernetes' own end-to-end tests against a cluster, each in a process of its own. README.md says how to begin.
import { spawn, spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { focusOf, isSerial, LISTS, namesIn, verdictOf } from "./tests.mjs";

const HELP = `Usage: node scripts/e2e/run.mjs PROGRAM KUBECONFIG [options]

Runs the tests of PROGRAM, an e2e.test of Kubernetes, against the cluster in KUBECONFIG, and goes on where the results end.

  --list NAME        ${Object.keys(LISTS).join(" or ")}, or a file with the name of a test on each line (default: conformance)
  --focus REGEXP     only tests whose names match
  --results FILE     the table of verdicts (default: e2e-results.tsv); logs of tests that did not pass go to FILE.logs
  --again            run those again that did not pass
  --at-once COUNT    how many tests run at the same time (default: 4)
  --limit SECONDS    how long one may take (default: 900)
  --kubectl PATH     the kubectl that tests run (default: kubectl)
  --dry-run          only print the names
`;

const OPTIONS = {
  list: { type: "string", default: "conformance" },
  focus: { type: "string", default: "" },
  results: { type: "string", default: "e2e-results.tsv" },
  again: { type: "boolean", default: false },
  "at-once": { type: "string", default: "4" },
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

function run(program, kubeconfig, name, { limit, kubectl }) {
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
    `--ginkgo.focus=${focusOf(name)}`,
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

/** The rows of the results so far. */
const readRows = (file) =>
  existsSync(file)
    ? readFileSync(file, "utf8")
        .split("\n")
        .filter((line) => line.includes("\t"))
    : [];

async function runAll(program, kubeconfig, { names, left, verdicts, results, limits, atOnce }) {
  const work = async (queue) => {
    for (let name = queue.shift(); name !== undefined; name = queue.shift()) {
      const startedAt = Date.now();
      const { verdict, why, output } = await run(program, kubeconfig, name, limits);
      const seconds = Math.round((Date.now() - startedAt) / 1000);
      verdicts.set(name, verdict);
      appendFileSync(results, `${[verdict, seconds, name, why.replaceAll("\t", " ").slice(0, 200)].join("\t")}\n`);
      process.stdout.write(`${verdict.padEnd(8)}${String(seconds).padStart(4)} s  ${name}\n`);
      if (verdict === "passed") continue;
      mkdirSync(`${results}.logs`, { recursive: true });
      writeFileSync(path.join(`${results}.logs`, `${name.replace(/\W+/g, "-").slice(0, 150)}.log`), output);
    }
  };
  const parallel = left.filter((name) => !isSerial(name));
  await Promise.all(Array.from({ length: atOnce }, () => work(parallel)));
  await work(left.filter(isSerial));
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
  if (positionals.length !== 2) return fail(HELP);
  const [program, kubeconfig] = positionals.map((file) => path.resolve(file));
  if (!existsSync(kubeconfig)) return fail(`there is no kubeconfig ${kubeconfig}`);
  const limits = { limit: countOf(values, "limit"), kubectl: values.kubectl };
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
  await runAll(program, kubeconfig, { names, left, verdicts, results, limits, atOnce });
}

await main();
