import { posix } from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import type { FilePermissions } from "../../containers/contract/index.js";
import { SystemError, tryCall, WriteError } from "../errors.js";
import { mayChangeOwners } from "./capabilities.js";
import type { Handle, Opening, ProcessFiles } from "./files.js";
import { OpenFile } from "./handle.js";
import {
  type ContainerVolume,
  createSubVolume,
  type FileNode,
  type FileOwner,
  type MountInfo,
  type OpenNode,
  type ProcessUser,
  type Stat,
} from "./node.js";
import type { FileAccess, FileObserver, RefusedChange } from "./observer.js";
import { type ChangeRecorder, type ChangeSaving, recorderFor } from "./saved/client-changes.js";
import {
  type DirectoryEntry,
  type FileTree,
  hasPermission,
  type LookupCredentials,
  listProvisioned,
  type MountedFolder,
  type MountedNode,
  readLinkTarget,
} from "./tree.js";

/** The maximum number of bytes read into memory at once. */
const MAX_READ_BYTES = 256 * 1024 * 1024;
/** The limit of `ulimit -n`. */
const MAX_OPEN_FILES = 1024;

const ALL_MODE_BITS = 0o7777;
const SETUID = 0o4000;
const SETGID = 0o2000;
const STICKY = 0o1000;
const MODE_BITS_WITHOUT_SET_IDS = ALL_MODE_BITS & ~(SETUID | SETGID);

/** Removes trailing slashes, unless the path consists only of slashes. */
const stripTrailingSlash = (path: string): string => path.replace(/(?<=[^/])\/+$/, "");
const hasDirectorySuffix = (path: string): boolean => path.endsWith("/");

const describeAccess = (path: string, { path: mountPath, config }: MountedNode["mount"]): FileAccess => ({
  path,
  isInImage: mountPath === "/",
  mount: config,
});

type FileLocation = Pick<MountedNode, "path" | "mount">;

const locateEntry = ({ path, mount }: MountedFolder, name: string): FileLocation => ({
  path: posix.join(path, name),
  mount,
});

/** One process's view of a file tree. Errors are checked in the same order as on Linux. */
export class FileTreeView implements ProcessFiles {
  umask = 0o022;
  /** The process that `/proc/self` points to. */
  pid = 0;
  /** The owner of the files that the process creates. Defaults to `user`. */
  newFileOwner: FileOwner | undefined;
  lacksChownCapability = false;
  /** Is notified of the files that the process opens, removes or fails to find. */
  observer: FileObserver | undefined;
  saving: ChangeSaving | undefined;
  checkpoint: ProcessFiles["checkpoint"];
  isChrooted = false;
  /** The cached result of `credentials`, which every path lookup needs. */
  private cachedCredentials: LookupCredentials | undefined;
  private readonly openFiles = new Set<OpenFile>();

  constructor(
    private readonly tree: FileTree,
    readonly user: ProcessUser,
    /** The working directory. */
    public folder = "/",
  ) {}

  /** Changes the working directory. */
  enter(path: string): void {
    const place = this.resolveFolder(path);
    this.checkPermission(place, "execute");
    this.folder = place.path;
  }

  kind(path: string): "file" | "directory" | undefined {
    return this.tryFind(path)?.node.kind as "file" | "directory" | undefined;
  }

  may(path: string, access: "read" | "write" | "execute"): boolean {
    const place = this.tryFind(path);
    if (!place || !hasPermission(this.user, place, access)) return false;
    return access !== "write" || !place.mount.readOnly;
  }

  stat(path: string): Stat {
    return this.find(path).node.stat();
  }

  lstat(path: string): Stat {
    return this.findWithoutFollowing(path).node.stat();
  }

  names(path: string): readonly string[] {
    const place = this.resolveFolder(path);
    this.checkPermission(place, "read");
    this.observer?.onFileOpened(describeAccess(place.path, place.mount), false);
    return [...new Set([...place.node.names(this.pid), ...listProvisioned(place.mount, place.path)])].sort();
  }

  readLink(path: string): string {
    const { node } = this.findWithoutFollowing(path);
    if (node.kind !== "link") throw new SystemError("EINVAL");
    return readLinkTarget(node, this.credentials);
  }

  /** Resolves the symbolic links in a path. */
  real(path: string): string {
    return this.find(path).path;
  }

  open(path: string, flags: Opening): Handle {
    if (this.openFiles.size >= MAX_OPEN_FILES) throw new SystemError("EMFILE");
    const place = flags.create ? this.findOrCreate(path, flags) : { ...this.find(path), isNew: false };
    const { node, mount, isNew } = place;
    if (node.kind !== "file") throw new SystemError("EISDIR");
    if (!isNew) {
      // Report this first, because the write would fail with any permissions.
      if (flags.write && mount.readOnly) this.reportRefusal("read-only", path, place);
      if (flags.read) this.checkPermission(place, "read", path);
      if (flags.write) this.checkPermission(place, "write", path);
      if (flags.write && mount.readOnly) throw new SystemError("EROFS");
    }

    const isWrite = flags.write === true;
    if (isNew) this.changesAt(place)?.save(place.path, true);
    const opened = isWrite ? this.openForWriting(node, place) : node.open(false);
    const file = new OpenFile(
      opened,
      flags,
      (closed) => this.openFiles.delete(closed),
      (isAtCapacity) => {
        const capacity = isAtCapacity ? mount.volume.space().size : undefined;
        const full = {
          target: place.path,
          capacity,
          isCertain: isAtCapacity && mount.config?.source.kind === "folder",
        };
        this.observer?.onWriteRefused(full);
        return new WriteError(full, path);
      },
    );
    this.openFiles.add(file);
    this.observer?.onFileOpened(describeAccess(posix.resolve(this.folder, path), mount), isWrite);
    if (flags.truncate && flags.write && !isNew) file.truncate(0);
    return file;
  }

  read(path: string, length = Number.POSITIVE_INFINITY): Uint8Array {
    const handle = this.open(path, { read: true });
    try {
      if (Math.min(length, handle.stat().size) > MAX_READ_BYTES) throw new SystemError("EFBIG");
      return handle.read(Math.min(length, MAX_READ_BYTES));
    } finally {
      handle.close();
    }
  }

  write(
    path: string,
    data: string | Uint8Array,
    { append = false, mode }: { readonly append?: boolean; readonly mode?: number } = {},
  ): void {
    const handle = this.open(path, { write: true, create: true, append, truncate: !append, mode });
    try {
      handle.write(typeof data === "string" ? Buffer.from(data) : data);
    } finally {
      handle.close();
    }
  }

  makeFolder(path: string, mode = 0o777): void {
    if (this.claimRestoredFolder(path)) return;
    const { folder, name } = this.resolveForCreate(path);
    const inheritsGroup = (folder.node.stat().mode & SETGID) !== 0;
    folder.node.makeFolder(name, (mode & ~this.umask) | (inheritsGroup ? SETGID : 0), this.ownerForNewEntry(folder));
    this.changesAt(folder)?.save(posix.join(folder.path, name), true);
  }

  makeLink(path: string, target: string): void {
    if (target === "" || hasDirectorySuffix(path)) throw new SystemError("ENOENT");
    if (target.includes("\0")) throw new SystemError("EINVAL");
    const { folder, name } = this.resolveForCreate(path);
    folder.node.makeLink(name, target, this.ownerForNewEntry(folder));
    this.changesAt(folder)?.save(posix.join(folder.path, name), true);
  }

  makePipe(path: string, mode = 0o666): void {
    const { folder, name } = this.resolveForCreate(path);
    if (!folder.node.makePipe) throw new SystemError("EPERM");
    folder.node.makePipe(name, mode & ~this.umask, this.ownerForNewEntry(folder));
    this.changesAt(folder)?.save(posix.join(folder.path, name), true);
  }

  /** A socket is not saved, because it is useless without its server. */
  makeSocket(path: string, mode: number): void {
    const { folder, name } = this.resolveForCreate(path);
    if (!folder.node.makeSocket) throw new SystemError("EPERM");
    folder.node.makeSocket(name, mode, this.ownerForNewEntry(folder));
  }

  /** Creates a hard link, like `hardLink`. */
  join(path: string, existing: string): void {
    this.hardLink(path, existing);
  }

  hardLink(path: string, existing: string): void {
    const { node, mount, path: from } = this.findWithoutFollowing(existing);
    if (hasDirectorySuffix(path)) throw new SystemError("ENOENT");
    const { folder, name } = this.resolveForCreate(path);
    if (folder.mount !== mount) throw new SystemError("EXDEV");
    if (node.kind !== "file") throw new SystemError("EPERM");
    folder.node.addHardLink(name, node);
    this.changesAt(folder)?.saveMove(from, posix.join(folder.path, name), true);
  }

  remove(path: string): void {
    const { folder, name, resolved } = this.resolveForRemove(path, "EISDIR");
    if (resolved.node.kind === "directory") throw new SystemError("EISDIR");
    if (this.tree.containsMount(resolved.path)) throw new SystemError("EBUSY");
    folder.node.removeChild(name);
    this.observer?.onFileRemoved(resolved.path);
    this.changesAt(folder)?.save(resolved.path);
  }

  removeFolder(path: string): void {
    const { folder, name, resolved } = this.resolveForRemove(path, "EINVAL");
    if (resolved.node.kind !== "directory") throw new SystemError("ENOTDIR");
    if (this.tree.containsMount(resolved.path)) throw new SystemError("EBUSY");
    if (resolved.node.names().length > 0) throw new SystemError("ENOTEMPTY");
    folder.node.removeChild(name);
    this.changesAt(folder)?.save(resolved.path);
  }

  rename(from: string, to: string): void {
    const source = this.resolveForRemove(from, "EBUSY");
    const target = this.resolveEntry(stripTrailingSlash(to), "EBUSY");
    if (source.folder.mount !== target.folder.mount) throw new SystemError("EXDEV");
    this.checkFolderWritable(target.folder, target.resolved);

    const isFolder = source.resolved.node.kind === "directory";
    if (!isFolder && hasDirectorySuffix(to)) throw new SystemError("ENOTDIR");
    // A folder cannot be moved into itself.
    if (isFolder && isWithin(target.folder.path, source.resolved.path)) throw new SystemError("EINVAL");
    if (target.resolved?.path === source.resolved.path) return;
    if (target.resolved) this.checkReplaceable(isFolder, target.resolved);
    if (this.tree.containsMount(source.resolved.path)) throw new SystemError("EBUSY");

    source.folder.node.move(source.name, target.folder.node, target.name);
    this.observer?.onFileRemoved(source.resolved.path);
    this.changesAt(source.folder)?.saveMove(
      source.resolved.path,
      posix.join(target.folder.path, target.name),
      !target.resolved,
    );
  }

  setMode(path: string, mode: number): void {
    const place = this.resolveWritable(path);
    const { node } = place;
    const { uid, gid } = node.stat();
    if (this.user.uid !== 0 && this.user.uid !== uid) {
      this.reportRefusal("not-owner", path, place, { permissions: this.permissionsOf(place) });
      throw new SystemError("EPERM");
    }
    // Users may not set setgid for a group that they are not in.
    node.setMode(mode & (this.user.uid === 0 || this.isInGroup(gid) ? ALL_MODE_BITS : ALL_MODE_BITS & ~SETGID));
    this.changesAt(place)?.save(place.path);
  }

  setOwner(path: string, uid: number, gid: number): void {
    const place = this.resolveWritable(path);
    const { node } = place;
    const old = node.stat();
    const refusal = this.findChownRefusal(old, { uid, gid });
    if (refusal) {
      this.reportRefusal(refusal, path, place, { lacks: { capability: "CHOWN", user: this.user.uid } });
      throw new SystemError("EPERM");
    }

    node.setOwner(uid, gid);
    // Changing a file's owner clears its setuid and setgid bits.
    if (node.kind === "file" && old.mode > MODE_BITS_WITHOUT_SET_IDS)
      node.setMode(old.mode & MODE_BITS_WITHOUT_SET_IDS);
    this.changesAt(place)?.save(place.path);
  }

  setTime(path: string, modified: number): void {
    const place = this.resolveWritable(path);
    if (this.user.uid !== place.node.stat().uid) this.checkPermission(place, "write", path);
    place.node.setTime(modified);
    this.changesAt(place)?.save(place.path);
  }

  flush(path: string): void {
    this.tryFind(path)?.node.flush?.();
  }

  mounts(): readonly MountInfo[] {
    return this.tree.listMounts();
  }

  mount(path: string, source: ContainerVolume | { readonly from: string }): void {
    const place = this.resolveFolder(path);
    if ("from" in source) {
      const bindSource = this.resolveFolder(source.from);
      this.tree.mount(place, createSubVolume(bindSource.mount.volume, bindSource.node));
    } else {
      this.tree.mount(place, source);
    }
    this.saving?.changes.onMountChange(place.path, !this.saving.isClient());
  }

  unmount(path: string): void {
    const { path: mountPath } = this.find(path);
    this.tree.unmount(mountPath);
    this.saving?.changes.onMountChange(mountPath, !this.saving.isClient());
  }

  fork(user = this.user): ProcessFiles {
    const child = new FileTreeView(this.tree, user, this.folder);
    child.umask = this.umask;
    child.lacksChownCapability = this.lacksChownCapability;
    child.observer = this.observer;
    child.saving = this.saving;
    child.checkpoint = this.checkpoint;
    child.isChrooted = this.isChrooted;
    if (user === this.user) child.newFileOwner = this.newFileOwner;
    return child;
  }

  /**
   * Returns a view of the Kubernetes node's file system, which is mounted at `path`. The view shares the node's mounts.
   */
  onNode(path: string): ProcessFiles {
    return this.below(path, true);
  }

  /** Returns a view that is rooted at `path`, like chroot. */
  below(path: string, isNode = false): ProcessFiles {
    const place = this.resolveFolder(path);
    if (this.user.uid !== 0) throw new SystemError("EPERM");
    const child = new FileTreeView(this.tree.chroot(place, isNode), this.user);
    child.lacksChownCapability = this.lacksChownCapability;
    child.umask = this.umask;
    child.isChrooted = true;
    if (this.saving && recorderFor(this.saving, place.mount))
      child.saving = { ...this.saving, root: posix.resolve(this.saving.root ?? "/", `.${place.path}`) };
    return child;
  }

  close(): void {
    for (const file of [...this.openFiles]) file.close();
  }

  private openForWriting(node: FileNode, place: FileLocation): OpenNode {
    return this.changesAt(place)?.open(node, place.path) ?? node.open(true);
  }

  /** Called for each change. Returns where to save it, if it must be saved. */
  private changesAt({ mount }: FileLocation): ChangeRecorder | undefined {
    this.checkpoint?.onFileChange(mount.config !== undefined);
    return this.saving && recorderFor(this.saving, mount);
  }

  private claimRestoredFolder(path: string): boolean {
    if (!this.saving?.changes.hasEarlyFolders || this.saving.isClient()) return false;
    const { resolved } = this.resolveEntry(path, "EEXIST");
    return resolved !== undefined && this.saving.changes.claimFolder(resolved.path);
  }

  private get credentials(): LookupCredentials {
    if (this.cachedCredentials?.pid !== this.pid)
      this.cachedCredentials = {
        ...this.user,
        pid: this.pid,
        onMiss: ({ path, mount }, name, reversedRest) =>
          this.observer?.onFileMissing(describeAccess(posix.resolve(path, name, ...reversedRest.toReversed()), mount)),
        onDenied: (folder, name, reversedRest) =>
          this.observer?.onAccessDenied(
            posix.resolve(folder.path, name, ...reversedRest.toReversed()),
            this.permissionsOf(folder),
          ),
      };
    return this.cachedCredentials as LookupCredentials;
  }

  private find(path: string, follow = true): MountedNode {
    return this.tree.find(this.credentials, this.folder, path, follow);
  }

  /** Like `find`, but if the path names a symbolic link, returns the link itself. */
  private findWithoutFollowing(path: string): MountedNode {
    return this.find(path, false);
  }

  private tryFind(path: string): MountedNode | undefined {
    const result = tryCall(() => this.tree.tryWalk(this.credentials, this.folder, path, true));
    return typeof result === "object" ? result.resolved : undefined;
  }

  private resolveFolder(path: string): MountedFolder {
    const place = this.find(path);
    if (place.node.kind !== "directory") throw new SystemError("ENOTDIR");
    return place as MountedFolder;
  }

  /**
   * Resolves a path to its parent folder and last component, which need not exist. If the path is the root or ends in
   * `.` or `..`, throws the code `noParentError`.
   */
  private resolveEntry(
    path: string,
    noParentError: "EBUSY" | "EEXIST" | "EINVAL" | "EISDIR",
    followLinks = false,
  ): DirectoryEntry {
    try {
      return this.tree.resolveEntry(this.credentials, this.folder, path, followLinks, noParentError);
    } catch (error) {
      if (error instanceof SystemError && error.code === "ENOENT") this.observer?.onFolderMissing();
      throw error;
    }
  }

  private findOrCreate(path: string, flags: Opening): MountedNode & { readonly isNew: boolean } {
    if (this.observer && !this.tryFind(path)) this.observer.onChangeOfMissingFile(path);
    const followLinks = !flags.exclusive;
    const { folder, name, resolved } = this.resolveEntry(path, "EISDIR", followLinks);
    if (resolved && flags.exclusive) throw new SystemError("EEXIST");
    if (resolved) return { ...resolved, isNew: false };
    if (hasDirectorySuffix(path)) throw new SystemError("EISDIR");
    const place = locateEntry(folder, name);
    if (folder.mount.readOnly) this.reportRefusal("read-only", path, place);
    this.checkFolderWritable(folder, undefined, path);
    const node = folder.node.makeFile(name, (flags.mode ?? 0o666) & ~this.umask, this.ownerForNewEntry(folder));
    return { ...place, node, isNew: true };
  }

  /** Resolves a path to create. It must not exist, and its folder must be writable. */
  private resolveForCreate(path: string): DirectoryEntry {
    const entry = this.resolveEntry(path, "EEXIST");
    if (entry.resolved) throw new SystemError("EEXIST");
    if (entry.folder.mount.readOnly) this.reportRefusal("read-only-entry", path, locateEntry(entry.folder, entry.name));
    this.checkFolderWritable(entry.folder, undefined, path);
    return entry;
  }

  /** Resolves a path to remove. Throws if it does not exist, or the user may not remove it. */
  private resolveForRemove(
    path: string,
    noParentError: "EBUSY" | "EINVAL" | "EISDIR",
  ): DirectoryEntry & { readonly resolved: MountedNode } {
    const { folder, name, resolved } = this.resolveEntry(stripTrailingSlash(path), noParentError);
    if (!resolved) throw new SystemError("ENOENT");
    if (hasDirectorySuffix(path) && resolved.node.kind !== "directory") throw new SystemError("ENOTDIR");
    if (folder.mount.readOnly) this.reportRefusal("read-only", path, resolved);
    this.checkFolderWritable(folder, resolved);
    return { folder, name, resolved };
  }

  /**
   * Checks that the user may add or remove entries in a folder. In a sticky folder, users may remove only their own.
   */
  private checkFolderWritable(folder: MountedFolder, removedEntry?: MountedNode, path = removedEntry?.path): void {
    if (folder.mount.readOnly) throw new SystemError("EROFS");
    this.checkPermission(folder, "write", path);
    const { mode, uid } = folder.node.stat();
    const { uid: userId } = this.user;
    if (!removedEntry || (mode & STICKY) === 0) return;
    const isRootOrFolderOwner = userId === 0 || userId === uid;
    if (!isRootOrFolderOwner && userId !== removedEntry.node.stat().uid) throw new SystemError("EPERM");
  }

  /** `givenPath` is what the program has asked for. */
  private checkPermission(place: MountedNode, access: "read" | "write" | "execute", givenPath = place.path): void {
    if (hasPermission(this.user, place, access)) return;
    const path = posix.resolve(this.folder, givenPath);
    // The target of a link in a projected volume has a name that differs between pods.
    const shown = place.node.kind === "file" ? path : place.path;
    this.observer?.onAccessDenied(path, { ...this.permissionsOf(place), path: shown });
    throw new SystemError("EACCES");
  }

  private permissionsOf({ node, path }: MountedNode): FilePermissions {
    const { uid, gid, mode } = node.stat();
    return { user: this.user.uid, path, uid, gid, mode };
  }

  private checkReplaceable(isFolder: boolean, { node, path }: MountedNode): void {
    if (isFolder && node.kind !== "directory") throw new SystemError("ENOTDIR");
    if (!isFolder && node.kind === "directory") throw new SystemError("EISDIR");
    if (this.tree.containsMount(path)) throw new SystemError("EBUSY");
    if (node.kind === "directory" && node.names().length > 0) throw new SystemError("ENOTEMPTY");
  }

  private ownerForNewEntry(folder: MountedFolder): FileOwner {
    const { mode, gid } = folder.node.stat();
    const owner = this.newFileOwner ?? this.user;
    return { uid: owner.uid, gid: (mode & SETGID) !== 0 ? gid : owner.gid };
  }

  private isInGroup(gid: number): boolean {
    return this.user.gid === gid || this.user.groups.includes(gid);
  }

  /**
   * Without the capability CHOWN, users may change only the group of their own files, and only to one of their groups.
   * Source: chown(2).
   */
  private findChownRefusal(old: FileOwner, { uid, gid }: FileOwner): RefusedChange["reason"] | undefined {
    if (mayChangeOwners(this)) return undefined;
    if (uid !== old.uid && uid !== this.user.uid) return "new-owner";
    if (old.uid !== this.user.uid) return "not-owner";
    return gid === old.gid || this.isInGroup(gid) ? undefined : "new-group";
  }

  /** Resolves a path whose metadata is to be changed. Throws unless its mount is writable. */
  private resolveWritable(path: string): MountedNode {
    const place = this.find(path);
    if (!place.mount.readOnly) return place;
    this.reportRefusal("read-only", path, place);
    throw new SystemError("EROFS");
  }

  private reportRefusal(
    reason: RefusedChange["reason"],
    givenPath: string,
    { path, mount }: FileLocation,
    denial?: RefusedChange["denial"],
  ): void {
    const isRelative = !givenPath.startsWith("/");
    this.observer?.onChangeRefused({ ...describeAccess(path, mount), reason, isRelative, denial });
  }
}
