import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readContainersFile } from "../../../cluster/copies/snapshots/containers-file.js";
import { type Cluster, manualClock, startCluster } from "../../../cluster/index.js";
import { projectFiles, read } from "../../repository/files.js";
import { statusOf } from "../copies/carryover/support.js";
import { createStateFolder } from "../faults/machines.js";
import { PODS, RESULTS } from "./every-field-pods.js";
import { SAMPLED_FIELDS } from "./sampled-fields.js";
import { restoreSample, unpackSample } from "./samples.js";
import { listUsedFields } from "./used-fields.js";

const SAMPLE = "snapshot-every-field.tar.gz";
const SAVED_AT = Date.UTC(2030, 0) + 4500;

async function resultOf(cluster: Cluster, name: string): Promise<string[]> {
  const [log] = (await cluster.logs(`pod/${name}`)).split("mockube simulates this container");
  const code = (await statusOf(cluster, name)).state?.terminated?.exitCode;
  return [...log.split("\n").slice(1, -1), code === undefined ? "a placeholder runs" : `exit code ${code}`];
}

async function readUsedFields(): Promise<Set<string>> {
  const folder = path.join(await unpackSample(SAMPLE), "released");
  const { containers: stamp } = JSON.parse(readFileSync(path.join(folder, "snapshot.json"), "utf8"));
  const { pods } = await readContainersFile(folder, stamp, Number.POSITIVE_INFINITY);
  const processes = [...pods.values()].flatMap(({ containers }) => containers[0].simulation?.memory?.processes ?? []);
  expect(processes).toHaveLength(PODS.length);
  return listUsedFields(processes);
}

const filesThatCall = (pattern: RegExp): string =>
  projectFiles()
    .filter((file) => /^simulation\/(?!kernel\/).*\.ts$/.test(file) && pattern.test(read(file)))
    .map((file) => path.posix.basename(file.replace(/(\/index)?\.ts$/, "")))
    .sort()
    .join(" ");

describe("a snapshot of 2.0.0 with every field of the saved processes", () => {
  it("continues each script to the result that 2.0.0 had", async () => {
    const state = createStateFolder();
    const cluster = await startCluster({ clock: manualClock(SAVED_AT), state, nodes: 1 });
    onTestFinished(() => cluster.stop());
    await restoreSample(cluster, state, SAMPLE);
    await cluster.time.advance(60_000);
    const results = await Promise.all(PODS.map(async ({ name }) => [name, await resultOf(cluster, name)]));
    expect(Object.fromEntries(results)).toEqual(RESULTS);
  });

  it("uses every declared field", async () => {
    const used = await readUsedFields();
    expect(SAMPLED_FIELDS.filter((field) => !used.has(field))).toEqual([]);
  });

  it("has no field that is not declared", async () => {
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
