import { constants } from "node:os";

/** Returns the exit code that a shell would report for a process of this machine. */
export function toShellExitCode(code: number | null, signal?: NodeJS.Signals | number | null): number {
  if (!signal) return code ?? 0;
  return 128 + (typeof signal === "number" ? signal : constants.signals[signal]);
}
