/** Deletes a stopped cluster from its state folder. Only what the cluster is known to have created is removed. */

import { lstatSync, readdirSync } from "node:fs";
import { readdir } from "node:fs/promises";
import path from "node:path";
import { hasOnlyOurEntries } from "../../client/kubeconfig/edit.js";
import { readRegularFile } from "../../client/kubeconfig/file.js";
import { cleanKubeconfig } from "../../client/kubeconfig/index.js";
import { removeFileSync, removeTree } from "../../host/files/remove-tree.js";
import { isSameFolder } from "../../host/local-machine.js";
import { hasStorageCode, isDiskFullError, lockStore, openStore, type Store } from "../../storage/index.js";
import { isClusterFile, isStoreFile, removeStoreFiles } from "./cleanup.js";
import { clusterEntryPredicates } from "./entries.js";
import { lockFolder } from "./folder-lock.js";
import { KUBECONFIG_LIST, rememberedKubeconfigs } from "./kubeconfig-list.js";
import { removeEmptyFolders } from "./make-folder.js";
import { hasRealOwners } from "./real-images-file.js";
import { removeStagingFolders } from "./staging.js";

export interface ClusterDeletion {
  /** The kubeconfigs that had contexts of the cluster. */
  readonly kubeconfigs: readonly { readonly file: string; readonly contexts: readonly string[] }[];
  /** The names that are left in the state folder. */
  readonly keptEntries: readonly string[];
}

/**
 * Removes the cluster's files. Also removes the cluster's entries from the given kubeconfigs, and from those recorded
 * in the state folder. The store is removed last, so that an interrupted deletion can be repeated. Throws a
 * StorageError before changing anything if the store is in use, or if this version of mockube cannot lock it.
 */
export async function deleteCluster(folder: string, kubeconfigs: readonly string[]): Promise<ClusterDeletion> {
  const unlockFolder = lockFolder(folder);
  let unlockStore: (() => void) | undefined;
  let cleaned: ClusterDeletion["kubeconfigs"];
  try {
    unlockStore = lockStore(path.join(folder, "store.db"));
    if (hasRealOwners(folder) && process.platform === "linux" && process.getuid?.() !== 0) {
      const { takeOwnership } = await import("../../runtimes/oci/user-namespace.js");
      await takeOwnership(
        readdirSync(folder).flatMap((name) => (isClusterFile(name) ? path.resolve(folder, name) : [])),
      );
    }
    cleaned = await removeAllButStore(folder, [...(await rememberedKubeconfigs(folder)), ...kubeconfigs]);
    // Remove the store's files only now that it is closed, because Windows cannot remove a file that SQLite has open.
    removeStoreFiles(folder, readdirSync(folder));
  } finally {
    unlockStore?.();
    unlockFolder();
  }

  const keptEntries = readdirSync(folder).sort();
  const isWorkingDirectory = isSameFolder(folder, ".");
  if (!isWorkingDirectory) await removeIfEmpty(folder);
  return { kubeconfigs: cleaned, keptEntries };
}

async function removeAllButStore(
  folder: string,
  kubeconfigs: readonly string[],
): Promise<ClusterDeletion["kubeconfigs"]> {
  let store: Store | undefined;
  /**
   * Runs an action that needs disk space. If the disk is full, frees space by deleting the files that are already known
   * to be the cluster's, and retries once.
   */
  const retryWithSpace = <T>(action: () => Promise<T>): Promise<T> =>
    action().catch(async (error: unknown) => {
      if (!isDiskFullError(error)) throw error;
      await removeFiles(folder, store, [KUBECONFIG_LIST]);
      return action();
    });

  try {
    store = await retryWithSpace(async () =>
      openStore({ file: path.join(folder, "store.db"), isLockedByCaller: true }),
    );
  } catch (error) {
    // If the store is corrupt or the disk is still full, continue the deletion without reading the store.
    if (!hasStorageCode(error, "corrupt") && !isDiskFullError(error)) throw error;
  }

  try {
    const cleaned = await retryWithSpace(() => removeFromKubeconfigs(folder, kubeconfigs));
    await removeFiles(folder, store);
    return cleaned;
  } finally {
    await store?.close();
  }
}

async function removeFromKubeconfigs(
  folder: string,
  files: readonly string[],
): Promise<ClusterDeletion["kubeconfigs"]> {
  const stateKubeconfig = path.join(folder, "kubeconfig");
  const cleaned = [];
  for (const file of new Set([...files, stateKubeconfig])) {
    // Skip unrelated kubeconfigs without parsing them, so that a damaged file cannot block the deletion.
    if (!readRegularFile(file).includes("mockube")) continue;
    const { contexts } = await cleanKubeconfig(file, folder);
    if (contexts.length > 0 && file !== stateKubeconfig) cleaned.push({ file, contexts });
  }
  if (hasOnlyOurEntries(readRegularFile(stateKubeconfig))) removeFileSync(stateKubeconfig);
  return cleaned;
}

/** Removes the cluster's files, apart from the store, the kubeconfig and the names in `except`. */
async function removeFiles(folder: string, store: Store | undefined, except: readonly string[] = []): Promise<void> {
  await removeStagingFolders(folder);
  const rules = clusterEntryPredicates(folder, store);
  for (const name of await readdir(folder)) {
    if (!isClusterFile(name) || isStoreFile(name) || name === "kubeconfig" || except.includes(name)) continue;
    const entry = path.join(folder, name);
    // A folder with a rule may also hold the user's files, so only the entries that match the rule are removed.
    const isOurs = rules.get(name);
    if (isOurs) await removeMatchingEntries(entry, isOurs);
    else await removeTree(entry);
  }
}

/** Removes the entries that `isOurs` accepts, and then the folder itself if nothing is left in it. */
async function removeMatchingEntries(folder: string, isOurs: (name: string) => boolean): Promise<void> {
  const names = await readdir(folder).catch(() => []);
  for (const name of names) {
    if (isOurs(name)) await removeTree(path.join(folder, name));
  }
  await removeIfEmpty(folder);
}

/** Removes a folder if it is empty. Skips a user's symlink, which `rmdir` would remove on Windows. */
async function removeIfEmpty(folder: string): Promise<void> {
  if (!lstatSync(folder).isSymbolicLink()) await removeEmptyFolders([folder]);
}
