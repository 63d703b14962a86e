/** Lets a container write to its volumes without changing them. Its changes are in its bundle, and end with it. */
import { chmodSync, chownSync, copyFileSync, statSync } from "node:fs";
import path from "node:path";
import type { PlannedMount } from "../common/description.js";
import { createFiles } from "../common/files.js";
import { fstabLine } from "../common/host-mounts.js";

function copyOwnerAndMode(source: string, target: string): void {
  const { uid, gid, mode } = statSync(source);
  chownSync(target, uid, gid);
  chmodSync(target, mode & 0o7777);
}

/** Returns the mounts to use instead, and the overlays to mount in the bundle's folder before the container starts. */
export function makeMountsPrivate(bundle: string, shared: readonly PlannedMount[]) {
  let fstab = "";
  const mounts = shared.map((mount, index): PlannedMount => {
    const stats = statSync(mount.source, { throwIfNoEntry: false });
    if (mount.access === "read" || !(stats?.isFile() || stats?.isDirectory())) return mount;
    const name = `private-${index}`;
    const source = path.join(bundle, name);
    if (stats.isFile()) {
      copyFileSync(mount.source, source);
      copyOwnerAndMode(mount.source, source);
      return { ...mount, source };
    }
    createFiles([
      ...["", ".upper", ".work"].map((suffix) => ({ path: source + suffix })),
      { path: `${source}.lower`, linkTo: mount.source },
    ]);
    // The root of an overlay has the owner and mode of its upper folder.
    copyOwnerAndMode(mount.source, `${source}.upper`);
    const layers = [`lowerdir=${name}.lower`, `upperdir=${name}.upper`, `workdir=${name}.work`];
    fstab += fstabLine("overlay", source, [...layers, "userxattr", "volatile"], "overlay");
    return { ...mount, source };
  });
  return { mounts, fstab };
}
