import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { MAX_COPIES, removeOldCopies } from "../../../cluster/copies/kept/old-copies.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { writeProcessFile } from "../../../cluster/state/process-file.js";
import { removeTree } from "../../../host/files/remove-tree.js";
import { ROOT } from "../../repository/files.js";
import { reportFreeSpace } from "../../support/full-disk.js";

let home: string;
let parent: string;
beforeEach(() => {
  home = fs.mkdtempSync(path.join(os.tmpdir(), "kept-"));
  parent = path.join(home, ".mockube/failed-tests");
  vi.stubEnv("HOME", home).stubEnv("MOCKUBE_KEEP_ON_FAILURE", "1");
});
afterEach(() => {
  vi.unstubAllEnvs();
  return removeTree(home);
});

async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}
const fail = (cluster: Cluster): Promise<string> => cluster.diagnose({ failure: "expected 1 to be 2" });
const configIn = (report: string): string => /mockube up --config (\S+)/.exec(report)?.[1] ?? report;

describe("the cluster of a failed test", () => {
  it("opens with the fork's objects, files, version, domain, options and time", async () => {
    const base = await start({
      environment: "kind",
      clock: "manual",
      kubernetesVersion: "1.34",
      clusterDomain: "shop.test",
    });
    const fork = await base.fork();
    await fork.apply(path.join(ROOT, "examples/redis/redis.yaml"));
    await fork.wait("statefulset/redis", "ready");
    await fork.exec("pod/redis-0", ["sh", "-c", "echo sencha >/data/tea"]);
    await fork.time?.advance(86_400_000);
    const { uid } = (await fork.get("pod/redis-0")).metadata;
    const config = configIn(await fail(fork));
    await base.stop();

    expect(fs.statSync(path.dirname(config)).mode & 0o077).toBe(0);
    expect(JSON.parse(fs.readFileSync(config, "utf8"))).toMatchObject({
      environment: "kind",
      clock: "manual",
      port: 0,
    });
    const opened = await start({ config, state: path.dirname(config), nodes: undefined, onNotice() {} });
    await opened.wait("pod/redis-0", "ready");
    expect((await opened.get("pod/redis-0")).metadata.uid).toBe(uid);
    const { stdout } = await opened.exec("pod/redis-0", ["cat", "/data/tea", "/etc/resolv.conf"]);
    expect(stdout).toMatch(/^sencha\n.*svc\.shop\.test/s);
    expect((await opened.list("nodes"))[0].status?.nodeInfo?.kubeletVersion).toMatch(/^v1\.34/);
    expect([opened.ca, opened.clock.now() > Date.now() + 86_000_000]).toEqual([base.ca, true]);
    await opened.stop();
  });

  it("is saved once for each failure, and only for the first three", async () => {
    const base = await start({ clock: "manual" });
    const reports = [];
    for (let i = 0; i < 4; i++) {
      const fork = await base.fork();
      reports.push(await fail(fork));
      expect(await fail(fork)).toBe(reports[i]);
    }
    expect(new Set(reports.slice(0, 3).map(configIn)).size).toBe(3);
    expect(reports[3]).toContain("was not saved: only those of the first 3 failed tests are");
    expect(fs.readdirSync(parent)).toHaveLength(3);
  });

  it("is not saved without the variable, without a failure, or in a class", async () => {
    const cluster = await start();
    expect([await cluster.diagnose(), await fail(await start({ outside: false }))]).toEqual(["", ""]);
    vi.stubEnv("MOCKUBE_KEEP_ON_FAILURE", undefined);
    expect(await fail(cluster)).toContain("run the test again with MOCKUBE_KEEP_ON_FAILURE=1");
    expect(fs.readdirSync(home)).toEqual([]);
  });

  it("leaves nothing on a full disk, and says why", async () => {
    const cluster = await start();
    const restore = reportFreeSpace(() => 0);
    expect(await fail(cluster).finally(restore)).toMatch(/was not saved: .*no space/i);
    expect(fs.readdirSync(parent)).toEqual([]);
  });
});

describe("old copies", () => {
  function addCopy(name: string, minutes: number, isRunning = false): void {
    const folder = path.join(parent, name);
    fs.mkdirSync(folder, { recursive: true });
    if (isRunning) writeProcessFile(folder);
    const time = new Date(Date.now() - minutes * 60_000);
    fs.utimesSync(folder, time, time);
  }

  it("are removed after a week, unless they run", async () => {
    addCopy("old", 11_000);
    addCopy("running", 11_000, true);
    addCopy("yesterday", 1440);
    expect([await removeOldCopies(parent), fs.readdirSync(parent)]).toEqual([true, ["running", "yesterday"]]);
  });

  it("make room for a new one, unless they may belong to the same run", async () => {
    for (let i = 2; i < MAX_COPIES; i++) addCopy(`new-${i}`, 1);
    addCopy("older", 20);
    addCopy("old", 10);
    expect([await removeOldCopies(parent), fs.readdirSync(parent).at(-1)]).toEqual([true, "old"]);
    for (const name of ["a", "b"]) addCopy(name, 0);
    expect(await fail(await start())).toContain(`${parent} has 20 recent copies`);
  });
});
