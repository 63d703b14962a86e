import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { unsupportedNodeMessage } from "../../cluster/options/node-version.js";
import { projectFiles, ROOT, read } from "./files.js";

const { commitOf, isCurrent, MADE_OF, stamp } = await import(
  pathToFileURL(path.join(ROOT, "scripts/build-stamp.mjs")).href
);

interface Lock {
  readonly packages: Readonly<
    Record<
      string,
      {
        readonly engines?: { readonly node?: string };
        readonly resolved?: string;
        readonly hasInstallScript?: boolean;
      }
    >
  >;
}
const { packages } = JSON.parse(read("package-lock.json")) as Lock;
const manifest = JSON.parse(read("package.json"));

const numbers = (version: string): number[] =>
  version.split(".").map((part) => (/^\d+$/.test(part) ? Number(part) : 0));
const compare = (a: number[], b: number[]): number =>
  a.map((part, i) => part - (b[i] ?? 0)).find((difference) => difference !== 0) ?? 0;

/** Whether a version is in a range, as far as the ranges of `engines` go. */
function fits(version: string, range: string): boolean {
  const own = numbers(version);
  return range.split("||").some((part) =>
    part
      .replace(/([<>=^~])\s+/g, "$1")
      .trim()
      .split(/\s+/)
      .every((comparator) => {
        const [, operator = "", wanted = ""] = /^([<>=^~]*)(.*)$/.exec(comparator) ?? [];
        const order = compare(own, numbers(wanted));
        if (wanted === "*" || wanted === "") return true;
        if (operator === ">=") return order >= 0;
        if (operator === "<") return order < 0;
        if (operator === "^") return order >= 0 && own[0] === numbers(wanted)[0];
        if (operator === "" && /^\d+(\.[x*])*$/.test(wanted)) return own[0] === Number.parseInt(wanted, 10);
        throw new Error(`${range} is a range that this test does not know`);
      }),
  );
}

describe("the dependency tree", () => {
  it("supports the oldest Node that `engines` allows", () => {
    const oldest = manifest.engines.node.replace(">=", "");
    const tooNew = Object.entries(packages).filter(([, { engines }]) => engines?.node && !fits(oldest, engines.node));
    expect(tooNew.map(([name, { engines }]) => `${name} wants ${engines?.node}`)).toEqual([]);
  });

  it("names the same versions of Node in the README, in `engines` and in the error message", () => {
    expect(unsupportedNodeMessage("24.12.0")).toBe(
      `mockube requires ${/Node \d+ or newer/.exec(read("README.md"))?.[0]}, but this is Node 24.12.0`,
    );
    for (const version of ["8.17.0", "25.9.0", "26.0.0", "27.1.0", "100.0.0"])
      expect(unsupportedNodeMessage(version) === undefined, version).toBe(fits(version, manifest.engines.node));
  });

  it("has no registry URL in the lock file", () => {
    expect(Object.entries(packages).filter(([, { resolved }]) => resolved?.includes("://"))).toEqual([]);
  });

  it("has no install script that compiles or downloads", () => {
    const withScripts = Object.entries(packages).flatMap(([name, { hasInstallScript }]) =>
      hasInstallScript ? [name.replace(/.*node_modules\//, "")] : [],
    );
    // esbuild puts its binary in place, and protobufjs looks at version numbers
    expect(withScripts.filter((name) => !["esbuild", "protobufjs"].includes(name))).toEqual([]);
    expect(withScripts.filter((name) => !(name in manifest.allowScripts))).toEqual([]);
  });

  it("skips the prepare build in npm's clone of a git dependency", () => {
    const { npm_package_resolved: _, ...env } = process.env;
    const { status, stdout, stderr } = spawnSync(process.execPath, ["scripts/prepare.mjs"], {
      cwd: ROOT,
      encoding: "utf8",
      env: { ...env, _PACOTE_NO_PREPARE_: "git+file:///x" },
    });
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
  });
});

describe("the incremental build", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "mockube-current-"));
  const at = (name: string, seconds: number): void => utimesSync(path.join(folder, name), seconds, seconds);
  beforeEach(() => {
    rmSync(folder, { recursive: true, force: true });
    for (const name of ["dist", "cli/lab", "test"]) mkdirSync(path.join(folder, name), { recursive: true });
    for (const name of ["cli/lab/a.ts", "test/a.ts", "package.json"]) writeFileSync(path.join(folder, name), "");
    stamp(path.join(folder, "dist"));
    for (const name of ["cli/lab/a.ts", "cli/lab", "cli", "package.json"]) at(name, 1000);
    at("dist/node-version", 2000);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  it("is up to date while the sources are older and the Node version is the same", () => {
    expect(isCurrent(folder)).toBe(true);
    writeFileSync(path.join(folder, "dist/node-version"), "v1.0.0");
    expect(isCurrent(folder)).toBe(false);
  });
  it.each(["cli/lab/a.ts", "cli/lab", "package.json"])("is stale after %s changes", (name) => {
    at(name, 3000);
    expect(isCurrent(folder)).toBe(false);
  });
  it("records the commit, and is stale after the next one", () => {
    const identity = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"];
    const git = (...args: string[]) => execFileSync("git", [...identity, ...args], { cwd: folder, encoding: "utf8" });
    expect(commitOf(folder)).toBeUndefined();
    git("init", "--quiet");
    git("add", "test");
    git("commit", "--quiet", "--message=first");
    git("tag", "--message=a release", "release");
    expect(commitOf(folder)).toBe(git("rev-parse", "HEAD").slice(0, 12));
    // sources that were unpacked inside another repository
    expect(commitOf(path.join(folder, "cli"))).toBeUndefined();

    stamp(path.join(folder, "dist"), commitOf(folder));
    expect(isCurrent(folder)).toBe(true);
    writeFileSync(path.join(folder, "test/a.ts"), "changed");
    expect(commitOf(folder)).toMatch(/^[0-9a-f]{12}-dirty$/);
    git("commit", "--quiet", "--all", "--message=second");
    expect(isCurrent(folder)).toBe(false);
  });
  it("ignores unrelated files in the root folder", () => {
    for (const name of ["shop.yaml", "web.test.js", "kubeconfig", "cluster"])
      writeFileSync(path.join(folder, `my-${name}`), "");
    expect(isCurrent(folder)).toBe(true);
  });
  it("tracks every source folder", () => {
    const folders = new Set(
      projectFiles().flatMap((file) => (file.endsWith(".ts") && file.includes("/") ? [file.split("/")[0]] : [])),
    );
    expect([...folders].filter((name) => !MADE_OF.includes(name)).sort()).toEqual(["examples", "test"]);
  });
  it("is stale if dist/ is missing", () => {
    rmSync(path.join(folder, "dist"), { recursive: true });
    expect(isCurrent(folder)).toBe(false);
  });
});

describe(".dockerignore", () => {
  it("excludes no entry point of the build", () => {
    const left = read(".dockerignore").split("\n").filter(Boolean);
    const entries = [...read("scripts/build.mjs").matchAll(/: "([\w/]+\.ts)"/g)].map(([, file]) => file ?? "");
    expect(entries.length).toBeGreaterThan(3);
    expect(entries.filter((file) => left.some((folder) => file.startsWith(`${folder}/`)))).toEqual([]);
  });
});
