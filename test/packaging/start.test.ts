import { spawnSync } from "node:child_process";
import { chmodSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { read } from "../repository/files.js";
import { project } from "./packages.js";

const lockFile = (packages: object): string => JSON.stringify({ packages });

function start(installed: object | undefined, npmExitCode = 0): { status: number | null; stdout: string } {
  const clone = project({
    "scripts/start.mjs": read("scripts/start.mjs"),
    "scripts/prepare.mjs": 'console.log("prepare")',
    "dist/cli/main.js": "console.log(...process.argv.slice(2))",
    "bin/npm": `#!/bin/sh\necho npm "$1"\nexit ${npmExitCode}\n`,
    "package-lock.json": lockFile({ "": {}, a: { version: "2" }, native: { version: "1", optional: true } }),
    ...(installed && { "node_modules/.package-lock.json": lockFile(installed) }),
  });
  chmodSync(path.join(clone, "bin/npm"), 0o755);
  const args = [path.join(clone, "scripts/start.mjs"), "--nodes", "2"];
  return spawnSync(process.execPath, args, { env: { PATH: path.join(clone, "bin") }, encoding: "utf8" });
}

describe.skipIf(process.platform === "win32")("scripts/start.mjs", () => {
  it.each([
    ["a new clone", undefined],
    ["a missing package", {}],
    ["an outdated package", { a: { version: "1" } }],
  ])("installs first for %s", (_, installed) => {
    expect(start(installed).stdout).toBe("npm ci\nprepare\nup --nodes 2\n");
  });

  it("does not install again", () => {
    expect(start({ a: { version: "2" } }).stdout).toBe("prepare\nup --nodes 2\n");
  });

  it("stops if the installation fails", () => {
    expect(start(undefined, 7)).toMatchObject({ status: 7, stdout: "npm ci\n" });
  });
});
