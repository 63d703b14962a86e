/**
 * Follows links that containers have created in their volumes, without the help of the operating system: on the real
 * machine a link could lead anywhere.
 */
import { lstatSync, readlinkSync } from "node:fs";
import { join, relative, sep } from "node:path";

export type FileKind = "directory" | "file" | "link";

/** Also undefined for invalid file names, as names come from users. */
export function kindOf(path: string): FileKind | undefined {
  try {
    const stats = lstatSync(path);
    return stats.isDirectory() ? "directory" : stats.isFile() ? "file" : stats.isSymbolicLink() ? "link" : undefined;
  } catch {
    return undefined;
  }
}

const MOST_LINKS = 40;

const wordsOf = (path: string, isOfLink = false) =>
  path
    .split("/")
    .filter((name) => name !== "" && name !== ".")
    .map((name) => ({ name, isOfLink }))
    .reverse();

/**
 * The names below `root` to which a path leads. Undefined: it contains a broken link, or a file in place of a folder.
 * `isNode`: `root` is the whole disk of a node, so that absolute links stay in it.
 */
function follow(root: string, path: string, isNode: boolean): readonly string[] | undefined {
  const way: string[] = [];
  const left = wordsOf(path);
  let kind = kindOf(root);
  let links = 0;
  for (let word = left.pop(); word; word = left.pop()) {
    if (word.name === "..") {
      way.pop();
      kind = "directory";
      continue;
    }
    if (kind === "file" || kind === "link") return undefined;
    const at = join(root, ...way, word.name);
    const next = kind && kindOf(at);
    if (next === undefined && word.isOfLink) return undefined;
    if (next !== "link") {
      way.push(word.name);
      kind = next;
      continue;
    }
    const target = readlinkSync(at);
    if (++links > MOST_LINKS || (target.startsWith("/") && !isNode)) return undefined;
    if (target.startsWith("/")) way.length = 0;
    left.push(...wordsOf(target, true));
  }
  return way;
}

/**
 * Whether a path stays in its volume. `folder` is the volume's, on a disk two levels below `state`. The end of the path
 * may be missing, but not the target of a link. Source: pkg/volume/util/subpath SafeMakeDir, PrepareSafeSubpath.
 */
export function isWithinFolder(state: string, folder: string, path: string): boolean {
  const [group = "", name = "", ...rest] = relative(state, folder).split(sep);
  const root = join(state, group, name);
  const volume = follow(root, rest.join("/"), group === "nodes");
  // a broken path to the volume itself has an error of its own
  if (!volume) return true;
  const part = follow(root, [...volume, path].join("/"), false);
  return part !== undefined && volume.every((one, i) => one === part[i]);
}
