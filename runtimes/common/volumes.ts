/** Materializes a container's volumes as files on the host. */
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import type { Mount, VolumeFile } from "../../containers/contract/index.js";
import { removeFileSync, removeTreeSync } from "../../host/files/remove-tree.js";
import { UserError } from "../../host/user-error.js";
import { fsGroupMode } from "../../simulation/files/group.js";
import { type HostFileSystem, LOCAL_FILE_SYSTEM } from "../../simulation/files/host.js";
import { HostFileNames } from "../../simulation/files/host-names.js";
import type { PlannedMount } from "./description.js";
import { createFiles } from "./files.js";

/**
 * The symlink to the folder with a volume's current files. Each visible name links through it, so one rename swaps them
 * all.
 */
const DATA_LINK = "..data";

export type VolumeMount<File = VolumeFile> = {
  readonly path: string;
  readonly subPath?: string;
  readonly readOnly?: boolean;
  /** The fsGroup of generated files. */
  readonly group?: number;
} & (
  | { readonly kind: "files"; readonly files: readonly File[] }
  /** A folder or a file on the machine of the cluster. */
  | { readonly kind: "folder"; readonly folder: string }
  /** A file that the kubelet writes, such as `/etc/resolv.conf`. */
  | { readonly kind: "file"; readonly content: string }
  | { readonly kind: "image" }
);

/** For a mounted folder, `hostPath` is its location on the host, with its links and its subPath resolved. */
export function toVolumeMount({ path, subPath, source, readOnly }: Mount, hostPath: string | undefined): VolumeMount {
  if (source.kind === "files")
    return { path, subPath, readOnly: true, group: source.group, kind: "files", files: source.files() };
  if (source.kind === "folder") return { path, readOnly, kind: "folder", folder: hostPath ?? source.folder };
  return source.kind === "file" ? { path, readOnly, kind: "file", content: source.content() } : { path, kind: "image" };
}

type PlacedVolume = Pick<PlannedMount, "path" | "source">;

const hostNamesFor = (folder: string, host = LOCAL_FILE_SYSTEM): HostFileNames =>
  new HostFileNames(host, path.dirname(folder));

/**
 * Returns a function that resolves volume paths inside `folder` without escaping it. It rejects names that the host
 * cannot store verbatim, such as `KEY` next to `key` on macOS.
 */
function createPathResolver(folder: string, names: HostFileNames): (name: string) => string {
  return (name) => {
    const absolute = path.posix.resolve("/", name);
    const file = path.join(folder, absolute.slice(1));
    if (names.toHostPath(folder, absolute) === file) return file;
    throw new UserError(
      `cannot give the program the file "${name}": this machine's file system does not allow the name, or confuses it with another`,
    );
  };
}

/**
 * Resolves a subPath on the host. Escaped host file names are acceptable here, because the program sees only the link
 * or mount that leads to the path.
 */
const resolveSubPath = (volume: string, subPath: string): string =>
  hostNamesFor(volume).toHostPath(volume, path.posix.resolve("/", subPath));

export const entryExists = (file: string): boolean => lstatSync(file, { throwIfNoEntry: false }) !== undefined;

/** Points the volume's `..data` link at a new folder. Returns the folder that it pointed at before, if any. */
function switchDataLink(folder: string, newDataFolder: string): string | undefined {
  const link = path.join(folder, DATA_LINK);
  const oldDataFolder = entryExists(link) ? path.join(folder, readlinkSync(link)) : undefined;
  symlinkSync(path.basename(newDataFolder), `${link}_tmp`);
  // Windows cannot replace a link to a folder.
  if (oldDataFolder && LOCAL_FILE_SYSTEM.isWindows) unlinkSync(link);
  renameSync(`${link}_tmp`, link);
  return oldDataFolder;
}

/** Gives a volume's new files the owners and modes that they have in a pod with this fsGroup. */
function applyOwners(dataFolder: string, files: readonly VolumeFile[], group: number | undefined): void {
  const apply = (file: string, uid: number, mode: number, isFolder: boolean): void => {
    chownSync(file, uid, group ?? 0);
    chmodSync(file, group === undefined ? mode : fsGroupMode(mode, isFolder, /* isReadOnly */ true));
  };
  apply(path.dirname(dataFolder), 0, 0o777, true);
  for (const name of ["", ...readdirSync(dataFolder, { recursive: true, encoding: "utf8" })])
    apply(path.join(dataFolder, name), 0, 0o755, true);
  for (const { path: name, uid = 0, mode } of files)
    apply(path.join(dataFolder, path.resolve("/", name)), uid, mode & 0o777, false);
}

/**
 * Replaces a volume's files atomically, as the kubelet does, so that file watchers behave as in a pod. Source:
 * pkg/volume/util/atomic_writer.go.
 */
export function writeVolume(
  folder: string,
  files: readonly VolumeFile[],
  host?: HostFileSystem,
  realOwners?: Pick<VolumeMount, "group">,
): void {
  mkdirSync(folder, { recursive: true });
  // The prefix resembles the kubelet's timestamped folder names, such as `..2024_01_01_…`.
  const newDataFolder = mkdtempSync(path.join(folder, "..20"));
  const resolvePath = createPathResolver(newDataFolder, hostNamesFor(folder, host));
  try {
    for (const { path: name, mode, content } of files) {
      const file = resolvePath(name);
      mkdirSync(path.dirname(file), { recursive: true });
      // Keep only the permission bits, and always let the owner read the file.
      writeFileSync(file, content, { mode: (mode & 0o777) | 0o400 });
    }
    if (realOwners) applyOwners(newDataFolder, files, realOwners.group);
  } catch (error) {
    removeTreeSync(newDataFolder);
    throw error;
  }

  const oldDataFolder = switchDataLink(folder, newDataFolder);
  const names = readdirSync(newDataFolder);
  const oldNames = oldDataFolder ? readdirSync(oldDataFolder) : [];
  // Remove stale links first, because new names may differ from them only in case.
  for (const name of oldNames) {
    if (!names.includes(name)) removeFileSync(path.join(folder, name));
  }
  for (const name of names) {
    if (!entryExists(path.join(folder, name))) symlinkSync(path.join(DATA_LINK, name), path.join(folder, name));
  }
  if (oldDataFolder) removeTreeSync(oldDataFolder);
}

/** Throws if symlinks cannot be created in a folder. Windows requires a privilege, and some file systems lack them. */
function requireSymbolicLinks(folder: string): void {
  const link = path.join(folder, "link");
  try {
    symlinkSync(".", link);
    unlinkSync(link);
  } catch {
    const hint = LOCAL_FILE_SYSTEM.isWindows ? ". On Windows, turn on Developer Mode or use WSL" : "";
    throw new UserError(`mockube run needs symbolic links for volumes, and cannot create one in ${folder}${hint}`);
  }
}

/** Returns the folder for a volume. `mount` is an index into the container's mounts. */
const volumeFolder = (folder: string, mount: number): string => path.join(folder, "volumes", String(mount));

/**
 * Writes the volumes below `folder`. Folder-backed volumes are used in place, unless the cluster runs on another
 * machine.
 */
export function placeVolumes(
  folder: string,
  mounts: readonly VolumeMount[],
  { hasRealOwners = false } = {},
): PlannedMount[] {
  requireSymbolicLinks(folder);
  mkdirSync(path.join(folder, "volumes"));
  const [mode, folderMode] = hasRealOwners ? [0o644, 0o777] : [];
  return mounts.flatMap((mount, index) => {
    if (mount.kind === "image") return [];
    const localPath = volumeFolder(folder, index);
    if (mount.kind === "file") createFiles([{ path: localPath, text: mount.content, mode }]);
    if (mount.kind === "files") writeVolume(localPath, mount.files, undefined, hasRealOwners ? mount : undefined);
    const volumeRoot = mount.kind === "folder" && existsSync(mount.folder) ? mount.folder : localPath;
    const source = mount.subPath ? resolveSubPath(volumeRoot, mount.subPath) : volumeRoot;
    if (!existsSync(source)) createFiles([{ path: source, mode: folderMode }]);
    return [{ path: path.posix.resolve("/", mount.path), source, access: mount.readOnly ? "read" : "write" }];
  });
}

/** Links to `source`. If `link` is already a folder with links to nested volumes, links each entry instead, unless they are outside the volume. */
function mergeLinks(link: string, source: string, volume = realpathSync(source)): void {
  const stats = lstatSync(link, { throwIfNoEntry: false });
  if (!stats) symlinkSync(source, link);
  else if (stats.isDirectory() && statSync(source).isDirectory() && isWithin(realpathSync(source), volume))
    for (const name of readdirSync(source)) mergeLinks(path.join(link, name), path.join(source, name), volume);
}

/** Creates symlinks to the volumes under `root`. */
export function linkVolumes(root: string, volumes: readonly PlacedVolume[]): void {
  mkdirSync(root, { recursive: true });
  const resolvePath = createPathResolver(root, hostNamesFor(root));
  const innermostFirst = [...volumes].sort((a, b) => b.path.length - a.path.length);
  for (const volume of innermostFirst) {
    const link = resolvePath(volume.path);
    mkdirSync(path.dirname(link), { recursive: true });
    mergeLinks(link, volume.source);
  }
}

/** Creates symlinks to the mount paths under `root`, so that a read-only volume is read-only there too. */
export function linkMountedVolumes(root: string, volumes: readonly PlacedVolume[]): void {
  const paths = [...new Set(volumes.map((volume) => volume.path))];
  const outermost = paths.filter((file) => !paths.some((other) => other !== file && isWithin(file, other)));
  createFiles([{ path: root }, ...outermost.map((file) => ({ path: path.join(root, file), linkTo: file }))]);
}

/** Replaces the files of the mount with this index. As in a pod, subPath mounts are not updated. */
export function updateVolume(
  folder: string,
  mounts: readonly VolumeMount[],
  index: number,
  files: readonly VolumeFile[],
  { hasRealOwners = false } = {},
): void {
  if (!mounts[index].subPath)
    writeVolume(volumeFolder(folder, index), files, undefined, hasRealOwners ? mounts[index] : undefined);
}

/** The folders of the volumes that outlive the container. */
export const listStoredVolumes = (mounts: readonly VolumeMount[]): string[] =>
  mounts.flatMap((mount) => (mount.kind === "folder" ? mount.folder : []));
