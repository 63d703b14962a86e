import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ROOT } from "../repository/files.js";
import { buildOnce } from "../support/build.js";
import { WAIT_MS } from "../support/wait-for.js";

const OPTIONS = {
  strict: true,
  exactOptionalPropertyTypes: true,
  target: "es2022",
  lib: ["es2022"],
  module: "nodenext",
  noEmit: true,
  types: [],
  skipLibCheck: false,
};

const TYPED = `
import { type Cluster, type Programs, startCluster, type ThreadCluster } from "mockube";
import { clusterPerTest } from "mockube/node-test";
import { clusterPerTest as inJest } from "mockube/jest";
import { clusterPerTest as inMocha } from "mockube/mocha";

export const clusters: Cluster[] = [clusterPerTest(), inJest({ from: "manifests" }), inMocha({ clock: "skipping" })];
export const apart: ThreadCluster = clusterPerTest({ thread: true });
// @ts-expect-error functions cannot go to another thread
apart.client;

export const programs: Programs = {
  worker: async (process, pod) => {
    await process.stdout.write(process.machine.hostname);
    (await pod.connect("redis", 6379)).destroy();
    return 3;
  },
  quiet: async () => {},
  shop: { port: 80, fetch: (_, pod) => pod.fetch("http://prices/") },
  // @ts-expect-error an exit code is a number
  wrong: () => "done",
};

export async function test(): Promise<void> {
  await using cluster: Cluster = await startCluster({ nodes: 1 });
  const db = await cluster.get("statefulset/db");
  const ready: number | undefined = db.status?.readyReplicas;
  // @ts-expect-error a StatefulSet has no phase
  db.status?.phase;
  const [pod] = await cluster.list("Pods", { labels: { app: "db" } });
  const texts: (string | undefined)[] = [pod.metadata.name, pod.spec.containers[0].image, await cluster.logs("pod/db-0"), String(ready)];
  for await (const line of cluster.logs("pod/db-0", { follow: true })) texts.push(line.trim());
  await cluster.wait("pod/db-0", ({ status }) => status?.phase === "Running");
  // @ts-expect-error no such word
  await cluster.wait("pod/db-0", "raedy");
  const { time } = await startCluster({ clock: "manual" });
  await time.advance(1000);
  await cluster.time.advance(1000);
  await cluster.wait("deployment/web", (o) => o?.status?.conditions?.some(({ type }) => type === "Available"));
  await cluster.wait(db, (o) => o?.status?.conditions?.some(({ type }) => type === "Ready"));
  await cluster.wait("widget/one", (o) => o?.status?.conditions?.some((c) => c.type === "Ready"));
  cluster.fault({ resource: "pod", delayMs: 500 });
  const widget = await cluster.get<{ spec: { colour: string } }>("widget/one");
  texts.push(widget.spec.colour, (await cluster.get("gadget/one")).spec.anything);
}
`;
const USED = `startCluster({ nodes: 1, dnsPort: false }).then(async (cluster) => {
  const [made] = await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "one" } });
  console.log(made.metadata.name, typeof WaitError);
  await cluster.stop();
});`;

/** What npm installs, with none of the packages that this repository has beside it. */
let project: string;
const run = (file: string, text: string) => {
  writeFileSync(path.join(project, file), text);
  return spawnSync(process.execPath, [file], { cwd: project, encoding: "utf8", timeout: WAIT_MS });
};
beforeAll(() => {
  project = mkdtempSync(path.join(os.tmpdir(), "mockube-package-"));
  const installed = path.join(project, "node_modules/mockube");
  mkdirSync(installed, { recursive: true });
  copyFileSync(path.join(ROOT, "package.json"), path.join(installed, "package.json"));
  // a copy, because the build's own location would resolve this repository's packages
  cpSync(path.join(buildOnce(), "dist"), path.join(installed, "dist"), { recursive: true });
  // the test build has no type declarations, unlike that of `npm ci`
  if (!existsSync(path.join(installed, "dist/cluster/index.d.ts")))
    execFileSync(process.execPath, [path.join(ROOT, "scripts/types.mjs"), path.join(installed, "dist")], {
      stdio: "ignore",
    });
}, 180_000);
afterAll(() => rmSync(project, { recursive: true, force: true }));

describe("the package", () => {
  const typed = ["typed.mts", "typed.cts"];
  let complaints: readonly string[];
  beforeAll(() => {
    for (const file of typed) writeFileSync(path.join(project, file), TYPED);
    writeFileSync(path.join(project, "tsconfig.json"), JSON.stringify({ compilerOptions: OPTIONS, files: typed }));
    const tsc = path.join(ROOT, "node_modules/typescript/bin/tsc");
    const { status, stdout } = spawnSync(process.execPath, [tsc, "-p", project, "--pretty", "false"], {
      cwd: project,
      encoding: "utf8",
    });
    complaints = stdout.split(/\n(?=\S)/).filter(Boolean);
    if (status !== 0 && complaints.length === 0) throw new Error(`tsc ended with ${status}`);
  });
  it.each(typed)("type-checks %s without other type packages", (file) => {
    const others = typed.filter((other) => other !== file);
    expect(complaints.filter((line) => !others.some((other) => line.startsWith(other)))).toEqual([]);
  });
  it("can be imported", () => {
    expect(run("used.mjs", `import { startCluster, WaitError } from "mockube";\n${USED}`)).toMatchObject({
      stdout: "one function\n",
      stderr: "",
      status: 0,
    });
  });
  it("exports every name of cluster/index.ts", async () => {
    const { stdout } = run(
      "names.mjs",
      'import * as all from "mockube";\nconsole.log(Object.keys(all).sort().join());',
    );
    expect(stdout.trim()).toBe(
      Object.keys(await import("../../cluster/index.js"))
        .sort()
        .join(),
    );
  });
  it.each([
    ["esm", "esm"],
    ["cjs", "cjs"],
    ["esm", "cjs"],
  ] as const)("works when bundled from %s to %s and run in another directory", async (source, format) => {
    const imports = {
      esm: 'import { startCluster, WaitError } from "mockube";',
      cjs: 'const { startCluster, WaitError } = require("mockube");',
    };
    const bundled = path.join(project, "bundled");
    writeFileSync(path.join(project, "program.js"), `${imports[source]}\n${USED}`);
    const external = ["better-sqlite3", "pino", "@lydell/node-pty"];
    const { outputFiles } = await build({
      absWorkingDir: project,
      entryPoints: ["program.js"],
      bundle: true,
      platform: "node",
      format,
      external,
      write: false,
      logLevel: "error",
    });
    mkdirSync(bundled, { recursive: true });
    const file = path.join(bundled, format === "esm" ? "program.mjs" : "program.cjs");
    writeFileSync(file, outputFiles[0].contents);
    expect(spawnSync(process.execPath, [file], { cwd: os.tmpdir(), encoding: "utf8" })).toMatchObject({
      stdout: "one function\n",
      stderr: "",
      status: 0,
    });
  });
  it("runs a test helper in a CommonJS bundle, and says that threads need mockube to be external", async () => {
    const contents = `
      import assert from "node:assert/strict";
      import { test } from "node:test";
      import { startClusterInThread } from "mockube";
      import { clusterPerTest } from "mockube/node-test";
      const cluster = clusterPerTest({ nodes: 1 });
      test("is bundled", async () => {
        await cluster.get("node/node-0");
        await assert.rejects(startClusterInThread(), /mark mockube as external/);
        await assert.rejects(async () => require("mockube/register"), /mark mockube as external/);
      });`;
    const stdin = { contents, resolveDir: project };
    const { outputFiles } = await build({ stdin, bundle: true, platform: "node", write: false, logLevel: "error" });
    const { status, stdout, stderr } = run("helper.cjs", outputFiles[0].text);
    expect(status, stdout + stderr).toBe(0);
  });
  it.each(["explore", "node-test", "mocha"])("loads mockube/%s as an ES module", (name) => {
    const { status, stderr } = run("entry.mjs", `import "mockube/${name}";`);
    expect(status, stderr).toBe(0);
  });
  it("exports its package.json", () => {
    expect(run("manifest.cjs", 'console.log(require("mockube/package.json").name);').stdout).toBe("mockube\n");
  });
  it("can be required", () => {
    expect(run("used.cjs", `const { startCluster, WaitError } = require("mockube");\n${USED}`)).toMatchObject({
      stdout: "one function\n",
      stderr: "",
      status: 0,
    });
  });
});
