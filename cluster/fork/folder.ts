import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { copyTree } from "../../controllers/volume/provisioner/copy-tree.js";
import { removeFolder, temporaryPlace } from "../temporary/index.js";

/** The folders that pods write to: logs, volumes and the disks of nodes. */
export const PARTS = ["logs", "nodes", "pods", "volumes"];

/** Copies the folders in one turn of the event loop. The simulated programs run in this process, so they write nothing meanwhile. */
export function copyParts(from: string, to: string): void {
  const there = existsSync(from) ? readdirSync(from) : [];
  for (const part of PARTS) if (there.includes(part)) copyTree(path.join(from, part), path.join(to, part));
}

/** Copies the files of a cluster's pods into a temporary folder. If there are none, no folder is made. */
export function copyFolder(folder: string): string {
  const copy = temporaryPlace();
  try {
    copyParts(folder, copy);
  } catch (error) {
    // what cannot be removed now is removed when the process ends
    removeFolder(copy).catch(() => {});
    throw error;
  }
  return copy;
}
