/** Removes a file, or a folder that may contain the read-only folders of pods. Links are not followed. */
import { chmodSync, lstatSync, readdirSync, rmSync, unlinkSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";

const OPTIONS = { recursive: true, force: true } as const;
/** Windows reports a file as busy for a moment after it was closed. */
const RETRY_OPTIONS = { ...OPTIONS, maxRetries: 3 } as const;

export async function removeTree(tree: string): Promise<void> {
  await rm(tree, OPTIONS).catch(() => {
    makeWritable(tree);
    return rm(tree, RETRY_OPTIONS);
  });
}

export function removeTreeSync(tree: string): void {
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
