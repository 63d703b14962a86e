/**
 * Volumes projected from API objects, in the layout of the kubelet's atomic writer: a timestamped folder, a `..data`
 * symlink to it, and a symlink into `..data` for each visible name. Source: pkg/volume/util/atomic_writer.go.
 */

import type { FilesSource, VolumeFile } from "../../containers/contract/index.js";
import { fsGroupMode } from "./group.js";
import { type FolderEntry, file, folder, type LayerEntry, link, mergeFolders, nested } from "./layer.js";
import { memoryVolume } from "./memory.js";
import { type ContainerVolume, DISK_DEVICE, MEMORY_DEVICE } from "./node.js";

const DEFAULT_TMPFS_MODE = 0o1777;
const SETGID = 0o2000;
/** The volume's capacity, chosen to be larger than any API object. */
const CAPACITY_BYTES = 64 * 1024 * 1024;

const toBytes = (content: string | Uint8Array): Uint8Array =>
  typeof content === "string" ? Buffer.from(content) : content;
const hasSameContent = (a: VolumeFile, b: VolumeFile): boolean =>
  a.content === b.content || Buffer.compare(toBytes(a.content), toBytes(b.content)) === 0;

/** Whether the volume must be rewritten. As upstream, a change of mode alone does not count. */
function needsRewrite(old: readonly VolumeFile[], current: readonly VolumeFile[]): boolean {
  if (old === current) return false;
  const oldByPath = new Map(old.map((volumeFile) => [volumeFile.path, volumeFile]));
  if (oldByPath.size !== current.length) return true;
  return current.some((volumeFile) => {
    const oldFile = oldByPath.get(volumeFile.path);
    return !oldFile || !hasSameContent(volumeFile, oldFile);
  });
}

/** Names the timestamped folder, such as `..2026_01_02_03_04_05.1234567890`. */
function folderName(now: number, version: number): string {
  const time = new Date(now).toISOString().slice(0, 19).replace(/[-T:]/g, "_");
  // Multiplicative hashing makes the suffix look random.
  const suffix = (Math.imul(version, 0x9e3779b1) ^ (now % 1000)) >>> 0;
  return `..${time}.${suffix}`;
}

interface VolumeOwnership {
  readonly gid: number;
  readonly hasFsGroup: boolean;
}

/** Adds the permission bits that the pod's fsGroup requires, if the pod has one. */
function effectiveMode(mode: number, kind: "file" | "folder", { hasFsGroup }: VolumeOwnership): number {
  const isReadOnly = true;
  return hasFsGroup ? fsGroupMode(mode, kind === "folder", isReadOnly) : mode;
}

/** Converts a flat list of files into nested folders. */
function buildFolderTree(files: readonly VolumeFile[], ownership: VolumeOwnership): FolderEntry {
  const { gid } = ownership;
  const entries = new Map<string, LayerEntry>();
  const filesBySubfolder = new Map<string, VolumeFile[]>();
  for (const volumeFile of files) {
    const [name, ...rest] = volumeFile.path.split("/").filter((segment) => segment !== "" && segment !== ".");
    if (rest.length > 0) {
      const siblings = filesBySubfolder.get(name) ?? [];
      filesBySubfolder.set(name, [...siblings, { ...volumeFile, path: rest.join("/") }]);
    } else {
      const mode = effectiveMode(volumeFile.mode, "file", ownership);
      entries.set(name, file(volumeFile.content, { mode, uid: volumeFile.uid, gid }));
    }
  }

  for (const [name, children] of filesBySubfolder) entries.set(name, buildFolderTree(children, ownership));
  return folder(Object.fromEntries(entries), { mode: effectiveMode(0o755, "folder", ownership), gid });
}

function buildLayer(
  files: readonly VolumeFile[],
  dataFolderName: string,
  { group, isInMemory, isPlain }: FilesSource,
  nestedMountPaths: readonly string[],
): FolderEntry {
  const ownership = { gid: group ?? 0, hasFsGroup: group !== undefined };
  const data = buildFolderTree(files, ownership);
  const links = Object.keys(data.entries).map((topLevelName): [string, LayerEntry] => [
    topLevelName,
    link(`..data/${topLevelName}`),
  ]);
  const entries = Object.fromEntries([...links, [dataFolderName, data], ["..data", link(dataFolderName)]]);

  const mountPoints = nestedMountPaths.reduce((all, path) => mergeFolders(all, nested(path)), folder({}));
  const mode = (isInMemory ? DEFAULT_TMPFS_MODE : 0o777) | (ownership.hasFsGroup ? SETGID : 0);
  return mergeFolders(mountPoints, folder(isPlain ? data.entries : entries, { mode, gid: ownership.gid }));
}

/**
 * Creates a volume that rereads its API objects on every path lookup. Files that are already open keep their old
 * contents. The volume is read-only, so the mount points in `nestedMountPaths` are built into it. Source:
 * pkg/volume/util/nested_volumes.go.
 */
export function projectedVolume(
  source: FilesSource,
  nestedMountPaths: readonly string[],
  now: () => number,
): ContainerVolume {
  let files: readonly VolumeFile[] | undefined;
  let version = 0;
  let volume: ContainerVolume;
  const refresh = (): ContainerVolume => {
    const next = source.files();
    if (!files || needsRewrite(files, next)) {
      version++;
      const layer = buildLayer(next, folderName(now(), version), source, nestedMountPaths);
      volume = memoryVolume({ layer, capacityBytes: CAPACITY_BYTES, now });
    }
    files = next;
    return volume;
  };
  return {
    get root() {
      return refresh().root;
    },
    ...(source.isInMemory ? MEMORY_DEVICE : DISK_DEVICE),
    space: () => ({
      size: CAPACITY_BYTES,
      used: (files ?? []).reduce((sum, volumeFile) => sum + volumeFile.content.length, 0),
    }),
  };
}
