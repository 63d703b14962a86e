import type { ChildProcess } from "node:child_process";

/** Signals a process, or a process group if `pid` is negative, unless it has exited. */
export function signalIfAlive(pid: number, signal: NodeJS.Signals | number): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already exited.
  }
}

/** Signals a started command together with its children. */
export function killGroup({ pid }: ChildProcess, signal: NodeJS.Signals = "SIGKILL"): void {
  if (pid) signalIfAlive(-pid, signal);
}
