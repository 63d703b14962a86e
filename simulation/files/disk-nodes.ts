/**
 * The files, folders and symlinks of a disk. Host calls must stay synchronous and must not follow symlinks, so that
 * paths cannot escape (see `disk.ts`).
 */
import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  futimesSync,
  linkSync,
  mkdirSync,
  openSync,
  readlinkSync,
  readSync,
  rmdirSync,
  type Stats,
  symlinkSync,
  writeSync,
} from "node:fs";
import { sep } from "node:path";
import { SystemError } from "../errors.js";
import type { DiskBudget } from "./disk-budget.js";
import type { DiskSpace } from "./disk-space.js";
import { withExactInode } from "./host.js";
import { callHost, lstatIfExists } from "./host-calls.js";
import { fitsHostNameLimit, type HostEntry, type HostFileNames } from "./host-names.js";
import {
  type FileNode,
  type FileOwner,
  type FileTreeNode,
  type FolderNode,
  type LinkNode,
  type OpenNode,
  openPipeNode,
  type Stat,
} from "./node.js";
import type { OpenFiles } from "./open-files.js";
import type { Ownership, OwnershipJournal } from "./owners.js";
import { isLinuxName } from "./stored-name.js";

export type RecordedOwner = Omit<Ownership, "mode">;

/** What the nodes of one disk share. `DiskRoot` in `disk.ts` documents it. */
export interface DiskOperations {
  readonly budget: DiskBudget | undefined;
  readonly names: HostFileNames;
  readonly openFiles: OpenFiles;
  readonly owners: OwnershipJournal;
  assertRoom(bytes: number): void;
  changeOwner(entry: DiskPath, kind: Stat["kind"], owner: RecordedOwner, mode: number): void;
  clusterTime(): number | undefined;
  flush(entry: DiskPath, kind: Stat["kind"]): void;
  getOwnership(path: string, stats: Stats): Ownership;
  markMoved(from: string, to: string): void;
  markRemoved(path: string, stats: Stats | undefined): void;
  pipeOf(stats: Stats): object;
  readStoredLink(path: string, stats: Stats): string | undefined;
  recordOwner(entry: DiskPath, kind: Stat["kind"], owner: RecordedOwner, mode: number): void;
  removeFolder(hostPath: string): void;
  rename(source: string, target: HostEntry): void;
  touch(entry: DiskPath, modified?: number): void;
  unlink(hostPath: string): void;
}

/** O_NONBLOCK keeps `open` from blocking if someone has replaced the file with a named pipe. */
const { O_RDONLY, O_RDWR, O_WRONLY, O_CREAT, O_EXCL, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants;
/** Limits folder depth, because each path component is checked synchronously. */
const MAX_DEPTH = 256;
/** PATH_MAX of Linux, without the final NUL. */
const MAX_LINK_BYTES = 4095;
/** The unit of `Stats.blocks`. */
const STAT_BLOCK_BYTES = 512;
/** S_IFIFO. On the host, a named pipe is an empty regular file. Its mode in the ownership journal has this bit. */
const PIPE_BIT = 0o10000;
/** S_IFSOCK. A socket is stored like a named pipe. */
const SOCKET_BITS = 0o140000;

const typeBitsOf = ({ pipe, isSocket }: Stat): number => (pipe ? PIPE_BIT : 0) | (isSocket ? SOCKET_BITS : 0);

const createEmptyFile = (hostPath: string): void =>
  closeSync(openSync(hostPath, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600));

export interface DiskPath {
  /** The path on the disk as pods see it, with slashes. */
  readonly path: string;
  /** The absolute path on the host, whose names may be escaped. */
  readonly hostPath: string;
}

abstract class DiskNode {
  abstract readonly kind: Stat["kind"];
  readonly path: string;
  readonly hostPath: string;

  constructor(
    readonly disk: DiskOperations,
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
    if (this.kind === "link") return;
    const stat = this.stat();
    this.disk.changeOwner(this, this.kind, stat, mode | typeBitsOf(stat));
  }

  setOwner(uid: number, gid: number): void {
    const stat = this.stat();
    this.disk.changeOwner(this, this.kind, { uid, gid }, stat.mode | typeBitsOf(stat));
  }

  setTime(modified: number): void {
    this.disk.touch(this, modified);
  }

  flush(): void {
    this.disk.flush(this, this.kind);
  }

  protected toContainerStat(stats: Stats): Stat {
    const { size, mtimeMs, ino, nlink } = stats;
    const { uid, gid, mode } = this.disk.getOwnership(this.path, stats);
    // Add 2^40 to the host's inode number, so that it cannot collide with that of an in-memory file.
    const inode = 2 ** 40 + ino;
    const stat = { kind: this.kind, mode: mode & 0o7777, uid, gid, size, modified: mtimeMs, inode, links: nlink };
    // A file that was filled on the host is no longer a pipe or socket.
    if (this.kind !== "file" || size > 0) return stat;
    if ((mode & SOCKET_BITS) === SOCKET_BITS) return { ...stat, isSocket: true };
    return mode & PIPE_BIT ? { ...stat, pipe: this.disk.pipeOf(stats) } : stat;
  }
}

export class DiskFile extends DiskNode implements FileNode {
  readonly kind = "file";

  open(toWrite: boolean): OpenNode {
    const mayBePipe = toWrite && ((this.disk.owners.get(this.path)?.mode ?? 0) & PIPE_BIT) !== 0;
    if (mayBePipe && this.stat().pipe) return openPipeNode(this);
    const file = callHost(() =>
      this.disk.openFiles.open(this.hostPath, (toWrite ? O_RDWR : O_RDONLY) | O_NOFOLLOW | O_NONBLOCK),
    );
    const { disk, diskSpace } = this;
    const size = (): number => callHost(() => fstatSync(file.fd)).size;
    const untrack = disk.budget?.trackOpenFile(() => file.stat());
    /** Runs a write that takes the file from `oldSize` to `newSize`. If it fails, only what was written is counted. */
    const resize = (oldSize: number, newSize: number, write: () => void): void => {
      diskSpace.reserve(newSize - oldSize);
      let budgetedSize = oldSize;
      try {
        disk.budget?.reserve(newSize - oldSize);
        budgetedSize = newSize;
        callHost(write);
      } catch (error) {
        diskSpace.correct(size() - newSize);
        disk.budget?.reserve(Math.min(0, size() - budgetedSize));
        throw error;
      }
      const now = disk.clusterTime();
      if (now !== undefined) callHost(() => futimesSync(file.fd, now / 1000, now / 1000));
    };
    return {
      stat: () =>
        this.toContainerStat(
          callHost(() => withExactInode(fstatSync(file.fd), () => fstatSync(file.fd, { bigint: true }))),
        ),
      read(position, length) {
        const bytes = new Uint8Array(Math.max(0, Math.min(length, size() - position)));
        let read = 0;
        // Repeat partial reads until the buffer is full or a read returns 0 bytes.
        for (let chunkLength = 1; chunkLength > 0 && read < bytes.length; read += chunkLength)
          chunkLength = callHost(() => readSync(file.fd, bytes, read, bytes.length - read, position + read));
        return read < bytes.length ? bytes.subarray(0, read) : bytes;
      },
      write(position, bytes) {
        const { size: fileSize, blocks } = callHost(() => fstatSync(file.fd));
        const from = position === "end" ? fileSize : position;
        const end = from + bytes.length;
        // Overwriting takes no space, unless it fills a hole.
        const mayHaveHoles = blocks * STAT_BLOCK_BYTES < fileSize;
        if (bytes.length > 0 && (end > fileSize || mayHaveHoles)) disk.assertRoom(bytes.length);
        resize(fileSize, Math.max(fileSize, end), () => {
          for (let written = 0; written < bytes.length;)
            written += writeSync(file.fd, bytes, written, bytes.length - written, from + written);
        });
        return end;
      },
      truncate: (length) => resize(size(), length, () => ftruncateSync(file.fd, length)),
      close() {
        untrack?.();
        callHost(() => disk.openFiles.close(file));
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

/**
 * A link that was created on Windows, which requires a privilege for real links and rewrites their targets. It is an
 * empty file, whose target is in the ownership journal.
 */
class StoredLink extends DiskNode implements LinkNode {
  readonly kind = "link";

  constructor(
    disk: DiskOperations,
    entry: DiskPath,
    diskSpace: DiskSpace,
    readonly target: string,
  ) {
    super(disk, entry, diskSpace);
  }

  override stat(): Stat {
    return { ...super.stat(), size: Buffer.byteLength(this.target) };
  }

  override setOwner(uid: number, gid: number): void {
    this.disk.changeOwner(this, this.kind, { uid, gid, linkTarget: this.target }, 0o777);
  }
}

export class DiskFolder extends DiskNode implements FolderNode {
  readonly kind = "directory";

  child(name: string): FileTreeNode | undefined {
    const { stats, ...entry } = this.childEntry(name);
    const linkTarget = stats && this.disk.readStoredLink(entry.path, stats);
    if (linkTarget) return new StoredLink(this.disk, entry, this.diskSpace, linkTarget);
    if (stats?.isFile()) return new DiskFile(this.disk, entry, this.diskSpace, stats);
    if (stats?.isDirectory()) return new DiskFolder(this.disk, entry, this.diskSpace, stats);
    return stats?.isSymbolicLink() ? new DiskLink(this.disk, entry, this.diskSpace, stats) : undefined;
  }

  names(): readonly string[] {
    return callHost(() => this.disk.names.list(this.hostPath));
  }

  makeFile(name: string, mode: number, owner: FileOwner): FileNode {
    const entry = this.createEntry(name, "file", mode, owner, createEmptyFile);
    return new DiskFile(this.disk, entry, this.diskSpace);
  }

  makeFolder(name: string, mode: number, owner: FileOwner): FolderNode {
    const entry = this.createEntry(name, "directory", mode, owner, (hostPath) => mkdirSync(hostPath, 0o700));
    return new DiskFolder(this.disk, entry, this.diskSpace);
  }

  makeLink(name: string, target: string, owner: FileOwner): void {
    if (Buffer.byteLength(target) > MAX_LINK_BYTES) throw new SystemError("ENAMETOOLONG");
    if (this.disk.names.host.isWindows)
      this.createEntry(name, "link", 0o777, { ...owner, linkTarget: target }, createEmptyFile);
    else this.createEntry(name, "link", 0o777, owner, (hostPath) => symlinkSync(target, hostPath));
  }

  makePipe(name: string, mode: number, owner: FileOwner): void {
    this.makeFile(name, mode | PIPE_BIT, owner);
  }

  makeSocket(name: string, mode: number, owner: FileOwner): void {
    this.makeFile(name, mode | SOCKET_BITS, owner);
  }

  addHardLink(name: string, file: FileNode): void {
    const from = file as DiskFile;
    const to = this.entryForCreate(name);
    this.disk.budget?.reserveEntry();
    const stat = file.stat();
    const ownership = { uid: stat.uid, gid: stat.gid, mode: stat.mode | typeBitsOf(stat) };
    this.disk.owners.addHardLink(from.path, to.path, ownership, () =>
      callHost(() => linkSync(from.hostPath, to.hostPath)),
    );
    this.disk.names.markAdded(to.hostPath);
    this.disk.touch(this);
  }

  removeChild(name: string): void {
    const { path, hostPath, stats } = this.childEntry(name);
    if (!stats) throw new SystemError("ENOENT");
    callHost(() => (stats.isDirectory() ? this.disk.removeFolder(hostPath) : this.disk.unlink(hostPath)));
    this.disk.names.markRemoved(hostPath);
    this.disk.owners.forgetRemoved(path);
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
    this.disk.owners.move(source.path, target.path, () => callHost(() => this.disk.rename(source.hostPath, target)));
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
    owner: RecordedOwner,
    createOnHost: (hostPath: string) => void,
  ): DiskPath {
    const entry = this.entryForCreate(name);
    this.disk.assertRoom(0);
    this.disk.budget?.reserveEntry();
    callHost(() => createOnHost(entry.hostPath));
    try {
      // Drop any stale ownership record, left by an earlier file at this path.
      this.disk.owners.forget(entry.path);
      this.disk.recordOwner(entry, kind, owner, mode);
    } catch (error) {
      // Without its record the file would belong to root, so its creator could not use it.
      callHost(() => (kind === "directory" ? rmdirSync(entry.hostPath) : this.disk.unlink(entry.hostPath)));
      throw error;
    }
    this.disk.names.markAdded(entry.hostPath);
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
