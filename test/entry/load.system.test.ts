/** Runs a copy of the package that has no code cache, as `npm install` leaves it. */
import { execFile, execFileSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { buildOnce } from "../support/build.js";

/** Root ignores permissions, so the programs run as another user. */
const user = process.geteuid?.() === 0 ? { uid: 54321, gid: 54321 } : undefined;
const DROP_ROOT = user
  ? `data:text/javascript,if(!process.getuid()){process.setgid(${user.gid});process.setuid(${user.uid})}`
  : "data:text/javascript,";

describe.skipIf(process.platform === "win32")("an installed, read-only package", () => {
  let root: string;
  let dist: string;
  let home: string;
  let folder: string;

  beforeAll(() => {
    // the other user may be unable to reach TMPDIR
    root = fs.mkdtempSync(path.join(user ? "/tmp" : os.tmpdir(), "mockube-installed-"));
    dist = path.join(root, "package/dist");
    fs.cpSync(path.join(buildOnce(), "dist"), dist, { recursive: true, filter: (file) => !file.endsWith(".cache") });
    fs.copyFileSync(new URL("../../package.json", import.meta.url), path.join(root, "package/package.json"));
    execFileSync("chmod", ["-R", "a=rX", path.join(root, "package")]);
    fs.chmodSync(root, 0o755);
  });
  afterAll(() => {
    execFileSync("chmod", ["-R", "u+w", root]);
    fs.rmSync(root, { recursive: true });
  });
  beforeEach(() => {
    home = fs.mkdtempSync(path.join(root, "home-"));
    if (user) fs.chownSync(home, user.uid, user.gid);
    folder = path.join(home, ".cache/mockube");
  });

  async function node(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
    const options = { cwd: home, env: { PATH: process.env.PATH, HOME: home, TMPDIR: home, ...env } };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--import", DROP_ROOT, ...args], options);
    expect(stderr).toBe("");
    return stdout.trim();
  }
  const script = (code: string): string[] => [
    "-e",
    `const loader = require(process.argv[1] + "/bundle/load.cjs"); const mockube = loader.load().library(); ${code}`,
  ];
  const start = (method = "startCluster"): string[] => [
    ...script(`mockube.${method}().then((cluster) => cluster.stop())`),
    dist,
  ];
  const isCacheUsed = async (flags: string[] = [], env?: NodeJS.ProcessEnv, from = dist): Promise<boolean> =>
    JSON.parse(await node([...flags, ...script("console.log(loader.isCodeCacheUsed())"), from], env));
  const entries = (): string[] => fs.readdirSync(folder).map((name) => path.join(folder, name));
  const inodes = (): number[] => entries().map((file) => fs.statSync(file).ino);
  const command = (...args: string[]): string[] => [path.join(dist, "cli/main.js"), ...args];

  it("saves a cache at the first start, adds the code of each use once, and then only reads it", async () => {
    await node(command("version"));
    expect(fs.readdirSync(home)).toEqual([]);
    expect(await isCacheUsed()).toBe(false);

    for (const use of [start(), command("exec", "--", "true")]) {
      const before = fs.existsSync(folder) ? fs.statSync(entries()[0]).size : 0;
      await node(use);
      expect(fs.statSync(entries()[0]).size).toBeGreaterThan(before);
      const saved = fs.statSync(entries()[0]).mtimeMs;
      await node(use);
      expect(entries().map((file) => fs.statSync(file).mtimeMs)).toEqual([saved]);
    }
    expect(await isCacheUsed()).toBe(true);
    expect(await isCacheUsed([], { MOCKUBE_CODE_CACHE: "off" })).toBe(false);
  });

  it("saves a cache that V8 accepts from `up`, which changes V8's flags", async () => {
    // not with --detach, because the other user may be unable to execute this Node
    const args = command("up", "--memory", "--port", "0", "--dns-port", "0", "--no-page", "--kubeconfig", "kubeconfig");
    const options = { cwd: home, env: { PATH: process.env.PATH, HOME: home, TMPDIR: home } };
    const up = promisify(execFile)(process.execPath, ["--import", DROP_ROOT, ...args], options);
    up.child.stdout?.once("data", () => up.child.kill("SIGTERM"));
    expect((await up).stdout).toContain("mockube is ready");
    expect(await isCacheUsed()).toBe(true);
  });

  it("adds the chunks that a later cluster loads after its start", async () => {
    const check = script(`mockube.startCluster().then(async (cluster) => {
      await cluster.check();
      console.log(loader.isCodeCacheUsed());
      await cluster.stop();
    })`);
    await node(start());
    expect([await node([...check, dist]), await node([...check, dist])]).toEqual(["false", "true"]);
  });

  it("saves a cache from a cluster in a thread", async () => {
    await node(start("startClusterInThread"));
    const saved = inodes();
    expect(await isCacheUsed()).toBe(true);
    await node(start("startClusterInThread"));
    expect(inodes()).toEqual(saved);
  });

  it("keeps an entry for each set of V8 flags", async () => {
    const flags = ["--expose-gc"];
    await node(start());
    expect(await isCacheUsed(flags)).toBe(false);
    await node([...flags, ...start()]);
    expect([await isCacheUsed(), await isCacheUsed(flags)]).toEqual([true, true]);
  });

  it("replaces a damaged entry during concurrent starts", async () => {
    await node(start());
    const [file] = entries();
    fs.writeFileSync(file, fs.readFileSync(file).fill(0xff, 100_000, 200_000));
    expect(await isCacheUsed()).toBe(false);
    await Promise.all([node(start()), node(start()), node(start())]);
    expect(entries()).toEqual([file]);
    expect(await isCacheUsed()).toBe(true);
  });

  it("starts silently if the cache is not writable", async () => {
    fs.mkdirSync(folder, { recursive: true, mode: 0o755 });
    if (user) fs.chownSync(folder, user.uid, user.gid);
    fs.chmodSync(folder, 0o500);
    await node(start());
    expect(entries()).toEqual([]);
  });

  it("writes nothing if the cache is off", async () => {
    await node(start(), { MOCKUBE_CODE_CACHE: "off" });
    expect(fs.existsSync(path.dirname(folder))).toBe(false);
  });

  it("prefers the cache of the build, and uses the user's under other flags", async () => {
    const clone = path.join(home, "dist");
    fs.cpSync(path.join(buildOnce(), "dist"), clone, { recursive: true });
    fs.copyFileSync(path.join(root, "package/package.json"), path.join(home, "package.json"));
    const startClone = start().with(-1, clone);
    await node(startClone);
    expect(fs.existsSync(folder)).toBe(false);
    await node(["--expose-gc", ...startClone]);
    expect(await isCacheUsed(["--expose-gc"], {}, clone)).toBe(true);
  });
});
