import { execFileSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { acquireStartLock } from "../../cli/background/start-lock.js";
import { startCluster } from "../../cluster/index.js";
import { listenTcp } from "../../cluster/network/tcp-listener.js";
import { isFolderInUse, lockFolder } from "../../cluster/state/folder-lock.js";
import { readProcessFile } from "../../cluster/state/process-file.js";
import { readRoster } from "../../labs/class/roster.js";
import { openStore } from "../../storage/index.js";
import { hashFiles } from "../support/hash-files.js";
import { mockube, type Started } from "./mockube.js";

const LAB = `{ level: beginner, minutes: 1, steps: [{ checks: [{ name: a, get: configmap/a, holds: "true" }], solution: "true" }] }`;
const FREE_PORTS = "--port 0 --dns-port 0 --no-page";
const CLASS = "class --state room --names ana --lab ./maps --port 0";
const IN_USE = "is in use by another mockube";

let home: string;
const inHome = (name: string): string => path.join(home, name);

beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "second-start-")));
  fs.mkdirSync(inHome("maps"));
  fs.writeFileSync(inHome("maps/lab.yaml"), LAB);
  fs.writeFileSync(inHome("maps/en.md"), "# Maps\n\n## One\n\nCreate it.\n\n### Missing: a\nno map\n");
  onTestFinished(() => fs.rmSync(home, { recursive: true, force: true, maxRetries: 5 }));
});

function start(line: string): Started {
  const started = mockube(line.split(" "), { cwd: home, env: { HOME: home } });
  onTestFinished(async () => {
    started.kill("SIGKILL");
    await started.ended;
  });
  return started;
}

/** The times of the folders also show a file that was created and removed again. */
const readFiles = () =>
  [["."], ...Object.entries(hashFiles(home))].map(([name, hash]) => [name, hash, fs.statSync(inHome(name)).mtimeMs]);

async function expectRefusal(line: string, message: string): Promise<void> {
  const before = readFiles();
  expect(await start(line).ended, line).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  expect(readFiles(), line).toEqual(before);
}

/** Suspends a process, so that it keeps its locks but changes no file. */
async function freeze(pid: number): Promise<void> {
  process.kill(pid, "SIGSTOP");
  await expect.poll(() => execFileSync("ps", ["-o", "stat=", "-p", String(pid)], { encoding: "utf8" })).toContain("T");
}

interface Case {
  readonly first: string;
  readonly ready: RegExp;
  readonly folder: string;
  readonly refusals: Readonly<Record<string, string>>;
}

describe.skipIf(process.platform === "win32")("a second start on a folder in use", () => {
  it.each<Case>([
    {
      first: `up --state state ${FREE_PORTS}`,
      ready: /API +https/,
      folder: "state",
      refusals: {
        [`up --state state ${FREE_PORTS} --kubeconfig new/config --audit-log-path audit.log`]: IN_USE,
        "class --state state --names ana --lab ./maps --port 0": IN_USE,
      },
    },
    {
      first: "up --detach --for-kind --name shop --no-page",
      ready: /API +https/,
      folder: ".mockube/clusters/shop",
      refusals: { "up --detach --name shop": "already running", "kind create cluster --name shop": "already exist" },
    },
    {
      first: "lab start ./maps --state lab --page-port 0 -- sleep 600",
      ready: /mockube ui:/,
      folder: "lab",
      refusals: {
        "lab start ./maps --state lab -- true": IN_USE,
        "lab start ./maps --state lab --again -- true": "already running",
      },
    },
    {
      first: CLASS,
      ready: /kubectl +port/,
      folder: "room",
      refusals: {
        [`${CLASS} --again`]: IN_USE,
        "class --state room --names ana,ben --port 0": IN_USE,
        [`up --state room ${FREE_PORTS}`]: IN_USE,
      },
    },
  ])(
    "changes no file of `mockube $first`, whose lock ends with kill -9",
    async ({ first, ready, folder, refusals }) => {
      const state = inHome(folder);
      const started = start(first);
      await started.shows(ready);
      const pid = readProcessFile(state)?.pid ?? started.pid;
      try {
        (await acquireStartLock(state))();
        await freeze(pid);
        for (const [line, message] of Object.entries(refusals)) await expectRefusal(line, message);
        const before = readFiles();
        await expect(startCluster({ state })).rejects.toMatchObject({ code: "locked" });
        expect(readFiles()).toEqual(before);
      } finally {
        process.kill(pid, "SIGKILL");
      }
      await expect.poll(() => isFolderInUse(state)).toBe(false);
    },
  );

  it("changes no file of a course, which locks only the lab that it runs", async () => {
    const course = "course --no-open --labs ./maps --port";
    const [, port] = await start(`${course} 0`).shows(/127\.0\.0\.1:(\d+)/);
    await expectRefusal(`${course} ${port}`, "is in use");
  });

  it("is refused through a link, and before the folder has a store", async () => {
    fs.mkdirSync(inHome("state"));
    fs.symlinkSync("state", inHome("link"));
    onTestFinished(lockFolder(inHome("state")));
    await expect(startCluster({ state: inHome("link") })).rejects.toMatchObject({ code: "locked" });
    expect(fs.readdirSync(inHome("state"))).toEqual([]);
  });
});

describe("a refused start", () => {
  it("creates no folder for a course or a class", async () => {
    const taken = await listenTcp("127.0.0.1", 0, () => {});
    onTestFinished(taken.close);
    await expectRefusal(`course --no-open --labs ./maps --port ${taken.port}`, "is in use");
    expect(await start("class --state new/room").ended).toMatchObject({ code: 1 });
    expect(fs.existsSync(inHome("new"))).toBe(false);
  });

  it("keeps the round and the work of a stopped class", async () => {
    const first = start(CLASS);
    await first.shows(/kubectl +port/);
    first.kill("SIGINT");
    await first.ended;
    const port = (await readRoster(inHome("room")))?.ports[0].port ?? 0;

    await expectRefusal(`class --state room --again --port ${port}`, "belongs to the cluster of ana");
    // A class of an earlier release holds only the locks of its stores.
    const store = openStore({ file: inHome("room/learners/ana/store.db") });
    await expectRefusal(`${CLASS} --again`, IN_USE).finally(() => store.close());
    const taken = await listenTcp("127.0.0.1", port, () => {});
    onTestFinished(taken.close);
    await expectRefusal(`${CLASS} --again`, `port ${port} on 127.0.0.1 is in use`);
  });
});
