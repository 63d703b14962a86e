/** The volumes of the container as files of this machine. */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import type { RunFile, RunMount } from "../../cluster/run/messages.js";

const DATA = "..data";

/** A volume, or the part of it that is mounted. */
export interface PlacedVolume {
  /** Its path in the container. */
  readonly path: string;
  /** Its path on this machine. */
  readonly source: string;
}

/** A path from the cluster, which must not lead out of the folder. */
const below = (folder: string, name: string): string => path.join(folder, path.posix.resolve("/", name));

export const isThere = (file: string): boolean => lstatSync(file, { throwIfNoEntry: false }) !== undefined;

/**
 * Replaces all files at once, so that programs which watch them see what they see in a pod. Source:
 * pkg/volume/util/atomic_writer.go.
 */
export function writeVolume(folder: string, files: readonly RunFile[]): void {
  mkdirSync(folder, { recursive: true });
  const data = mkdtempSync(path.join(folder, "..20"));
  for (const { path: name, mode, content } of files) {
    mkdirSync(path.dirname(below(data, name)), { recursive: true });
    writeFileSync(below(data, name), Buffer.from(content, "base64"), { mode: (mode & 0o777) | 0o400 });
  }
  const link = path.join(folder, DATA);
  const old = isThere(link) ? path.join(folder, readlinkSync(link)) : undefined;
  symlinkSync(path.basename(data), `${link}_tmp`);
  renameSync(`${link}_tmp`, link);
  const names = readdirSync(data);
  for (const name of names)
    if (!isThere(path.join(folder, name))) symlinkSync(path.join(DATA, name), path.join(folder, name));
  if (!old) return;
  for (const name of readdirSync(old)) if (!names.includes(name)) rmSync(path.join(folder, name), { force: true });
  rmSync(old, { recursive: true });
}

/** The folder that has the volume of this mount. */
export const volumeFolder = (folder: string, mount: number): string => path.join(folder, "volumes", String(mount));

/**
 * Writes the volumes below `folder`. Volumes that are folders stay where the cluster has them, unless it runs on
 * another machine.
 */
export function placeVolumes(folder: string, mounts: readonly RunMount[]): PlacedVolume[] {
  mkdirSync(path.join(folder, "volumes"));
  return mounts.flatMap((mount, index) => {
    if (mount.kind === "image") return [];
    const own = volumeFolder(folder, index);
    if (mount.kind === "file") writeFileSync(own, mount.content);
    if (mount.kind === "files") writeVolume(own, mount.files);
    const whole = mount.kind === "folder" && existsSync(mount.folder) ? mount.folder : own;
    const source = mount.subPath ? below(whole, mount.subPath) : whole;
    if (!existsSync(source)) mkdirSync(source, { recursive: true });
    return [{ path: path.posix.resolve("/", mount.path), source }];
  });
}

/** Links to `source`. Where links to inner volumes are already, each other entry gets its own link. */
function linkBeside(link: string, source: string): void {
  const there = lstatSync(link, { throwIfNoEntry: false });
  if (!there) symlinkSync(source, link);
  else if (there.isDirectory() && statSync(source).isDirectory())
    for (const name of readdirSync(source)) linkBeside(path.join(link, name), path.join(source, name));
}

/** Makes `root` a folder in which links lead to the volumes. */
export function linkVolumes(root: string, volumes: readonly PlacedVolume[]): void {
  for (const volume of [...volumes].sort((a, b) => b.path.length - a.path.length)) {
    mkdirSync(path.dirname(below(root, volume.path)), { recursive: true });
    linkBeside(below(root, volume.path), volume.source);
  }
}
