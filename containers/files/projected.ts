/**
 * Volumes projected from API objects, in the layout of the kubelet's atomic writer: a timestamped folder, a `..data`
 * symlink to it, and a symlink into `..data` for each visible name. Source: pkg/volume/util/atomic_writer.go.
 */
import type { FilesSource, VolumeFile } from "../container.js";
import { fsGroupMode } from "./group.js";
import { type FolderEntry, file, folder, type LayerEntry, link, mergeFolders, nested } from "./layer.js";
import { memoryVolume } from "./memory.js";
import { type ContainerVolume, DISK, MEMORY } from "./node.js";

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
  return (
    oldByPath.size !== current.length ||
    current.some(
      (volumeFile) =>
        !oldByPath.has(volumeFile.path) || !hasSameContent(volumeFile, oldByPath.get(volumeFile.path) as VolumeFile),
    )
  );
}

/** Names the timestamped folder, such as `..2026_01_02_03_04_05.1234567890`. */
function folderName(now: number, version: number): string {
  const time = new Date(now).toISOString().slice(0, 19).replace(/[-T:]/g, "_");
  // Multiplicative hashing makes the suffix look random.
  return `..${time}.${(Math.imul(version, 0x9e3779b1) ^ (now % 1000)) >>> 0}`;
}

interface VolumeOwnership {
  readonly gid: number;
  readonly hasFsGroup: boolean;
}

/** Converts a flat list of files into nested folders. */
function buildFolderTree(files: readonly VolumeFile[], ownership: VolumeOwnership): FolderEntry {
  const { gid, hasFsGroup } = ownership;
  const entries = new Map<string, LayerEntry>();
  const filesBySubfolder = new Map<string, VolumeFile[]>();
  for (const volumeFile of files) {
    const [name, ...rest] = volumeFile.path.split("/").filter((segment) => segment !== "" && segment !== ".");
    if (rest.length > 0)
      filesBySubfolder.set(name, [...(filesBySubfolder.get(name) ?? []), { ...volumeFile, path: rest.join("/") }]);
    else
      entries.set(
        name,
        file(volumeFile.content, {
          mode: hasFsGroup ? fsGroupMode(volumeFile.mode, false, true) : volumeFile.mode,
          uid: volumeFile.uid,
          gid,
        }),
      );
  }
  for (const [name, children] of filesBySubfolder) entries.set(name, buildFolderTree(children, ownership));
  return folder(Object.fromEntries(entries), { mode: hasFsGroup ? fsGroupMode(0o755, true, true) : 0o755, gid });
}

function buildLayer(
  files: readonly VolumeFile[],
  name: string,
  { group, isInMemory }: FilesSource,
  nestedMountPaths: readonly string[],
): FolderEntry {
  const ownership = { gid: group ?? 0, hasFsGroup: group !== undefined };
  const data = buildFolderTree(files, ownership);
  const links = Object.keys(data.entries).map((topLevelName): [string, LayerEntry] => [
    topLevelName,
    link(`..data/${topLevelName}`),
  ]);
  const entries = Object.fromEntries([...links, [name, data], ["..data", link(name)]]);
  const mountPoints = nestedMountPaths.reduce((all, path) => mergeFolders(all, nested(path)), folder({}));
  return mergeFolders(
    mountPoints,
    folder(entries, {
      mode: (isInMemory ? DEFAULT_TMPFS_MODE : 0o777) | (ownership.hasFsGroup ? SETGID : 0),
      gid: ownership.gid,
    }),
  );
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
    if (!files || needsRewrite(files, next))
      volume = memoryVolume({
        layer: buildLayer(next, folderName(now(), ++version), source, nestedMountPaths),
        size: CAPACITY_BYTES,
        now,
      });
    files = next;
    return volume;
  };
  return {
    get root() {
      return refresh().root;
    },
    ...(source.isInMemory ? MEMORY : DISK),
    space: () => ({
      size: CAPACITY_BYTES,
      used: (files ?? []).reduce((sum, volumeFile) => sum + volumeFile.content.length, 0),
    }),
  };
}
