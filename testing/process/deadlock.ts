/**
 * Ends a deadlock between a test and its cluster: the test's thread sleeps until a command exits, and the command waits
 * for the cluster, which runs in that thread. This code runs in another thread, and needs Linux's /proc.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { MessagePort } from "node:worker_threads";

/** The cluster of a test or hook. The arrays are shared memory with one number each. */
export interface DeadlockWatch {
  readonly port: number;
  /** The test's thread increases it while its event loop runs. Negative once the test has ended. */
  readonly heartbeats: Int32Array;
  /** How many commands were terminated. */
  readonly terminated: Int32Array;
}

/** The child processes that the test's thread does not wait for. */
export interface BackgroundCommands {
  readonly pids: readonly number[];
  /** Whether the thread is spawning a child process that has no PID yet. */
  readonly isSpawning: boolean;
}

const CHECK_MS = 250;
/** Two seconds, well within the default timeout of Vitest and Jest. */
const MISSED_CHECKS = 8;

/** A process may exit at any moment, and then its files are gone. */
function tryReadProc<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const readProc = (file: string): string => tryReadProc(() => readFileSync(`/proc/${file}`, "utf8")) ?? "";

const isSleeping = (thread: string): boolean => /^State:\s+S/m.test(readProc(`${thread}/status`));

/** Returns a thread's child PIDs, oldest first. `thread` is its folder in /proc. Source: proc_tid_children(5). */
export const childrenOfThread = (thread: string): number[] =>
  readProc(`${thread}/children`).match(/\d+/g)?.map(Number) ?? [];

const childrenOf = (pid: number): number[] =>
  tryReadProc(() => readdirSync(`/proc/${pid}/task`))?.flatMap((id) => childrenOfThread(`${pid}/task/${id}`)) ?? [];

const ignoresSigint = (pid: number): boolean => /^SigIgn:.*[2367abef]$/m.test(readProc(`${pid}/status`));
const readsDevNull = (pid: number): boolean => tryReadProc(() => readlinkSync(`/proc/${pid}/fd/0`)) === "/dev/null";

/**
 * The children that a process waits for. A shell starts `command &` with SIGINT ignored and /dev/null as its input
 * (POSIX, "Asynchronous Lists"). If it has only such children, it is in `wait`.
 */
function awaitedChildrenOf(pid: number): number[] {
  const children = childrenOf(pid);
  const foreground = children.filter((child) => ![ignoresSigint, readsDevNull].some((has) => has(child) && !has(pid)));
  return foreground.length > 0 ? foreground : children;
}

const processTree = (pid: number, children: (pid: number) => number[]): number[] => [
  pid,
  ...children(pid).flatMap((child) => processTree(child, children)),
];

/**
 * Finds the child process that the thread is blocked on. Returns undefined for other causes, such as `Atomics.wait`.
 */
const findSynchronousCommand = (thread: string, { pids, isSpawning }: BackgroundCommands): number | undefined =>
  childrenOfThread(thread)
    .filter((pid) => !pids.includes(pid))
    .slice(isSpawning ? 1 : 0)
    .at(-1);

/** Whether one of the processes has a connection to a port. Source: proc_net(5). */
function isConnected(pids: readonly number[], port: number): boolean {
  const sockets = ["tcp", "tcp6"]
    .flatMap((table) => tryReadProc(() => readFileSync(`/proc/net/${table}`, "utf8").split("\n")) ?? [])
    .map((line) => line.trim().split(/\s+/))
    .filter(([, , remote = ""]) => Number.parseInt(remote.split(":")[1], 16) === port)
    .map((fields) => `socket:[${fields[9]}]`);
  return pids.some((pid) =>
    tryReadProc(() => readdirSync(`/proc/${pid}/fd`))?.some((fd) =>
      sockets.includes(tryReadProc(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ""),
    ),
  );
}

/**
 * Monitors the test thread, whose /proc folder is `thread`. The `tests` port receives a `DeadlockWatch` for each test.
 */
export function watchForDeadlocks(thread: string, tests: MessagePort): void {
  let background: BackgroundCommands = { pids: [], isSpawning: false };
  tests.on("message", (message: DeadlockWatch | BackgroundCommands) => {
    if ("pids" in message) {
      background = message;
      return;
    }
    const { port, heartbeats, terminated } = message;
    let seen = 0;
    let missed = 0;
    const timer = setInterval(() => {
      const beats = Atomics.load(heartbeats, 0);
      if (beats < 0) return clearInterval(timer);
      // a thread that computes, or waits for a CPU, will respond by itself
      missed = beats === seen && isSleeping(thread) ? missed + 1 : 0;
      seen = beats;
      if (missed < MISSED_CHECKS) return;
      const command = findSynchronousCommand(thread, background);
      if (command === undefined || !isConnected(processTree(command, awaitedChildrenOf), port)) return;
      Atomics.add(terminated, 0, 1);
      for (const pid of processTree(command, childrenOf)) tryReadProc(() => process.kill(pid, "SIGTERM"));
      missed = 0;
    }, CHECK_MS);
  });
}
