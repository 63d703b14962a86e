/**
 * A user's suite of many files under Jest and Vitest, with one worker. Jest is too large to be a dependency, so it is
 * taken from the folder in MOCKUBE_TEST_RUNNERS, or else installed with npm.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { createRequire } from "node:module";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import manifest from "../../../package.json" with { type: "json" };
import { median } from "../load.js";
import { statefulSet } from "../objects.js";
import { type Figure, type Measurement, scaled } from "../types.js";
import { nodeCpuMs } from "./cpu-time.js";

interface SuiteSetup {
  readonly name: string;
  readonly runner: "jest" | "vitest";
  readonly loadsOnce: boolean;
}

const SETUPS: readonly SuiteSetup[] = [
  { name: "Jest", runner: "jest", loadsOnce: false },
  { name: "Jest with mockube/load-once", runner: "jest", loadsOnce: true },
  { name: "Vitest", runner: "vitest", loadsOnce: false },
  { name: "Vitest with isolate: false", runner: "vitest", loadsOnce: true },
];
const TIMEOUT_MS = 120_000;

const testsWith = (beforeAll: string, fixtures: string): string => `
${beforeAll}(async (${fixtures}) => {
  await cluster.apply(${JSON.stringify(statefulSet({ replicas: 3, claims: true }))});
  await cluster.wait("statefulset/web", "ready");
});
test("scales", async (${fixtures}) => {
  await cluster.scale("statefulset/web", 1);
  await cluster.wait("pod/web-1", "deleted");
  expect(await cluster.list("pvc")).toHaveLength(3);
});
test("stores", async (${fixtures}) => {
  await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: "b" } });
  expect((await cluster.get("configmap/a")).data).toEqual({ a: "b" });
});
test("executes", async (${fixtures}) => {
  expect((await cluster.exec("pod/web-0", ["hostname"])).stdout).toBe("web-0\\n");
});
afterAll(() => {
  if (!process.env.HEAP_LOG) return;
  gc();
  process.getBuiltinModule("fs").appendFileSync(process.env.HEAP_LOG, process.memoryUsage().heapUsed + " ");
});`;

const TEST_FILES = {
  "jest.cjs": `const cluster = require("mockube/jest").clusterPerTest();${testsWith("beforeAll", "")}`,
  "test.mjs": `import { test } from "mockube/vitest";${testsWith("test.beforeAll", "{ cluster }")}`,
};

async function findJest(scratch: string): Promise<string> {
  const folder = process.env.MOCKUBE_TEST_RUNNERS ?? path.join(scratch, "runners");
  if (process.env.MOCKUBE_TEST_RUNNERS === undefined)
    await promisify(execFile)("npm", ["install", "--no-audit", "--ignore-scripts", "--prefix", folder, "jest@30"]);
  return path.resolve(folder, "node_modules/jest/bin/jest.js");
}

/** Creates a project that has installed the build of `cli`, which then has no code cache until its first run. */
async function createProject(folder: string, cli: string, fileCount: number, jest: string) {
  const inProject = (file: string): string => path.join(folder, file);
  const dist = inProject("node_modules/mockube/dist");
  await cp(path.join(cli, "../.."), dist, { recursive: true, filter: (file) => !file.endsWith(".cache") });
  writeFileSync(inProject("node_modules/mockube/package.json"), JSON.stringify(manifest));
  const vitest = path.dirname(createRequire(import.meta.url).resolve("vitest/package.json"));
  symlinkSync(vitest, inProject("node_modules/vitest"));
  for (const [suffix, text] of Object.entries(TEST_FILES))
    for (let i = 0; i < fileCount; i++) writeFileSync(inProject(`${i}.${suffix}`), text);

  function argumentsFor({ runner, loadsOnce }: SuiteSetup): string[] {
    const common = { setupFiles: ["mockube/register"], testTimeout: TIMEOUT_MS, maxWorkers: 1 };
    if (runner === "vitest") {
      const test = { ...common, hookTimeout: TIMEOUT_MS, globals: true, isolate: !loadsOnce };
      writeFileSync(inProject("vitest.config.mjs"), `export default ${JSON.stringify({ test })};`);
      return [path.join(vitest, "vitest.mjs"), "run", "--root", folder];
    }
    // A baseline may be older than this setup file.
    if (loadsOnce && existsSync(path.join(dist, "runners/load-once.cjs"))) common.setupFiles.push("mockube/load-once");
    const config = { ...common, rootDir: folder, cacheDirectory: inProject(".jest"), testMatch: ["**/*.jest.cjs"] };
    return [jest, "--config", JSON.stringify(config)];
  }

  const env = { XDG_CACHE_HOME: inProject(".cache"), MOCKUBE_WAIT_TIMEOUT_MS: String(TIMEOUT_MS) };
  return {
    cpuMs: (setup: SuiteSetup): Promise<number> => nodeCpuMs(argumentsFor(setup), env),
    /** Returns the heap in use at the end of each file, in MB. */
    async heapSizes(setup: SuiteSetup): Promise<number[]> {
      const log = inProject(`${setup.runner}.heap`);
      await nodeCpuMs(argumentsFor(setup), { ...env, HEAP_LOG: log, NODE_OPTIONS: "--expose-gc" });
      return readFileSync(log, "utf8")
        .trim()
        .split(" ")
        .map((bytes) => Number(bytes) / 1e6);
    },
  };
}

async function measureSetups(
  { builds, fileCount, setups }: { builds: readonly string[]; fileCount: number; setups: readonly SuiteSetup[] },
  measure: (setup: SuiteSetup, projects: Awaited<ReturnType<typeof createProject>>[]) => Promise<Figure>,
): Promise<Figure[]> {
  if (builds.length === 0) return [];
  const scratch = mkdtempSync(path.join(os.tmpdir(), "mockube-suites-"));
  try {
    const jest = await findJest(scratch);
    const projects = await Promise.all(
      builds.map((cli, i) => createProject(path.join(scratch, String(i)), cli, fileCount, jest)),
    );
    const figures: Figure[] = [];
    for (const setup of setups) figures.push(await measure(setup, projects));
    return figures;
  } finally {
    removeTreeSync(scratch);
  }
}

export const suites: Measurement = {
  name: "suites",
  isLong: true,
  run(bench) {
    const fileCount = scaled(20, bench);
    return measureSetups({ builds: bench.builds, fileCount, setups: SETUPS }, async (setup, projects) => {
      const samples = projects.map((): number[] => []);
      for (let run = 0; run < bench.runs; run++)
        for (const [i, project] of projects.entries()) samples[i].push(await project.cpuMs(setup));
      const [runs, baseline] = samples;
      const name = `CPU time: ${fileCount} files of 3 tests, ${setup.name}`;
      return { name, unit: "ms", value: median(runs), runs, ...(baseline && { baseline: median(baseline) }) };
    });
  },
};

/** Whether a worker that keeps mockube loaded also keeps what belongs to its earlier files. */
export const suiteMemory: Measurement = {
  name: "suite-memory",
  isLong: true,
  run(bench) {
    const fileCount = scaled(200, bench);
    const setups = SETUPS.filter(({ loadsOnce }) => loadsOnce);
    return measureSetups({ builds: bench.builds.slice(0, 1), fileCount, setups }, async (setup, [project]) => {
      const sizes = await project.heapSizes(setup);
      const earlier = [1, 2, 3].map((quarter) => Math.ceil((fileCount * quarter) / 4));
      const note = earlier.map((count) => `${sizes[count - 1].toFixed(1)} MB after ${count}`).join(", ");
      return {
        name: `heap in use after ${fileCount} files, ${setup.name}`,
        unit: "MB",
        value: sizes[fileCount - 1],
        note,
      };
    });
  },
};
