/** Finds, signals and suspends the processes that descend from a local program or a real container. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { ProcessSample } from "../../containers/contract/index.js";
import { signalIfAlive } from "../../host/processes/kill-group.js";

/** Where the processes of one container are found. */
export interface ProcessRoots {
  /** The process that mockube has started, which leads a process group. */
  readonly leader?: number;
  /** Process 1 of the container's PID namespace, which adopts daemons. */
  readonly init: number | undefined;
  /** Processes that keep running while their children are suspended. */
  readonly spared?: readonly number[];
}

interface HostProcess {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** The process's state code, as `ps` shows it. */
  readonly state: string;
}

/** Stopped, stopped by a debugger, or dead. */
const INACTIVE_STATE = /^[TtZX]/;
/** PF_EXITING. Source: Linux's include/linux/sched.h. */
const EXITING_FLAG = 0x4;
const SUSPEND_TIMEOUT_MS = 8000;

const toHostProcess = ([pid, state, parent, group]: readonly string[]): HostProcess => ({
  pid: Number(pid),
  state,
  parent: Number(parent),
  group: Number(group),
});

const unlessGone = <T>(read: () => T[]): T[] => unlessThrows(read) ?? [];

/** Omits the second field, which is the command's name in parentheses and may contain anything. Source: proc(5). */
const readStatFields = (folder: string): string[] =>
  readFileSync(`${folder}/stat`, "latin1")
    .replace(/ \(.*\)/s, "")
    .split(" ");

/** Reads a process or thread, unless it has exited. */
const readStat = (folder: string): HostProcess[] => unlessGone(() => [toHostProcess(readStatFields(folder))]);

/**
 * Whether a Linux process is gone or has begun to exit. For process 1 of a PID namespace, this is true before the kernel
 * kills the namespace's other processes.
 */
export function hasBegunToExit(pid: number): boolean {
  const flags = unlessGone(() => readStatFields(`/proc/${pid}`)).at(7);
  return flags === undefined ? !existsSync(`/proc/${pid}`) : (Number(flags) & EXITING_FLAG) !== 0;
}

const readProcFolder = (folder: string): HostProcess[] =>
  unlessGone(() => readdirSync(folder)).flatMap((id) => (/^\d+$/.test(id) ? readStat(`${folder}/${id}`) : []));

function listProcesses(): HostProcess[] {
  if (process.platform === "linux") return readProcFolder("/proc");
  const table = execFileSync("ps", ["-A", "-o", "pid=", "-o", "state=", "-o", "ppid=", "-o", "pgid="], {
    encoding: "utf8",
  });
  return table.split("\n").flatMap((line) => (line ? toHostProcess(line.trim().split(/\s+/)) : []));
}

/**
 * Only a Linux kernel with CONFIG_PROC_CHILDREN lists each thread's children. Elsewhere, all processes must be read.
 */
const hasChildLists = (): boolean => existsSync("/proc/thread-self/children");

export function listChildren(ofPid: number): number[] {
  if (!hasChildLists()) return listProcesses().flatMap(({ pid, parent }) => (parent === ofPid ? pid : []));
  const readList = (thread: string): string[] =>
    unlessGone(() => readFileSync(`/proc/${ofPid}/task/${thread}/children`, "latin1").match(/\d+/g) ?? []);
  return unlessGone(() => readdirSync(`/proc/${ofPid}/task`))
    .flatMap(readList)
    .map(Number);
}

/** Lists these processes and their descendants, parents first. */
export function listTrees(pids: readonly number[]): number[] {
  const found = new Set(pids);
  // The loop also visits what it adds.
  for (const pid of found) for (const child of listChildren(pid)) found.add(child);
  return [...found];
}

export const listProcessIds = (roots: readonly ProcessRoots[]): number[] =>
  findContainerProcesses(roots).map(({ pid }) => pid);

/** Whether a process has set a signal to SIG_IGN. Undefined if it is gone, and outside Linux. */
export function isIgnoring(pid: number, signal: NodeJS.Signals): boolean | undefined {
  const status = unlessThrows(() => readFileSync(`/proc/${pid}/status`, "latin1")) ?? "";
  const mask = /^SigIgn:\s+([0-9a-f]+)$/m.exec(status)?.[1];
  return mask === undefined ? undefined : hasSignal(mask, constants.signals[signal]);
}

/** `hexMask` is from a process's file `status`. */
export const hasSignal = (hexMask: string, signal: number): boolean =>
  ((BigInt(`0x${hexMask}`) >> BigInt(signal - 1)) & 1n) > 0;

/** Works only on Linux. */
export function sampleProcesses(pids: readonly number[]): ProcessSample {
  // These fields are the CPU times of a process, and of its children that have exited.
  const readTimes = (pid: number): string[] => unlessGone(() => readStatFields(`/proc/${pid}`)).slice(12, 16);
  return {
    usage: pids.map((pid) => [pid, ...readTimes(pid)]).join(" "),
    isRunnable: pids.some((pid) => readProcFolder(`/proc/${pid}/task`).some(({ state }) => /^[RDT]/.test(state))),
  };
}

/** Whether a thread runs or waits for a disk. Works only on Linux. */
const hasBusyThread = (pids: readonly number[]): boolean =>
  pids.some((pid) => readProcFolder(`/proc/${pid}/task`).some(({ state }) => /^[RD]/.test(state)));

/** Returns a function that tells whether the processes have worked since its last call. Only Linux can deny that. */
export function watchWork(listIds: () => number[]): () => boolean {
  if (process.platform !== "linux") return () => true;
  let { usage } = sampleProcesses(listIds());
  return () => {
    const earlier = usage;
    ({ usage } = sampleProcesses(listIds()));
    return usage !== earlier || hasBusyThread(listIds());
  };
}

/** Resolves once no thread runs or waits for a disk, or after `maxMs`. Works only on Linux. */
export async function whenProcessesIdle(listIds: () => number[], maxMs: number): Promise<void> {
  const deadline = performance.now() + maxMs;
  // One thread may just have handed its work to another.
  for (let quietScans = 0; quietScans < 3 && performance.now() < deadline;) {
    await sleep(5);
    quietScans = hasBusyThread(listIds()) ? 0 : quietScans + 1;
  }
}

/** A signal to the group would also find zombies, which some containers never reap. */
export const isGroupAlive = (leader: number): boolean =>
  listProcesses().some(({ group, state }) => group === leader && !/^[ZX]/.test(state));

export const isAnyAlive = (pids: readonly number[]): boolean =>
  listProcesses().some(({ pid, state }) => pids.includes(pid) && !/^[ZX]/.test(state));

/** Lists the command lines of the processes that lead a group. */
export function listCommandLines(): { readonly parent: number; readonly words: readonly string[] }[] {
  if (process.platform === "linux") {
    const readWords = (pid: number): string[] =>
      unlessGone(() => readFileSync(`/proc/${pid}/cmdline`, "latin1").split("\0"));
    return listProcesses().flatMap(({ pid, parent, group }) =>
      pid === group ? { parent, words: readWords(pid) } : [],
    );
  }
  const table = execFileSync("ps", ["-Aww", "-o", "ppid=", "-o", "args="], { encoding: "utf8", maxBuffer: 2 ** 28 });
  return table.split("\n").map((line) => {
    const [parent, ...words] = line.trim().split(/\s+/);
    return { parent: Number(parent), words };
  });
}

/** Lists the other processes in the leader's group, and also the leader's children, which may have left the group. */
export const listGroupMembers = (leader: number, init: number | undefined): number[] =>
  findContainerProcesses([{ leader, init }]).flatMap(({ pid, parent, group }) =>
    parent === leader || (group === leader && pid !== leader) ? pid : [],
  );

/**
 * Finds all processes of the containers. Their process groups would miss some: PostgreSQL, for example, starts a
 * session for each child.
 */
function findContainerProcesses(roots: readonly ProcessRoots[]): HostProcess[] {
  const inits = roots.flatMap(({ init }) => init ?? []);
  // Without a PID namespace, an orphan leaves the tree, and only its group is known.
  if (inits.length === roots.length && hasChildLists()) {
    const tops = [...roots.flatMap(({ leader }) => leader ?? []), ...[...new Set(inits)].flatMap(listChildren)];
    return listTrees(tops).flatMap((pid) => readStat(`/proc/${pid}`));
  }
  const all = listProcesses();
  const found = new Set(
    all.filter(({ group, parent }) => roots.some(({ leader, init }) => group === leader || parent === init)),
  );
  // The loop also visits what it adds.
  for (const { pid } of found) for (const child of all) if (child.parent === pid) found.add(child);
  return [...found];
}

const isActive = (candidate: HostProcess): boolean => {
  const threads = process.platform === "linux" ? readProcFolder(`/proc/${candidate.pid}/task`) : [candidate];
  return threads.some(({ state }) => !INACTIVE_STATE.test(state));
};

/**
 * Stops the containers' processes, and returns the function that continues them. A parent stops before its children
 * and continues after them, because nsenter and shells react to a child that stops. `init` keeps running, so that it
 * still ends the container if mockube is killed.
 */
export async function suspendProcesses(roots: readonly ProcessRoots[]): Promise<() => void> {
  const stopped = new Set<number>();
  const resume = (): void => {
    for (const pid of [...stopped].reverse()) signalIfAlive(pid, "SIGCONT");
  };
  if (roots.length === 0) return resume;
  if (process.platform === "win32") throw new Error("local processes cannot be paused on Windows");

  const spared = new Set(roots.flatMap((root) => root.spared ?? []));
  const deadline = performance.now() + SUSPEND_TIMEOUT_MS;
  // A process can fork just before it stops, so one more scan must confirm that none is left.
  for (let quietScans = 0; quietScans < 2;) {
    const active = findContainerProcesses(roots).filter((found) => !spared.has(found.pid) && isActive(found));
    quietScans = active.length === 0 ? quietScans + 1 : 0;
    if (active.length > 0 && performance.now() > deadline) {
      resume();
      throw new Error(`process ${active[0].pid} cannot be paused`);
    }
    for (const { pid } of active.filter(({ parent }) => !active.some((other) => other.pid === parent))) {
      signalIfAlive(pid, "SIGSTOP");
      stopped.add(pid);
    }
    if (active.length > 0) await sleep(1);
  }
  return resume;
}

/** Continues all of the containers' processes that are stopped, children first. */
export function continueProcesses(roots: readonly ProcessRoots[]): void {
  if (roots.length === 0 || process.platform === "win32") return;
  for (const { pid, state } of findContainerProcesses(roots).reverse())
    if (state.startsWith("T")) signalIfAlive(pid, "SIGCONT");
}
