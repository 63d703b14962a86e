import { posix } from "node:path";
import type { Mount, MountPropagation } from "../container.js";
import { type Errno, SystemError } from "../errors.js";
import type { MountInfo, ProcessUser } from "./files.js";
import {
  type ContainerVolume,
  type DiskPlace,
  type FileTreeNode,
  type FolderNode,
  type LinkNode,
  partOf,
} from "./node.js";

export interface TreeMount {
  /** The absolute path, without links. */
  readonly path: string;
  readonly volume: ContainerVolume;
  readonly readOnly?: boolean;
  readonly propagation?: MountPropagation | undefined;
  /** Set if the mount existed on the node before the container started. */
  readonly isNodes?: true;
  /** The entry in the container's configuration that defines this mount. */
  readonly config?: Mount;
}

/** The result of resolving a path. */
export interface MountedNode {
  readonly path: string;
  readonly node: FileTreeNode;
  readonly mount: TreeMount;
}

export type FolderPlace = MountedNode & { readonly node: FolderNode };

/** A name in a folder. The file need not exist. */
export interface DirectoryEntry {
  readonly folder: FolderPlace;
  readonly name: string;
  readonly place: MountedNode | undefined;
}

/** The last component of a resolved path. `folder` is absent for `.`, `..` and the root. */
interface PathEnd {
  readonly folder?: FolderPlace;
  readonly name: string;
  readonly place: MountedNode | undefined;
}

/** Linux's limits on path resolution. Lengths are in bytes. */
const MAX_LINKS = 40;
const NAME_MAX = 255;
const PATH_MAX = 4095;

/** The credentials of the process that resolves a path. */
export interface LookupCredentials extends ProcessUser {
  readonly pid?: number;
  /** Called when `name` is missing in `folder`. `rest` holds the remaining path components, in reverse order. */
  onMiss?(folder: FolderPlace, name: string, rest: readonly string[]): void;
}

const BITS = { read: 4, write: 2, execute: 1 } as const;

/** Whether the mode of a node allows an access. Source: Linux, acl_permission_check and generic_permission. */
export function hasPermission(
  user: ProcessUser,
  { node }: Pick<MountedNode, "node">,
  what: keyof typeof BITS,
): boolean {
  if (user.uid === 0 && (what !== "execute" || node.kind === "directory")) return true;
  const { mode, uid, gid } = node.stat();
  if (user.uid === 0) return (mode & 0o111) !== 0;
  const shift = user.uid === uid ? 6 : user.gid === gid || user.groups.includes(gid) ? 3 : 0;
  return (mode & (BITS[what] << shift)) !== 0;
}

/** Maps a path within a mount to its location on the disk. */
function onDisk({ path, volume }: TreeMount, at: string): DiskPlace | undefined {
  const place = volume.onDisk;
  return place && { mounts: place.mounts, path: posix.join(place.path, path === "/" ? at : at.slice(path.length)) };
}

/** Lists the node's propagated mounts that lie inside a mount. */
export function mountedBelow(mount: TreeMount): readonly TreeMount[] {
  const place = onDisk(mount, mount.path);
  if (!place || place.mounts.size === 0) return [];
  return [...place.mounts].flatMap(([path, volume]) => {
    const rest = posix.relative(place.path, path);
    return rest === "" || rest.startsWith("..")
      ? []
      : [{ path: posix.join(mount.path, rest), volume, isNodes: true as const }];
  });
}

const joinPath = (folder: string, name: string): string => (folder === "/" ? `/${name}` : `${folder}/${name}`);
export const targetOf = (link: LinkNode, { pid = 0 }: LookupCredentials): string => link.pointed?.(pid) ?? link.target;
const mountRootOf = (mount: TreeMount): MountedNode => ({ path: mount.path, node: mount.volume.root, mount });
const isFolder = (place: MountedNode): place is FolderPlace => place.node.kind === "directory";

/** Splits a path into components, in reverse order. A trailing slash becomes `.`, so that only a folder matches. */
function splitPath(path: string): string[] {
  const words = path.split("/").filter((word) => word !== "");
  if (path.endsWith("/")) words.push(".");
  return words.reverse();
}

/**
 * Combines a container's file systems into one tree. Symlinks resolve within it and `..` stops at its root, so paths
 * cannot escape.
 */
export class FileTree {
  private readonly mounted: Map<string, TreeMount>;
  private readonly rootMount: TreeMount;
  /** A cache of the mounts propagated from the node. */
  private readonly propagated = new Map<string, TreeMount>();

  constructor(
    root: ContainerVolume,
    mounts: readonly TreeMount[] = [],
    isRootReadOnly = false,
    propagation?: MountPropagation,
  ) {
    this.rootMount = { path: "/", volume: root, readOnly: isRootReadOnly, propagation };
    this.mounted = new Map(mounts.map((mount) => [mount.path, mount]));
  }

  /**
   * Resolves a path, following a final symlink if `follow` is set. Throws ENOENT, ENOTDIR, EACCES, ELOOP or
   * ENAMETOOLONG.
   */
  find(user: LookupCredentials, from: string, path: string, follow = true): MountedNode {
    const { place } = this.walk(user, from, path, follow);
    if (!place) throw new SystemError("ENOENT");
    return place;
  }

  /**
   * Resolves a path to its parent folder and last component, which need not exist. Throws like `find`, or with the code
   * `none` if the path ends in `.` or `..` or is the root.
   */
  name(
    user: LookupCredentials,
    from: string,
    path: string,
    follow: boolean,
    none: "EBUSY" | "EEXIST" | "EINVAL" | "EISDIR",
  ): DirectoryEntry {
    const { folder, name, place } = this.walk(user, from, path, follow);
    if (!folder) throw new SystemError(none);
    return { folder, name, place };
  }

  listMounts(): readonly MountInfo[] {
    return this.all().map(({ path, volume, readOnly = false }) => ({
      path,
      device: volume.device,
      type: volume.type,
      readOnly,
      ...volume.space(),
    }));
  }

  /**
   * Returns the tree after a chroot to a folder. Set `isNode` if the folder is the node's root, so that the new tree
   * shares the node's mounts.
   */
  chroot({ path, node, mount: { volume, readOnly } }: FolderPlace, isNode = false): FileTree {
    if (path === "/") return this;
    const mounts = [...this.mounted.values()].flatMap((mount) =>
      // Drop the node mounts that were copied at container start, because the new tree sees the node's live mounts.
      mount.path.startsWith(`${path}/`) && !(isNode && mount.isNodes)
        ? [{ ...mount, path: mount.path.slice(path.length) }]
        : [],
    );
    return new FileTree(partOf(volume, node), mounts, readOnly && !isNode, isNode ? "Bidirectional" : undefined);
  }

  containsMount(path: string): boolean {
    return path === "/" || this.all().some(({ path: at }) => at === path || at.startsWith(`${path}/`));
  }

  /** Mounts a volume on a folder. Under a Bidirectional mount, it propagates to the node. */
  mount({ path, mount }: FolderPlace, volume: ContainerVolume): void {
    const place = mount.propagation === "Bidirectional" ? onDisk(mount, path) : undefined;
    if (place) place.mounts.set(place.path, volume);
    else this.mounted.set(path, { path, volume });
  }

  /** Unmounts a path. Throws EINVAL if nothing is mounted there, or the mount belongs to the node. */
  unmount(path: string): void {
    if (this.mounted.delete(path)) return;
    const parent = this.ancestorsOf(posix.dirname(path))?.at(-1)?.mount;
    const place = parent?.propagation === "Bidirectional" ? onDisk(parent, path) : undefined;
    if (!place?.mounts.delete(place.path)) throw new SystemError("EINVAL");
  }

  private all(): readonly TreeMount[] {
    const own = [this.rootMount, ...this.mounted.values()];
    return [
      ...own,
      ...own.flatMap((mount) =>
        mount.propagation ? mountedBelow(mount).filter(({ path }) => !this.mounted.has(path)) : [],
      ),
    ];
  }

  /** Resolves a path whose last component may be missing. Throws the same errors as `find`. */
  walk(user: LookupCredentials, from: string, path: string, follow: boolean): PathEnd {
    const end = this.tryWalk(user, from, path, follow);
    if (typeof end === "string") throw new SystemError(end);
    return end;
  }

  /**
   * Like `walk`, but returns errors instead of throwing them, because a PATH search misses often and exceptions are
   * slow.
   */
  tryWalk(user: LookupCredentials, from: string, path: string, follow: boolean): PathEnd | Errno {
    if (path === "") return "ENOENT";
    if (path.includes("\0")) return "EINVAL";
    if (Buffer.byteLength(path) > PATH_MAX) return "ENAMETOOLONG";
    const ancestors = path.startsWith("/") ? [mountRootOf(this.rootMount)] : this.ancestorsOf(from);
    if (!ancestors) return "ENOENT";
    const left = splitPath(path);
    let end: PathEnd = { name: "", place: ancestors[ancestors.length - 1] };
    let links = 0;
    for (let name = left.pop(); name !== undefined; name = left.pop()) {
      const here = ancestors[ancestors.length - 1];
      if (!isFolder(here)) return "ENOTDIR";
      if (!hasPermission(user, here, "execute")) return "EACCES";
      if (name === "." || name === "..") {
        if (name === ".." && ancestors.length > 1) ancestors.pop();
        end = { name, place: ancestors[ancestors.length - 1] };
        continue;
      }
      if (Buffer.byteLength(name) > NAME_MAX) return "ENAMETOOLONG";
      const place = this.lookUpChild(here, name);
      end = { folder: here, name, place };
      if (!place) {
        user.onMiss?.(here, name, left);
        // the path of a new folder may end with a slash
        if (left.length === 0 || (left.length === 1 && left[0] === "." && path.endsWith("/"))) return end;
        return "ENOENT";
      }
      if (place.node.kind !== "link") ancestors.push(place);
      else if (left.length > 0 || follow) {
        if (++links > MAX_LINKS) return "ELOOP";
        const target = targetOf(place.node, user);
        if (target.startsWith("/")) ancestors.length = 1;
        left.push(...splitPath(target));
      }
    }
    return end;
  }

  /**
   * Returns the folders from the root down to a working directory. Permissions are not checked, because the process has
   * already entered the directory.
   */
  private ancestorsOf(folder: string): MountedNode[] | undefined {
    const ancestors = [mountRootOf(this.rootMount)];
    for (const name of folder.split("/").filter((word) => word !== "")) {
      const here = ancestors[ancestors.length - 1];
      const next = isFolder(here) ? this.lookUpChild(here, name) : undefined;
      if (!next) return undefined;
      ancestors.push(next);
    }
    return ancestors;
  }

  private lookUpChild({ path, node, mount }: FolderPlace, name: string): MountedNode | undefined {
    const at = joinPath(path, name);
    const mounted = this.mounted.get(at);
    if (mounted) return mountRootOf(mounted);
    const received = mount.propagation && this.propagatedAt(mount, at);
    if (received) return mountRootOf(received);
    const child = node.child(name);
    return child && { path: at, node: child, mount };
  }

  private propagatedAt(mount: TreeMount, at: string): TreeMount | undefined {
    const place = onDisk(mount, at);
    const volume = place?.mounts.get(place.path);
    const known = this.propagated.get(at);
    if (!volume || known?.volume === volume) return volume && known;
    const received = { path: at, volume };
    this.propagated.set(at, received);
    return received;
  }
}
