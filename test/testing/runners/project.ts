import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll } from "vitest";
import { buildOnce } from "../../cli/mockube.js";
import { ROOT } from "../../repository/files.js";

/** The variable names a folder in which another version of Vitest is installed. */
const VITEST_PACKAGE = path.join(process.env.MOCKUBE_TEST_VITEST ?? ROOT, "node_modules/vitest");
export const VITEST = [path.join(VITEST_PACKAGE, "vitest.mjs"), "run", "--testTimeout=30000"];
/** A script that runs a test file as Jest or Mocha does. */
export const like = (name: string): string => path.join(ROOT, "test/testing/runners/likes", name);

/** A project that has installed the package and Vitest, for the tests of one file. */
export function installedProject() {
  const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-runners-"));
  beforeAll(() => {
    mkdirSync(path.join(folder, "tmp"));
    const installed = path.join(folder, "node_modules/mockube");
    mkdirSync(installed, { recursive: true });
    writeFileSync(path.join(installed, "package.json"), readFileSync(path.join(ROOT, "package.json")));
    // a copy, because the helpers import the library by the name of the package that they are in
    cpSync(path.join(buildOnce(), "../dist"), path.join(installed, "dist"), { recursive: true });
    symlinkSync(VITEST_PACKAGE, path.join(folder, "node_modules/vitest"));
    for (const parent of [folder, installed]) symlinkSync(path.join(ROOT, "examples"), path.join(parent, "examples"));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const env = {
    ...process.env,
    NO_COLOR: "1",
    NODE_OPTIONS: "",
    NODE_TEST_CONTEXT: undefined,
    TMPDIR: path.join(folder, "tmp"),
    VITEST: undefined,
    FORCE_COLOR: undefined,
  };

  /** Writes a file, runs it with Node, and returns the output. */
  function run(file: string, text: string, ...args: readonly string[]): string {
    writeFileSync(path.join(folder, file), text);
    const { stdout, stderr } = spawnSync(process.execPath, [...args, file], {
      cwd: folder,
      encoding: "utf8",
      timeout: 230_000,
      env,
    });
    return stdout + stderr;
  }
  return { folder, env, run };
}
