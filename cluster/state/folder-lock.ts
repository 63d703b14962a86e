/**
 * The lock that a cluster, a lab or a class takes before it writes anything in its folder. It has no file there, and the
 * operating system releases it with the process.
 */
import { createHash } from "node:crypto";
import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import {
  fileIdentity,
  hasStorageCode,
  isStoreLocked,
  retryWhileLocked,
  StorageError,
  tryLockName,
} from "../../storage/index.js";
import { describeLockHolder } from "./process-file.js";

export const folderInUseError = (folder: string): StorageError =>
  new StorageError(
    "locked",
    `${folder} is in use by ${describeLockHolder(folder)}: stop that one or choose another folder`,
  );

/** Resolves the symbolic links in an absolute path that may not exist yet. */
export function canonicalPath(file: string): string {
  try {
    return realpathSync.native(file);
  } catch {
    const parent = path.dirname(file);
    return parent === file ? file : path.join(canonicalPath(parent), path.basename(file));
  }
}

function lockName(folder: string): () => void {
  // A path can lead to a new folder after a deletion, and so can an inode. The name therefore has both.
  const hash = createHash("sha256").update(`${fileIdentity(folder)} ${canonicalPath(path.resolve(folder))}`);
  const name = `mockube-folder-${hash.digest("hex").slice(0, 32)}`;
  return retryWhileLocked(() => {
    const release = tryLockName(name);
    if (!release) throw folderInUseError(folder);
    return release;
  });
}

/** This finds a process that does not see the name, because it is in another container or of an earlier release. */
function hasLockedStore(folder: string): boolean {
  const file = path.join(folder, "store.db");
  return existsSync(file) && isStoreLocked(file);
}

/**
 * Locks an existing folder, and returns a function that unlocks it. `clusterFolders` are where its stores are. Throws
 * StorageError: locked.
 */
export function lockFolder(folder: string, clusterFolders: readonly string[] = [folder]): () => void {
  let release: (() => void) | undefined = lockName(folder);
  const unlock = (): void => {
    release?.();
    release = undefined;
  };
  try {
    const used = clusterFolders.find(hasLockedStore);
    if (used) throw folderInUseError(used);
    return unlock;
  } catch (error) {
    unlock();
    throw error;
  }
}

export function isFolderInUse(folder: string): boolean {
  if (!existsSync(folder)) return false;
  try {
    // Release the name at once, so that this test does not make a start fail.
    lockName(folder)();
  } catch (error) {
    if (hasStorageCode(error, "locked")) return true;
    throw error;
  }
  return hasLockedStore(folder);
}
