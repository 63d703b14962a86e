/**
 * Resolves symbolic links that containers have created in volumes. The operating system must not resolve them, because
 * they could point anywhere on the host.
 */
import { lstatSync, readlinkSync } from "node:fs";
import { basename, join, posix, relative, sep } from "node:path";
import type { Containers } from "../../containers/contract/index.js";

export type FileKind = "directory" | "file" | "link";

/** Converts a container's path below `folder` to a host path, escaping names that the host cannot store. */
export type HostPathOf = (folder: string, path: string) => string;

/** How the files of containers are stored on the host. */
export type DiskLayout = Pick<Containers, "hostPath" | "readStoredLink">;

/**
 * Returns the file type at a path. Returns undefined if the path is missing or invalid, since names come from users.
 */
export function fileKindAt(path: string, layout: DiskLayout): FileKind | undefined {
  try {
    const stats = lstatSync(path);
    if (stats.isDirectory()) return "directory";
    if (stats.isFile()) return layout.readStoredLink(path) ? "link" : "file";
    return stats.isSymbolicLink() ? "link" : undefined;
  } catch {
    return undefined;
  }
}

const MAX_SYMLINKS = 40;

interface PendingPathSegment {
  readonly name: string;
  /** Whether the segment is part of a link's target, which must exist. */
  readonly isFromLink: boolean;
  /** Whether the name is already escaped for the host. */
  readonly isEscaped: boolean;
}

const hostPathOfSegment = (parentPath: string, { name, isEscaped }: PendingPathSegment, layout: DiskLayout): string =>
  isEscaped ? join(parentPath, name) : layout.hostPath(parentPath, name);

/** Splits a path into a stack of segments, with the first segment on top. */
const toSegmentStack = (path: string, { isFromLink = false } = {}): PendingPathSegment[] =>
  path
    .split("/")
    .filter((name) => name !== "" && name !== ".")
    .map((name) => ({ name, isFromLink, isEscaped: false }))
    .reverse();

/**
 * Resolves a container's `path` relative to `from`, following symbolic links. `from` and the result are host path
 * segments below `root`. Returns undefined for a broken link, or a file in place of a folder. Absolute links are
 * followed only if `isNodeDisk` is true, which means that `root` is a node's whole disk.
 */
function resolvePath(
  root: string,
  from: readonly string[],
  path: string,
  layout: DiskLayout,
  { isNodeDisk = false } = {},
): readonly string[] | undefined {
  const resolved: string[] = [];
  const pending = [
    ...toSegmentStack(path),
    ...from.map((name) => ({ name, isFromLink: false, isEscaped: true })).reverse(),
  ];
  let parentKind = fileKindAt(root, layout);
  let linksFollowed = 0;
  for (let segment = pending.pop(); segment; segment = pending.pop()) {
    if (segment.name === "..") {
      resolved.pop();
      parentKind = "directory";
      continue;
    }
    if (parentKind === "file" || parentKind === "link") return undefined;

    const entryPath = hostPathOfSegment(join(root, ...resolved), segment, layout);
    const entryKind = parentKind && fileKindAt(entryPath, layout);
    if (entryKind === undefined && segment.isFromLink) return undefined;
    if (entryKind !== "link") {
      resolved.push(basename(entryPath));
      parentKind = entryKind;
      continue;
    }

    const target = layout.readStoredLink(entryPath) ?? readlinkSync(entryPath);
    const isAbsolute = target.startsWith("/");
    linksFollowed++;
    if (linksFollowed > MAX_SYMLINKS || (isAbsolute && !isNodeDisk)) return undefined;
    if (isAbsolute) resolved.length = 0;
    pending.push(...toSegmentStack(target, { isFromLink: true }));
  }
  return resolved;
}

/**
 * Whether `path` stays inside the volume directory `folder` after its links are resolved. The last segments of `path`
 * need not exist, but link targets must. Source: pkg/volume/util/subpath SafeMakeDir, PrepareSafeSubpath.
 */
export function isWithinFolder(stateFolder: string, folder: string, path: string, layout: DiskLayout): boolean {
  // The root of the volume's disk is two levels below `stateFolder`, such as `nodes/<name>`.
  const [diskType = "", name = "", ...pathOnDisk] = relative(stateFolder, folder).split(sep);
  const root = join(stateFolder, diskType, name);
  const volume = resolvePath(root, pathOnDisk, "", layout, { isNodeDisk: diskType === "nodes" });
  // A broken path to the volume itself is reported separately.
  if (!volume) return true;
  const target = resolvePath(root, volume, path, layout);
  return target !== undefined && volume.every((segment, i) => segment === target[i]);
}

/** Makes a path absolute, resolves `.` and `..`, and removes a trailing slash. */
export const normalizePath = (path: string): string => posix.normalize(`/${path}`).replace(/(?<=.)\/$/, "");
