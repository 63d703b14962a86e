import { readdirSync, rmdirSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { removeTreeSync } from "../../host/files/remove-tree.js";
import { KIND_AUDIT_FOLDER, KIND_MARKER_FILE } from "../../host/named-clusters.js";
import { isWorkFolder } from "../../runtimes/oci/names.js";
import { lockStore } from "../../storage/index.js";
import { DOMAIN_FILE } from "./domain-file.js";
import { LOCAL_ENVIRONMENT_FILE } from "./environment-file.js";
import { KUBECONFIG_LIST } from "./kubeconfig-list.js";
import { MAPPED_IMAGES_FILE } from "./mapped-images-file.js";
import { PENDING_SNAPSHOT_FILE } from "./pending-snapshot.js";
import { PORT_CLAIMS_FILE } from "./port-claims.js";
import { PROCESS_FILE } from "./process-file.js";
import { REAL_IMAGES_FILE } from "./real-images-file.js";
import { RESTART_COUNT_FILE } from "./restart-count.js";
import { isStagingFolder } from "./staging.js";
import { UP_OPTIONS_FILE } from "./up-options.js";

/**
 * The log file of a cluster that runs in the background. While the cluster is starting, the file's name has an extra
 * random suffix.
 */
export const LOG_FILE = "mockube.log";

/** All files and folders that a cluster makes in its state folder, apart from the store. */
const STATE_ENTRIES = [
  "clock",
  "credentials.json",
  "etcd",
  "kubeconfig",
  "kubernetes-version",
  "logs",
  "nodes",
  "pods",
  "snapshots",
  "volumes",
  DOMAIN_FILE,
  KIND_AUDIT_FOLDER,
  KIND_MARKER_FILE,
  KUBECONFIG_LIST,
  LOCAL_ENVIRONMENT_FILE,
  MAPPED_IMAGES_FILE,
  PENDING_SNAPSHOT_FILE,
  PORT_CLAIMS_FILE,
  PROCESS_FILE,
  REAL_IMAGES_FILE,
  RESTART_COUNT_FILE,
  UP_OPTIONS_FILE,
];
const STORE_FILES = ["store.db", "store.db-wal", "store.db-shm", "store.db-journal", "store.db-reserve"];

/**
 * Whether a file belongs to the store, including a write-ahead log that was moved aside
 * (storage/sqlite/inspect-wal.ts).
 */
export const isStoreFile = (name: string): boolean =>
  STORE_FILES.includes(name) || /^store\.db-wal-old(-\d+)?$/.test(name);
const isLogFile = (name: string): boolean => name.replace(/\.[0-9a-f]{12}$/, "") === LOG_FILE;

/** Whether a cluster makes a file or folder with this name in its state folder. */
export const isClusterFile = (name: string): boolean =>
  STATE_ENTRIES.includes(name) || isStoreFile(name) || isLogFile(name) || isStagingFolder(name) || isWorkFolder(name);

/**
 * Call this before creating a cluster in a folder. Returns a function that cleans up after a failed start, by removing
 * the new files and the previously empty store.
 */
export function prepareStateCleanup(folder: string): () => void {
  const entriesBeforeStart = tryReadDir(folder);
  return () => {
    const release = unlessThrows(() => lockStore(path.join(folder, "store.db")));
    // If another cluster has started in the folder and holds the lock, leave its files alone.
    if (!release) return;
    try {
      for (const name of STATE_ENTRIES.filter((entry) => !entriesBeforeStart?.includes(entry)))
        removeTreeSync(path.join(folder, name));
      removeStoreFiles(folder, STORE_FILES);
    } finally {
      release();
    }

    // Remove the folder itself only if it did not exist before the start.
    if (entriesBeforeStart) return;
    // This fails if another process has put a file there.
    unlessThrows(() => rmdirSync(folder));
  };
}

/**
 * Removes the store's files. The caller must hold the store's lock. Removing `store.db` ends the lock, so it is removed
 * last.
 */
export function removeStoreFiles(folder: string, names: readonly string[]): void {
  // `store.db` is a prefix of the other names, so it comes last in descending order.
  for (const name of names.filter(isStoreFile).sort().reverse()) removeTreeSync(path.join(folder, name));
}

/** Lists a folder, or returns undefined if it does not exist. */
const tryReadDir = (folder: string): readonly string[] | undefined => unlessThrows(() => readdirSync(folder));
