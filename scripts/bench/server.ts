import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import net from "node:net";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { readKubeconfig, type ServerAccess } from "../../client/kubeconfig/server-access.js";
import { BenchConnection } from "./connection.js";

/** A mockube in its own process, with an empty state folder. */
export interface BenchServer {
  readonly access: ServerAccess;
  readonly pid: number;
  readonly kubeconfig: string;
  /** The `performance.now()` at which the process was started. */
  readonly startedAt: number;
  /** The time from starting the process to the first 200 on /readyz, in milliseconds. */
  readonly startMs: number;
  readonly state: string;
  stop(): Promise<void>;
}

/** The pause between two checks of a starting server, in milliseconds. */
const POLL_INTERVAL_MS = 4;
/** A state folder with the largest cluster takes this long on a slow machine. */
const START_TIMEOUT_MS = 120_000;
/** How long an idle server takes to give unused memory back, in milliseconds (cluster/gc-tuning.ts). */
export const MEMORY_RELEASE_MS = 21_000;

/**
 * Starts a server. `cli`: the path of the built cli/main.js; `extraFlags`: further flags of `up`. A simulated node
 * takes 1,100 pods. `folder`: the state folder of an earlier server, or "keep" for a new one that is not removed at the
 * end.
 */
export async function startServer(
  cli: string,
  nodes = 3,
  extraFlags: readonly string[] = [],
  folder?: string,
): Promise<BenchServer> {
  const isKept = folder === "keep";
  const state = folder === undefined || isKept ? await mkdtemp(path.join(os.tmpdir(), "mockube-bench-")) : folder;
  const port = await freePort();
  const flags = [
    "--state",
    state,
    "--port",
    String(port),
    "--dns-port",
    "0",
    "--environment",
    "eks",
    "--nodes",
    String(nodes),
    "--pace",
    "instant",
    ...extraFlags,
  ];
  const startedAt = performance.now();
  const child = spawn(process.execPath, [cli, "up", ...flags], { stdio: ["ignore", "ignore", "pipe"] });
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => {
    stderr = (stderr + chunk.toString()).slice(-2000);
  });
  const stop = async (): Promise<void> => {
    await terminate(child);
    if (!isKept) await rm(state, { recursive: true, force: true });
  };
  try {
    await waitForReadyz({ url: `https://127.0.0.1:${port}`, insecure: true }, () => {
      if (child.exitCode !== null) throw new Error(`the server ended before it was ready: ${stderr}`);
    });
    const startMs = performance.now() - startedAt;
    const kubeconfig = path.join(state, "kubeconfig");
    // The kubeconfig is written after /readyz succeeds. Until then, it is missing or has the previous start's port.
    while (!(await readFile(kubeconfig, "utf8").catch(() => "")).includes(`:${port}`)) await pause(POLL_INTERVAL_MS);
    return {
      access: await readKubeconfig(kubeconfig),
      kubeconfig,
      pid: child.pid as number,
      startedAt,
      startMs,
      state,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Resolves at the first 200 on /readyz. */
export async function waitForReadyz(access: ServerAccess, check: () => void): Promise<void> {
  const limit = performance.now() + START_TIMEOUT_MS;
  let connection: BenchConnection | undefined;
  for (;;) {
    check();
    if (performance.now() > limit) throw new Error(`the server was not ready in ${START_TIMEOUT_MS / 1000} s`);
    try {
      connection ??= await BenchConnection.open(access);
      if ((await connection.request("GET", "/readyz")).code === 200) return connection.close();
    } catch {
      connection = undefined;
    }
    await pause(POLL_INTERVAL_MS);
  }
}

export async function terminate(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  const limit = setTimeout(() => child.kill("SIGKILL"), 5000);
  await exited;
  clearTimeout(limit);
}

/** The resident memory of a process in bytes; undefined if it cannot be read. */
export async function rssOf(pid: number): Promise<number | undefined> {
  const status = await readFile(`/proc/${pid}/status`, "utf8").catch(() => undefined);
  if (status) return Number(/VmRSS:\s*(\d+)/.exec(status)?.[1]) * 1024;
  const listed = await promisify(execFile)("ps", ["-o", "rss=", "-p", String(pid)]).catch(() => undefined);
  return listed ? Number(listed.stdout.trim()) * 1024 : undefined;
}

/** The highest resident memory that a process has had, in bytes; undefined without /proc. */
export async function peakRssOf(pid: number): Promise<number | undefined> {
  const status = await readFile(`/proc/${pid}/status`, "utf8").catch(() => undefined);
  return status === undefined ? undefined : Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) * 1024;
}

/** Adds up a figure of several processes; undefined if it cannot be read for one of them. */
export async function sumOf(
  pids: readonly number[],
  measure: (pid: number) => Promise<number | undefined>,
): Promise<number | undefined> {
  let total = 0;
  for (const pid of pids) {
    const value = await measure(pid);
    if (value === undefined) return undefined;
    total += value;
  }
  return total;
}

/** The number of units in a second in which Linux reports processor time (USER_HZ). */
const TICKS = 100;

/** The processor time that a process has used, in seconds; undefined without /proc. */
export async function cpuOf(pid: number): Promise<number | undefined> {
  const stat = await readFile(`/proc/${pid}/stat`, "utf8").catch(() => undefined);
  if (!stat) return undefined;
  // the second field is a name in parentheses; user and system time are the 14th and 15th
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) / TICKS;
}

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, Math.max(0, ms)));

export function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = net.createServer();
    probe.once("error", reject);
    probe.listen(0, "127.0.0.1", () => {
      const { port } = probe.address() as net.AddressInfo;
      probe.close(() => resolve(port));
    });
  });
}
