/**
 * Follows links as a container would, so that an absolute link leads to the container's files and not to the host's.
 */
import { readlinkSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../api/machinery/paths.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { UserError } from "../../host/user-error.js";
import type { PlannedMount } from "./description.js";

/** Source: path_resolution(7). */
const MAX_LINKS = 40;

type MountLocation = Pick<PlannedMount, "path" | "source">;

/** Returns the innermost mount that contains the path. */
export const findMount = <T extends MountLocation>(mounts: readonly T[], file: string): T | undefined =>
  mounts
    .filter((mount) => mount.path === "/" || isWithin(file, mount.path))
    .sort((a, b) => a.path.length - b.path.length)
    .at(-1);

/** Translates a container's path into the host's path. The links in the path must already be resolved. */
export function toHostPath(mounts: readonly MountLocation[], file: string): string {
  const mount = findMount(mounts, file);
  return mount ? path.join(mount.source, path.relative(mount.path, file)) : file;
}

const readLink = (file: string): string | undefined => unlessThrows(() => readlinkSync(file));

/** Resolves the links in a container's path. The file need not exist. */
export function resolveInContainer(mounts: readonly MountLocation[], file: string): string {
  const remaining = file.split("/");
  let resolved = "/";
  let links = 0;
  for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
    const next = path.join(resolved, name);
    const target = next === resolved ? undefined : readLink(toHostPath(mounts, next));
    if (target === undefined) {
      resolved = next;
      continue;
    }
    if (++links > MAX_LINKS) throw new UserError(`${file}: too many levels of symbolic links`);
    if (path.isAbsolute(target)) resolved = "/";
    remaining.unshift(...target.split("/"));
  }
  return resolved;
}
