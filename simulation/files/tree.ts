import { posix } from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import type { Errno, Mount, MountPropagation } from "../../containers/contract/index.js";
import { SystemError } from "../errors.js";
import {
  type ContainerVolume,
  createSubVolume,
  type FileTreeNode,
  type FolderNode,
  type LinkNode,
  type MountInfo,
  type ProcessUser,
  type VolumeDiskLocation,
} from "./node.js";

export interface TreeMount {
  /** The absolute path, without links. */
  readonly path: string;
  readonly volume: ContainerVolume;
  readonly readOnly?: boolean;
  readonly propagation?: MountPropagation | undefined;
  /** Set if the mount existed on the node before the container started. */
  readonly isInheritedFromNode?: true;
  /** The entry in the container's configuration that defines this mount. */
  readonly config?: Mount;
}

/** The result of resolving a path. */
export interface MountedNode {
  readonly path: string;
  readonly node: FileTreeNode;
  readonly mount: TreeMount;
}

export type MountedFolder = MountedNode & { readonly node: FolderNode };

/** A name in a folder. The file need not exist. */
export interface DirectoryEntry {
  readonly folder: MountedFolder;
  readonly name: string;
  /** The file with this name, or undefined if it does not exist. */
  readonly resolved: MountedNode | undefined;
}

/** The last component of a resolved path. `folder` is absent for `.`, `..` and the root. */
interface PathEnd {
  readonly folder?: MountedFolder;
  readonly name: string;
  readonly resolved: MountedNode | undefined;
}

/** Linux's limits on path resolution. Lengths are in bytes. */
const MAX_LINKS = 40;
const NAME_MAX = 255;
const PATH_MAX = 4095;

/** The credentials of the process that resolves a path. */
export interface LookupCredentials extends ProcessUser {
  readonly pid?: number;
  /** Called when `name` is missing in `folder`. `rest` holds the remaining path components, in reverse order. */
  onMiss?(folder: MountedFolder, name: string, rest: readonly string[]): void;
  /** Called when the user may not look for `name` in `folder`. */
  onDenied?(folder: MountedFolder, name: string, rest: readonly string[]): void;
}

const PERMISSION_BITS = { read: 4, write: 2, execute: 1 } as const;

/**
 * Whether a file's mode and owner allow the user to read, write or execute it. Source: Linux, acl_permission_check and
 * generic_permission.
 */
export function hasPermission(
  user: ProcessUser,
  { node }: Pick<MountedNode, "node">,
  access: keyof typeof PERMISSION_BITS,
): boolean {
  if (user.uid === 0 && (access !== "execute" || node.kind === "directory")) return true;
  const { mode, uid, gid } = node.stat();
  // Even root can execute a file only if it has at least one execute bit.
  if (user.uid === 0) return (mode & 0o111) !== 0;
  // The mode has three bits each for the owner, the group and all others.
  let shift = 0;
  if (user.uid === uid) shift = 6;
  else if (user.gid === gid || user.groups.includes(gid)) shift = 3;
  return (mode & (PERMISSION_BITS[access] << shift)) !== 0;
}

/** Maps a path within a mount to its location on the disk. */
function locateOnDisk({ path, volume }: TreeMount, absolutePath: string): VolumeDiskLocation | undefined {
  const location = volume.onDisk;
  return (
    location && {
      mounts: location.mounts,
      path: posix.join(location.path, path === "/" ? absolutePath : absolutePath.slice(path.length)),
    }
  );
}

/**
 * Lists the mounts that the Kubernetes node has inside this mount's folder, with their paths as the container sees
 * them.
 */
export function nodeMountsBelow(mount: TreeMount): readonly TreeMount[] {
  const location = locateOnDisk(mount, mount.path);
  if (!location || location.mounts.size === 0) return [];
  return [...location.mounts].flatMap(([path, volume]) => {
    const rest = posix.relative(location.path, path);
    return rest === "" || rest.startsWith("..")
      ? []
      : [{ path: posix.join(mount.path, rest), volume, isInheritedFromNode: true as const }];
  });
}

const joinPath = (folder: string, name: string): string => (folder === "/" ? `/${name}` : `${folder}/${name}`);
export const readLinkTarget = (link: LinkNode, { pid = 0 }: LookupCredentials): string =>
  link.targetForProcess?.(pid) ?? link.target;
const mountRootOf = (mount: TreeMount): MountedNode => ({ path: mount.path, node: mount.volume.root, mount });
const isFolder = (location: MountedNode): location is MountedFolder => location.node.kind === "directory";

/** Splits a path into components, in reverse order. A trailing slash becomes `.`, so that only a folder matches. */
function splitPath(path: string): string[] {
  const components = path.endsWith("/") ? ["."] : [];
  for (let end = path.length, start = end; end > 0; end = start - 1) {
    start = path.lastIndexOf("/", end - 1) + 1;
    if (start < end) components.push(path.slice(start, end));
  }
  return components;
}

/** A UTF-16 unit takes at most three bytes, so a short text needs no counting. */
const exceeds = (text: string, maxBytes: number): boolean =>
  text.length * 3 > maxBytes && Buffer.byteLength(text) > maxBytes;

/** Checks the text of a path, before any lookup. */
function findPathError(path: string): Errno | undefined {
  if (path === "") return "ENOENT";
  if (path.includes("\0")) return "EINVAL";
  if (exceeds(path, PATH_MAX)) return "ENAMETOOLONG";
  return undefined;
}

/** The progress of one path resolution. */
class PathWalk {
  /** The nodes from the root down to the current one. */
  private readonly ancestors: MountedNode[];
  /** The components that are still to be resolved, in reverse order. */
  readonly remaining: string[];
  private readonly hasTrailingSlash: boolean;
  private readonly followsFinalLink: boolean;
  private linksFollowed = 0;
  private hasFollowedLinkOnDisk = false;

  constructor(ancestors: MountedNode[], path: string, followsFinalLink: boolean) {
    this.ancestors = ancestors;
    this.remaining = splitPath(path);
    this.hasTrailingSlash = path.endsWith("/");
    this.followsFinalLink = followsFinalLink;
  }

  get current(): MountedNode {
    return this.ancestors[this.ancestors.length - 1];
  }

  /** A trailing slash, as in `mkdir new/`, does not count as a component. */
  get isAtLastComponent(): boolean {
    const { remaining } = this;
    const hasOnlyTrailingSlash = remaining.length === 1 && remaining[0] === "." && this.hasTrailingSlash;
    return remaining.length === 0 || hasOnlyTrailingSlash;
  }

  get hasTooManyLinks(): boolean {
    return this.linksFollowed > MAX_LINKS;
  }

  mayEnter({ mount }: MountedNode): boolean {
    return !(this.hasFollowedLinkOnDisk && mount.config?.refusesLinks);
  }

  /** Stays in the current folder for `.`, and moves to its parent for `..`. The root is its own parent. */
  enterDotEntry(name: "." | ".."): void {
    if (name === ".." && this.ancestors.length > 1) this.ancestors.pop();
  }

  /** Moves to a child of the current folder. For a symlink, continues with the components of its target instead. */
  enterChild(child: MountedNode, user: LookupCredentials): void {
    if (child.node.kind !== "link") this.ancestors.push(child);
    else if (this.remaining.length > 0 || this.followsFinalLink) this.followLink(child.node, user);
  }

  private followLink(link: LinkNode, user: LookupCredentials): void {
    this.linksFollowed++;
    if (this.current.mount.volume.onDisk) this.hasFollowedLinkOnDisk = true;
    if (this.hasTooManyLinks) return;
    const target = readLinkTarget(link, user);
    // An absolute target starts again at the root.
    if (target.startsWith("/")) this.ancestors.length = 1;
    this.remaining.push(...splitPath(target));
  }
}

/**
 * Combines a container's file systems into one tree. Symlinks resolve within it and `..` stops at its root, so paths
 * cannot escape.
 */
export class FileTree {
  private readonly mountsByPath: Map<string, TreeMount>;
  private readonly rootMount: TreeMount;
  /** A cache of the mounts propagated from the node. */
  private readonly propagated = new Map<string, TreeMount>();
  private readonly provisioned = new Map<string, TreeMount>();

  constructor(
    root: ContainerVolume,
    mounts: readonly TreeMount[] = [],
    isRootReadOnly = false,
    propagation?: MountPropagation,
  ) {
    this.rootMount = { path: "/", volume: root, readOnly: isRootReadOnly, propagation };
    this.mountsByPath = new Map(mounts.map((mount) => [mount.path, mount]));
  }

  /**
   * Resolves a path, following a final symlink if `followLinks` is set. Throws ENOENT, ENOTDIR, EACCES, ELOOP or
   * ENAMETOOLONG.
   */
  find(user: LookupCredentials, cwd: string, path: string, followLinks = true): MountedNode {
    const { resolved } = this.walk(user, cwd, path, followLinks);
    if (!resolved) throw new SystemError("ENOENT");
    return resolved;
  }

  /**
   * Resolves a path to its parent folder and last component, which need not exist. Throws the same errors as `find`. If
   * the path is the root or ends in `.` or `..`, throws the code `noParentError`.
   */
  resolveEntry(
    user: LookupCredentials,
    cwd: string,
    path: string,
    followLinks: boolean,
    noParentError: "EBUSY" | "EEXIST" | "EINVAL" | "EISDIR",
  ): DirectoryEntry {
    const { folder, name, resolved } = this.walk(user, cwd, path, followLinks);
    if (!folder) throw new SystemError(noParentError);
    return { folder, name, resolved };
  }

  listMounts(): readonly MountInfo[] {
    return this.allMounts().map(({ path, volume, readOnly = false }) => ({
      path,
      device: volume.device,
      type: volume.type,
      readOnly,
      ...volume.space(),
    }));
  }

  /**
   * Returns the tree after a chroot to a folder. Set `isNodeRoot` if the folder is the node's root, so that the new
   * tree shares the node's mounts.
   */
  chroot({ path, node, mount: { volume, readOnly } }: MountedFolder, isNodeRoot = false): FileTree {
    if (path === "/") return this;
    const mounts = [...this.mountsByPath.values()].flatMap((mount) =>
      // Drop the node mounts that were copied at container start, because the new tree sees the node's live mounts.
      mount.path.startsWith(`${path}/`) && !(isNodeRoot && mount.isInheritedFromNode)
        ? [{ ...mount, path: mount.path.slice(path.length) }]
        : [],
    );
    return new FileTree(
      createSubVolume(volume, node),
      mounts,
      readOnly && !isNodeRoot,
      isNodeRoot ? "Bidirectional" : undefined,
    );
  }

  /** Whether `path` is a mount point, or has one below it. */
  containsMount(path: string): boolean {
    return (
      path === "/" ||
      this.provisioned.has(path) ||
      this.allMounts().some(({ path: absolutePath }) => isWithin(absolutePath, path))
    );
  }

  /**
   * Mounts a volume on a folder. If the folder is inside a Bidirectional mount, the new mount is also visible on the
   * node.
   */
  mount({ path, mount }: MountedFolder, volume: ContainerVolume): void {
    const location = mount.propagation === "Bidirectional" ? locateOnDisk(mount, path) : undefined;
    if (location) location.mounts.set(location.path, volume);
    else this.mountsByPath.set(path, { path, volume });
  }

  /** Unmounts a path. Throws EINVAL if nothing is mounted there, or the mount belongs to the node. */
  unmount(path: string): void {
    if (this.mountsByPath.delete(path)) return;
    const parent = this.ancestorsOf(posix.dirname(path))?.at(-1)?.mount;
    const location = parent?.propagation === "Bidirectional" ? locateOnDisk(parent, path) : undefined;
    const wasMounted = location?.mounts.delete(location.path);
    if (!wasMounted) throw new SystemError("EINVAL");
  }

  private allMounts(): readonly TreeMount[] {
    const containerMounts = [this.rootMount, ...this.mountsByPath.values()];
    return [
      ...containerMounts,
      ...containerMounts.flatMap((mount) =>
        mount.propagation ? nodeMountsBelow(mount).filter(({ path }) => !this.mountsByPath.has(path)) : [],
      ),
    ];
  }

  /** Resolves a path whose last component may be missing. Throws the same errors as `find`. */
  walk(user: LookupCredentials, cwd: string, path: string, followLinks: boolean): PathEnd {
    const result = this.tryWalk(user, cwd, path, followLinks);
    if (typeof result === "string") throw new SystemError(result);
    return result;
  }

  /**
   * Like `walk`, but returns errors instead of throwing them, because a PATH search misses often and exceptions are
   * slow.
   */
  tryWalk(user: LookupCredentials, cwd: string, path: string, followLinks: boolean): PathEnd | Errno {
    const pathError = findPathError(path);
    if (pathError) return pathError;
    const ancestors = path.startsWith("/") ? [mountRootOf(this.rootMount)] : this.ancestorsOf(cwd);
    if (!ancestors) return "ENOENT";
    return this.resolveComponents(user, new PathWalk(ancestors, path, followLinks));
  }

  private resolveComponents(user: LookupCredentials, walk: PathWalk): PathEnd | Errno {
    const { remaining } = walk;
    let result: PathEnd = { name: "", resolved: walk.current };
    for (let name = remaining.pop(); name !== undefined; name = remaining.pop()) {
      const folder = walk.current;
      if (!isFolder(folder)) return "ENOTDIR";
      if (!hasPermission(user, folder, "execute")) {
        user.onDenied?.(folder, name, remaining);
        return "EACCES";
      }
      if (name === "." || name === "..") {
        walk.enterDotEntry(name);
        result = { name, resolved: walk.current };
        continue;
      }
      if (exceeds(name, NAME_MAX)) return "ENAMETOOLONG";

      const child = this.lookUpChild(folder, name);
      result = { folder, name, resolved: child };
      if (!child) {
        user.onMiss?.(folder, name, remaining);
        // Only the last component may be missing.
        return walk.isAtLastComponent ? result : "ENOENT";
      }
      if (!walk.mayEnter(child)) return "EACCES";
      walk.enterChild(child, user);
      if (walk.hasTooManyLinks) return "ELOOP";
    }
    return result;
  }

  /**
   * Returns the folders from the root down to a working directory. Permissions are not checked, because the process has
   * already entered the directory.
   */
  private ancestorsOf(folder: string): MountedNode[] | undefined {
    const ancestors = [mountRootOf(this.rootMount)];
    for (const name of folder.split("/").filter((component) => component !== "")) {
      const current = ancestors[ancestors.length - 1];
      const next = isFolder(current) ? this.lookUpChild(current, name) : undefined;
      if (!next) return undefined;
      ancestors.push(next);
    }
    return ancestors;
  }

  private lookUpChild({ path, node, mount }: MountedFolder, name: string): MountedNode | undefined {
    const absolutePath = joinPath(path, name);
    const mounted = this.mountsByPath.get(absolutePath);
    if (mounted) return mountRootOf(mounted);
    const propagatedMount = mount.propagation && this.findPropagatedMount(mount, absolutePath);
    if (propagatedMount) return mountRootOf(propagatedMount);
    const child = node.child(name);
    const isDirectory = child ? child.kind === "directory" : listProvisioned(mount, path).includes(name);
    if (!isDirectory || !mount.volume.findProvisioned) return child && { path: absolutePath, node: child, mount };
    const provisioned = this.findProvisionedMount(mount, absolutePath);
    if (provisioned) return mountRootOf(provisioned);
    // A real provisioner would have created the folders above its volume.
    return { path: absolutePath, node: child ?? node.makeFolder(name, 0o755, { uid: 0, gid: 0 }), mount };
  }

  /** A provisioned volume is stored apart from its node's disk, but appears there whenever it was created. */
  private findProvisionedMount(mount: TreeMount, path: string): TreeMount | undefined {
    const volume = mount.volume.findProvisioned?.(locateOnDisk(mount, path)?.path ?? "");
    if (!volume) this.provisioned.delete(path);
    else if (this.provisioned.get(path)?.volume !== volume) this.provisioned.set(path, { ...mount, path, volume });
    return this.provisioned.get(path);
  }

  private findPropagatedMount(mount: TreeMount, absolutePath: string): TreeMount | undefined {
    const location = locateOnDisk(mount, absolutePath);
    const volume = location?.mounts.get(location.path);
    const cached = this.propagated.get(absolutePath);
    if (!volume) return undefined;
    if (cached?.volume === volume) return cached;
    const propagatedMount = { path: absolutePath, volume };
    this.propagated.set(absolutePath, propagatedMount);
    return propagatedMount;
  }
}

/** The entries that a folder of a node's disk has because of provisioned volumes. */
export const listProvisioned = (mount: TreeMount, folder: string): readonly string[] =>
  mount.volume.listProvisioned?.(locateOnDisk(mount, folder)?.path ?? "") ?? [];
