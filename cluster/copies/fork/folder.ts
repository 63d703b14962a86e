import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { copyTree } from "../../../controllers/volume/provisioner/copy-tree.js";
import { removeFolder, reserveTempPath } from "../../state/temporary/index.js";

/** The folders that pods write to: logs, volumes and the disks of nodes. */
export const POD_DATA_FOLDERS = ["logs", "nodes", "pods", "volumes"];

/**
 * Copies the folders in one turn of the event loop. The simulated programs run in this process, so they write nothing
 * meanwhile.
 */
export function copyPodData(from: string, to: string): void {
  const there = existsSync(from) ? readdirSync(from) : [];
  for (const part of POD_DATA_FOLDERS) if (there.includes(part)) copyTree(path.join(from, part), path.join(to, part));
}

/** Copies the files of a cluster's pods into a temporary folder. If there are none, no folder is made. */
export function copyPodDataToTemp(folder: string): string {
  const copy = reserveTempPath();
  try {
    copyPodData(folder, copy);
  } catch (error) {
    // what cannot be removed now is removed when the process ends
    removeFolder(copy).catch(() => {});
    throw error;
  }
  return copy;
}
