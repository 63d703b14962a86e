/**
 * Marks a state folder whose first start, from an etcd snapshot, has not finished. After a kill, the same start then
 * neither refuses the half-created cluster, nor takes an empty store for a restored one.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { removeFileSync } from "../../host/files/remove-tree.js";

export const PENDING_SNAPSHOT_FILE = "pending-snapshot";

const markerPath = (folder: string): string => path.join(folder, PENDING_SNAPSHOT_FILE);

export const hasPendingSnapshot = (folder: string | undefined): boolean =>
  folder !== undefined && existsSync(markerPath(folder));

export const isSnapshotPending = (folder: string, snapshot: string): boolean =>
  hasPendingSnapshot(folder) && readFileSync(markerPath(folder), "utf8") === path.resolve(snapshot);

/** Records the snapshot that the cluster is being created from, or removes the record. */
export function setPendingSnapshot(folder: string, snapshot: string | undefined): void {
  if (snapshot === undefined) removeFileSync(markerPath(folder));
  else writeFileSync(markerPath(folder), path.resolve(snapshot));
}
