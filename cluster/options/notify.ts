import type { ClusterOptions } from "./index.js";

/**
 * Sends a notice to the user. The library's log is silent by default, and nobody must miss lost data or take a simulated
 * program for the real program, so the default is a process warning.
 */
export function notify({ onNotice, log }: Pick<ClusterOptions, "onNotice" | "log">, notice: string): void {
  if (onNotice) return void onNotice(notice);
  log?.warn({}, notice);
  process.emitWarning(notice);
}
