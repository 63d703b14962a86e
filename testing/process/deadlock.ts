/**
 * Breaks a deadlock between a test and its cluster. The deadlock occurs when a test blocks on a command that calls the
 * cluster, which runs in the same thread. This code runs in a worker thread, and needs Linux's /proc.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { MessagePort } from "node:worker_threads";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { parseTcpSockets } from "../../runtimes/common/tcp-sockets.js";

/** Stands for a cluster that is still starting. Its clients wait at the forwarder. */
export const NO_PORT = 0;

/** A request to monitor one test or hook, whose cluster listens on `port`. Each array is a counter in shared memory. */
export interface DeadlockWatch {
  readonly port: number;
  /** A counter that the test thread increments while its event loop runs. Negative once the test has ended. */
  readonly heartbeats: Int32Array;
  /** How many commands were terminated. */
  readonly terminated: Int32Array;
  /** The port of `mockube/register`, and the port of the cluster that it serves at the moment. */
  readonly forwarder?: { readonly port: number; readonly servedPort: Int32Array };
}

/** The child processes that the test's thread does not wait for. */
export interface BackgroundCommands {
  readonly pids: readonly number[];
  /** Whether the thread is spawning a child process that has no PID yet. */
  readonly isSpawning: boolean;
}

const CHECK_INTERVAL_MS = 250;
/**
 * The number of checks without a heartbeat that indicates a deadlock. This is two seconds, well within the default
 * timeouts of Vitest and Jest.
 */
const MAX_MISSED_CHECKS = 8;
/** The time between SIGTERM and SIGKILL. Helm catches SIGTERM, and then waits for the cluster again. */
const GRACE_MS = 1000;
/** The numbers of fields in /proc/PID/stat. Source: proc_pid_stat(5). */
const STAT_FIELDS = { session: 6, startTime: 22 } as const;

const readProc = (file: string): string => unlessThrows(() => readFileSync(`/proc/${file}`, "utf8")) ?? "";

function readStat(pid: number, field: keyof typeof STAT_FIELDS): string | undefined {
  const stat = readProc(`${pid}/stat`);
  // Field 2 is the command's name in parentheses, which may contain anything.
  const fromThirdField = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fromThirdField[STAT_FIELDS[field] - 3];
}

const isSleeping = (thread: string): boolean => /^State:\s+S/m.test(readProc(`${thread}/status`));

/** Returns a thread's child PIDs, oldest first. `thread` is its folder in /proc. Source: proc_tid_children(5). */
export const childrenOfThread = (thread: string): number[] =>
  readProc(`${thread}/children`).match(/\d+/g)?.map(Number) ?? [];

const childrenOf = (pid: number): number[] =>
  unlessThrows(() => readdirSync(`/proc/${pid}/task`))?.flatMap((id) => childrenOfThread(`${pid}/task/${id}`)) ?? [];

/**
 * Whether a process ignores SIGINT. `SigIgn` is a hexadecimal bit mask in which SIGINT has the value 2, so the pattern
 * matches every last digit that includes that bit.
 */
const ignoresSigint = (pid: number): boolean => /^SigIgn:.*[2367abef]$/m.test(readProc(`${pid}/status`));
const readsDevNull = (pid: number): boolean => unlessThrows(() => readlinkSync(`/proc/${pid}/fd/0`)) === "/dev/null";

/**
 * Returns the children that a process is waiting for, excluding background jobs. A shell starts those with SIGINT
 * ignored and stdin from /dev/null (POSIX, "Asynchronous Lists"). If all children are background jobs, the shell must
 * be waiting for them with `wait`.
 */
function awaitedChildrenOf(pid: number): number[] {
  const children = childrenOf(pid);
  // Ignoring SIGINT or reading /dev/null marks a background job only if the parent does not do the same, since children
  // inherit both.
  const isBackgroundJob = (child: number): boolean =>
    (ignoresSigint(child) && !ignoresSigint(pid)) || (readsDevNull(child) && !readsDevNull(pid));
  const foreground = children.filter((child) => !isBackgroundJob(child));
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
    // Skip the background command whose PID has not been reported yet.
    .slice(isSpawning ? 1 : 0)
    // A process with its own session, such as one that the cluster runs for a container, is never the command.
    .findLast((pid) => readStat(pid, "session") !== String(pid));

/** Whether one of the processes has a connection to one of the ports. */
function isConnected(pids: readonly number[], ports: readonly number[]): boolean {
  const sockets = parseTcpSockets(readProc("net/tcp") + readProc("net/tcp6"))
    .filter(({ remotePort }) => ports.includes(remotePort))
    .map(({ inode }) => `socket:[${inode}]`);
  return pids.some((pid) => hasOpenSocket(pid, sockets));
}

function hasOpenSocket(pid: number, sockets: readonly string[]): boolean {
  const descriptors = unlessThrows(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return descriptors.some((fd) => {
    const target = unlessThrows(() => readlinkSync(`/proc/${pid}/fd/${fd}`));
    return target !== undefined && sockets.includes(target);
  });
}

function terminateTree(commandPid: number): void {
  // Remember the tree, because a survivor gets another parent when its shell exits. The start time exposes a reused PID.
  const processes = processTree(commandPid, childrenOf).map((pid) => ({ pid, startTime: readStat(pid, "startTime") }));
  for (const { pid } of processes) unlessThrows(() => process.kill(pid, "SIGTERM"));
  setTimeout(() => {
    const survivors = processes
      .filter(({ pid, startTime }) => startTime !== undefined && readStat(pid, "startTime") === startTime)
      .flatMap(({ pid }) => processTree(pid, childrenOf));
    for (const pid of new Set(survivors)) unlessThrows(() => process.kill(pid, "SIGKILL"));
  }, GRACE_MS);
}

/** Checks a test's heartbeat until the test ends, and terminates any command that deadlocks with the test's cluster. */
function monitorTest(
  thread: string,
  { port, heartbeats, terminated, forwarder }: DeadlockWatch,
  getBackground: () => BackgroundCommands,
): void {
  let lastBeats = 0;
  let missedChecks = 0;
  const timer = setInterval(() => {
    const beats = Atomics.load(heartbeats, 0);
    if (beats < 0) return clearInterval(timer);

    // Count a missed heartbeat only if the thread is asleep. A thread that is busy or waiting for a CPU is not
    // deadlocked.
    missedChecks = beats === lastBeats && isSleeping(thread) ? missedChecks + 1 : 0;
    lastBeats = beats;
    if (missedChecks < MAX_MISSED_CHECKS) return;

    const commandPid = findSynchronousCommand(thread, getBackground());
    if (commandPid === undefined) return;
    const ports = forwarder && Atomics.load(forwarder.servedPort, 0) === port ? [port, forwarder.port] : [port];
    const realPorts = ports.filter((candidate) => candidate !== NO_PORT);
    if (!isConnected(processTree(commandPid, awaitedChildrenOf), realPorts)) return;
    Atomics.add(terminated, 0, 1);
    terminateTree(commandPid);
    missedChecks = 0;
  }, CHECK_INTERVAL_MS);
}

/**
 * Watches a test thread, and terminates any command that deadlocks with its cluster. `thread` is the thread's folder in
 * /proc. Through `tests`, the thread announces each test and its background commands.
 */
export function watchForDeadlocks(thread: string, tests: MessagePort): void {
  let background: BackgroundCommands = { pids: [], isSpawning: false };
  tests.on("message", (message: DeadlockWatch | BackgroundCommands) => {
    if ("pids" in message) background = message;
    else monitorTest(thread, message, () => background);
  });
}
