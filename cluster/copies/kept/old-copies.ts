/** Keeps the saved clusters of failed runs from piling up. */
import { lstatSync, readdirSync } from "node:fs";
import path from "node:path";
import { removeTree } from "../../../host/files/remove-tree.js";
import { readProcessFile } from "../../state/process-file.js";

export const MAX_COPIES = 20;
/** A younger copy may belong to the run in progress, whose first failures are the ones to keep. */
const MIN_AGE_MS = 5 * 60_000;
const MAX_AGE_MS = 7 * 24 * 3600_000;

/**
 * Removes the user's copies that are a week old, and the oldest others until there is room for one more. A copy stays
 * while it runs. Returns whether there is room.
 */
export async function removeOldCopies(parent: string, prefix = ""): Promise<boolean> {
  const copies = readdirSync(parent)
    .filter((name) => name.startsWith(prefix))
    .flatMap((name) => {
      const folder = path.join(parent, name);
      const stats = lstatSync(folder, { throwIfNoEntry: false });
      const isOwn = stats?.isDirectory() && (!process.getuid || stats.uid === process.getuid());
      return isOwn && stats ? [{ folder, ageMs: Date.now() - stats.mtimeMs }] : [];
    })
    .sort((a, b) => b.ageMs - a.ageMs);
  let count = copies.length;
  for (const { folder, ageMs } of copies) {
    if (ageMs < (count < MAX_COPIES ? MAX_AGE_MS : MIN_AGE_MS) || readProcessFile(folder)?.pid) continue;
    // The files of real containers can be removed only in Podman's user namespace.
    await removeTree(folder).then(
      () => count--,
      () => {},
    );
  }
  return count < MAX_COPIES;
}
