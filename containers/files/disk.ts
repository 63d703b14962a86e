/**
 * Exposes folders in the state folder as container file systems. Paths cannot escape: each component is checked with
 * lstat, and symlinks are resolved within the container. All calls are synchronous, so no program can swap in a symlink
 * between check and use. Only a hard link that a user creates on the host goes undetected.
 */
import {
  appendFileSync,
  chmodSync,
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  futimesSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  readSync,
  renameSync,
  rmdirSync,
  type Stats,
  symlinkSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname, sep } from "node:path";
import { SystemError } from "../errors.js";
import { type Anchor, Anchors } from "./anchors.js";
import { DiskSpace, measureSize, type SizeLimit, UNTRACKED_SPACE } from "./disk-space.js";
import type { Stat } from "./files.js";
import { scratchPathIn, withExactInode } from "./host.js";
import { callHost, lstatIfExists } from "./host-calls.js";
import { fitsHostNameLimit, type HostEntry, type HostFileNames } from "./host-names.js";
import type {
  ContainerVolume,
  FileNode,
  FileOwner,
  FileTreeNode,
  FolderNode,
  LinkNode,
  OpenNode,
  VolumeDiskLocation,
} from "./node.js";
import { type Ownership, OwnershipJournal } from "./owners.js";
import { isLinuxName } from "./stored-name.js";

/** O_NONBLOCK keeps `open` from blocking if someone has replaced the file with a named pipe. */
const { O_RDONLY, O_RDWR, O_WRONLY, O_CREAT, O_EXCL, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants;
/** Limits folder depth, because each path component is checked synchronously. */
const MAX_DEPTH = 256;

/**
 * Converts a container's file mode to the mode set on the host. The host file is always readable and writable by
 * mockube, but never writable by others and never setuid.
 */
const hostMode = (mode: number, isFolder: boolean): number => (mode & 0o755) | (isFolder ? 0o700 : 0o600);

interface DiskPath {
  /** The path on the disk as pods see it, with slashes. */
  readonly path: string;
  /** The absolute path on the host, whose names may be escaped. */
  readonly hostPath: string;
}

/** What a disk needs from its cluster. */
interface DiskEnvironment {
  /** Returns the cluster's time. */
  now(): number;
  /** Throws EIO if the cluster no longer owns its state folder. */
  assertAvailable(): void;
}

/**
 * A host folder that acts as one disk. The owners and modes that containers see are recorded in a journal file beside
 * the folder.
 */
export class DiskRoot {
  readonly owners: OwnershipJournal;
  /** The modes to report for volume root folders until a program changes them, by path. */
  private readonly initialModes = new Map<string, number>();
  private readonly anchors = new Anchors<DiskSpace>();
  readonly mounts: VolumeDiskLocation["mounts"] = new Map();

  constructor(
    readonly folder: string,
    /** Distinguishes this folder from a recreated one with the same name. */
    readonly identity: Pick<Stats, "ino" | "birthtimeMs">,
    /** The file beside the folder that records owners and modes. */
    private readonly journalPath: string,
    private readonly environment: DiskEnvironment,
    readonly names: HostFileNames,
  ) {
    this.owners = new OwnershipJournal({
      read: () => (lstatIfExists(journalPath)?.isFile() ? callHost(() => readFileSync(journalPath, "utf8")) : ""),
      append: (text) => callHost(() => appendFileSync(journalPath, text, { mode: 0o600 })),
      replace: (text) =>
        callHost(() => {
          writeFileSync(`${journalPath}.new`, text, { mode: 0o600 });
          renameSync(`${journalPath}.new`, journalPath);
        }),
    });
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
    if (stats?.isFile()) return new DiskFile(this, { path, hostPath }, diskSpace, stats);
    throw new SystemError("ENOENT");
  }

  private measureSize(path: string | undefined): number {
    try {
      return measureSize(this.find(path, UNTRACKED_SPACE).hostPath);
    } catch (error) {
      if (error instanceof SystemError) return 0;
      throw error;
    }
  }

  /** Sets a folder's initial mode, without writing to disk. */
  setInitialMode(path: string, mode: number): void {
    this.initialModes.set(path, mode);
  }

  getOwnership(path: string, stats: Stats): Ownership {
    // A file without a recorded owner belongs to the host user who runs mockube. Containers see that user as root, as
    // rootless containers do.
    return this.owners.get(path) ?? { uid: 0, gid: 0, mode: this.initialModes.get(path) ?? this.defaultMode(stats) };
  }

  /** Returns the mode of a file that has no entry in the ownership journal. */
  private defaultMode(stats: Stats): number {
    if (!this.names.host.isWindows) return stats.mode & 0o7777;
    return stats.isFile() ? 0o644 : 0o755;
  }

  /** Records a new owner or mode. */
  recordOwner({ path, hostPath }: DiskPath, kind: Stat["kind"], { uid, gid }: FileOwner, mode: number): void {
    if (kind !== "link") callHost(() => chmodSync(hostPath, hostMode(mode, kind === "directory")));
    // A root-owned file needs no journal entry if the host stores its mode exactly. Read the mode back to check,
    // because some file systems ignore chmod.
    const mayOmitEntry = uid === 0 && gid === 0 && !this.initialModes.has(path) && !this.owners.mayHaveHardLinks(path);
    const stats = mayOmitEntry && lstatIfExists(hostPath);
    if (stats && this.defaultMode(stats) === mode) this.owners.forget(path);
    else this.owners.set(path, { uid, gid, mode });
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

  markRemoved(path: string, stats: Stats | undefined): void {
    this.owners.forget(path);
    // Removing a folder invalidates its mounts. A single-file mount is tied to the file's name instead, so it shows the
    // new file if the file is recreated.
    if (stats?.isDirectory()) this.anchors.markRemoved(path);
  }

  markMoved(from: string, to: string): void {
    this.owners.move(from, to);
    this.anchors.move(from, to);
  }

  /** Returns the cluster's time, or undefined if it is within a second of the host's time. */
  clusterTime(): number | undefined {
    const now = this.environment.now();
    return Math.abs(now - Date.now()) < 1000 ? undefined : now;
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

abstract class DiskNode {
  abstract readonly kind: Stat["kind"];
  readonly path: string;
  readonly hostPath: string;

  constructor(
    readonly disk: DiskRoot,
    entry: DiskPath,
    protected readonly diskSpace: DiskSpace,
    /** The lstat result from the lookup, reused for the first `stat`. */
    private cachedStats?: Stats,
  ) {
    ({ path: this.path, hostPath: this.hostPath } = entry);
  }

  stat(): Stat {
    const stats = this.cachedStats ?? lstatIfExists(this.hostPath);
    this.cachedStats = undefined;
    if (!stats) throw new SystemError("ENOENT");
    return this.toContainerStat(stats);
  }

  setMode(mode: number): void {
    if (this.kind !== "link") this.disk.recordOwner(this, this.kind, this.stat(), mode);
  }

  setOwner(uid: number, gid: number): void {
    this.disk.recordOwner(this, this.kind, { uid, gid }, this.stat().mode);
  }

  setTime(modified: number): void {
    this.disk.touch(this, modified);
  }

  protected toContainerStat(stats: Stats): Stat {
    const { size, mtimeMs, ino, nlink } = stats;
    const { uid, gid, mode } = this.disk.getOwnership(this.path, stats);
    // Add 2^40 to the host's inode number, so that it cannot collide with that of an in-memory file.
    return { kind: this.kind, mode, uid, gid, size, modified: mtimeMs, inode: 2 ** 40 + ino, links: nlink };
  }
}

class DiskFile extends DiskNode implements FileNode {
  readonly kind = "file";

  open(toWrite: boolean): OpenNode {
    const fd = callHost(() => openSync(this.hostPath, (toWrite ? O_RDWR : O_RDONLY) | O_NOFOLLOW | O_NONBLOCK));
    const { disk, diskSpace } = this;
    const size = (): number => callHost(() => fstatSync(fd)).size;
    let isChanged = false;
    return {
      stat: () =>
        this.toContainerStat(callHost(() => withExactInode(fstatSync(fd), () => fstatSync(fd, { bigint: true })))),
      read(position, length) {
        const bytes = new Uint8Array(Math.max(0, Math.min(length, size() - position)));
        let read = 0;
        // Repeat partial reads until the buffer is full or a read returns 0 bytes.
        for (let chunkLength = 1; chunkLength > 0 && read < bytes.length; read += chunkLength)
          chunkLength = callHost(() => readSync(fd, bytes, read, bytes.length - read, position + read));
        return read < bytes.length ? bytes.subarray(0, read) : bytes;
      },
      write(position, bytes) {
        const fileSize = size();
        const from = position === "end" ? fileSize : position;
        diskSpace.reserve(Math.max(0, from + bytes.length - fileSize));
        isChanged = true;
        for (let written = 0; written < bytes.length; )
          written += callHost(() => writeSync(fd, bytes, written, bytes.length - written, from + written));
        return from + bytes.length;
      },
      truncate(length) {
        diskSpace.reserve(length - size());
        isChanged = true;
        callHost(() => ftruncateSync(fd, length));
      },
      close() {
        const now = isChanged ? disk.clusterTime() : undefined;
        if (now !== undefined) callHost(() => futimesSync(fd, now / 1000, now / 1000));
        callHost(() => closeSync(fd));
      },
    };
  }
}

class DiskLink extends DiskNode implements LinkNode {
  readonly kind = "link";

  get target(): string {
    return callHost(() => readlinkSync(this.hostPath)).replaceAll(sep, "/");
  }
}

class DiskFolder extends DiskNode implements FolderNode {
  readonly kind = "directory";

  child(name: string): FileTreeNode | undefined {
    const { stats, ...entry } = this.childEntry(name);
    if (stats?.isFile()) return new DiskFile(this.disk, entry, this.diskSpace, stats);
    if (stats?.isDirectory()) return new DiskFolder(this.disk, entry, this.diskSpace, stats);
    return stats?.isSymbolicLink() ? new DiskLink(this.disk, entry, this.diskSpace, stats) : undefined;
  }

  names(): readonly string[] {
    return callHost(() => this.disk.names.list(this.hostPath));
  }

  makeFile(name: string, mode: number, owner: FileOwner): FileNode {
    const entry = this.createEntry(name, "file", mode, owner, (hostPath) =>
      closeSync(openSync(hostPath, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600)),
    );
    return new DiskFile(this.disk, entry, this.diskSpace);
  }

  makeFolder(name: string, mode: number, owner: FileOwner): FolderNode {
    const entry = this.createEntry(name, "directory", mode, owner, (hostPath) => mkdirSync(hostPath, 0o700));
    return new DiskFolder(this.disk, entry, this.diskSpace);
  }

  makeLink(name: string, target: string, owner: FileOwner): void {
    // Windows would rewrite the link's target as a Windows path, even if it allowed creating the link.
    if (this.disk.names.host.isWindows) throw new SystemError("EPERM", "volumes have no symbolic links on Windows");
    this.createEntry(name, "link", 0o777, owner, (hostPath) => symlinkSync(target, hostPath));
  }

  addHardLink(name: string, file: FileNode): void {
    const from = file as DiskFile;
    const to = this.entryForCreate(name);
    callHost(() => linkSync(from.hostPath, to.hostPath));
    this.disk.names.markAdded(to.hostPath);
    const { uid, gid, mode } = file.stat();
    this.disk.owners.addHardLink(from.path, to.path, { uid, gid, mode });
    this.disk.touch(this);
  }

  removeChild(name: string): void {
    const { path, hostPath, stats } = this.childEntry(name);
    if (!stats) throw new SystemError("ENOENT");
    callHost(() => (stats.isDirectory() ? rmdirSync(hostPath) : this.disk.unlink(hostPath)));
    this.disk.names.markRemoved(hostPath);
    this.markRemoved(path, stats);
  }

  move(name: string, to: FolderNode, newName: string): void {
    const source = this.childEntry(name);
    const target = (to as DiskFolder).entryForCreate(newName);
    if (!source.stats) throw new SystemError("ENOENT");
    // renaming between hard links of the same file is a no-op
    if (source.hostPath === target.hostPath || (source.stats.nlink > 1 && source.stats.ino === target.stats?.ino))
      return;
    const { names } = this.disk;
    // The host may treat the new name as equal to that of another file, such as `A` and `a`. Refuse the rename then,
    // because it would overwrite that file.
    if (!target.stats && callHost(() => names.host.lstat(target.hostPath))) throw new SystemError("EEXIST");
    callHost(() =>
      names.host.isWindows ? renameOnWindows(source.hostPath, target) : renameSync(source.hostPath, target.hostPath),
    );
    if (source.stats.isDirectory()) names.clearListings();
    names.markRemoved(source.hostPath);
    names.markAdded(target.hostPath);
    this.markRemoved(target.path, target.stats);
    this.disk.markMoved(source.path, target.path);
    this.disk.touch(to as DiskFolder);
  }

  /** Locates a file that is about to be created. Throws ENAMETOOLONG if its path is too deep or its name too long. */
  private entryForCreate(name: string): DiskPath & HostEntry {
    const entry = this.childEntry(name);
    // Check the string's length first, to avoid splitting paths that are too short to exceed the depth limit.
    if (entry.path.length > MAX_DEPTH && entry.path.split("/").length > MAX_DEPTH)
      throw new SystemError("ENAMETOOLONG");
    if (!fitsHostNameLimit(entry)) throw new SystemError("ENAMETOOLONG", "once escaped for the host's file system");
    return entry;
  }

  private childEntry(name: string): DiskPath & HostEntry {
    if (!isLinuxName(name)) throw new SystemError("EINVAL");
    const entry = callHost(() => this.disk.names.lookUp(this.hostPath, name));
    return { path: this.path === "" ? name : `${this.path}/${name}`, ...entry };
  }

  private createEntry(
    name: string,
    kind: Stat["kind"],
    mode: number,
    owner: FileOwner,
    createOnHost: (hostPath: string) => void,
  ): DiskPath {
    const entry = this.entryForCreate(name);
    callHost(() => createOnHost(entry.hostPath));
    this.disk.names.markAdded(entry.hostPath);
    // Drop any stale ownership record, left by an earlier file at this path that was deleted directly on the host.
    this.disk.owners.forget(entry.path);
    this.disk.recordOwner(entry, kind, owner, mode);
    this.disk.touch(entry);
    this.disk.touch(this);
    return entry;
  }

  private markRemoved(path: string, stats: Stats | undefined): void {
    if (stats?.isFile() && stats.nlink === 1) this.diskSpace.reserve(-stats.size);
    this.disk.markRemoved(path, stats);
    this.disk.touch(this);
  }
}

/** Works around Windows, which cannot replace a folder or an open file, or move a folder that has open files. */
function renameOnWindows(source: string, { hostPath, stats }: HostEntry): void {
  if (stats?.isDirectory()) rmdirSync(hostPath);
  try {
    renameSync(source, hostPath);
  } catch (error) {
    if (stats?.isDirectory()) mkdirSync(hostPath);
    if (!["EPERM", "EBUSY"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    throw new SystemError("EBUSY", "Windows cannot replace an open file, or move a folder that contains one");
  }
}
