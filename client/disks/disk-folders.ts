/**
 * Maps disks to folders in `volumes/`, for the volume drivers and the kubelet. A disk is the storage behind a volume,
 * such as a CSI handle or an NFS export, and several volumes can share one (see disk-identity.ts).
 *
 * A folder is named after the first PersistentVolume that used the disk. A provisioned disk's handle derives from that
 * name, so it needs no record. Other disks get two record files in `volumes/.disks`:
 * - `by-key/<hash>` contains the folder's name.
 * - `by-folder/<name>` contains the hash of the disk's key.
 *
 * Nothing is cached, so forks, restores and restarts need only the files.
 */
import { existsSync, mkdirSync, opendirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { removeFileSync } from "../../host/files/remove-tree.js";
import type { PersistentVolume } from "../api.js";
import { type DiskIdentity, hasUserPath, identifyDisk, sha256Hex } from "./disk-identity.js";
import {
  adviseOnLostFiles,
  describeMissingVolume,
  findMissingVolume,
  MISSING_VOLUME_ADVICE,
  type MissingVolume,
  usedVolumesFolder,
} from "./used-volumes.js";

/**
 * Whether a string looks like a PersistentVolume name or `disk_<hash>`. Such a folder name cannot escape `volumes/`.
 */
export const isDiskFolderName = (name: string): boolean => /^(?:disk_)?[a-z0-9][a-z0-9.-]*$/.test(name);

export interface DiskLocation {
  /** The name of a folder in `volumes/`. It may not exist yet. */
  readonly folder: string;
  /** The relative path of an NFS export nested in another export. It may contain symlinks created by pods. */
  readonly path?: string;
}

interface DiskRecords {
  /** Finds the folder of a volume's disk. Returns undefined if no volume has used the disk yet. */
  find(volume: PersistentVolume): DiskLocation | undefined;
  /**
   * Returns the folder of a volume's disk, and assigns one if there is none yet. The volume may be nameless, if it
   * stands for a pod's inline volume.
   */
  assign(volume: PersistentVolume): DiskLocation;
  /**
   * If a folder named after the volume already holds its files, records that folder as the location of the volume's
   * disk. The files can then still be found after the volume is deleted. Such a folder may come from an older release
   * or from the user.
   */
  adopt(volume: PersistentVolume): void;
  /** Removes the records of a folder that was deleted. */
  forget(folder: string): void;
}

export interface DiskFolders extends DiskRecords {
  /** Says what is missing, if a volume's disk has been used and has lost its folder or its files. */
  findMissing(volume: PersistentVolume): MissingVolume | undefined;
  /** Throws if a folder or its files are missing, so that it is not taken for an empty one. */
  assertPresent(folder: string): void;
  /** Call this before a folder is removed on purpose. It throws if the folder is missing, because its files would stay. */
  release(folder: string): void;
}

/** Whether the path is a non-empty directory. */
export function hasFiles(folder: string): boolean {
  try {
    const entries = opendirSync(folder);
    const first = entries.readSync();
    entries.closeSync();
    return first !== null;
  } catch {
    return false;
  }
}

/** Reads a record file. An empty file, which a crash can leave, counts as missing. */
function readRecord(file: string): string | undefined {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  return isDiskFolderName(text) ? text : undefined;
}

function writeRecordIfMissing(file: string, text: string): void {
  if (readRecord(file) !== undefined) return;
  mkdirSync(dirname(file), { recursive: true });
  try {
    writeFileSync(file, text);
  } catch (error) {
    // Part of a name would count as the record of another folder.
    removeFileSync(file);
    throw error;
  }
}

const hashOf = (key: string): string => sha256Hex(key).slice(0, 32);

const folderNameOf = ({ metadata: { name = "" } }: PersistentVolume): string | undefined =>
  isDiskFolderName(name) ? name : undefined;

/** Lists the folders in `volumes/` that belong to recorded disks, plus the folder of the records. */
export function recordedDiskFolders(root: string): string[] {
  const records = join(root, ".disks", "by-folder");
  return [...(existsSync(records) ? readdirSync(records) : []), ".disks"];
}

/** Creates the disk-to-folder mapping. `root` is the `volumes` folder, which may not exist yet. */
export function createDiskFolders(root: string): DiskFolders {
  const present = createDiskRecords(root);
  const usedRoot = usedVolumesFolder(root);
  const used = createDiskRecords(usedRoot);
  const locateMissing = (volume: PersistentVolume): { location: DiskLocation; missing: MissingVolume } | undefined => {
    if (!existsSync(usedRoot)) return undefined;
    const location = present.find(volume) ?? used.find(volume);
    const missing = location && findMissingVolume(root, location.folder);
    return missing && { location, missing };
  };
  const assertPresent = (folder: string): void => {
    const missing = findMissingVolume(root, folder);
    if (!missing) return;
    const advice = missing.mark ? adviseOnLostFiles([missing.mark]) : MISSING_VOLUME_ADVICE;
    throw new Error(`${describeMissingVolume(missing)}. ${advice}`);
  };
  return {
    ...present,
    find: (volume) => present.find(volume) ?? locateMissing(volume)?.location,
    assign: (volume) => locateMissing(volume)?.location ?? present.assign(volume),
    findMissing: (volume) => locateMissing(volume)?.missing,
    assertPresent,
    release(folder) {
      assertPresent(folder);
      removeFileSync(join(usedRoot, folder));
      used.forget(folder);
    },
  };
}

function createDiskRecords(root: string): DiskRecords {
  const keyRecordPath = (hash: string): string => join(root, ".disks", "by-key", hash);
  const folderRecordPath = (folder: string): string => join(root, ".disks", "by-folder", folder);
  const recordedFolderOf = (diskKey: string): string | undefined => readRecord(keyRecordPath(hashOf(diskKey)));
  const recordDisk = ({ key }: DiskIdentity, folder: string): void => {
    writeRecordIfMissing(folderRecordPath(folder), hashOf(key));
    writeRecordIfMissing(keyRecordPath(hashOf(key)), folder);
  };

  /**
   * Whether the folder named after a volume holds its files. Earlier releases gave each volume its own folder even if
   * volumes shared a disk, and those files must stay reachable.
   */
  const ownsFolder = (volume: PersistentVolume, { key }: DiskIdentity, name: string): boolean => {
    const ownerHash = readRecord(folderRecordPath(name));
    if (ownerHash !== undefined) return ownerHash === hashOf(key);
    return !hasUserPath(volume) && hasFiles(join(root, name));
  };

  /**
   * Finds a disk's folder without using the volume's name. Tries the disk's record, then the records of enclosing NFS
   * exports, then a folder named after the volume that the disk was provisioned for.
   */
  const findByDisk = (disk: DiskIdentity): DiskLocation | undefined => {
    const recorded = recordedFolderOf(disk.key);
    if (recorded) return { folder: recorded };
    for (const { key, path } of disk.parents ?? []) {
      const folder = recordedFolderOf(key);
      if (folder) return { folder, path };
    }
    if (!disk.isProvisionedAs || !existsSync(root)) return undefined;
    const folder = readdirSync(root).find((name) => disk.isProvisionedAs?.(name));
    return folder === undefined ? undefined : { folder };
  };

  const find = (volume: PersistentVolume): DiskLocation | undefined => {
    const disk = identifyDisk(volume);
    const name = folderNameOf(volume);
    if (name === undefined) return disk ? findByDisk(disk) : undefined;
    if (!disk) return { folder: name };

    if (disk.isProvisionedAs?.(name)) {
      // A provisioned disk normally uses the folder named after its volume. But an imported volume starts without a
      // folder, so another volume on the same disk may have been assigned one first.
      if (existsSync(join(root, name))) return { folder: name };
      return { folder: recordedFolderOf(disk.key) ?? name };
    }
    return ownsFolder(volume, disk, name) ? { folder: name } : findByDisk(disk);
  };

  return {
    find,
    assign(volume) {
      const disk = identifyDisk(volume);
      const name = folderNameOf(volume);
      const location = find(volume);
      // An unshared disk, a nested NFS export and a provisioned disk can all be found again without a record.
      if (location && (!disk || location.path || disk.isProvisionedAs?.(location.folder))) return location;
      if (!disk) throw new Error("the volume has neither a name nor a disk");

      // The folder name may still belong to the retained disk of an earlier volume with this name.
      const isNameFree = name !== undefined && readRecord(folderRecordPath(name)) === undefined;
      const folder = location?.folder ?? (isNameFree ? name : `disk_${hashOf(disk.key)}`);
      recordDisk(disk, folder);
      return { folder };
    },
    adopt(volume) {
      const disk = identifyDisk(volume);
      const name = folderNameOf(volume);
      if (!disk || !name) return;
      const isRetained = volume.status?.phase === "Released" && volume.spec.persistentVolumeReclaimPolicy !== "Delete";
      const needsRecord = isRetained || !disk.isProvisionedAs?.(name);
      if (needsRecord && ownsFolder(volume, disk, name)) recordDisk(disk, name);
    },
    forget(folder) {
      const hash = readRecord(folderRecordPath(folder));
      if (hash === undefined) return;
      if (readRecord(keyRecordPath(hash)) === folder) removeFileSync(keyRecordPath(hash));
      removeFileSync(folderRecordPath(folder));
    },
  };
}

/** Whether a folder is certain to hold no file at any depth. A real container's folder may be unreadable. */
export function hasOnlyFolders(folder: string): boolean {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return (
      entries.every((entry) => entry.isDirectory()) && entries.every(({ name }) => hasOnlyFolders(join(folder, name)))
    );
  } catch {
    return false;
  }
}
