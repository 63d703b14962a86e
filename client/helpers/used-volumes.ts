/**
 * Tells a missing volume from one that never held a file. `volumes/` may be another disk, so the record is outside it, in
 * `nodes/.used-volumes`, where forks, snapshots and restores copy it with the volumes. It has the layout of `volumes/`: an
 * empty file for each folder, and the records in `.disks` that lead to it (see disk-folders.ts).
 *
 * `root` is always the `volumes` folder.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { removeFileSync } from "./remove-tree.js";
import { replaceFileSync } from "./replace-file.js";

export const USED_VOLUMES = ".used-volumes";
export const usedVolumesFolder = (root: string): string => join(dirname(root), "nodes", USED_VOLUMES);

const folderRecord = (name: string): string => join(".disks", "by-folder", name);

export const wasVolumeUsed = (root: string, name: string): boolean => existsSync(join(usedVolumesFolder(root), name));

/** If the folder's record is there, so is the disk, and the user has reclaimed a static or retained volume by hand. */
export const isVolumeMissing = (root: string, name: string): boolean =>
  wasVolumeUsed(root, name) && !existsSync(join(root, name)) && !existsSync(join(root, folderRecord(name)));

/** Returns the record's text, or undefined if there is no such record. */
function copyRecord(root: string, record: string): string | undefined {
  if (!existsSync(join(root, record))) return undefined;
  const text = readFileSync(join(root, record), "utf8");
  const copy = join(usedVolumesFolder(root), record);
  mkdirSync(dirname(copy), { recursive: true });
  replaceFileSync(copy, text);
  return text;
}

export function recordVolumeUse(root: string, name: string): void {
  if (wasVolumeUsed(root, name)) return;
  try {
    mkdirSync(usedVolumesFolder(root), { recursive: true });
    const hash = copyRecord(root, folderRecord(name));
    if (hash && /^[0-9a-f]+$/.test(hash)) copyRecord(root, join(".disks", "by-key", hash));
    writeFileSync(join(usedVolumesFolder(root), name), "");
  } catch {
    // A pod must start on a full disk too. The cluster tries again when it stops or starts.
  }
}

export function forgetVolumeUse(root: string, name: string): void {
  try {
    removeFileSync(join(usedVolumesFolder(root), name));
  } catch {
    // The volume only stays protected.
  }
}

export const describeMissingFolder = (folder: string): string => `the folder ${folder} has been used, but is missing`;

export const MISSING_VOLUME_ADVICE =
  "Mount the disk or put the files back. To continue without a volume's data, create its folder";
