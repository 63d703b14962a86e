import { existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { type CopyTree, copyTree } from "../../host/files/copy-tree.js";
import { removeTemporaryFolder, reserveTempPath } from "../../host/temporary/index.js";

/** The folders with the volumes of pods, including the disks of nodes. */
export const VOLUME_FOLDERS = ["nodes", "pods", "volumes"];
/** The folders that pods write to. */
export const POD_DATA_FOLDERS = ["logs", ...VOLUME_FOLDERS];

/**
 * Creates the missing pod data folders, closed to other users. The state folder itself may already exist, or hold a
 * kubeconfig for another user.
 */
export function createPrivatePodData(folder: string): void {
  for (const part of POD_DATA_FOLDERS.map((name) => path.join(folder, name)))
    if (!lstatSync(part, { throwIfNoEntry: false })) mkdirSync(part, { mode: 0o700 });
}

const isEmptyFolder = (folder: string): boolean => statSync(folder).isDirectory() && readdirSync(folder).length === 0;

/**
 * Copies the pod data folders synchronously, so that no simulated program can write during the copy. `to` is the new
 * parent folder, or a function that returns each destination. Only mockube writes logs, so Node can always copy them.
 */
export function copyPodData(
  from: string,
  to: string | ((part: string) => string),
  copyVolumes: CopyTree = copyTree,
): void {
  for (const part of POD_DATA_FOLDERS) {
    const source = path.join(from, part);
    const copy = VOLUME_FOLDERS.includes(part) ? copyVolumes : copyTree;
    // Resolve the folder first, in case the user made it a symlink. A copied symlink would still point to the original
    // files.
    if (existsSync(source) && !isEmptyFolder(source))
      copy(realpathSync(source), typeof to === "string" ? path.join(to, part) : to(part));
  }
}

/** Copies the files of a cluster's pods into a temporary folder. If there are none, no folder is created. */
export function copyPodDataToTemp(folder: string, copyVolumes?: CopyTree, copy = reserveTempPath()): string {
  try {
    copyPodData(folder, copy, copyVolumes);
  } catch (error) {
    // Cleanup is best effort: leftovers are removed when the process exits.
    removeTemporaryFolder(copy).catch(() => {});
    throw error;
  }
  return copy;
}
