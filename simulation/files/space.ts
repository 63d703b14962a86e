import { posix } from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { ignoreSystemError } from "../errors.js";
import type { MountInfo, ProcessFiles } from "./files.js";
import { runUnobserved } from "./observer.js";

/** Returns the file system that holds a path, which need not exist. */
export function findFileSystem(files: ProcessFiles, path: string): MountInfo | undefined {
  let real = posix.resolve(files.folder, path);
  runUnobserved(files, () => ignoreSystemError(() => (real = files.real(path))));
  return files
    .mounts()
    .filter((mount) => mount.path === "/" || isWithin(real, mount.path))
    .sort((a, b) => a.path.length - b.path.length)
    .at(-1);
}
