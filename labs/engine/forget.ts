import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import path from "node:path";
import { isClusterFile } from "../../cluster/state/cleanup.js";
import { openStore, StorageError } from "../../storage/index.js";

const STORE = "store.db";
/** The file with all that links and kubeconfigs depend on. */
const KEPT = "credentials.json";
/** What `mockube lab start` makes next to the files of its cluster. */
const LAB_FOLDERS = ["bin", "files", "shell"];

/**
 * Empties the folder of a cluster, which then starts as new with the same token and certificate authority. Error:
 * StorageError when the cluster runs.
 */
export async function forget(folder: string, isRemoved = (_name: string): boolean => true): Promise<void> {
  const names = await readdir(folder).catch((): string[] => []);
  if (names.includes(STORE)) await mustRest(path.join(folder, STORE));
  await Promise.all(
    names
      .filter((name) => name !== KEPT && isRemoved(name))
      .map((name) => rm(path.join(folder, name), { recursive: true, force: true })),
  );
}

/** The same for a folder that the user has chosen, which may hold other files, or no lab at all. */
export async function forgetLab(folder: string): Promise<void> {
  if ([STORE, KEPT].some((name) => existsSync(path.join(folder, name))))
    await forget(folder, (name) => isClusterFile(name) || LAB_FOLDERS.includes(name));
}

/** Throws when the store is in use. A damaged store may be removed. */
async function mustRest(file: string): Promise<void> {
  try {
    await openStore({ file }).close();
  } catch (error) {
    if (error instanceof StorageError && error.code === "locked") throw error;
  }
}
