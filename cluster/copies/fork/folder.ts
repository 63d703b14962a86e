import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import { copyTree } from "../../../controllers/volume/provisioner/copy-tree.js";
import { removeTemporaryFolder, reserveTempPath } from "../../state/temporary/index.js";

/** The folders that pods write to: logs, volumes and the disks of nodes. */
export const POD_DATA_FOLDERS = ["logs", "nodes", "pods", "volumes"];

/**
 * Copies the pod data folders synchronously, so that no simulated program can write during the copy. `to` is the new
 * parent folder, or a function that returns each destination.
 */
export function copyPodData(from: string, to: string | ((part: string) => string)): void {
  for (const part of POD_DATA_FOLDERS) {
    const source = path.join(from, part);
    // Resolve the folder first, in case the user made it a symlink. A copied symlink would still point to the original
    // files.
    if (existsSync(source)) copyTree(realpathSync(source), typeof to === "string" ? path.join(to, part) : to(part));
  }
}

/** Copies the files of a cluster's pods into a temporary folder. If there are none, no folder is created. */
export function copyPodDataToTemp(folder: string): string {
  const copy = reserveTempPath();
  try {
    copyPodData(folder, copy);
  } catch (error) {
    // Cleanup is best effort: leftovers are removed when the process exits.
    removeTemporaryFolder(copy).catch(() => {});
    throw error;
  }
  return copy;
}
