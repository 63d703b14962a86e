/**
 * Keeps part of the host's disk free for the store. The data of pods, and copies of it, may not use this headroom, so
 * that objects can still be deleted after a pod has filled the disk. A kubelet keeps space free too, by evicting pods
 * (`nodefs.available`).
 */
import { type StatsFs, statfsSync } from "node:fs";

/** Room for a full write-ahead log, and for copying it into the database (storage/sqlite/wal.ts). */
const HEADROOM_BYTES = 32 * 1024 * 1024;
/** Room for the files that a starting cluster creates. */
const HEADROOM_INODES = 256;

/**
 * Whether `bytes` of file content fit on the disk of `path`. Pass 0 for metadata, such as an empty file or an owner. It
 * may use half of the headroom, so that a pod can still be started to remove files. `entries` is the number of new
 * files, if there are many. A server's final save may use half of it too, because its data would otherwise be lost.
 */
export function hasDiskRoom(path: string, bytes: number, entries = 0, isFinalSave = false): boolean {
  let stats: StatsFs;
  try {
    stats = statfsSync(path);
  } catch {
    // Leave it to the write to fail.
    return true;
  }
  // A file system that does not count blocks or inodes reports a total of 0.
  const { blocks, bavail, bsize, files, ffree } = stats;
  const spareInodes = Math.min(HEADROOM_INODES, files / 2) / (isFinalSave ? 2 : 1);
  if (files > 0 && ffree - entries < spareInodes && (bytes === 0 || entries > 0)) return false;
  const headroom = Math.min(HEADROOM_BYTES, (blocks * bsize) / 2);
  return blocks === 0 || bavail * bsize - bytes >= (bytes === 0 || isFinalSave ? headroom / 2 : headroom);
}

/** The error of a write that `hasDiskRoom` refuses, in the form of Node's own. */
export const noSpaceError = (path: string): NodeJS.ErrnoException =>
  Object.assign(new Error(`ENOSPC: no space left on device, write '${path}'`), { code: "ENOSPC", path });

/** Throws ENOSPC unless `hasDiskRoom` allows the write. */
export function assertDiskRoom(path: string, bytes: number): void {
  if (!hasDiskRoom(path, bytes)) throw noSpaceError(path);
}
