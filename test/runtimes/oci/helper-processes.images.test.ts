import { execFile, execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { describe, expect, inject, it } from "vitest";
import type { ClusterOptions } from "../../../cluster/index.js";
import { signalIfAlive } from "../../../host/processes/kill-group.js";
import { listChildren, listTrees } from "../../../runtimes/common/process-tree.js";
import { DATA_MOUNT, DATA_VOLUME, ONCE, pod, script, startPod, statusOf } from "../fixtures.js";
import { podman, SERVING, SMALL, shell, startWithImages } from "./fixtures.js";

function readCommand(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
  } catch {
    return "";
  }
}

const listDescendants = (): number[] => listTrees(listChildren(process.pid));
const findProcesses = (command: RegExp): number[] => listDescendants().filter((pid) => command.test(readCommand(pid)));

async function start(options: ClusterOptions = {}) {
  const notices: string[] = [];
  const state = options.state ?? mkdtempSync(path.join(inject("scratch"), "helpers-"));
  const cluster = await startWithImages({ state, onNotice: (notice) => notices.push(notice), ...options });
  return { cluster, state, notices };
}

/** A server that runs `handler` at SIGTERM, SIGHUP and the image's own stop signal. */
const onStop = (handler: string) => ({
  ...SERVING,
  ...DATA_MOUNT,
  ...script(`set +e; trap '${handler}; exit' HUP TERM USR1; httpd -p 80; while :; do sleep 999 & wait; done`),
});

describe("a signal to all processes", () => {
  it.each(["SIGTERM", "SIGHUP"] as const)("lets servers save after %s, and counts as no exit", async (signal) => {
    const { cluster, state, notices } = await start();
    // It needs more than the two seconds that a process without a handler gets.
    const slow = onStop('trap "" HUP TERM USR1; sleep 3; echo saved >/data/file');
    await Promise.all([
      startPod(cluster, "slow", slow, { ...DATA_VOLUME, terminationGracePeriodSeconds: 80 }),
      startPod(cluster, "quick", onStop("echo saved >/seeded/saved"), { ...DATA_VOLUME, ...ONCE }),
    ]);
    const [quick] = findProcesses(/^sh -ec .*seeded/);
    for (const pid of listDescendants()) signalIfAlive(pid, signal);
    await expect.poll(() => readCommand(quick)).toBe("");
    await cluster.stop({ graceful: true });
    expect(notices.filter((notice) => !notice.startsWith("waiting"))).toEqual([]);

    const { cluster: resumed } = await start({ state });
    for (const name of ["slow", "quick"]) await resumed.wait(`pod/${name}`, "ready");
    expect(await shell(resumed, "slow", "cat /data/file")).toBe("saved\n");
    expect(await shell(resumed, "quick", "cat /seeded/saved")).toBe("saved\n");
  });

  it("is not ignored by the containers and their commands", async () => {
    const { cluster } = await start();
    await startPod(cluster, "app", { ...SMALL, command: ["sleep", "999"] });
    const { stdout } = await cluster.exec("pod/app", ["grep", "-h", "SigIgn", "/proc/1/status", "/proc/self/status"]);
    expect(stdout).toMatch(/^(SigIgn:\s+0+\n){2}$/);
  });
});

describe("a stop in a server's first start", () => {
  const INITIALISING = {
    ...SMALL,
    ...DATA_MOUNT,
    ...script(`
      mkfifo /data/input || true
      if mkdir /data/db; then echo initialising; cat /data/input >/data/db/rows; fi
      touch /tmp/ready
      exec sleep 999`),
    readinessProbe: { exec: { command: ["ls", "/tmp/ready"] }, periodSeconds: 1, timeoutSeconds: 30 },
  };

  async function startInitialising() {
    const started = await start();
    await started.cluster.apply(pod("db", INITIALISING, DATA_VOLUME));
    await expect.poll(() => started.cluster.logs("pod/db")).toContain("initialising");
    return started;
  }

  it("waits for the server if it is graceful", async () => {
    const { cluster, state } = await startInitialising();
    const stopping = cluster.stop({ graceful: true });
    // The entry point takes longer than the two seconds that its process 1 would get.
    const input = execFileSync("find", [state, "-name", "input"], { encoding: "utf8" }).trim();
    await promisify(execFile)("sh", ["-c", 'exec >"$0"; sleep 3; echo all', input]).catch(() => {});
    await stopping;

    const { cluster: resumed } = await start({ state });
    await resumed.wait("pod/db", "ready");
    expect(await shell(resumed, "db", "cat /data/db/rows")).toBe("all\n");
  });

  it("can be cut short, and then names the pod", async () => {
    const { cluster, notices } = await startInitialising();
    await Promise.all([cluster.stop({ graceful: true }), cluster.stop()]);
    expect(notices.at(-1)).toContain("pod default/db was stopped before it had become ready");
  });
});

describe("the death of a helper process", () => {
  const HOLDER = /^cat $/;
  const HOLDER_SHELL = /^\S*sh -c .*\/pod-\w+ \S*nsenter/s;
  const PAUSE = /^cat \/proc\/self\/status/;

  it.each([
    ["the shim", /^\S*perl .*mockube-shim/, {}],
    ["the shim's parent", /^\S*nsenter .*mockube-shim/s, {}],
    ["the pod's holder", HOLDER, {}],
    ["the shell around the pod's holder", HOLDER_SHELL, {}],
    ["the pause process", PAUSE, { shareProcessNamespace: true }],
  ])("leaves no second writer and no folder, if it is %s", async (_, command, spec) => {
    const { cluster, state } = await start();
    await startPod(cluster, "app", { ...SMALL, command: ["sleep", "777"] }, spec);
    await expect.poll(() => findProcesses(/^sleep 777/)).toHaveLength(1);
    const [first] = findProcesses(/^sleep 777/);
    process.kill(findProcesses(command)[0], "SIGKILL");

    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ restartCount: 1, ready: true });
    expect(readCommand(first)).toBe("");
    await expect.poll(() => findProcesses(/^sleep 777/)).toHaveLength(1);
    const [workFolder] = readdirSync(state).filter((name) => name.startsWith(".mockube-runtime"));
    expect(readdirSync(path.join(state, workFolder)).filter((name) => name.startsWith("pod-"))).toHaveLength(1);
  });

  it.each([
    ["the pod's holder", HOLDER, {}],
    ["the pause process", PAUSE, { shareProcessNamespace: true }],
  ])("causes only one restart if it is %s, and the sandbox is slow to be removed", async (_, command, spec) => {
    const { cluster } = await start({ clock: "manual" });
    await startPod(cluster, "app", { ...SMALL, command: ["sleep", "777"] }, spec);
    const [holderShell] = findProcesses(HOLDER_SHELL);
    process.kill(holderShell, "SIGSTOP");
    try {
      process.kill(findProcesses(command)[0], "SIGKILL");
      await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ restartCount: 1 });
    } finally {
      process.kill(holderShell, "SIGCONT");
    }
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ restartCount: 1, ready: true });
  });

  it("lets later pods start, and leaves nothing behind, if the cluster's holders are killed", async () => {
    const { cluster, state } = await start();
    await startPod(cluster, "first", SERVING);
    const listHolders = () => findProcesses(/^\S*sh -c /).filter((pid) => !readCommand(pid).includes("nsenter"));
    const holders = listHolders().filter((pid) => listChildren(process.pid).includes(pid));
    expect(holders.length).toBeGreaterThan(1);
    for (const pid of holders) process.kill(pid, "SIGKILL");

    await startPod(cluster, "second", SERVING);
    const [workFolder] = readdirSync(state).filter((name) => name.startsWith(".mockube-runtime"));
    await expect.poll(() => spawnSync("flock", ["-n", path.join(state, workFolder), "true"]).status).toBe(1);
    await cluster.stop();
    expect(existsSync(path.join(state, workFolder))).toBe(false);
    expect(podman("image", "mount")).toBe("");
  });
});
