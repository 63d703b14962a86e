/**
 * Volumes projected from API objects, in the layout of the kubelet's atomic writer: a timestamped folder, a `..data`
 * symlink to it, and a symlink into `..data` for each visible name. Source: pkg/volume/util/atomic_writer.go.
 */
import type { FilesSource, VolumeFile } from "../container.js";
import { fsGroupMode } from "./group.js";
import { type FolderEntry, file, folder, type LayerEntry, link, merged, nested } from "./layer.js";
import { memoryVolume } from "./memory.js";
import { type ContainerVolume, DISK, MEMORY } from "./node.js";

const TMPFS = 0o1777;
/** The volume's capacity, chosen to be larger than any API object. */
const SIZE = 64 * 1024 * 1024;

const bytesOf = (content: string | Uint8Array): Uint8Array =>
  typeof content === "string" ? Buffer.from(content) : content;
const isSame = (a: VolumeFile, b: VolumeFile): boolean =>
  a.content === b.content || Buffer.compare(bytesOf(a.content), bytesOf(b.content)) === 0;

/** Whether the volume must be rewritten. As upstream, a change of mode alone does not count. */
function isChanged(old: readonly VolumeFile[], now: readonly VolumeFile[]): boolean {
  if (old === now) return false;
  const before = new Map(old.map((volumeFile) => [volumeFile.path, volumeFile]));
  return (
    before.size !== now.length ||
    now.some(
      (volumeFile) => !before.has(volumeFile.path) || !isSame(volumeFile, before.get(volumeFile.path) as VolumeFile),
    )
  );
}

/** Names the timestamped folder, such as `..2026_01_02_03_04_05.1234567890`. */
function folderName(now: number, version: number): string {
  const time = new Date(now).toISOString().slice(0, 19).replace(/[-T:]/g, "_");
  return `..${time}.${(Math.imul(version, 0x9e3779b1) ^ (now % 1000)) >>> 0}`;
}

interface VolumeOwnership {
  readonly gid: number;
  readonly isShared: boolean;
}

/** Converts a flat list of files into nested folders. */
function treeOf(files: readonly VolumeFile[], shared: VolumeOwnership): FolderEntry {
  const { gid, isShared } = shared;
  const entries = new Map<string, LayerEntry>();
  const deeper = new Map<string, VolumeFile[]>();
  for (const volumeFile of files) {
    const [name, ...rest] = volumeFile.path.split("/").filter((word) => word !== "" && word !== ".");
    if (rest.length > 0) deeper.set(name, [...(deeper.get(name) ?? []), { ...volumeFile, path: rest.join("/") }]);
    else
      entries.set(
        name,
        file(volumeFile.content, {
          mode: isShared ? fsGroupMode(volumeFile.mode, false, true) : volumeFile.mode,
          uid: volumeFile.uid,
          gid,
        }),
      );
  }
  for (const [name, below] of deeper) entries.set(name, treeOf(below, shared));
  return folder(Object.fromEntries(entries), { mode: isShared ? fsGroupMode(0o755, true, true) : 0o755, gid });
}

function layerOf(
  files: readonly VolumeFile[],
  name: string,
  { group, isInMemory }: FilesSource,
  within: readonly string[],
): FolderEntry {
  const shared = { gid: group ?? 0, isShared: group !== undefined };
  const data = treeOf(files, shared);
  const links = Object.keys(data.entries).map((top): [string, LayerEntry] => [top, link(`..data/${top}`)]);
  const entries = Object.fromEntries([...links, [name, data], ["..data", link(name)]]);
  const places = within.reduce((all, path) => merged(all, nested(path)), folder({}));
  return merged(
    places,
    folder(entries, { mode: (isInMemory ? TMPFS : 0o777) | (shared.isShared ? 0o2000 : 0), gid: shared.gid }),
  );
}

/**
 * Creates a volume that rereads its API objects on every path lookup. Open files keep their contents. The folders in
 * `nestedMountPaths` are created in advance, because the volume is read-only. Source:
 * pkg/volume/util/nested_volumes.go.
 */
export function projectedVolume(source: FilesSource, within: readonly string[], now: () => number): ContainerVolume {
  let files: readonly VolumeFile[] | undefined;
  let version = 0;
  let written: ContainerVolume;
  const current = (): ContainerVolume => {
    const next = source.files();
    if (!files || isChanged(files, next))
      written = memoryVolume({ layer: layerOf(next, folderName(now(), ++version), source, within), size: SIZE, now });
    files = next;
    return written;
  };
  return {
    get root() {
      return current().root;
    },
    ...(source.isInMemory ? MEMORY : DISK),
    space: () => ({ size: SIZE, used: (files ?? []).reduce((sum, volumeFile) => sum + volumeFile.content.length, 0) }),
  };
}
