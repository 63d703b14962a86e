import type { ChildProcess } from "node:child_process";

/** Signals a started command together with its children. */
export function killGroup({ pid }: ChildProcess, signal: NodeJS.Signals = "SIGKILL"): void {
  try {
    if (pid) process.kill(-pid, signal);
  } catch {
    // The command and its children have already exited.
  }
}
