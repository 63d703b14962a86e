/** File system nodes. `tree.ts` handles mounts, symlinks and permission checks. */

import type { FileQuota } from "./quota.js";

export type FileOwner = Pick<ProcessUser, "uid" | "gid">;

interface BaseFileNode {
  stat(): Stat;
  setMode(mode: number): void;
  setOwner(uid: number, gid: number): void;
  setTime(modified: number): void;
  /** Only for nodes in memory: how often anything in their file system has changed, and its limits. */
  readonly fileSystem?: { readonly changeCount: number; readonly quota: FileQuota };
  /** Absent for nodes in memory. */
  flush?(): void;
}

/** An open file. It stays valid after it is unlinked or replaced. */
export interface OpenNode {
  stat(): Stat;
  read(position: number, length: number): Uint8Array;
  /** Returns the position after the written bytes. */
  write(position: number | "end", bytes: Uint8Array): number;
  truncate(size: number): void;
  close(): void;
}

export interface FileNode extends BaseFileNode {
  readonly kind: "file";
  /** How many times the contents have changed. Only files in memory count this. */
  readonly changeCount?: number;
  open(toWrite: boolean): OpenNode;
  /** Only for files in memory: returns the contents without copying them. No write changes them, and the caller must not. */
  shareContents?(): Uint8Array;
  /** Only for files in memory: replaces the contents with bytes that nothing changes, without copying them. */
  adoptContents?(bytes: Uint8Array): void;
}

/** Opens the node of a named pipe or socket, which stores nothing. */
export const openPipeNode = (node: FileNode): OpenNode => ({
  stat: () => node.stat(),
  read: () => new Uint8Array(),
  write: (_, { length }) => length,
  truncate() {},
  close() {},
});

export interface LinkNode extends BaseFileNode {
  readonly kind: "link";
  readonly target: string;
  /** Returns the target of a link that differs for each process, such as `/proc/self`. */
  targetForProcess?(pid: number): string;
}

export interface FolderNode extends BaseFileNode {
  readonly kind: "directory";
  child(name: string): FileTreeNode | undefined;
  names(readerPid?: number): readonly string[];
  makeFile(name: string, mode: number, owner: FileOwner): FileNode;
  makeFolder(name: string, mode: number, owner: FileOwner): FolderNode;
  makeLink(name: string, target: string, owner: FileOwner): void;
  /** Creates a named pipe. Absent if the file system does not support them. */
  makePipe?(name: string, mode: number, owner: FileOwner): void;
  makeSocket?(name: string, mode: number, owner: FileOwner): void;
  /** Makes a hard link to a file of the same file system. */
  addHardLink(name: string, file: FileNode): void;
  /** Removes an entry. If the entry is a folder, it must be empty. */
  removeChild(name: string): void;
  /** Moves an entry to a folder of the same file system, replacing any entry named `newName`. */
  move(name: string, to: FolderNode, newName: string): void;
}

export type FileTreeNode = FileNode | LinkNode | FolderNode;

export type Device = Pick<ContainerVolume, "device" | "type">;

/** The disk of the container's node. */
export const DISK_DEVICE: Device = { device: "/dev/sda1", type: "ext4" };
export const MEMORY_DEVICE: Device = { device: "tmpfs", type: "tmpfs" };

export interface VolumeDiskLocation {
  /** Mounts that containers have propagated to the node, by their path on the disk, such as `/var/lib/data`. */
  readonly mounts: Map<string, ContainerVolume>;
  /** The path on the disk, such as `/var/lib`. */
  readonly path: string;
}

/** A file system, or a part of one, that can be mounted. */
export interface ContainerVolume {
  /** For a node's disk: returns the provisioned volume that has this path on the node. */
  readonly findProvisioned?: (path: string) => ContainerVolume | undefined;
  /** For a node's disk: lists the entries of a folder that are provisioned volumes, or lead to some. */
  readonly listProvisioned?: ((folder: string) => readonly string[]) | undefined;
  /** The volume's root. Do not cache it, because a projected volume replaces its root when it is updated. */
  readonly root: FileNode | FolderNode;
  /** The device's name, such as `/dev/sda1`. */
  readonly device: string;
  /** The file system type, such as `ext4`. */
  readonly type: string;
  /** Returns the capacity and the usage, in bytes. */
  space(): { readonly size: number; readonly used: number };
  /** The volume's location on a disk, for mount propagation. */
  readonly onDisk?: VolumeDiskLocation | undefined;
  /** Exposes a file or folder of this volume as a separate volume. By default, the node is used unchanged. */
  subVolume?(node: FileTreeNode): ContainerVolume;
}

export function createSubVolume(volume: ContainerVolume, node: FileTreeNode): ContainerVolume {
  const subVolume = volume.subVolume?.(node);
  if (subVolume)
    return Object.assign(subVolume, {
      findProvisioned: volume.findProvisioned,
      listProvisioned: volume.listProvisioned,
    });
  return { ...volume, root: node as ContainerVolume["root"], space: () => volume.space() };
}

export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  /** Supplementary groups. */
  readonly groups: readonly number[];
}

/**
 * The kernel's `Program`, which an executable file only holds. As a method's, its parameter is bivariant, so the two types
 * are assignable to each other, and this folder need not know what a process is.
 */
export type BuiltInProgram = { run(process: { readonly pid: number }): number | Promise<number> }["run"];

export interface Stat {
  readonly kind: "file" | "directory" | "link";
  /** Permission bits, with setuid, setgid and sticky. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** The modification time, in milliseconds since the epoch. */
  readonly modified: number;
  /** The inode number, which identifies the file. */
  readonly inode: number;
  readonly links: number;
  /** Set for devices such as `/dev/null`, which store nothing. */
  readonly isDevice?: true;
  /** Set for a Unix socket. */
  readonly isSocket?: true;
  /**
   * Set for a named pipe. It is an opaque token: two paths are the same pipe if their tokens are equal by reference.
   */
  readonly pipe?: object;
  /** Set if the file is an executable that mockube implements. */
  readonly program?: BuiltInProgram;
}

export interface MountInfo {
  readonly path: string;
  /** The device name, such as `overlay`, `tmpfs` or `/dev/sda1`. */
  readonly device: string;
  readonly type: string;
  readonly readOnly: boolean;
  /** The capacity in bytes. */
  readonly size: number;
  readonly used: number;
}
