/** `npm run docs:reference` runs this file with `--update`, which rewrites the pages. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { transform } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createProgram, flattenCommands } from "../../cli/program.js";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { type Api, readApi } from "../../scripts/reference/api.js";
import { fullName, helpText, renderCommands } from "../../scripts/reference/commands.js";
import { renderConfigSchema } from "../../scripts/reference/config-schema.js";
import { renderFeatureGates } from "../../scripts/reference/feature-gates.js";
import { renderFindings } from "../../scripts/reference/findings.js";
import { membersOf, renderLibrary } from "../../scripts/reference/library.js";
import { ROOT } from "../repository/files.js";

const { emitDeclarations } = await import(new URL("../../scripts/types.mjs", import.meta.url).href);

const commands = flattenCommands(await createProgram());

describe("the command reference", () => {
  it("is up to date (npm run docs:reference)", async () => {
    await expect(await renderCommands()).toMatchFileSnapshot(path.join(ROOT, "docs/reference/commands.md"));
  });

  it("wraps --help at 80 columns when it is piped", () => {
    const lines = commands.flatMap((command) => helpText(command).split("\n"));
    // a path cannot be wrapped, and the default state folder may be a long one
    expect(lines.filter((line) => line.length > 80 && !line.includes(".mockube"))).toEqual([]);
  });

  it("uses only existing flags in its examples", () => {
    const examples = commands.flatMap((command) => helpText(command).match(/(?<=^ {2}\$ .*)\bmockube .*/gm) ?? []);
    expect(examples.length).toBeGreaterThan(commands.length);
    for (const example of new Set(examples)) {
      const [own] = example.split(/ (?:--|&&|\|) |\)/);
      const command = commands.findLast((candidate) => `${own} `.startsWith(`${fullName(candidate)} `))!;
      const flags = command.options.flatMap(({ short, long }) => [short, long]);
      expect(flags, example).toEqual(expect.arrayContaining(own.match(/(?<= )--?[a-z][\w-]*/g) ?? []));
    }
  });
});

it("the feature gate reference is up to date (npm run docs:reference)", async () => {
  await expect(renderFeatureGates()).toMatchFileSnapshot(path.join(ROOT, "docs/reference/feature-gates.md"));
});

it("the table of findings is up to date (npm run docs:reference)", async () => {
  await expect(renderFindings()).toMatchFileSnapshot(path.join(ROOT, "docs/reference/findings.md"));
});

describe("the JSON Schema of config files", () => {
  it("is up to date (npm run docs:reference)", async () => {
    await expect(renderConfigSchema()).toMatchFileSnapshot(path.join(ROOT, "docs/reference/config.schema.json"));
  });
});

describe("the library reference", () => {
  let folder: string;
  let api: Api;
  let cluster: Cluster;

  beforeAll(async () => {
    // inside the project, so that the examples find Vitest and supertest
    const cache = path.join(ROOT, "node_modules/.cache");
    mkdirSync(cache, { recursive: true });
    folder = mkdtempSync(path.join(cache, "reference-"));
    await emitDeclarations(folder);
    api = readApi(folder);
    cluster = await startCluster({ clock: "manual" });
    await cluster.apply(path.join(ROOT, "examples/statefulset/web.yaml"));
    await cluster.wait("statefulset/web", "ready", { timeoutMs: 60_000 });
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const documented = () => membersOf(api, api.items.get("Cluster")).filter(({ example }) => example);

  it("is up to date (npm run docs:reference)", async () => {
    await expect(renderLibrary(api)).toMatchFileSnapshot(path.join(ROOT, "docs/reference/library.md"));
  });

  it("has an example for every method of Cluster", () => {
    const methods = Object.entries(cluster).filter(([, value]) => typeof value === "function");
    expect(documented().map(({ name }) => name)).toEqual(expect.arrayContaining(methods.map(([name]) => name)));
  });

  it("has examples that type-check", () => {
    const items = [...api.items.values()].flatMap((item) => [item, ...(item.members ?? [])]);
    const examples = items.flatMap(({ example }, i) =>
      example ? [[`example-${i}.mts`, `${example}\nexport {};`]] : [],
    );
    const globals = `declare const cluster: import("mockube").Cluster;\ndeclare const expect: typeof import("vitest").expect;`;
    const files = [...examples, ["globals.ts", globals]];
    const paths = { mockube: ["./cluster/index.d.ts"], "mockube/*": ["./testing/runners/*.d.ts"] };
    const compilerOptions = { noEmit: true, rootDir: ".", moduleDetection: "legacy", paths };
    const project = {
      extends: path.join(ROOT, "tsconfig.json"),
      compilerOptions,
      include: files.map(([name]) => name),
      exclude: [],
    };
    for (const [name, text] of [...files, ["tsconfig.json", JSON.stringify(project)]])
      writeFileSync(path.join(folder, name), text);
    const tsc = path.join(ROOT, "node_modules/typescript/bin/tsc");
    const { status, stdout } = spawnSync(process.execPath, [tsc, "-p", folder], { encoding: "utf8" });
    expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
  });

  it("has examples of Cluster that run", async () => {
    for (const { name, example } of documented()) {
      // a function body cannot import
      if (example!.startsWith("import ")) continue;
      const { code } = await transform(`return async () => {\n${example}\n};`, { loader: "ts", target: "node26" });
      const fork = await cluster.fork();
      try {
        await expect(new Function("cluster", "expect", code)(fork, expect)(), name).resolves.toBeUndefined();
      } finally {
        await fork.stop();
      }
    }
  });
});
