/** Finds the Unix sockets that local processes create in volumes. Simulated programs cannot see or use them. */
import { lstatSync, realpathSync } from "node:fs";
import { join, posix, sep } from "node:path";
import type { ProcessFiles } from "./files.js";
import type { FileAccess } from "./observer.js";

export function isHostSocket(files: ProcessFiles, { path, mount }: FileAccess): boolean {
  if (mount?.source.kind !== "folder") return false;
  try {
    const volume = realpathSync(mount.source.folder);
    const file = realpathSync(join(volume, mount.subPath ?? "", posix.relative(files.real(mount.path), path)));
    // A pod's symbolic link must not reveal what is outside the volume.
    return file.startsWith(volume + sep) && lstatSync(file).isSocket();
  } catch {
    return false;
  }
}
