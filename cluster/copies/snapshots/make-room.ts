/**
 * Lets the cluster of a learner be reset on a full disk. A restore copies the snapshot's files before it removes the
 * current files. If both do not fit, current files are emptied first, because the restore would discard them anyway.
 */
import { chmodSync, lstatSync, readdirSync, realpathSync, type Stats, statfsSync, truncateSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { type FileSteps, runInSlices } from "../../../host/files/steps.js";
import { bareInternalError } from "../../../server/errors.js";
import { removeReserve } from "../../../storage/index.js";
import { POD_DATA_FOLDERS } from "../../state/pod-data.js";

const MIB = 1024 * 1024;
/** Room for the store's commit, and for the containers to start again. */
const SPARE_BYTES = 2 * MIB;
/** The unit of `Stats.blocks`. */
const SECTOR_BYTES = 512;

/** A file or folder, by its path without links. */
interface PodFile {
  readonly file: string;
  readonly stats: Stats;
}

/** Adds a folder's contents by inode, so that hard links count once. */
function* listTree(folder: string, found: Map<number, PodFile>): FileSteps {
  for (const name of unlessThrows(() => readdirSync(folder)) ?? []) {
    const file = path.join(folder, name);
    const stats = unlessThrows(() => lstatSync(file));
    if (stats) found.set(stats.ino, { file, stats });
    if (stats?.isDirectory()) yield* listTree(file, found);
    yield;
  }
}

async function listPodData(folder: string): Promise<PodFile[]> {
  const found = new Map<number, PodFile>();
  for (const part of POD_DATA_FOLDERS) await runInSlices(listTree(path.join(realpathSync(folder), part), found));
  return [...found.values()];
}

const diskUsageOf = (entries: readonly PodFile[]): number =>
  entries.reduce((sum, { stats }) => sum + stats.blocks * SECTOR_BYTES, 0);

/** Removing the file would free nothing while a program has it open. */
function emptyFile({ file }: PodFile): void {
  // A pod may have replaced a part of the path with a link, which must not be followed.
  if (realpathSync(file) !== file || !lstatSync(file).isFile()) return;
  chmodSync(file, 0o600);
  truncateSync(file);
}

function* emptyLargestFirst(files: readonly PodFile[], hasRoom: () => boolean): FileSteps {
  for (const entry of files.toSorted((a, b) => b.stats.blocks - a.stats.blocks)) {
    if (hasRoom()) return;
    unlessThrows(() => emptyFile(entry));
    yield;
  }
}

/**
 * Returns whether it has emptied files. Throws, and empties none, if that would not make enough room. `assertRunning`
 * throws if the cluster may no longer change its folder.
 */
export async function makeRoomForRestore(
  folder: string,
  snapshotFolder: string,
  assertRunning: () => void,
): Promise<boolean> {
  const freeBytes = (): number => {
    const { blocks, bavail, bsize } = statfsSync(folder);
    // A file system that does not count blocks reports a total of 0.
    return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize;
  };
  const needed = diskUsageOf(await listPodData(snapshotFolder)) + SPARE_BYTES;
  assertRunning();
  // The store creates its reserve again when the disk has room.
  if (freeBytes() < needed) removeReserve(path.join(folder, "store.db"));
  if (freeBytes() >= needed) return false;

  const files = (await listPodData(folder)).filter(({ stats }) => stats.isFile());
  const missing = needed - freeBytes() - diskUsageOf(files);
  if (missing > 0)
    throw bareInternalError(
      `the snapshot was not restored, and nothing has changed: no space left on the device, which needs ${Math.ceil(missing / MIB)} MiB more`,
    );
  await runInSlices(
    emptyLargestFirst(files, () => freeBytes() >= needed),
    assertRunning,
  );
  return true;
}
