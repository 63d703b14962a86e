// Runs the tools that users of Kubernetes have against mockube, each with a cluster of its own, and writes the table of
// docs/tools.md.
//   node scripts/tools.mjs --from DIR [NAME…] [--minutes 15] [--jobs 1] [--pause 0] [--no-write]
// scripts/tools/README.md says what DIR has, and how to add a tool.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { openDesk } from "./tools/desk.mjs";
import { withRows } from "./tools/table.mjs";

const PAGE = path.resolve(import.meta.dirname, "../docs/tools.md");
const RUNS = path.join(import.meta.dirname, "tools/runs");

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    from: { type: "string", default: process.env.MOCKUBE_TOOLS ?? "tools" },
    minutes: { type: "string", default: "15" },
    jobs: { type: "string", default: "1" },
    // seconds between two rounds, so that many tools can share a small machine
    pause: { type: "string", default: "0" },
    "no-write": { type: "boolean" },
  },
});

const known = readdirSync(RUNS).map((file) => path.basename(file, ".mjs"));
const unknown = positionals.filter((name) => !known.includes(name));
if (unknown.length > 0) {
  console.error(`no such tool: ${unknown.join(", ")}. There are: ${known.join(", ")}`);
  process.exit(2);
}

/** Repeats the tool's round until the time is over. Returns its row, or undefined if the tool is not there. */
async function play(name) {
  const { default: tool } = await import(path.join(RUNS, `${name}.mjs`));
  const desk = openDesk(name, path.resolve(flags.from));
  const missing = desk.missing(tool.needs);
  if (missing.length > 0) return void console.log(`${name}: NOT RUN, missing: ${missing.join(", ")}`);
  const row = { title: tool.title, version: "", does: tool.does, differs: tool.differs ?? "", rounds: 0 };
  try {
    await desk.start(tool.cluster ?? []);
    row.version = await tool.version(desk);
    const kept = await tool.prepare?.(desk);
    const from = Date.now();
    do {
      if (row.rounds > 0) await sleep(Number(flags.pause) * 1000);
      await tool.round(desk, row.rounds + 1, kept);
      row.rounds++;
    } while (Date.now() - from < Number(flags.minutes) * 60_000);
    await desk.checkHealth();
  } catch (error) {
    row.failure = error.message.split("\n")[0];
    console.log(`${name}: ${error.message}`);
  }
  await desk.close();
  console.log(
    `${name}: ${row.failure ? "FAILED" : "ok"} after ${row.rounds} rounds; logs and pictures are in ${desk.folder}`,
  );
  return row;
}

const waiting = positionals.length > 0 ? [...positionals] : [...known];
async function work() {
  for (let name = waiting.shift(); name; name = waiting.shift()) {
    const row = await play(name);
    if (!row || row.failure) process.exitCode = 1;
    if (row && !flags["no-write"]) writeFileSync(PAGE, withRows(readFileSync(PAGE, "utf8"), [row]));
  }
}
await Promise.all(Array.from({ length: Number(flags.jobs) }, work));
