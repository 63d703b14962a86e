/** Deleting a Node object does not touch its machine, so a node that registers again finds its persistent volumes. */
import { existsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { PersistentVolume } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import type { Folders } from "./index.js";

/** Removes the disk unless a PersistentVolume is on it, because nodes that come and go would fill the state folder. */
export function releaseNodeDisk(folders: Folders, node: string, volumes: Informer<PersistentVolume>): void {
  const disk = folders.path("node", node);
  const isOnDisk = (volume: PersistentVolume): boolean =>
    hasUserPath(volume) && folders.exists(disk, (volume.spec.hostPath ?? volume.spec.local)?.path ?? "");
  const hasDisk = existsSync(disk);
  const isKept = hasDisk && volumes.list().some(isOnDisk);
  if (!isKept) folders.remove("node", node);
  if (!hasDisk) return;
  // Without its Node, only this file shows that the folder belongs to the cluster (cluster/state/entries.ts).
  const marker = join(dirname(disk), `.${node}.kept`);
  // On a full disk, the folder stays as if it were the user's.
  unlessThrows(() => (isKept ? writeFileSync(marker, "") : removeFileSync(marker)));
}
