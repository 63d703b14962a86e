/** Process helpers that piped.ts and terminal.ts share. */

import { readFileSync, writeFileSync } from "node:fs";
import { constants, getPriority, setPriority } from "node:os";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { toShellExitCode } from "../../host/processes/exit-code.js";
import { signalIfAlive } from "../../host/processes/kill-group.js";
import type { SandboxedProcess } from "./types.js";

const { priority } = constants;

/** A command to spawn on the host. */
export interface SandboxStart {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Record<string, string>;
}

export const childrenOf = (pid: number): readonly number[] =>
  unlessThrows(() =>
    readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean).map(Number),
  ) ?? [];

/** Signals each process. A negative PID stands for a process group. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) signalIfAlive(pid, signal);
}

const autogroupOf = (pid: number | "self"): string =>
  readFileSync(`/proc/${pid}/autogroup`, "utf8").split(" ")[0] ?? "";

/**
 * Lowers a command's priority to `nice` levels below mockube's. Linux divides the CPU among sessions first (autogroups,
 * sched(7)), so this sets both the process's and the session's priority. The command must already have its own session.
 */
export function lowerPriority(pid: number, nice: number): void {
  if (nice === 0) return;
  try {
    setPriority(pid, Math.min(getPriority() + nice, priority.PRIORITY_LOW));
    if (autogroupOf(pid) !== autogroupOf("self")) writeFileSync(`/proc/${pid}/autogroup`, String(nice));
  } catch {
    // the process has already exited, or the kernel has no autogroups
  }
}

/**
 * Creates the `signal` and `exited` members of a sandboxed process. `group` is the process group of kubectl and its
 * wrapper programs.
 */
export function createProcessControls(
  group: number,
  findKubectlPids: () => readonly number[],
  ended: Promise<number>,
): Pick<SandboxedProcess, "signal" | "exited"> {
  let isKilled = false;
  return {
    signal(name) {
      if (name === "SIGKILL") isKilled = true;
      // Signals normally go to the whole group. SIGKILL goes only to kubectl, because the wrappers must survive to reap
      // it: a namespace cannot end until all of its processes are reaped.
      const kubectlPids = isKilled ? findKubectlPids() : [];
      signalAll(kubectlPids.length > 0 ? kubectlPids : [-group], name);
    },
    // `unshare` reports the signal that ended kubectl by re-raising it. It does not re-raise SIGKILL, so set that exit
    // code here.
    exited: ended.then((code) => (isKilled ? toShellExitCode(code, "SIGKILL") : code)),
  };
}
