import fs, { type PathLike } from "node:fs";

/** The errors with which Windows refuses to rename what another program has open. Elsewhere, they are permanent. */
const IN_USE_CODES = ["EPERM", "EACCES", "EBUSY"];
const RETRY_DELAYS_MS = [5, 20, 75, 200, 200, 500, 500, 500];

/**
 * Renames a file. On Windows, it keeps trying for two seconds, because virus scanners open new files for a moment.
 * It blocks meanwhile: callers rely on nothing else running between their steps.
 */
export function renameWithRetries(from: PathLike, to: PathLike): void {
  for (const delayMs of process.platform === "win32" ? RETRY_DELAYS_MS : []) {
    try {
      fs.renameSync(from, to);
      return;
    } catch (error) {
      if (!IN_USE_CODES.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
  }
  fs.renameSync(from, to);
}
