/**
 * Stores the files of volume snapshots next to the volume directories. A snapshot's folder is named `snapshot_<hash of
 * its handle>`. That is not a valid PersistentVolume name, so it cannot collide with a volume's directory.
 */
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lacksFiles } from "../../../client/disks/used-volumes.js";
import { type CopyTree, copyTree } from "../../../host/files/copy-tree.js";
import { parseJsonRecord } from "../../../host/files/json-record.js";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { renameWithRetries } from "../../../host/files/rename.js";
import { DriverError } from "../driver/errors.js";

/** How the cluster copies folders (cluster/pod-files). */
export interface VolumeCopier {
  /** Calls `copy` when no real process can write to `source`. It must finish its work synchronously. */
  whenCopyable<T>(source: string, copy: (copyTree: CopyTree) => T): Promise<T>;
  /** Makes a folder with its contents survive a power failure. */
  flush?(folder: string): Promise<void>;
}

/** Simulated programs run in this process, so they cannot write during a synchronous copy. */
export const copyAtOnce: VolumeCopier = { whenCopyable: async (_, copy) => copy(copyTree) };

/** A folder, and the record of its files' owners (simulation/files/disks.ts). */
interface FolderWithOwners {
  readonly files: string;
  readonly owners: string;
}

export interface SnapshotFolders {
  /** Creates the directory of the volume `to` as a copy of the volume `from`. */
  copy(from: string, to: string): Promise<void>;
  /** Saves a volume's files as a snapshot, together with its metadata. */
  take(handle: string, volumeName: string, metadata: object): Promise<void>;
  /** The snapshot's metadata, or undefined if the snapshot does not exist. */
  find(handle: string): unknown;
  /** Creates a volume's directory and fills it with the snapshot's files. */
  restore(handle: string, volumeName: string): Promise<void>;
  remove(handle: string): void;
}

/** Copies a folder to `to`, and returns the record of its owners at the same instant. */
function copyWithOwners(copier: VolumeCopier, from: FolderWithOwners, to: string): Promise<Buffer | undefined> {
  // A disk that no pod has used may have no folder yet.
  const hasFolder = existsSync(from.files);
  return copier.whenCopyable(from.files, (copy) => {
    if (hasFolder && !existsSync(from.files)) throw new Error("the source was deleted during the copy");
    if (hasFolder) copy(from.files, to);
    else mkdirSync(to, { recursive: true });
    return existsSync(from.owners) ? readFileSync(from.owners) : undefined;
  });
}

/** A message that differed at each attempt would change the status, which would cause the next attempt at once. */
function toDriverError({ code, message }: NodeJS.ErrnoException, staging: string, target: string): DriverError {
  if (code === "ENOSPC" || code === "EDQUOT")
    return new DriverError("ResourceExhausted", "the copy failed: no space left on device");
  return new DriverError("Internal", message.replaceAll(staging, target));
}

/** Creates the snapshot storage under `root`. `path` maps a volume name to its directory there. */
export function createSnapshotFolders(
  root: string,
  path: (volumeName: string) => string,
  copier: VolumeCopier = copyAtOnce,
): SnapshotFolders {
  const volumeFolder = (name: string): FolderWithOwners => ({
    files: path(name),
    owners: join(root, `.${name}.owners`),
  });
  const folderName = (handle: string): string =>
    `snapshot_${createHash("sha256").update(handle).digest("hex").slice(0, 32)}`;
  const snapshotContents = (folder: string): FolderWithOwners => ({
    files: join(folder, "files"),
    owners: join(folder, "owners"),
  });
  const metadataFile = (folder: string): string => join(folder, "about.json");
  /** Exists if the volume had files. A copy of the state folder may have been unable to read them. */
  const filledMark = (folder: string): string => join(folder, "filled");

  /**
   * Fills a staging folder, then renames it to `name`. `fill` returns the owners of a new volume. A failure leaves nothing
   * behind. If a crash leaves a staging folder, the cluster's next start removes it in the background
   * (kubelet/folders/index.ts), so each attempt needs a new name.
   */
  async function createAtomically(name: string, fill: (folder: string) => Promise<Buffer | undefined>): Promise<void> {
    const staging = join(root, `.${randomUUID()}.gone`);
    const target = join(root, name);
    const ownersFile = join(root, `.${name}.owners`);
    try {
      for (const old of [target, ownersFile]) removeTreeSync(old);
      mkdirSync(root, { recursive: true });
      const owners = await fill(staging);
      // After a power failure, the final name must not lead to an incomplete copy.
      await copier.flush?.(staging);
      if (owners) writeFileSync(ownersFile, owners, { flush: copier.flush !== undefined });
      renameWithRetries(staging, target);
      await copier.flush?.(target);
    } catch (error) {
      for (const rest of [target, ownersFile, staging]) removeTreeSync(rest);
      throw toDriverError(error as Error, staging, target);
    }
  }
  const fillVolume = (from: FolderWithOwners, to: string): Promise<void> =>
    createAtomically(to, (files) => copyWithOwners(copier, from, files));

  return {
    copy: (from, to) => fillVolume(volumeFolder(from), to),
    take: (handle, volumeName, metadata) =>
      createAtomically(folderName(handle), async (folder) => {
        const contents = snapshotContents(folder);
        const owners = await copyWithOwners(copier, volumeFolder(volumeName), contents.files);
        if (owners) writeFileSync(contents.owners, owners);
        if (!lacksFiles(contents.files)) writeFileSync(filledMark(folder), "");
        writeFileSync(metadataFile(folder), JSON.stringify(metadata));
        return undefined;
      }),
    find(handle) {
      const file = metadataFile(join(root, folderName(handle)));
      if (!existsSync(file)) return undefined;
      const metadata = parseJsonRecord(readFileSync(file, "utf8"));
      if (!metadata) throw new Error(`${file} is damaged`);
      return metadata;
    },
    async restore(handle, volumeName) {
      const folder = join(root, folderName(handle));
      const contents = snapshotContents(folder);
      if (existsSync(filledMark(folder)) && lacksFiles(contents.files))
        throw new DriverError("Internal", `the snapshot in ${folder} had files when it was taken, but has none now`);
      await fillVolume(contents, volumeName);
    },
    remove: (handle) => removeTreeSync(join(root, folderName(handle))),
  };
}
