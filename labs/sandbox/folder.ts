/**
 * Opens sandbox folders from the host without letting a learner's symlinks escape the sandbox. The simulated shell has
 * its own protection in simulation/files/disk.ts, which relies on kubectl creating no links (kubectl pkg/cmd/cp/cp.go
 * untarAll), and on ./seccomp.ts for Helm.
 */
import { closeSync, constants, openSync, readlinkSync } from "node:fs";
import path from "node:path";
import { EMPTY_FOLDER } from "./types.js";

const { O_DIRECTORY = 0, O_NOFOLLOW = 0 } = constants;
/** Linux's limit on the symbolic links in one path. */
const MAX_SYMLINKS = 40;

/** Opens a subfolder and returns its descriptor. For a symbolic link, returns its target instead. */
function openChild(parent: number, name: string): number | string {
  // Going through /proc looks up the name in the already opened parent, like openat(2).
  const file = `/proc/self/fd/${parent}/${name}`;
  try {
    return openSync(file, O_DIRECTORY | O_NOFOLLOW);
  } catch (error) {
    try {
      return readlinkSync(file);
    } catch {
      throw error;
    }
  }
}

/** Returns a folder's descriptor or, if its path has a symbolic link, the path with the first link resolved. */
function openOrResolveLink(root: string, folder: string): number | string {
  const names = folder.split("/").filter(Boolean);
  let opened = openSync(root, O_DIRECTORY);
  for (const [i, name] of names.entries()) {
    const parent = opened;
    try {
      const next = openChild(parent, name);
      if (typeof next === "string") return path.posix.resolve("/", ...names.slice(0, i), next, ...names.slice(i + 1));
      opened = next;
    } finally {
      closeSync(parent);
    }
  }
  return opened;
}

/**
 * Opens a folder, or an empty one if it does not exist. Symbolic links are resolved here and not by the kernel,
 * so they cannot escape the sandbox.
 */
export function openFolder(root: string, folder: string): number {
  let target = path.posix.resolve("/", folder);
  try {
    for (let links = 0; links <= MAX_SYMLINKS; links++) {
      const descriptorOrPath = openOrResolveLink(root, target);
      if (typeof descriptorOrPath === "number") return descriptorOrPath;
      target = descriptorOrPath;
    }
  } catch {
    // The folder is missing, or is a file. Fall back below.
  }
  return openSync(root + EMPTY_FOLDER, O_DIRECTORY | O_NOFOLLOW);
}
