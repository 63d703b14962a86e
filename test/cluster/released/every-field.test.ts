import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readContainersFile } from "../../../cluster/copies/snapshots/containers-file.js";
import { type Cluster, manualClock, startCluster } from "../../../cluster/index.js";
import { projectFiles, read } from "../../repository/files.js";
import { statusOf } from "../copies/carryover/support.js";
import { createStateFolder } from "../faults/machines.js";
import { PODS, PODS_OF_2_1, RESULTS, RESULTS_OF_2_1 } from "./every-field-pods.js";
import { SAMPLED_FIELDS } from "./sampled-fields.js";
import { restoreSample, unpackSample } from "./samples.js";
import { listUsedFields } from "./used-fields.js";

const SAMPLES = [
  { release: "2.0.0", file: "snapshot-every-field.tar.gz", pods: PODS, results: RESULTS },
  { release: "2.1.0", file: "snapshot-2.1.0.tar.gz", pods: PODS_OF_2_1, results: RESULTS_OF_2_1 },
];
const SAVED_AT = Date.UTC(2030, 0) + 4500;

async function resultOf(cluster: Cluster, name: string): Promise<string[]> {
  const [log] = (await cluster.logs(`pod/${name}`)).split("mockube simulates this container");
  const code = (await statusOf(cluster, name)).state?.terminated?.exitCode;
  return [...log.split("\n").slice(1, -1), code === undefined ? "a placeholder runs" : `exit code ${code}`];
}

async function readProcesses(sample: (typeof SAMPLES)[number]) {
  const folder = path.join(await unpackSample(sample.file), "released");
  const { containers: stamp } = JSON.parse(readFileSync(path.join(folder, "snapshot.json"), "utf8"));
  const { pods } = await readContainersFile(folder, stamp, Number.POSITIVE_INFINITY);
  const processes = [...pods.values()].flatMap(({ containers }) => containers[0].simulation?.memory?.processes ?? []);
  expect(processes).toHaveLength(sample.pods.length);
  return processes;
}

const readUsedFields = async (): Promise<Set<string>> =>
  listUsedFields((await Promise.all(SAMPLES.map(readProcesses))).flat());

const filesThatCall = (pattern: RegExp): string =>
  projectFiles()
    .filter((file) => /^simulation\/(?!kernel\/).*\.ts$/.test(file) && pattern.test(read(file)))
    .map((file) => path.posix.basename(file.replace(/(\/index)?\.ts$/, "")))
    .sort()
    .join(" ");

describe("the released snapshots with every field of the saved processes", () => {
  it.each(SAMPLES)("continue each script to the result that $release had", async (sample) => {
    const state = createStateFolder();
    const cluster = await startCluster({ clock: manualClock(SAVED_AT), state, nodes: 1 });
    onTestFinished(() => cluster.stop());
    await restoreSample(cluster, state, sample.file);
    await cluster.time.advance(60_000);
    const results = await Promise.all(sample.pods.map(async ({ name }) => [name, await resultOf(cluster, name)]));
    expect(Object.fromEntries(results)).toEqual(sample.results);
  });

  it("use every declared field", async () => {
    const used = await readUsedFields();
    expect(SAMPLED_FIELDS.filter((field) => !used.has(field))).toEqual([]);
  });

  it("have no field that is not declared", async () => {
    const pathOf = (field: string): string => field.split(": ")[0];
    const declared = new Set(SAMPLED_FIELDS.map(pathOf));
    const undeclared = new Set([...(await readUsedFields())].map(pathOf).filter((field) => !declared.has(field)));
    // crond passes a whole account as its job's user. Nothing reads the rest of it.
    expect([...undeclared].sort()).toEqual(["home", "name", "shell"].map((name) => `process.launch.user.${name}`));
  });
});

// The kernel passes these values on as `unknown`, so the compiler cannot tell that a new caller needs a stored form.
describe("the stored forms", () => {
  it("cover each program that saves its progress", () => {
    expect(filesThatCall(/\b(keepProgress|keepDeadline)\(/)).toBe("continuation cron flock sleep tail tee wrappers");
  });

  it("cover each server that keeps a setting", () => {
    expect(filesThatCall(/\b(keepSetting|keepLoaded|loadOnce|keepChanges)\(/)).toBe(
      "kept-settings main main master mongod replication server server",
    );
  });
});
