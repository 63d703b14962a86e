/** Builds a container's mount table from its configuration. */
import { posix } from "node:path";
import type {
  FolderSource,
  GroupChangePolicy,
  InitialFile,
  Mount,
  VolumeSource,
} from "../../containers/contract/index.js";
import { SystemError, unlessFailsWith, withSetUpError } from "../errors.js";
import type { DiskFolder } from "./disk-nodes.js";
import type { Disks } from "./disks.js";
import { applyFsGroup } from "./group.js";
import { type FolderEntry, folder } from "./layer.js";
import { memoryVolume } from "./memory.js";
import { type ContainerVolume, createSubVolume, DISK_DEVICE, type ProcessUser } from "./node.js";
import { projectedVolume } from "./projected.js";
import { sharedFileVolume } from "./shared-file.js";
import { FileTree, type MountedNode, nodeMountsBelow, type TreeMount } from "./tree.js";

export const ROOT_USER: ProcessUser = { uid: 0, gid: 0, groups: [] };
const SETGID = 0o2000;

interface MountOptions {
  /** The container's writable layer, where missing mount points are created. */
  readonly root: ContainerVolume;
  /** The disks of the whole cluster. */
  readonly disks: Disks;
  now(): number;
  /** Returns the files of an image that is mounted as a volume. */
  layerOf?(image: string): FolderEntry;
  /** The mounts that every container has, such as `/proc` and `/dev`. */
  readonly systemMounts?: readonly TreeMount[];
  /** Set if the image's links, such as /var/run, are only a guess. */
  readonly isImageUnknown?: boolean | undefined;
  /** Whether a program that was not simulated may have written files to the volume at this path. */
  readonly isForeign?: ((mountPath: string) => boolean) | undefined;
}

/**
 * Creates a container's mount table. Like a container runtime, it throws FileSystemSetUpError with one of these codes:
 * - EROFS if a mount point is missing in a read-only volume.
 * - ENOTDIR if a folder would be mounted on a file, or a file on a folder.
 * - EACCES if a subPath leads out of its volume.
 */
export function createMounts(
  mounts: readonly Mount[],
  { root, disks, now, systemMounts = [], layerOf = () => folder({}), isImageUnknown, isForeign }: MountOptions,
): readonly TreeMount[] {
  const paths = mounts.map(({ path }) => posix.resolve("/", path));
  const volumeMounts = mounts.map(({ source, subPath, readOnly, propagation }, i): TreeMount => {
    // The kubelet creates mount points only for `volumeMounts`, not for files such as /etc/hosts.
    const nestedMountPaths = paths.flatMap((otherPath, j) =>
      otherPath.startsWith(`${paths[i]}/`) && mounts[j].source.kind !== "file"
        ? otherPath.slice(paths[i].length + 1)
        : [],
    );
    const createWholeVolume = (): ContainerVolume => createVolume(source, disks, now, layerOf, nestedMountPaths);
    return {
      path: paths[i],
      volume: withSetUpError("mount", paths[i], () =>
        subPath ? resolveSubPath(createWholeVolume(), subPath) : createWholeVolume(),
      ),
      readOnly: readOnly || source.kind === "files" || source.kind === "image",
      propagation,
      config: mounts[i],
    };
  });

  const mountTable: TreeMount[] = [];
  // Mount shallower paths first, so that a nested mount point is created inside the volume that contains it.
  for (const mount of [...systemMounts, ...volumeMounts].sort((a, b) => depth(a.path) - depth(b.path))) {
    const path = withSetUpError("mount", mount.path, () => {
      const tree = new FileTree(root, mountTable);
      const sysfsParents = assumeSysfsPath(tree, mount, now);
      if (sysfsParents) {
        mountTable.push(...sysfsParents);
        return mount.path;
      }
      const { kind } = mount.volume.root;
      const ignoresReadOnly = isImageUnknown && !paths.some((outer) => mount.path.startsWith(`${outer}/`));
      const mountPoint = ensurePath(tree, mount.path, 0o755, kind, { ignoresReadOnly });
      if (mountPoint.path === "/") throw new SystemError("EINVAL");
      const isMismatch = mountPoint.node.kind !== kind && !(kind === "directory" && mayBeFile(mount, isForeign));
      if (isMismatch) throw new SystemError("ENOTDIR");
      return mountPoint.path;
    });
    mountTable.push({ ...mount, path });
    // Without mount propagation, copy the node's current mounts below this path. The container does not see later ones.
    if (!mount.propagation) mountTable.push(...nodeMountsBelow({ ...mount, path }));
  }
  return mountTable;
}

/**
 * The simulated sysfs has few of a real node's entries, so a mount point in it is assumed to exist. Returns mounts that
 * supply its missing parents, or undefined if the mount is not in the container's own sysfs.
 */
function assumeSysfsPath(tree: FileTree, { path }: TreeMount, now: () => number): TreeMount[] | undefined {
  if (!path.startsWith("/sys/") || exists(tree, path)) return undefined;
  const components = path.split("/").slice(1);
  const existingDepth = countExistingComponents(tree, components);
  if (tree.find(ROOT_USER, "/", pathAtDepth(components, existingDepth)).mount.config) return undefined;
  return components.slice(existingDepth, -1).map((_, i) => ({
    path: pathAtDepth(components, existingDepth + i + 1),
    volume: memoryVolume({ capacityBytes: 0, device: "sysfs", type: "sysfs", now }),
    readOnly: true,
  }));
}

/** Whether a mount's source may be a file on a real node, although a folder was created for it here. */
const mayBeFile = ({ path, config }: TreeMount, isForeign: MountOptions["isForeign"]): boolean =>
  config?.source.kind === "folder" && Boolean(config.source.mayBeFile || (config.subPath && isForeign?.(path)));

const depth = (path: string): number => path.split("/").length;

/** Creates the volume for a mount source. `nestedMountPaths` lists the mount points nested inside the volume. */
function createVolume(
  source: VolumeSource,
  disks: Disks,
  now: () => number,
  layerOf: (image: string) => FolderEntry,
  nestedMountPaths: readonly string[],
): ContainerVolume {
  if (source.kind === "folder")
    return source.isScratch
      ? memoryVolume({ capacityBytes: Number.POSITIVE_INFINITY, now })
      : folderVolume(source, disks);
  if (source.kind === "files") return projectedVolume(source, nestedMountPaths, now);
  if (source.kind === "image")
    return memoryVolume({ layer: layerOf(source.image), capacityBytes: 0, device: "overlay", type: "overlay", now });
  return sharedFileVolume(source, disks, now);
}

/** Creates a volume backed by a folder on one of the cluster's disks, creating the path if needed. */
export function folderVolume(
  {
    folder: path,
    isFile,
    device = DISK_DEVICE.device,
    type = DISK_DEVICE.type,
    size,
    group,
    mode = 0o777,
    first: initialFiles,
    findProvisioned,
    listProvisioned,
  }: FolderSource,
  disks: Disks,
): ContainerVolume {
  const { disk, path: pathOnDisk } = disks.locate(path);
  const deviceInfo = { device, type };
  if (initialFiles && disk.isNew) writeInitialFiles(disk.createVolume("", deviceInfo), initialFiles());
  // Resolve the path with the disk as its root, because a pod may have created symlinks on its node's disk.
  const { path: resolvedPath } = ensurePath(
    new FileTree(disk.createVolume("", deviceInfo)),
    `/${pathOnDisk}`,
    0o755,
    isFile ? "file" : "directory",
  );
  const relativePath = resolvedPath.slice(1);
  // Applying an fsGroup always leaves a record of the root's owner, and no later change removes it.
  const needsGroup = group !== undefined && !disk.owners.get(relativePath);
  if (!isFile && !initialFiles) disk.setInitialMode(relativePath, mode);
  const volume = disk.createVolume(relativePath, deviceInfo, size);
  if (needsGroup) applyFsGroup(volume.root, group, "OnRootMismatch");
  return findProvisioned
    ? Object.assign(volume, { findProvisioned: createVolumeLookup(findProvisioned, disks), listProvisioned })
    : volume;
}

/** Opens each folder once, so that its files stay on one mount. */
function createVolumeLookup(findFolder: (path: string) => string | undefined, disks: Disks) {
  const opened = new Map<string, ContainerVolume>();
  return (path: string): ContainerVolume | undefined => {
    const found = findFolder(path);
    if (found === undefined) return undefined;
    if (!opened.has(found)) opened.set(found, folderVolume({ kind: "folder", folder: found }, disks));
    return opened.get(found);
  };
}

/** Returns the host's path for the mount of a folder. Links are resolved on the disk, so the path has none. */
export function resolveHostPath({ source, subPath }: Mount, disks: Disks): string | undefined {
  if (source.kind !== "folder") return undefined;
  const volume = folderVolume(source, disks);
  disks.locate(source.folder).disk.markUsed();
  return ((subPath ? resolveSubPath(volume, subPath) : volume).root as DiskFolder).hostPath;
}

/** Applies an fsGroup to a folder on one of the cluster's disks. Returns the group of the folder afterwards. */
export function changeVolumeGroup(
  { group: _, ...source }: FolderSource,
  gid: number,
  policy: GroupChangePolicy,
  disks: Disks,
): number {
  const { root } = folderVolume(source, disks);
  applyFsGroup(root, gid, policy);
  // Record the owner even if it is unchanged, so that `folderVolume` does not take the volume for a new one.
  const owner = root.stat();
  root.setOwner(owner.uid, owner.gid);
  return owner.gid;
}

/** Writes a disk's initial files, keeping existing ones. */
function writeInitialFiles(disk: ContainerVolume, files: readonly InitialFile[]): void {
  const tree = new FileTree(disk);
  for (const { path, mode, content } of files) {
    if (tree.walk(ROOT_USER, "/", `/${path}`, false).resolved) continue;
    const { node } = ensurePath(tree, `/${path}`, mode, content === undefined ? "directory" : "file");
    if (content === undefined || node.kind !== "file") continue;
    const file = node.open(true);
    file.write(0, Buffer.from(content));
    file.close();
  }
}

/**
 * Resolves a subPath. Missing folders get the volume's mode, and symlinks cannot leave the volume. Source:
 * pkg/volume/util/subpath.
 */
function resolveSubPath(volume: ContainerVolume, subPath: string): ContainerVolume {
  // Mount the volume in an otherwise empty tree. If the subPath escapes the volume, it resolves to a different mount,
  // which is easy to detect.
  const emptyRoot = memoryVolume({ capacityBytes: 0, now: () => 0 });
  const tree = new FileTree(emptyRoot, [{ path: "/volume", volume }]);
  const resolved = ensurePath(tree, `/volume/${subPath}`, volume.root.stat().mode, "directory", {
    isModeExact: true,
  });
  if (resolved.mount.volume !== volume) throw new SystemError("EACCES");
  return createSubVolume(volume, resolved.node);
}

export function exists(tree: FileTree, path: string): boolean {
  return unlessFailsWith("ENOENT", () => tree.walk(ROOT_USER, "/", path, true).resolved) !== undefined;
}

const pathAtDepth = (components: readonly string[], count: number): string =>
  `/${components.slice(0, count).join("/")}`;

/**
 * Counts the leading components of a missing path that exist, by binary search. Checking each in turn would be slow,
 * because every check walks the path from the root.
 */
function countExistingComponents(tree: FileTree, components: readonly string[]): number {
  // Invariant: the first `existingDepth` components exist, and the first `missingDepth` do not.
  let existingDepth = 0;
  let missingDepth = components.length;
  while (missingDepth - existingDepth > 1) {
    const middle = (existingDepth + missingDepth) >> 1;
    if (exists(tree, pathAtDepth(components, middle))) existingDepth = middle;
    else missingDepth = middle;
  }
  return existingDepth;
}

function isPartial({ config }: TreeMount): boolean {
  return config?.source.kind === "folder" && config.source.isPartial === true;
}

/**
 * Resolves a path, creating it and its parents if they are missing. As with mkdir(2), a new folder inherits the setgid
 * bit of its parent, unless `isModeExact` is set.
 */
function ensurePath(
  tree: FileTree,
  path: string,
  mode: number,
  kind: "file" | "directory",
  { isModeExact = false, ignoresReadOnly = false } = {},
): MountedNode {
  const components = path.split("/").filter((segment) => segment !== "");
  const existingDepth = exists(tree, path) ? components.length : countExistingComponents(tree, components);
  if (existingDepth === components.length) return tree.find(ROOT_USER, "/", path);

  const firstMissingPath = pathAtDepth(components, existingDepth + 1);
  const { folder: parent, name } = tree.walk(ROOT_USER, "/", firstMissingPath, true);
  if (parent?.mount.readOnly && !ignoresReadOnly && !isPartial(parent.mount)) throw new SystemError("EROFS");

  let folder = parent?.node;
  for (let i = existingDepth; folder && i < components.length; i++) {
    const { mode: parentMode, gid } = folder.stat();
    const owner = { uid: 0, gid: (parentMode & SETGID) !== 0 ? gid : 0 };
    const folderMode = isModeExact ? mode : mode | (parentMode & SETGID);
    // `name` differs from the path's component if that component is a dangling symlink.
    const childName = i === existingDepth ? name : components[i];
    if (i < components.length - 1 || kind === "directory") folder = folder.makeFolder(childName, folderMode, owner);
    else folder.makeFile(childName, mode & 0o666, owner);
  }
  return tree.find(ROOT_USER, "/", path);
}
