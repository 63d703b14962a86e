import fs, { type PathLike } from "node:fs";

/** The errors with which Windows refuses to rename or remove what another program has open. Elsewhere, they are permanent. */
const IN_USE_CODES = ["EPERM", "EACCES", "EBUSY"];
const RETRY_DELAYS_MS = [5, 20, 75, 200, 200, 500, 500, 500];

/**
 * Changes a file. On Windows, it keeps trying for two seconds, because virus scanners open new files for a moment.
 * It blocks meanwhile: callers rely on nothing else running between their steps.
 */
export function retryWhileInUse(change: () => void, moreCodes: readonly string[] = []): void {
  for (const delayMs of process.platform === "win32" ? RETRY_DELAYS_MS : []) {
    try {
      change();
      return;
    } catch (error) {
      if (![...IN_USE_CODES, ...moreCodes].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
  }
  change();
}

export function renameWithRetries(from: PathLike, to: PathLike): void {
  retryWhileInUse(() => fs.renameSync(from, to));
}
