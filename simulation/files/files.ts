import type { ContainerVolume, FileOwner, MountInfo, ProcessUser, Stat } from "./node.js";
import type { FileObserver } from "./observer.js";
import type { ChangeSaving } from "./saved/client-changes.js";

/** The flags for opening a file. */
export interface Opening {
  readonly read?: boolean;
  readonly write?: boolean;
  /** Every write goes to the end of the file. */
  readonly append?: boolean;
  readonly create?: boolean;
  /** Fails when the file exists. */
  readonly exclusive?: boolean;
  readonly truncate?: boolean;
  /** The mode of a new file, before the umask is applied. Default: 0666. */
  readonly mode?: number;
}

export interface Handle {
  stat(): Stat;
  /** Reads from the current position. Returns no bytes at the end of the file. */
  read(length: number): Uint8Array;
  /** If the file system has no room for all of the bytes, stores those that fit, and throws ENOSPC. */
  write(bytes: Uint8Array): void;
  seek(position: number): void;
  /** @internal */
  readonly position: number;
  /**
   * Truncates the file to this size, or pads it with zeros. `isSparse` says that the padding would be a hole on Linux.
   * It takes space here, so if it does not fit, the error says that this is not simulated.
   */
  truncate(size: number, options?: { readonly isSparse?: boolean }): void;
  /** Keeps the file open after its process exits. The caller becomes responsible for closing it. */
  keep(): void;
  close(): void;
}

/**
 * A container's file system as one process sees it, with its user, working directory and umask. Paths and links cannot
 * escape the container. All calls are synchronous, and throw a `SystemError` on failure.
 */
export interface ProcessFiles {
  /** The user and groups that the process runs as. */
  readonly user: ProcessUser;
  /** The working directory, with symbolic links resolved. */
  readonly folder: string;
  umask: number;
  /** The process that `/proc/self` points to. */
  pid: number;
  /** @internal The owner of the files that the process and its children create. Defaults to `user`. */
  newFileOwner?: FileOwner | undefined;
  /** @internal Set if the container has dropped the capability CHOWN, which only root would have. */
  lacksChownCapability?: boolean;
  /** @internal */
  observer?: FileObserver | undefined;
  /** @internal */
  saving?: ChangeSaving | undefined;
  /** @internal Is told of each change. */
  checkpoint?: { onFileChange(isInVolume: boolean): void } | undefined;
  /** @internal */
  readonly isChrooted?: boolean;
  /** Changes the working directory. */
  enter(path: string): void;
  /** Returns what a path refers to, following links, or `undefined` if it is missing or inaccessible. */
  kind(path: string): "file" | "directory" | undefined;
  /** Checks the user's permission for a path. */
  may(path: string, what: "read" | "write" | "execute"): boolean;
  /** Returns a file's metadata, following symbolic links. */
  stat(path: string): Stat;
  /** Like `stat`, but does not follow a final symbolic link. */
  lstat(path: string): Stat;
  /** Returns the names in a directory, sorted. */
  names(path: string): readonly string[];
  readLink(path: string): string;
  /** Resolves the symbolic links in a path. */
  real(path: string): string;
  open(path: string, how: Opening): Handle;
  /** Reads a file, or its first `length` bytes. Throws EFBIG if it does not fit in memory. */
  read(path: string, length?: number): Uint8Array;
  /** Writes or appends to a file. */
  write(path: string, data: string | Uint8Array, how?: { readonly append?: boolean; readonly mode?: number }): void;
  /** Creates a directory. */
  makeFolder(path: string, mode?: number): void;
  /** Creates a symbolic link. */
  makeLink(path: string, target: string): void;
  /** Creates a named pipe. */
  makePipe(path: string, mode?: number): void;
  /** @internal Creates the file of a Unix socket. The umask does not apply. */
  makeSocket(path: string, mode: number): void;
  /** Creates a hard link to a file. */
  hardLink(path: string, existing: string): void;
  /** An alias of `hardLink`. */
  join(path: string, existing: string): void;
  /** Removes a file or a link. */
  remove(path: string): void;
  /** Removes an empty folder. */
  removeFolder(path: string): void;
  rename(from: string, to: string): void;
  setMode(path: string, mode: number): void;
  setOwner(path: string, uid: number, gid: number): void;
  setTime(path: string, modified: number): void;
  /** @internal Makes a file's content or a folder's entries survive a power failure, if the cluster has `fsync`. */
  flush(path: string): void;
  mounts(): readonly MountInfo[];
  /** Mounts a volume at `path`. Pass `{ from }` to bind-mount a folder instead. */
  mount(path: string, what: ContainerVolume | { readonly from: string }): void;
  /** Unmounts a file system. Throws EINVAL if nothing is mounted there. */
  unmount(path: string): void;
  /** Returns the file system view for a child process, optionally as another user. */
  fork(user?: ProcessUser): ProcessFiles;
  /**
   * Returns a view for a child process that has `path` as its root, like chroot. Throws EPERM unless the user is root.
   */
  below(path: string): ProcessFiles;
  /** Returns a view of the node's files and mounts for a child process. `path` is where the node's disk is mounted. */
  onNode(path: string): ProcessFiles;
  /** Closes all open files when the process ends. */
  close(): void;
}
