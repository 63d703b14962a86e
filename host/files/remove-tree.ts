/**
 * Removes a file, or a folder that may contain the files of pods. Links are not followed.
 *
 * Use these functions instead of `fs.rmSync`. On Windows, from Node 23 to 24.13.0, it removes nothing or aborts the
 * process if the path is not ASCII (nodejs/node#61067). The asynchronous `rm` uses libuv, and is not affected.
 */
// biome-ignore lint/style/noRestrictedImports: not called on Windows
import { chmodSync, lstatSync, promises, readdirSync, rmdirSync, rmSync, unlinkSync } from "node:fs";
import path from "node:path";
import { retryWhileInUse } from "./rename.js";

const OPTIONS = { recursive: true, force: true } as const;
/** Windows reports a file as busy for a moment after it was closed. */
const RETRY_OPTIONS = { ...OPTIONS, maxRetries: 3 } as const;

/** The loader includes this file, and must start on Node 12, which has no module `fs/promises`. */
export async function removeTree(tree: string): Promise<void> {
  await promises.rm(tree, OPTIONS).catch(() => {
    makeWritable(tree);
    return promises.rm(tree, RETRY_OPTIONS);
  });
}

export function removeTreeSync(tree: string): void {
  if (process.platform === "win32") {
    // A removed file can stay in its folder until it is closed.
    retryWhileInUse(() => removeEntryByEntry(FILE_CALLS, tree), ["ENOTEMPTY"]);
    return;
  }
  try {
    rmSync(tree, OPTIONS);
  } catch {
    makeWritable(tree);
    rmSync(tree, RETRY_OPTIONS);
  }
}

/** Removes a file or a link, if it exists. */
export function removeFileSync(file: string): void {
  try {
    unlinkSync(file);
  } catch (error) {
    // A read-only file system reports EROFS even for a missing file.
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT" || !lstatSync(file, { throwIfNoEntry: false });
    if (!isMissing) throw error;
  }
}

export const FILE_CALLS = { lstatSync, readdirSync, rmdirSync, unlinkSync };

/** Uses nothing from this module's scope, so that its source can be compiled in another context. */
export function removeEntryByEntry(calls: typeof FILE_CALLS, tree: string): void {
  try {
    if (calls.lstatSync(tree).isDirectory()) {
      for (const name of calls.readdirSync(tree)) removeEntryByEntry(calls, `${tree}/${name}`);
      calls.rmdirSync(tree);
    } else calls.unlinkSync(tree);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

/** Makes a directory tree writable, because only root can empty read-only directories. */
function makeWritable(directory: string): void {
  try {
    if (!lstatSync(directory).isDirectory()) return;
    chmodSync(directory, 0o700);
    for (const entry of readdirSync(directory, { withFileTypes: true }))
      if (entry.isDirectory()) makeWritable(path.join(directory, entry.name));
  } catch {
    // The removal reports the error.
  }
}
