import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import path from "node:path";
import { isClusterFile, isStoreFile, removeStoreFiles } from "../../cluster/state/cleanup.js";
import { lockStore } from "../../storage/index.js";

const STORE = "store.db";
/** The credentials that links and kubeconfigs depend on. */
const CREDENTIALS = "credentials.json";
/** The folders that `mockube lab start` creates next to the cluster's files. */
const LAB_FOLDERS = ["bin", "files", "shell"];

/**
 * Empties a cluster's state folder, except for its credentials. The cluster then starts afresh, with the same token and
 * certificate authority. Throws StorageError if the cluster is running.
 */
export async function clearClusterState(
  folder: string,
  shouldRemove = (_name: string): boolean => true,
): Promise<void> {
  const allNames = await readdir(folder).catch((): string[] => []);
  const names = allNames.filter((name) => name !== CREDENTIALS && shouldRemove(name));
  if (names.length === 0) return;

  const release = lockStore(path.join(folder, STORE));
  try {
    const others = names.filter((name) => !isStoreFile(name));
    await Promise.all(others.map((name) => rm(path.join(folder, name), { recursive: true, force: true })));
    removeStoreFiles(folder, names);
  } finally {
    release();
  }
}

/** Like `clearClusterState`, but removes only mockube's files, because a user-chosen folder may contain other files. */
export async function clearLabState(folder: string): Promise<void> {
  const holdsCluster = [STORE, CREDENTIALS].some((name) => existsSync(path.join(folder, name)));
  if (holdsCluster) await clearClusterState(folder, (name) => isClusterFile(name) || LAB_FOLDERS.includes(name));
}
