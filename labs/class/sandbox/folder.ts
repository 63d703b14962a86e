/**
 * Opens folders of the sandbox from outside, where a learner's links could lead to files of the machine. For the shell,
 * containers/files/disk.ts sees to this; it can rely on kubectl, which makes no links (kubectl pkg/cmd/cp/cp.go
 * untarAll).
 */
import { closeSync, constants, openSync, readlinkSync } from "node:fs";
import path from "node:path";

const { O_DIRECTORY = 0, O_NOFOLLOW = 0 } = constants;
/** As many links as Linux follows in one path. */
const MAX_SYMLINKS = 40;

/** Opens the folder below `above`, or says where the link leads that has its name. */
function enter(parent: number, name: string): number | string {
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

/** The descriptor of a folder, or its path without the first link in it. */
function walk(root: string, folder: string): number | string {
  const names = folder.split("/").filter(Boolean);
  let opened = openSync(root, O_DIRECTORY);
  for (const [i, name] of names.entries()) {
    const parent = opened;
    try {
      const next = enter(parent, name);
      if (typeof next === "string") return path.posix.resolve("/", ...names.slice(0, i), next, ...names.slice(i + 1));
      opened = next;
    } finally {
      closeSync(parent);
    }
  }
  return opened;
}

/**
 * A descriptor of a folder, or of the sandbox's root when there is no such folder. The learner's links lead where they
 * lead in the sandbox, never to a folder of the machine, because the kernel follows none of them here.
 */
export function openFolder(root: string, folder: string): number {
  let found: number | string = path.posix.resolve("/", folder);
  try {
    for (let links = 0; typeof found === "string" && links <= MAX_SYMLINKS; links++) found = walk(root, found);
  } catch {
    // it is missing, or a file
  }
  return typeof found === "number" ? found : openSync(root, O_DIRECTORY);
}
