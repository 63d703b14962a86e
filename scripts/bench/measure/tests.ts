import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { statefulSet } from "../objects.js";
import { type Figure, type Measurement, scaled } from "../types.js";

/** The number of test files, each in its own process, that Vitest runs at once. A single test needs one. */
const FILES = 2;
/** The number of tests after which all code that they need is loaded and compiled. */
const WARMUP_COUNT = 50;

/** `library`: the path of its import. */
const testFile = (library: string, tests: number, claims: boolean): string => `
import { writeFileSync } from "node:fs";
import { startCluster } from ${JSON.stringify(library)};
let cluster;
const inUse = () => { gc(); return process.memoryUsage().heapUsed; };
let before = 0;
beforeAll(async () => { cluster = await startCluster(); });
afterAll(async () => {
  const after = inUse();
  await cluster.stop();
  const { user, system } = process.cpuUsage();
  writeFileSync(import.meta.filename + ".json", JSON.stringify({ before, after, cpuMs: (user + system) / 1e3 }));
});
test.for(Array.from({ length: ${tests} }, (_, i) => i))("test %i", async (i) => {
  const fork = await cluster.fork();
  await fork.apply(${JSON.stringify(statefulSet({ replicas: 3, claims }))});
  await fork.settle();
  expect((await fork.get("statefulset/web")).status.readyReplicas).toBe(3);
  await fork.stop();
  if (i === Math.min(${WARMUP_COUNT}, ${tests - 1})) before = inUse();
});
`;

async function measureTests(count: number, claims: boolean): Promise<Figure[]> {
  const files = Math.min(FILES, count);
  const folder = await mkdtemp(path.join(os.tmpdir(), "mockube-tests-"));
  try {
    const library = fileURLToPath(new URL("../cluster/index.js", import.meta.url));
    const source = testFile(library, Math.ceil(count / files), claims);
    for (let i = 0; i < files; i++) await writeFile(path.join(folder, `${i}.test.mjs`), source);
    // Vitest does not transform packages in node_modules either
    const test = {
      globals: true,
      // a slow test is a figure to report, and not a failure
      testTimeout: 0,
      hookTimeout: 0,
      maxWorkers: files,
      execArgv: ["--expose-gc"],
      server: { deps: { external: [path.dirname(path.dirname(library))] } },
    };
    await writeFile(path.join(folder, "vitest.config.mjs"), `export default ${JSON.stringify({ test })};`);
    const vitest = path.join(path.dirname(createRequire(import.meta.url).resolve("vitest/package.json")), "vitest.mjs");
    const from = performance.now();
    await promisify(execFile)(process.execPath, [vitest, "run", "--root", folder], { cwd: folder });
    const value = performance.now() - from;
    const results: { readonly before: number; readonly after: number; readonly cpuMs: number }[] = [];
    for (const name of await readdir(folder))
      if (name.endsWith(".test.mjs.json")) results.push(JSON.parse(await readFile(path.join(folder, name), "utf8")));
    return [
      {
        name: `${count} Vitest tests, each with 3 ready replicas${claims ? " and their claims" : ""} in a fork of its own`,
        unit: "ms",
        value,
        cpuMs: results.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
      },
      {
        name: `memory in use after ${claims ? "those with claims" : "them"}, against that after the first ${WARMUP_COUNT}`,
        unit: "%",
        value: 100 * Math.max(...results.map(({ before, after }) => after / before)),
        note: results
          .map(({ before, after }) => `${(after / 1e6).toFixed(1)} MB against ${(before / 1e6).toFixed(1)} MB`)
          .join(", "),
      },
    ];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Typical tests, run by Vitest: the time from its start to its end. */
export const tests: Measurement = {
  name: "tests",
  async run(bench) {
    if (!bench.coldStart) return [];
    const count = scaled(500, bench);
    return [...(await measureTests(count, false)), ...(await measureTests(count, true))];
  },
};
