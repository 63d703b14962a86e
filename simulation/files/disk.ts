/**
 * Exposes folders in the state folder as container file systems. Paths cannot escape: each component is checked with
 * lstat, and symlinks are resolved within the container. All calls are synchronous, so no program can swap in a symlink
 * between check and use. Only a hard link that a user creates on the host goes undetected. Real programs that share a
 * disk must neither create nor move symlinks; see labs/sandbox/seccomp.ts.
 */
import { lutimesSync, mkdirSync, renameSync, rmdirSync, type Stats, unlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { SystemError, tryCall } from "../errors.js";
import { type Anchor, Anchors } from "./anchors.js";
import type { DiskBudget } from "./disk-budget.js";
import { DiskFile, DiskFolder, type DiskOperations, type DiskPath, type RecordedOwner } from "./disk-nodes.js";
import { DiskSpace, measureSize, type SizeLimit, startMeasurement, UNTRACKED_SPACE } from "./disk-space.js";
import { removeHostFile, scratchPathIn } from "./host.js";
import { callHost, lstatIfExists } from "./host-calls.js";
import type { HostEntry, HostFileNames } from "./host-names.js";
import { journalFile } from "./journal-file.js";
import type {
  ContainerVolume,
  FileNode,
  FileOwner,
  FileTreeNode,
  FolderNode,
  Stat,
  VolumeDiskLocation,
} from "./node.js";
import { OpenFiles } from "./open-files.js";
import { type Ownership, OwnershipJournal } from "./owners.js";
import type { VolumeOwners } from "./volume-owners.js";

/** What a disk needs from its cluster. */
interface DiskEnvironment {
  /** Returns the cluster's time. */
  now(): number;
  readonly hasSimulatedClock: boolean;
  /** Throws EIO if the cluster no longer owns its state folder. */
  assertAvailable(): void;
  hasDiskRoom(path: string, bytes: number): boolean;
  readonly budget: DiskBudget | undefined;
  readonly flushFile: (path: string) => void;
  readonly volumeOwners: VolumeOwners;
}

/**
 * A host folder that acts as one disk. The owners and modes that containers see are recorded in a journal file beside
 * the folder.
 */
export class DiskRoot implements DiskOperations {
  readonly owners: OwnershipJournal;
  /** The modes to report for volume root folders until a program changes them, by path. */
  private readonly initialModes = new Map<string, number>();
  /** The users of local processes, by the path of the volume that they write to. */
  private readonly localOwners = new Map<string, FileOwner>();
  private readonly anchors = new Anchors<DiskSpace>();
  /** The tokens of named pipes, by inode. */
  private readonly pipes = new Map<number, object>();
  readonly openFiles = new OpenFiles();
  readonly mounts: VolumeDiskLocation["mounts"] = new Map();
  onFirstFile: (() => void) | undefined;

  constructor(
    readonly folder: string,
    /** Distinguishes this folder from a recreated one with the same name. */
    readonly identity: Pick<Stats, "ino" | "birthtimeMs">,
    /** The file beside the folder that records owners and modes. */
    private readonly journalPath: string,
    private readonly environment: DiskEnvironment,
    readonly names: HostFileNames,
  ) {
    this.owners = new OwnershipJournal(journalFile(journalPath, () => this.assertRoom(0), environment.flushFile));
  }

  /** Throws ENOSPC unless the host's disk has room for `bytes` of file content, or for metadata if it is 0. */
  assertRoom(bytes: number): void {
    if (!this.environment.hasDiskRoom(this.folder, bytes)) throw new SystemError("ENOSPC");
  }

  get budget(): DiskBudget | undefined {
    return this.environment.budget;
  }

  /** A folder's entries include their owners, which are in the journal. */
  flush({ hostPath }: DiskPath, kind: Stat["kind"]): void {
    for (const path of kind === "directory" ? [this.journalPath, hostPath] : [hostPath])
      callHost(() => this.environment.flushFile(path));
  }

  /** Whether the disk has no ownership journal yet. */
  get isNew(): boolean {
    return lstatIfExists(this.journalPath) === undefined;
  }

  /** Exposes a folder or file as a volume. Pass `size` to override the default capacity. */
  createVolume(path: string, deviceInfo: Pick<ContainerVolume, "device" | "type">, size?: SizeLimit): ContainerVolume {
    const anchor = this.getOrCreateAnchor(path);
    if (size) anchor.value.limit = size;
    return new DiskVolume(this, anchor, anchor.value, deviceInfo);
  }

  /**
   * Returns the anchor for a folder, creating it if needed. An anchor is a reference that stays valid when the folder
   * is renamed. Its value tracks the folder's disk usage.
   */
  getOrCreateAnchor(path: string): Anchor<DiskSpace> {
    const anchor = this.anchors.getOrCreate(path, () => new DiskSpace(() => this.measureSize(anchor.path)));
    return anchor;
  }

  /** Looks up a file or folder. Throws ENOENT if it is missing, or if the path contains a symlink. */
  find(path: string | undefined, diskSpace: DiskSpace): DiskFile | DiskFolder {
    this.environment.assertAvailable();
    if (path === undefined) throw new SystemError("ENOENT");
    let entry: HostEntry = { hostPath: this.folder, stats: lstatIfExists(this.folder) };
    for (const name of path.split("/").filter((segment) => segment !== "")) {
      if (!entry.stats?.isDirectory()) throw new SystemError("ENOENT");
      entry = callHost(() => this.names.lookUp(entry.hostPath, name));
    }
    const { hostPath, stats } = entry;
    if (stats?.isDirectory()) return new DiskFolder(this, { path, hostPath }, diskSpace, stats);
    if (stats?.isFile() && !this.readStoredLink(path, stats))
      return new DiskFile(this, { path, hostPath }, diskSpace, stats);
    throw new SystemError("ENOENT");
  }

  private measureSize(path: string | undefined): number {
    return tryCall(() => measureSize(this.find(path, UNTRACKED_SPACE).hostPath)) ?? 0;
  }

  /** Implements `Containers.remeasure`. */
  remeasure(path: string): number | undefined {
    const measurement = startMeasurement();
    const bytes = measureSize(this.find(path, UNTRACKED_SPACE).hostPath, measurement);
    if (measurement.remainingFiles < 0) return undefined;
    const diskSpace = this.getOrCreateAnchor(path).value;
    diskSpace.correct(bytes - diskSpace.space().used);
    return bytes;
  }

  /** Sets a folder's initial mode. With simulated owners, that writes nothing to disk. */
  setInitialMode(path: string, mode: number): void {
    this.initialModes.set(path, mode);
    // The record that this leaves keeps a later mount from undoing what a real container has changed.
    if (this.environment.volumeOwners.areOnHost && !this.owners.get(path))
      this.find(path, UNTRACKED_SPACE).setMode(mode);
  }

  /** Makes the unrecorded files in a volume belong to a local process, which creates them without the journal. */
  setLocalOwner(path: string, { uid, gid }: FileOwner): void {
    this.localOwners.set(path && `${path}/`, { uid, gid });
  }

  private findLocalOwner(path: string): FileOwner | undefined {
    for (const [prefix, owner] of this.localOwners) if (path !== "" && path.startsWith(prefix)) return owner;
    return undefined;
  }

  getOwnership(path: string, stats: Stats): Ownership {
    // A file without a recorded owner belongs to the host user who runs mockube. Containers see that user as root, as
    // rootless containers do.
    const recorded = this.owners.get(path);
    const ownership = this.environment.volumeOwners.read(
      stats,
      recorded ?? { uid: 0, gid: 0, mode: this.initialModes.get(path) ?? this.defaultMode(stats) },
    );
    return recorded || ownership.uid !== 0 ? ownership : { ...ownership, ...this.findLocalOwner(path) };
  }

  /** Returns the target of a link that is stored as an empty file. A file that was filled on the host is no link. */
  readStoredLink(path: string, stats: Stats): string | undefined {
    return stats.isFile() && stats.size === 0 ? this.owners.get(path)?.linkTarget : undefined;
  }

  pipeOf({ ino }: Stats): object {
    return this.pipes.getOrInsertComputed(ino, () => ({}));
  }

  /** Returns the mode of a file that has no entry in the ownership journal. */
  private defaultMode(stats: Stats): number {
    if (!this.names.host.isWindows) return stats.mode & 0o7777;
    return stats.isFile() ? 0o644 : 0o755;
  }

  /** Records a new owner or mode. If that fails, the file keeps its old ones. */
  changeOwner(entry: DiskPath, kind: Stat["kind"], owner: RecordedOwner, mode: number): void {
    const old = lstatIfExists(entry.hostPath);
    try {
      this.recordOwner(entry, kind, owner, mode);
    } catch (error) {
      if (old) this.environment.volumeOwners.write(this.folder, entry.hostPath, kind, old);
      throw error;
    }
  }

  /** Call it for a new file, and before a real process gets access, because its writes are not seen. */
  markUsed(): void {
    this.onFirstFile?.();
    this.onFirstFile = undefined;
  }

  /** Records the owner and mode of a new file. */
  recordOwner({ path, hostPath }: DiskPath, kind: Stat["kind"], owner: RecordedOwner, mode: number): void {
    const { uid, gid, linkTarget } = owner;
    if (kind !== "directory") this.markUsed();
    this.environment.volumeOwners.write(this.folder, hostPath, kind, { uid, gid, mode });
    // A root-owned file needs no journal entry if the host stores its mode exactly. Read the mode back to check,
    // because some file systems ignore chmod.
    const mayOmitEntry = uid === 0 && gid === 0 && !this.initialModes.has(path) && !this.owners.mayHaveHardLinks(path);
    const stats = mayOmitEntry && !linkTarget && !this.findLocalOwner(path) && lstatIfExists(hostPath);
    if (stats && this.defaultMode(stats) === mode) this.owners.forget(path);
    else this.owners.set(path, { uid, gid, mode, linkTarget });
  }

  /** Removes a folder that is empty for pods. */
  removeFolder(hostPath: string): void {
    const { metadataFile } = this.names.host;
    if (metadataFile) removeHostFile(join(hostPath, metadataFile));
    rmdirSync(hostPath);
  }

  unlink(hostPath: string): void {
    // Windows may delay deleting an open file until it is closed, and would then delete a new file with the same name.
    // Move the file to a scratch name first.
    if (this.names.host.isWindows) {
      const scratchPath = scratchPathIn(dirname(this.folder));
      renameSync(hostPath, scratchPath);
      unlinkSync(scratchPath);
    } else unlinkSync(hostPath);
  }

  rename(source: string, { hostPath, stats }: HostEntry): void {
    if (!this.names.host.isWindows) {
      renameSync(source, hostPath);
      return;
    }
    // Windows cannot replace a folder or an open file.
    if (stats?.isDirectory()) rmdirSync(hostPath);
    try {
      if (stats?.isFile()) this.openFiles.replace(source, hostPath, scratchPathIn(dirname(this.folder)));
      else renameSync(source, hostPath);
    } catch (error) {
      if (stats?.isDirectory()) mkdirSync(hostPath);
      if (!["EPERM", "EBUSY"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
      throw new SystemError(
        "EBUSY",
        "Windows cannot move a folder with open files, or replace a file that a program of the host has open",
      );
    }
  }

  markRemoved(path: string, stats: Stats | undefined): void {
    if (stats) this.budget?.releaseEntry(stats);
    // Removing a folder invalidates its mounts. A single-file mount is tied to the file's name instead, so it shows the
    // new file if the file is recreated.
    if (stats?.isDirectory()) this.anchors.markRemoved(path);
    else if (stats?.nlink === 1) this.pipes.delete(stats.ino);
  }

  /** Updates the records after everything in a folder was removed on the host. */
  markEmptied(folder: DiskPath): void {
    const isInside = (path: string): boolean =>
      path !== folder.path && isWithin(`/${path}`, folder.path && `/${folder.path}`);
    this.names.clearListings();
    this.owners.forgetAll(isInside);
    for (const anchor of this.anchors.list()) {
      if (anchor.path !== undefined && isInside(anchor.path)) this.anchors.markRemoved(anchor.path);
      anchor.value.forgetUsage();
    }
    this.touch(folder);
  }

  markMoved(from: string, to: string): void {
    this.anchors.move(from, to);
  }

  /** Returns the cluster's time, or undefined if its clock is real and within a second of the host's time. */
  clusterTime(): number | undefined {
    const now = this.environment.now();
    return !this.environment.hasSimulatedClock && Math.abs(now - Date.now()) < 1000 ? undefined : now;
  }

  /** Sets a file's modification time. By default, it does so only if the cluster's time differs from the host's. */
  touch({ hostPath }: DiskPath, modified = this.clusterTime()): void {
    if (modified !== undefined) callHost(() => lutimesSync(hostPath, modified / 1000, modified / 1000));
  }
}

class DiskVolume implements ContainerVolume {
  readonly device: string;
  readonly type: string;

  constructor(
    private readonly disk: DiskRoot,
    private readonly anchor: Anchor<DiskSpace>,
    private readonly diskSpace: DiskSpace,
    deviceInfo: Pick<ContainerVolume, "device" | "type">,
  ) {
    ({ device: this.device, type: this.type } = deviceInfo);
  }

  get root(): FileNode | FolderNode {
    return this.disk.find(this.anchor.path, this.diskSpace);
  }

  get onDisk(): VolumeDiskLocation | undefined {
    const { path } = this.anchor;
    return path === undefined ? undefined : { mounts: this.disk.mounts, path: `/${path}` };
  }

  space(): { readonly size: number; readonly used: number } {
    return this.diskSpace.space();
  }

  subVolume(node: FileTreeNode): ContainerVolume {
    return new DiskVolume(this.disk, this.disk.getOrCreateAnchor((node as DiskFolder).path), this.diskSpace, this);
  }
}
