/** Runs generated statements on a simulated and a real server, and prints their differences and a summary. */
import { parseArgs } from "node:util";
import { SeededChoices } from "../compare/random.js";
import { connectToReal, type StatementOutput, startSimulated } from "./clients.js";
import { ScenarioComparison, type StatementVerdict } from "./comparison.js";
import { ExpressionGenerator } from "./expressions.js";
import { generateScenario, TABLE_NAMES } from "./statements.js";

const { values: options, positionals: clientCommand } = parseArgs({
  allowPositionals: true,
  options: {
    image: { type: "string" },
    seed: { type: "string", default: "1" },
    statements: { type: "string", default: "5000" },
    verbose: { type: "boolean" },
  },
});
if (!options.image || clientCommand.length === 0) {
  console.error("Usage: run.mjs --image IMAGE [--seed SEED] [--statements COUNT] [--verbose] -- CLIENT [ARGUMENT...]");
  process.exit(2);
}

const [product] = options.image.split(":");
const isPostgres = product === "postgres";
const database = `mockube_compare_${process.pid}`;
const real = connectToReal(clientCommand, isPostgres);
const simulated = await startSimulated(options.image, isPostgres);
const counts = new Map<StatementVerdict["kind"], number>();
let remaining = Number(options.statements);

async function runOnBoth(sql: string): Promise<void> {
  for (const client of [real, simulated]) {
    const { error } = await client.run(sql);
    if (error) throw new Error(`${sql}: ${error}`);
  }
}

function report(sql: string, verdict: StatementVerdict): void {
  const isDifference = /^(?:different|only)/.test(verdict.kind);
  const show = (output?: StatementOutput): string => JSON.stringify(output?.error ?? output?.lines ?? null);
  counts.set(verdict.kind, (counts.get(verdict.kind) ?? 0) + 1);
  if (isDifference) process.exitCode = 1;
  if (isDifference || options.verbose)
    console.log(`${verdict.kind}: ${sql}\n  mockube: ${show(verdict.simulated)}\n  real:    ${show(verdict.real)}`);
}

async function runScenario(seed: string): Promise<void> {
  const comparison = new ScenarioComparison(simulated, real, isPostgres);
  for (const statement of generateScenario(new ExpressionGenerator(new SeededChoices(seed), product))) {
    const verdict = await comparison.compare(statement);
    report(statement.sql, verdict);
    remaining--;
    if (verdict.hasDiverged || remaining === 0) break;
    if (verdict.kind === "same") statement.onSuccess?.();
  }
  await runOnBoth("ROLLBACK");
  if (!isPostgres) await runOnBoth("SET @v = NULL");
  for (const table of TABLE_NAMES.toReversed()) await runOnBoth(`DROP TABLE IF EXISTS ${table}`);
}

// Trailing spaces always count in mockube, as documented. This collation makes MariaDB do the same.
const collation = product === "mariadb" ? " COLLATE utf8mb4_general_nopad_ci" : "";
await runOnBoth(`CREATE DATABASE ${database}${collation}`);
await runOnBoth(isPostgres ? `\\c ${database}` : `USE ${database}`);
if (!isPostgres) await real.run(`SET NAMES utf8mb4${collation}`);
for (let scenario = 1; remaining > 0; scenario++) await runScenario(`${options.seed} ${scenario}`);
if (isPostgres) await real.run("\\c postgres");
await real.run(`DROP DATABASE ${database}`);
real.close();
simulated.close();
console.log(
  `${options.image}, seed ${options.seed}: ${[...counts]
    .sort()
    .map(([kind, count]) => `${count} ${kind}`)
    .join(", ")}`,
);
