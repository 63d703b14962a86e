/**
 * Tells a missing volume from one that never held a file. `volumes/` may be another disk, so the record is outside it, in
 * `nodes/.used-volumes`, where forks, snapshots and restores copy it with the volumes. It has the layout of `volumes/`: an
 * empty file for each folder, and the records in `.disks` that lead to it (see disk-folders.ts).
 *
 * A clean stop also marks each volume that has files, with `.NAME.filled`. No container can have removed those files before
 * the next start, so a marked volume without any has lost them, as in a copy that could not read them.
 *
 * `root` is always the `volumes` folder.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { removeFilesCommand } from "../explanations/commands.js";

export const USED_VOLUMES = ".used-volumes";
export const usedVolumesFolder = (root: string): string => join(dirname(root), "nodes", USED_VOLUMES);

const folderRecord = (name: string): string => join(".disks", "by-folder", name);

export const wasVolumeUsed = (root: string, name: string): boolean => existsSync(join(usedVolumesFolder(root), name));

const filledMark = (root: string, name: string): string => join(usedVolumesFolder(root), `.${name}.filled`);

/**
 * Whether a folder is certain to hold no regular file at any depth. Links and sockets do not count, because they can be
 * copied without permission to read them.
 */
export function lacksFiles(folder: string): boolean {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return (
      !entries.some((entry) => entry.isFile()) &&
      entries.every((entry) => !entry.isDirectory() || lacksFiles(join(folder, entry.name)))
    );
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}

export interface MissingVolume {
  /** The path of the volume's folder. */
  readonly folder: string;
  /** Set if the volume has lost its files since a clean stop. Removing this file accepts the empty volume. */
  readonly mark?: string;
}

/** Whatever uses a volume asks this first. So this also removes a mark that has done its job, which needs no space. */
export function findMissingVolume(root: string, name: string): MissingVolume | undefined {
  if (!wasVolumeUsed(root, name)) return undefined;
  const folder = join(root, name);
  // If the folder's record is there, so is the disk, and the user may have reclaimed a static or retained volume by hand.
  const isFolderMissing = !existsSync(folder) && !existsSync(join(root, folderRecord(name)));
  const mark = filledMark(root, name);
  if (existsSync(mark)) {
    if (!isFolderMissing && lacksFiles(folder)) return { folder, mark };
    removeRecord(mark);
  }
  return isFolderMissing ? { folder } : undefined;
}

export const isVolumeMissing = (root: string, name: string): boolean => findMissingVolume(root, name) !== undefined;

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

/** Call it only after the containers have stopped. */
export function markIfFilled(root: string, name: string): void {
  try {
    if (!lacksFiles(join(root, name))) writeFileSync(filledMark(root, name), "");
  } catch {
    // A cluster must stop on a full disk too.
  }
}

function removeRecord(file: string): void {
  // If this fails, the volume only stays protected.
  unlessThrows(() => removeFileSync(file));
}

export function forgetVolumeUse(root: string, name: string): void {
  removeRecord(filledMark(root, name));
  removeRecord(join(usedVolumesFolder(root), name));
}

export const describeMissingVolume = ({ folder, mark }: MissingVolume): string =>
  mark
    ? `the folder ${folder} had files when the cluster was stopped, but has none now`
    : `the folder ${folder} has been used, but is missing`;

export const MISSING_VOLUME_ADVICE =
  "Mount the disk or put the files back. To continue without a volume's data, create its folder";

export const adviseOnLostFiles = (marks: readonly string[]): string =>
  `Put the files back. If the state folder is a copy with real images, make it again with \`podman unshare cp -a\`. To continue without the data, run ${removeFilesCommand(marks)}`;
