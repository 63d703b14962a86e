/**
 * Replaces the files of pods together with a commit of the store, so that an error or a crash leaves either both old or
 * both new.
 *
 * 1. The new files are copied to `.restore-ID/new`. Nothing has changed yet.
 * 2. The cluster's entries in the pod data folders, such as `volumes`, are moved to `.restore-ID/old`. The new ones are
 *    listed in `.restore-ID/added.json`, and moved into place. Entries that are not the cluster's stay where they are.
 * 3. The objects are committed together with the key `/mockube/restores/ID`. This is the commit point.
 * 4. `.restore-ID` is removed, and then the key.
 *
 * After a crash, a staging folder is rolled back if its key is missing, and is simply deleted if the key
 * exists. Everything that needs space or permissions happens before the commit. With `fsync`, each step is on the
 * disk before the next begins.
 *
 * A rename cannot cross mounts, so a folder such as `volumes` on another mount gets a `.restore-ID` of its own.
 */

import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, unlinkSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { ActivityTracker } from "../../client/component/types.js";
import { type CopyTree, copyTreeInSteps } from "../../host/files/copy-tree.js";
import { removeTree, removeTreeSync } from "../../host/files/remove-tree.js";
import { renameWithRetries } from "../../host/files/rename.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { runInSlices } from "../../host/files/steps.js";
import type { Store } from "../../storage/index.js";
import { clusterEntryPredicates } from "./entries.js";
import { flushCopy, flushEntry, flushParents } from "./flush.js";
import { moveTree } from "./move-tree.js";
import { copyPodData, POD_DATA_FOLDERS } from "./pod-data.js";
import { assertFolderOwned } from "./store.js";

const FOLDER_PREFIX = ".restore-";
const KEY_PREFIX = "/mockube/restores/";
const ADDED_LIST_FILE = "added.json";

const stagingFolder = (folder: string, id: string): string => path.join(folder, FOLDER_PREFIX + id);
export const isStagingFolder = (name: string): boolean => name.startsWith(FOLDER_PREFIX);
const listNames = (folder: string): string[] => (existsSync(folder) ? readdirSync(folder) : []);
const stagingIds = (folder: string): string[] =>
  listNames(folder)
    .filter(isStagingFolder)
    .map((name) => name.slice(FOLDER_PREFIX.length));

export interface StagedFiles {
  /** The key that must be committed with the objects. */
  readonly commitKey: string;
  /** Puts the new files in place of the current ones. */
  swap(): void;
}

/** The files and objects of a cluster or a snapshot. */
interface FilesAndStore {
  readonly folder: string;
  readonly store: Store;
}

/** A direct child of a pod data folder, such as `["volumes", "pvc-123"]`. */
type PodDataEntry = readonly [dataFolder: string, name: string];
/** Returns the path of a pod data folder, such as `volumes`. */
type Location = (dataFolder: string) => string;

const liveLocation =
  (folder: string): Location =>
  (dataFolder) =>
    path.join(folder, dataFolder);

/**
 * Returns where a restore stages the old or the new files. A pod data folder on another mount has its own staging
 * folder.
 */
const stagingLocation =
  (folder: string, id: string, side: "old" | "new"): Location =>
  (dataFolder) => {
    const innerStaging = stagingFolder(path.join(folder, dataFolder), id);
    return path.join(existsSync(innerStaging) ? innerStaging : stagingFolder(folder, id), side, dataFolder);
  };

const listEntries = (location: Location): PodDataEntry[] =>
  POD_DATA_FOLDERS.flatMap((dataFolder) => listNames(location(dataFolder)).map((name) => [dataFolder, name] as const));

function move([dataFolder, name]: PodDataEntry, from: Location, to: Location): void {
  const source = path.join(from(dataFolder), name);
  mkdirSync(to(dataFolder), { recursive: true });
  try {
    moveTree(source, path.join(to(dataFolder), name));
  } catch (error) {
    // Ignore a missing source, because another thread may be removing a deleted pod's files.
    if (lstatSync(source, { throwIfNoEntry: false })) throw error;
  }
}

/**
 * Creates the staging folders. One is created inside each pod data folder, and then moved into the main staging folder.
 * If the move fails with EXDEV, the folder is on another mount, and keeps its own. Comparing device numbers instead
 * would miss bind mounts.
 */
function createStaging(folder: string, id: string): void {
  const mainStaging = stagingFolder(folder, id);
  mkdirSync(mainStaging, { recursive: true, mode: 0o700 });
  for (const dataFolder of POD_DATA_FOLDERS.filter((name) => existsSync(path.join(folder, name)))) {
    const innerStaging = stagingFolder(path.join(folder, dataFolder), id);
    mkdirSync(innerStaging);
    try {
      renameWithRetries(innerStaging, path.join(mainStaging, dataFolder));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EXDEV") throw error;
    }
  }
}

/** Flushes the folders between which a restore moves entries. */
function flushMoves({ folder, store }: FilesAndStore, id: string): void {
  if (!store.fsync) return;
  const locations = [stagingLocation(folder, id, "old"), stagingLocation(folder, id, "new"), liveLocation(folder)];
  for (const parent of locations.flatMap((location) => POD_DATA_FOLDERS.map(location))) {
    flushEntry(parent);
    flushParents(folder, parent);
  }
  flushEntry(stagingFolder(folder, id));
}

/** Returns undefined if a power failure has damaged the list. */
function readAddedList(file: string): PodDataEntry[] | undefined {
  const text = readFileSync(file, "utf8");
  return unlessThrows(() => JSON.parse(text));
}

/** Returns the path for a restore's precopy. After a crash, it is removed like a staging folder that has changed nothing. */
export function reserveScratch({ folder, store }: FilesAndStore): string {
  assertFolderOwned(store);
  return stagingFolder(folder, randomUUID());
}

/** Copies a snapshot's files into a staging folder beside the cluster's current files. */
export function stageFiles(cluster: FilesAndStore, snapshot: FilesAndStore, copyVolumes?: CopyTree): StagedFiles {
  const id = randomUUID();
  assertFolderOwned(cluster.store);
  createStaging(cluster.folder, id);
  copyPodData(snapshot.folder, stagingLocation(cluster.folder, id, "new"), copyVolumes);
  return finishStaging(cluster, snapshot, id);
}

/**
 * Like `stageFiles`, but lets the other clusters of the process work meanwhile. It uses the store's headroom, so call
 * `makeRoomForRestore` first. `assertRunning` throws to abandon the copy.
 */
export async function stageFilesInSlices(
  cluster: FilesAndStore,
  snapshot: FilesAndStore,
  assertRunning: () => void,
): Promise<StagedFiles> {
  const id = randomUUID();
  const staged = stagingLocation(cluster.folder, id, "new");
  assertRunning();
  createStaging(cluster.folder, id);
  for (const part of POD_DATA_FOLDERS) {
    const source = path.join(snapshot.folder, part);
    const options = { hasShortSteps: true, mayUseHeadroom: true };
    if (existsSync(source)) await runInSlices(copyTreeInSteps(source, staged(part), options), assertRunning);
  }
  return finishStaging(cluster, snapshot, id);
}

function finishStaging(cluster: FilesAndStore, snapshot: FilesAndStore, id: string): StagedFiles {
  const current = liveLocation(cluster.folder);
  const staged = stagingLocation(cluster.folder, id, "new");
  const addedListFile = path.join(stagingFolder(cluster.folder, id), ADDED_LIST_FILE);
  if (cluster.store.fsync) for (const copy of POD_DATA_FOLDERS.map(staged)) flushCopy(cluster.folder, copy);
  return {
    commitKey: KEY_PREFIX + id,
    swap() {
      assertFolderOwned(cluster.store);
      const rules = [cluster, snapshot].map(({ folder, store }) => clusterEntryPredicates(folder, store));
      const belongsToCluster = ([dataFolder, name]: PodDataEntry): boolean =>
        rules.some((rule) => rule.get(dataFolder)?.(name));

      const old = stagingLocation(cluster.folder, id, "old");
      for (const entry of listEntries(current).filter(belongsToCluster)) move(entry, current, old);
      flushMoves(cluster, id);

      // Write the list atomically before moving anything in, so that a rollback knows what to remove.
      const added = listEntries(staged).filter(belongsToCluster);
      replaceFileSync(addedListFile, JSON.stringify(added), { flush: cluster.store.fsync });
      flushMoves(cluster, id);
      for (const entry of added) move(entry, staged, current);
      flushMoves(cluster, id);
    },
  };
}

/** Restores the old files of every restore that did not commit. It is safe to run again after an interruption. */
export function rollBackFiles(folder: string, store: Store): void {
  assertFolderOwned(store);
  for (const id of stagingIds(folder)) {
    const isCommitted = store.get(KEY_PREFIX + id) !== undefined;
    if (isCommitted) continue;

    const addedListFile = path.join(stagingFolder(folder, id), ADDED_LIST_FILE);
    const old = stagingLocation(folder, id, "old");
    if (existsSync(addedListFile)) {
      // All old entries had been moved away before the list was written, so whatever has their names now was added.
      const added = readAddedList(addedListFile) ?? listEntries(old);
      for (const entry of added) removeTreeSync(path.join(folder, ...entry));
      // Remove the list before moving the old files back. Otherwise a retry would delete old files that have the same
      // names as added ones.
      flushMoves({ folder, store }, id);
      unlinkSync(addedListFile);
      flushMoves({ folder, store }, id);
    }
    for (const entry of listEntries(old)) move(entry, old, liveLocation(folder));
    flushMoves({ folder, store }, id);
  }
}

/** Removes the staging folders with whatever they hold. */
export async function removeStagingFolders(folder: string): Promise<void> {
  const parents = [...POD_DATA_FOLDERS.map(liveLocation(folder)), folder];
  for (const id of stagingIds(folder)) {
    for (const parent of parents) {
      const staging = stagingFolder(parent, id);
      if (existsSync(staging)) await removeTree(staging);
    }
  }
}

/** Removes all staging folders and their keys. Call it only after `rollBackFiles` has succeeded. */
export async function removeStaging(folder: string, store: Store, activity?: ActivityTracker): Promise<void> {
  assertFolderOwned(store);
  const removal = removeStagingFolders(folder);
  await (activity?.awaitHost(removal) ?? removal);
  // A staging folder that came back without its key would be rolled back.
  if (store.fsync) flushEntry(folder);
  for (const { key } of store.list(KEY_PREFIX).entries)
    await store.write(key, () => ({ action: "delete", encode: () => ({ bytes: "" }) }));
}
