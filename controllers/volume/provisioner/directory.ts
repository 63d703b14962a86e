/** The directories that back disks. A provisioned disk's directory is named after its volume. */
import { mkdirSync, utimesSync } from "node:fs";
import { join, sep } from "node:path";
import type { PersistentVolume } from "../../../client/api.js";
import { canAdvance } from "../../../client/clock/clock.js";
import type { ControllerContext } from "../../../client/controller/types.js";
import { createDiskFolders, type DiskFolders, isDiskFolderName } from "../../../client/disks/disk-folders.js";
import { removeFileSync, removeTree, removeTreeSync } from "../../../host/files/remove-tree.js";
import { moveToTrash } from "../../../host/files/trash.js";
import { createSnapshotFolders, type SnapshotFolders, type VolumeCopier } from "./snapshot-folders.js";

/** Removes the files of a volume. Throws if some may remain. */
export type VolumeScrubber = (volume: PersistentVolume) => void | Promise<void>;

export interface VolumeDirectories {
  /** The volume's directory, whether or not it exists. */
  path(volumeName: string): string;
  /** Makes the directory if it does not exist, and resolves to its path. */
  create(volumeName: string): Promise<string>;
  createLostAndFound(volumeName: string): Promise<void>;
  /** Removes the directory and its contents. Does nothing if the directory does not exist. */
  remove(volumeName: string): Promise<void>;
  /** Removes the directory of the volume's disk, even if that directory is not named after the volume. */
  removeDisk(volume: PersistentVolume): Promise<void>;
  /** Replaces the directory of the volume's disk with an empty one, so it suits only a cluster without containers. */
  readonly scrub: VolumeScrubber;
  /** Whether a path is inside the folder that holds all volume directories. */
  contains(path: string): boolean;
  readonly disks: DiskFolders;
  readonly snapshots: SnapshotFolders;
}

/**
 * Manages the volume directories under `root`, which is created on first use. Volume names must be DNS subdomains, so
 * no path can escape `root`.
 */
export function createDirectories(
  root: string,
  copier?: VolumeCopier,
  cluster?: Pick<ControllerContext, "clock" | "activity">,
): VolumeDirectories {
  const { clock, activity } = cluster ?? {};
  const path = (name: string): string => {
    if (!isDiskFolderName(name)) throw new Error(`"${name}" is no name of a volume`);
    return join(root, name);
  };
  /** Pods see the modification time, so it must come from the cluster's clock. */
  const touch = (directory: string): void => {
    if (clock && canAdvance(clock)) utimesSync(directory, clock.now() / 1000, clock.now() / 1000);
  };
  const create = async (name: string): Promise<string> => {
    const directory = path(name);
    if (mkdirSync(directory, { recursive: true })) touch(directory);
    return directory;
  };
  const remove = async (name: string): Promise<void> => {
    const trash = join(root, `.${name}.gone`);
    removeTreeSync(trash);
    moveToTrash(path(name), trash);
    const removal = removeTree(trash);
    await (activity?.awaitHost(removal) ?? removal);
    // Also remove the record of file ownership (simulation/files/disks.ts).
    removeFileSync(join(root, `.${name}.owners`));
  };
  const disks = createDiskFolders(root);
  /**
   * Returns the name of the directory of a volume's disk. Returns undefined for an NFS export nested in another export,
   * because it has no directory of its own.
   */
  const directoryOf = (volume: PersistentVolume): string | undefined => {
    const found = disks.find(volume);
    return found?.path ? undefined : found?.folder;
  };
  return {
    path,
    create,
    async createLostAndFound(name) {
      const directory = join(path(name), "lost+found");
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      touch(directory);
      touch(path(name));
    },
    remove,
    async removeDisk(volume) {
      const name = directoryOf(volume);
      if (name === undefined) return;
      disks.release(name);
      await remove(name);
      disks.forget(name);
    },
    async scrub(volume) {
      if (disks.find(volume)?.path) throw new Error("an NFS export inside another one needs simulated nodes");
      const name = directoryOf(volume);
      if (name === undefined) return;
      disks.release(name);
      await remove(name);
      await create(name);
    },
    contains: (candidate) => candidate.startsWith(root + sep),
    disks,
    snapshots: createSnapshotFolders(root, path, copier),
  };
}
