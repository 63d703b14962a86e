/**
 * Temporary folders that are removed on exit, SIGINT, SIGTERM or SIGHUP. The folders of a killed process are removed by
 * a later process.
 */
import { mkdtempSync, rmdirSync } from "node:fs";
import { lstat, readdir } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { removeTree, removeTreeSync } from "../files/remove-tree.js";
import { isOrphaned, processPrefix } from "./owner.js";
import { getProcessTempFolder, setProcessTempFolder } from "./process-folder.js";

/** Windows cannot send SIGHUP again. */
const SIGNALS: readonly NodeJS.Signals[] =
  process.platform === "win32" ? ["SIGINT", "SIGTERM"] : ["SIGINT", "SIGTERM", "SIGHUP"];
/** Marks this module's listeners, because test runners may load the file more than once. */
const LISTENER_MARK = Symbol.for("mockube.temporary");

const trackedFolders = new Set<string>();
let hasRemovedOrphans = false;

function removeAll(): void {
  for (const folder of trackedFolders) {
    try {
      removeTreeSync(folder);
    } catch {
      // Leftover folders are removed at the next start.
    }
  }
  trackedFolders.clear();
}

/**
 * Removes the folders, then sends the signal again so that it ends the process. Does nothing if the host program has
 * its own listener for the signal, because that listener decides how the process ends.
 */
const onSignal = Object.assign(
  (signal: NodeJS.Signals): void => {
    const hasOtherListener = process.listeners(signal).some((listener) => !(LISTENER_MARK in listener));
    if (hasOtherListener) return;
    removeAll();
    removeExitListeners();
    process.kill(process.pid, signal);
  },
  { [LISTENER_MARK]: true },
);

function addExitListeners(): void {
  process.on("exit", removeAll);
  // Run before other listeners. They may remove themselves when called, and `onSignal` would then not see them.
  for (const signal of SIGNALS) process.prependListener(signal, onSignal);
}

function removeExitListeners(): void {
  process.off("exit", removeAll);
  for (const signal of SIGNALS) process.off(signal, onSignal);
}

/** Creates a temporary folder. With a custom `prefix` or `parent`, it stays if the process is killed. */
export function createTemporaryFolder(prefix = processPrefix(), parent = os.tmpdir()): string {
  if (trackedFolders.size === 0) addExitListeners();
  const folder = mkdtempSync(path.join(parent, prefix));
  trackedFolders.add(folder);
  if (!hasRemovedOrphans) void removeOrphaned();
  hasRemovedOrphans = true;
  return folder;
}

/** Returns a folder that stays until the process ends, even if clusters stop. */
export function processTempFolder(): string {
  const existing = getProcessTempFolder();
  if (existing !== undefined) return existing;
  const folder = createTemporaryFolder();
  setProcessTempFolder(folder);
  return folder;
}

/**
 * The parent of all reserved paths. It is kept while other temporary folders exist, because recreating it would
 * dominate a fork's startup time.
 */
let sharedParent: string | undefined;
const reservedPaths = new Set<string>();
let lastReservedId = 0;

/** Reserves a temporary path without creating the folder. */
export function reserveTempPath(): string {
  sharedParent ??= createTemporaryFolder();
  const reservedPath = path.join(sharedParent, String(++lastReservedId));
  reservedPaths.add(reservedPath);
  return reservedPath;
}

/** Stops tracking a folder, so that it is not removed on exit. */
export function keepFolder(folder: string): void {
  if (trackedFolders.delete(folder) && trackedFolders.size === 0) removeExitListeners();
}

/**
 * Whether a path is still reserved, or another temporary folder is in use. The folder of `processTempFolder` does not
 * count.
 */
function isSharedParentNeeded(): boolean {
  if (reservedPaths.size > 0) return true;
  return [...trackedFolders].some((other) => other !== sharedParent && other !== getProcessTempFolder());
}

/** Removes a temporary folder or reserved path, and also the shared parent if it is no longer needed. */
export async function removeTemporaryFolder(folder: string): Promise<void> {
  try {
    // Try `rmdir` first: it is ten times faster, and most folders are empty or missing.
    rmdirSync(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") await removeTree(folder);
  }
  // The folder is gone, so this only stops tracking it.
  keepFolder(folder);
  reservedPaths.delete(folder);

  if (!sharedParent || isSharedParentNeeded()) return;
  const unusedParent = sharedParent;
  sharedParent = undefined;
  await removeTemporaryFolder(unusedParent);
}

/** Removes the folders of processes that were killed. */
async function removeOrphaned(): Promise<void> {
  const systemTempFolder = os.tmpdir();
  const names = await readdir(systemTempFolder).catch(() => []);
  for (const name of names.filter(isOrphaned)) {
    const folder = path.join(systemTempFolder, name);
    const stats = await lstat(folder).catch(() => undefined);
    if (!stats?.isDirectory()) continue;
    // Windows has no user IDs, but gives each user a separate temporary folder.
    const belongsToUser = !process.getuid || stats.uid === process.getuid();
    if (belongsToUser) await removeTree(folder).catch(() => {});
  }
}
