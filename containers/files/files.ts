import type { Program } from "../program.js";
import type { ContainerVolume } from "./node.js";

export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  /** Supplementary groups. */
  readonly groups: readonly number[];
}

export interface Stat {
  readonly kind: "file" | "directory" | "link";
  /** Permission bits, with setuid, setgid and sticky. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** Milliseconds. */
  readonly modified: number;
  /** Two files with the same number are the same file. */
  readonly inode: number;
  readonly links: number;
  /** It stores nothing: `/dev/null`. */
  readonly isDevice?: true;
  /** A named pipe: what is written to it waits for a reader. The same object means the same pipe. */
  readonly pipe?: object;
  /** The file is one of mockube's programs. */
  readonly program?: Program;
}

export interface Opening {
  readonly read?: boolean;
  readonly write?: boolean;
  /** Every write goes to the end of the file. */
  readonly append?: boolean;
  readonly create?: boolean;
  /** Fails when the file exists. */
  readonly exclusive?: boolean;
  readonly truncate?: boolean;
  /** 0666 when absent, minus the umask. */
  readonly mode?: number;
}

export interface Handle {
  stat(): Stat;
  /** The bytes from its position on; empty at the end. */
  read(length: number): Uint8Array;
  write(bytes: Uint8Array): void;
  seek(position: number): void;
  /** Cuts the file to this size, or fills it with zeros. */
  truncate(size: number): void;
  /** The file stays open when its process ends, and the new holder closes it. */
  keep(): void;
  close(): void;
}

export interface MountInfo {
  readonly path: string;
  /** `overlay`, `tmpfs`, `/dev/sda1`. */
  readonly device: string;
  readonly type: string;
  readonly readOnly: boolean;
  /** Bytes. */
  readonly size: number;
  readonly used: number;
}

/**
 * A container's files as one process sees them, with its user, working directory and umask. No path and no link leads
 * out of the container. All calls are synchronous and throw SystemError.
 */
export interface ProcessFiles {
  readonly user: ProcessUser;
  /** The path of the working directory, without links. */
  readonly folder: string;
  umask: number;
  /** The process that the files belong to: `/proc/self` leads to it. */
  pid: number;
  enter(path: string): void;
  /** Follows links; undefined when there is nothing, or the user may not go there. */
  kind(path: string): "file" | "directory" | undefined;
  may(path: string, what: "read" | "write" | "execute"): boolean;
  stat(path: string): Stat;
  /** As `stat`, but for a link itself. */
  lstat(path: string): Stat;
  /** Sorted. */
  names(path: string): readonly string[];
  readLink(path: string): string;
  /** The path without links. */
  real(path: string): string;
  open(path: string, how: Opening): Handle;
  /** The whole file, or its first bytes. Error: EFBIG when it does not fit into memory. */
  read(path: string, length?: number): Uint8Array;
  write(path: string, data: string | Uint8Array, how?: { readonly append?: boolean; readonly mode?: number }): void;
  makeFolder(path: string, mode?: number): void;
  makeLink(path: string, target: string): void;
  /** Makes a named pipe. Error: EPERM in volumes on disk. */
  makePipe(path: string, mode?: number): void;
  /** Makes a hard link to a file. */
  join(path: string, existing: string): void;
  /** Removes a file or a link. */
  remove(path: string): void;
  /** Removes an empty folder. */
  removeFolder(path: string): void;
  rename(from: string, to: string): void;
  setMode(path: string, mode: number): void;
  setOwner(path: string, uid: number, gid: number): void;
  setTime(path: string, modified: number): void;
  mounts(): readonly MountInfo[];
  /** Mounts a file system on a folder, or the folder `from` on another one. */
  mount(path: string, what: ContainerVolume | { readonly from: string }): void;
  /** Error: EINVAL when nothing is mounted there. */
  unmount(path: string): void;
  /** The files for a child process, or for another user when one is given. */
  fork(user?: ProcessUser): ProcessFiles;
  /** The files for a child process whose root is this folder. Error: EPERM for other users than root. */
  below(path: string): ProcessFiles;
  /** The files for a child process that works on the node, whose disk is mounted at this folder. */
  onNode(path: string): ProcessFiles;
  /** Closes all open files when the process ends. */
  close(): void;
}
