/**
 * Folders below the state folder as file systems for containers. Only this file touches the machine's disk for
 * programs, and no path leads out: each name is checked with lstat, and links are followed inside the container only.
 * All calls are synchronous, so no program can put a link in the way between check and use. Only a hard link that a
 * user makes there on the machine cannot be told from its file.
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
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readdirSync,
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
import { dirname, join, relative, sep } from "node:path";
import { isErrno, SystemError } from "../errors.js";
import { type Anchor, Anchors } from "./anchors.js";
import type { Stat } from "./files.js";
import type {
  ContainerVolume,
  DiskPlace,
  FileNode,
  FileOwner,
  FileTreeNode,
  FolderNode,
  LinkNode,
  OpenNode,
} from "./node.js";
import { Owners, type Rights } from "./owners.js";

/** O_NONBLOCK: does not wait for the other end, if the file has become a named pipe. */
const { O_RDONLY, O_RDWR, O_WRONLY, O_CREAT, O_EXCL, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants;
/** The size of a disk without a given one, the same as the nodes'. */
const SIZE = 20 * 1024 ** 3;
/** Most files that are counted before a disk is used; the others count as empty. */
const MOST_COUNTED = 20_000;
/** The deepest folder. Each name of a path is checked, and other work waits meanwhile. */
const DEEPEST = 256;

/** Calls the machine's file system. Errors: SystemError. */
function ask<T>(call: () => T): T {
  try {
    return call();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (error instanceof SystemError || code === undefined) throw error;
    if (code === "EDQUOT") throw new SystemError("ENOSPC");
    throw new SystemError(isErrno(code) ? code : code === "ERR_INVALID_ARG_VALUE" ? "EINVAL" : "EIO");
  }
}

/** Refuses names that would lead out of their folder on any machine. */
function checked(name: string): string {
  if (name === "" || name === "." || name === ".." || /[/\0]/.test(name) || (sep === "\\" && /[\\:]/.test(name)))
    throw new SystemError("EINVAL");
  return name;
}

/** The mode on the machine: mockube can always read and write, other users never write, and there is no setuid. */
const tamed = (mode: number, isFolder: boolean): number => (mode & 0o755) | (isFolder ? 0o700 : 0o600);
const look = (path: string): Stats | undefined => ask(() => lstatSync(path, { throwIfNoEntry: false }));

/** A folder with everything below it, as a disk of its own. */
class DiskRoot {
  readonly owners: Owners;
  /** Modes of folders that no program has changed yet. */
  private readonly first = new Map<string, number>();
  private readonly anchors = new Anchors<DiskSpace>();
  readonly mounts: DiskPlace["mounts"] = new Map();

  constructor(
    readonly folder: string,
    /** Tells this folder from a later one with the same name. */
    readonly identity: Pick<Stats, "ino" | "birthtimeMs">,
    /** The file beside the folder that records owners and modes. */
    private readonly journal: string,
    readonly now: () => number,
  ) {
    this.owners = new Owners({
      read: () => (look(journal)?.isFile() ? ask(() => readFileSync(journal, "utf8")) : ""),
      append: (text) => ask(() => appendFileSync(journal, text, { mode: 0o600 })),
      replace: (text) =>
        ask(() => {
          writeFileSync(`${journal}.new`, text, { mode: 0o600 });
          renameSync(`${journal}.new`, journal);
        }),
    });
  }

  /** Whether no owner or mode was ever recorded. */
  get isNew(): boolean {
    return look(this.journal) === undefined;
  }

  at(path: string): string {
    return path === "" ? this.folder : join(this.folder, path);
  }

  /** A folder or a file as a volume. `size`: its own, if it has one. */
  volume(path: string, facts: Pick<ContainerVolume, "device" | "type">, size?: SizeLimit): ContainerVolume {
    const anchor = this.anchor(path);
    if (size) anchor.of.limit = size;
    return new DiskVolume(this, anchor, anchor.of, facts);
  }

  anchor(path: string): Anchor<DiskSpace> {
    const anchor = this.anchors.at(path, () => new DiskSpace(() => this.sizeOf(anchor.path)));
    return anchor;
  }

  /** The file or folder at a path now. Error: ENOENT, also when there is a link on the way. */
  find(path: string | undefined, room: DiskSpace): DiskFile | DiskFolder {
    let at = this.folder;
    let stats = path !== undefined && look(dirname(at))?.isDirectory() ? look(at) : undefined;
    for (const name of (path ?? "").split("/").filter((word) => word !== "")) {
      at = join(at, name);
      stats = stats?.isDirectory() ? look(at) : undefined;
    }
    if (stats?.isDirectory()) return new DiskFolder(this, path ?? "", room, stats);
    if (stats?.isFile()) return new DiskFile(this, path ?? "", room, stats);
    throw new SystemError("ENOENT");
  }

  private sizeOf(path: string | undefined): number {
    try {
      return sizeOf(this.at(this.find(path, NO_ROOM).path));
    } catch (error) {
      if (error instanceof SystemError) return 0;
      throw error;
    }
  }

  /** Sets the mode of a folder until a program changes it. This costs no write. */
  begin(path: string, mode: number): void {
    this.first.set(path, mode);
  }

  rights(path: string, { mode }: Stats): Rights {
    // files without a recorded owner belong to mockube's user, who is root inside, as in rootless containers
    return this.owners.of(path) ?? { uid: 0, gid: 0, mode: this.first.get(path) ?? mode & 0o7777 };
  }

  /** Records a new owner or mode. */
  mark(path: string, kind: Stat["kind"], { uid, gid }: FileOwner, mode: number): void {
    const real = kind === "link" ? mode : tamed(mode, kind === "directory");
    if (kind !== "link") ask(() => chmodSync(this.at(path), real));
    if (uid === 0 && gid === 0 && mode === real && !this.first.has(path) && !this.owners.isShared(path))
      this.owners.forget(path);
    else this.owners.set(path, { uid, gid, mode });
  }

  gone(path: string, stats: Stats | undefined): void {
    this.owners.forget(path);
    // a mount of a single file shows the next file with its name
    if (stats?.isDirectory()) this.anchors.gone(path);
  }

  moved(from: string, to: string): void {
    this.owners.move(from, to);
    this.anchors.move(from, to);
  }

  /** The cluster's time, when it differs from the machine's. */
  ownTime(): number | undefined {
    const now = this.now();
    return Math.abs(now - Date.now()) < 1000 ? undefined : now;
  }

  touch(path: string, modified = this.ownTime()): void {
    if (modified !== undefined) ask(() => lutimesSync(this.at(path), modified / 1000, modified / 1000));
  }
}

type SizeLimit = () => number | undefined;

class DiskVolume implements ContainerVolume {
  readonly device: string;
  readonly type: string;

  constructor(
    private readonly disk: DiskRoot,
    private readonly anchor: Anchor<DiskSpace>,
    private readonly room: DiskSpace,
    facts: Pick<ContainerVolume, "device" | "type">,
  ) {
    ({ device: this.device, type: this.type } = facts);
  }

  get root(): FileNode | FolderNode {
    return this.disk.find(this.anchor.path, this.room);
  }

  get onDisk(): DiskPlace | undefined {
    const { path } = this.anchor;
    return path === undefined ? undefined : { mounts: this.disk.mounts, path: `/${path}` };
  }

  space(): { readonly size: number; readonly used: number } {
    return this.room.space();
  }

  part(node: FileTreeNode): ContainerVolume {
    return new DiskVolume(this.disk, this.disk.anchor((node as DiskFolder).path), this.room, this);
  }
}

/** How many bytes a volume holds, and may hold. */
class DiskSpace {
  limit: SizeLimit = () => undefined;
  private counted: number | undefined;

  constructor(private readonly count: () => number) {}

  space(): { readonly size: number; readonly used: number } {
    this.counted ??= this.count();
    return { size: this.limit() ?? SIZE, used: this.counted };
  }

  take(bytes: number): void {
    const { size, used } = this.space();
    if (bytes > 0 && used + bytes > size) throw new SystemError("ENOSPC");
    this.counted = used + bytes;
  }
}

const NO_ROOM = new DiskSpace(() => 0);

/** The size in bytes; files that cannot be read count as empty. */
function sizeOf(path: string, count = { left: MOST_COUNTED }): number {
  const stats = look(path);
  if (!stats?.isDirectory()) return stats?.isFile() ? stats.size : 0;
  let bytes = 0;
  for (const name of readable(path)) if (count.left-- > 0) bytes += sizeOf(join(path, name), count);
  return bytes;
}

function readable(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}

abstract class DiskNode {
  abstract readonly kind: Stat["kind"];

  constructor(
    readonly disk: DiskRoot,
    readonly path: string,
    protected readonly room: DiskSpace,
    /** The result of the lstat that found the file, used for the first question. */
    private found?: Stats,
  ) {}

  stat(): Stat {
    const stats = this.found ?? look(this.disk.at(this.path));
    this.found = undefined;
    if (!stats) throw new SystemError("ENOENT");
    return this.seen(stats);
  }

  setMode(mode: number): void {
    if (this.kind !== "link") this.disk.mark(this.path, this.kind, this.stat(), mode);
  }

  setOwner(uid: number, gid: number): void {
    this.disk.mark(this.path, this.kind, { uid, gid }, this.stat().mode);
  }

  setTime(modified: number): void {
    this.disk.touch(this.path, modified);
  }

  protected seen(stats: Stats): Stat {
    const { size, mtimeMs, ino, nlink } = stats;
    const { uid, gid, mode } = this.disk.rights(this.path, stats);
    // a range that the inodes of files in memory never reach
    return { kind: this.kind, mode, uid, gid, size, modified: mtimeMs, inode: 2 ** 40 + ino, links: nlink };
  }
}

class DiskFile extends DiskNode implements FileNode {
  readonly kind = "file";

  open(toWrite: boolean): OpenNode {
    const path = this.disk.at(this.path);
    const file = ask(() => openSync(path, (toWrite ? O_RDWR : O_RDONLY) | O_NOFOLLOW | O_NONBLOCK));
    const { disk, room } = this;
    const size = (): number => ask(() => fstatSync(file)).size;
    let isChanged = false;
    return {
      stat: () => this.seen(ask(() => fstatSync(file))),
      read(position, length) {
        const bytes = new Uint8Array(Math.max(0, Math.min(length, size() - position)));
        let read = 0;
        for (let more = 1; more > 0 && read < bytes.length; read += more)
          more = ask(() => readSync(file, bytes, read, bytes.length - read, position + read));
        return read < bytes.length ? bytes.subarray(0, read) : bytes;
      },
      write(position, bytes) {
        const end = size();
        const from = position === "end" ? end : position;
        room.take(Math.max(0, from + bytes.length - end));
        isChanged = true;
        for (let written = 0; written < bytes.length; )
          written += ask(() => writeSync(file, bytes, written, bytes.length - written, from + written));
        return from + bytes.length;
      },
      truncate(length) {
        room.take(length - size());
        isChanged = true;
        ask(() => ftruncateSync(file, length));
      },
      close() {
        const now = isChanged ? disk.ownTime() : undefined;
        if (now !== undefined) ask(() => futimesSync(file, now / 1000, now / 1000));
        ask(() => closeSync(file));
      },
    };
  }
}

class DiskLink extends DiskNode implements LinkNode {
  readonly kind = "link";

  get target(): string {
    return ask(() => readlinkSync(this.disk.at(this.path)));
  }
}

class DiskFolder extends DiskNode implements FolderNode {
  readonly kind = "directory";

  child(name: string): FileTreeNode | undefined {
    const path = this.below(name);
    const stats = look(this.disk.at(path));
    if (stats?.isFile()) return new DiskFile(this.disk, path, this.room, stats);
    if (stats?.isDirectory()) return new DiskFolder(this.disk, path, this.room, stats);
    return stats?.isSymbolicLink() ? new DiskLink(this.disk, path, this.room, stats) : undefined;
  }

  names(): readonly string[] {
    const entries = ask(() => readdirSync(this.disk.at(this.path), { withFileTypes: true }));
    return entries.filter((one) => one.isFile() || one.isDirectory() || one.isSymbolicLink()).map((one) => one.name);
  }

  makeFile(name: string, mode: number, owner: FileOwner): FileNode {
    const path = this.make(name, "file", mode, owner, (at) =>
      closeSync(openSync(at, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0o600)),
    );
    return new DiskFile(this.disk, path, this.room);
  }

  makeFolder(name: string, mode: number, owner: FileOwner): FolderNode {
    const path = this.make(name, "directory", mode, owner, (at) => mkdirSync(at, 0o700));
    return new DiskFolder(this.disk, path, this.room);
  }

  makeLink(name: string, target: string, owner: FileOwner): void {
    this.make(name, "link", 0o777, owner, (at) => symlinkSync(target, at));
  }

  join(name: string, file: FileNode): void {
    const [from, to] = [(file as DiskFile).path, this.below(name)];
    ask(() => linkSync(this.disk.at(from), this.disk.at(to)));
    const { uid, gid, mode } = file.stat();
    this.disk.owners.join(from, to, { uid, gid, mode });
    this.disk.touch(this.path);
  }

  drop(name: string): void {
    const path = this.below(name);
    const at = this.disk.at(path);
    const stats = look(at);
    ask(() => (stats?.isDirectory() ? rmdirSync(at) : unlinkSync(at)));
    this.gone(path, stats);
  }

  move(name: string, to: FolderNode, newName: string): void {
    const [from, path] = [this.below(name), (to as DiskFolder).place(newName)];
    const [source, target] = [this.disk.at(from), this.disk.at(path)];
    const [moved, replaced] = [look(source), look(target)];
    ask(() => renameSync(source, target));
    // both names belong to one file, and both stay
    if (moved?.ino === replaced?.ino) return;
    this.gone(path, replaced);
    this.disk.moved(from, path);
    this.disk.touch((to as DiskFolder).path);
  }

  /** The path of a node that must exist. */
  private place(name: string): string {
    const path = this.below(name);
    if (path.length > DEEPEST && path.split("/").length > DEEPEST) throw new SystemError("ENAMETOOLONG");
    return path;
  }

  private below(name: string): string {
    return this.path === "" ? checked(name) : `${this.path}/${checked(name)}`;
  }

  private make(name: string, kind: Stat["kind"], mode: number, owner: FileOwner, run: (at: string) => void): string {
    const path = this.place(name);
    ask(() => run(this.disk.at(path)));
    // the file was removed on the machine
    this.disk.owners.forget(path);
    this.disk.mark(path, kind, owner, mode);
    this.disk.touch(path);
    this.disk.touch(this.path);
    return path;
  }

  private gone(path: string, stats: Stats | undefined): void {
    if (stats?.isFile() && stats.nlink === 1) this.room.take(-stats.size);
    this.disk.gone(path, stats);
    this.disk.touch(this.path);
  }
}

/** The record beside a disk's folder. No volume, node or pod can have such a name. */
const journalOf = (disk: string): string => `.${disk}.owners`;
const JOURNAL = /^\.(.+)\.owners$/;

/**
 * The disks of a cluster. Each folder two steps below the state folder is one, such as `volumes/pvc-1` or
 * `nodes/worker`. All users of a disk share one object.
 */
export class Disks {
  private readonly groups = new Set<string>();
  private readonly known = new Map<string, WeakRef<DiskRoot>>();
  private readonly forgotten = new FinalizationRegistry<string>((name) => {
    if (!this.known.get(name)?.deref()) this.known.delete(name);
  });

  constructor(
    /** The state folder. */
    readonly root: string,
    private readonly now: () => number,
  ) {}

  /**
   * The disk of a folder, made when it is missing, and the folder's path on it. Error: EACCES for a folder outside the
   * state folder.
   */
  of(folder: string): { readonly disk: DiskRoot; readonly path: string } {
    const [group, name, ...rest] = relative(this.root, folder).split(sep);
    if (!group || group === ".." || !name || folder.includes("\0")) throw new SystemError("EACCES");
    this.folder(group);
    if (!this.groups.has(group)) this.tidy(group);
    return { disk: this.disk(group, name), path: rest.join("/") };
  }

  /** How many bytes are in a folder. */
  used(folder: string): number {
    const { disk, path } = this.of(folder);
    return disk.anchor(path).of.space().used;
  }

  /** Called when a group is used first: removes the records of disks that are gone. */
  private tidy(group: string): void {
    this.groups.add(group);
    const names = new Set(ask(() => readdirSync(join(this.root, group))));
    for (const name of names) {
      const [, disk] = JOURNAL.exec(name) ?? [];
      if (disk !== undefined && !names.has(disk)) ask(() => unlinkSync(join(this.root, group, name)));
    }
  }

  private disk(group: string, name: string): DiskRoot {
    const key = join(group, name);
    const { stats, isNew } = this.folder(key);
    const known = this.known.get(key)?.deref();
    if (known && this.isSameFolder(known.identity, stats)) return known;
    const disk = new DiskRoot(join(this.root, key), stats, join(this.root, group, journalOf(name)), this.now);
    // the folder was removed and made again
    if (isNew || known) disk.owners.clear();
    this.known.set(key, new WeakRef(disk));
    this.forgotten.register(disk, key);
    return disk;
  }

  private isSameFolder(before: DiskRoot["identity"], now: Stats): boolean {
    if (before.ino !== now.ino) return false;
    if (before.birthtimeMs === now.birthtimeMs) return true;
    // A new folder can get the inode of the last one. But some file systems have no birth time, and report the time of
    // the last change instead.
    const root = look(this.root);
    return root?.birthtimeMs === root?.ctimeMs;
  }

  private folder(path: string): { readonly stats: Stats; readonly isNew: boolean } {
    const at = join(this.root, path);
    const found = look(at);
    // Recursive, because the state folder of a fork does not exist until it is first used.
    if (!found) ask(() => mkdirSync(at, { recursive: true, mode: 0o755 }));
    const stats = found ?? look(at);
    if (!stats?.isDirectory()) throw new SystemError("ENOTDIR");
    return { stats, isNew: !found };
  }
}
