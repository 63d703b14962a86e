/**
 * Which entries of a state folder's subfolders belong to the cluster. Folders such as `logs` and `nodes` may also hold
 * the user's files, which must be neither deleted nor replaced.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { node } from "../../api/kinds/core/node/index.js";
import { persistentVolume } from "../../api/kinds/core/persistentvolume/index.js";
import { type Kind, storagePrefix } from "../../api/kinds/kind.js";
import { recordedDiskFolders } from "../../client/disks/disk-folders.js";
import { USED_VOLUMES } from "../../client/disks/used-volumes.js";
import { isPodFolder } from "../../kubelet/folders/index.js";
import type { Store } from "../../storage/index.js";

/** The files in the folder `etcd`. */
export const ETCD_FILES = ["ca.crt", "client.crt", "client.key", "env"];
/** Matches the folder name of a provisioned volume, which may outlive its PersistentVolume, or of a VolumeSnapshot. */
const VOLUME = /^(pvc-[0-9a-f-]{36}|snapshot_[0-9a-f]{32})$/;
/**
 * Matches `.NAME.gone`, a folder that is being removed, `.NAME.owners`, which records file ownership, `.NAME.sysctls`, and
 * `.NAME.kept`, which marks the disk of a deleted node.
 */
const BOOKKEEPING = /^\..+\.(gone|owners|owners\.new|sysctls|kept)$/;

/** Returns a predicate for each subfolder, which tests whether an entry belongs to the cluster. */
export function clusterEntryPredicates(
  folder: string,
  store: Store | undefined,
): ReadonlyMap<string, (name: string) => boolean> {
  const isStored = (kind: Kind, name: string): boolean => store?.get(storagePrefix(kind) + name) !== undefined;
  const isSnapshot = (name: string): boolean => existsSync(path.join(folder, "snapshots", name, "snapshot.json"));
  const disks = new Set(recordedDiskFolders(path.join(folder, "volumes")));
  const isVolume = (name: string): boolean => disks.has(name) || isStored(persistentVolume, name) || VOLUME.test(name);
  const nodesFolder = path.join(folder, "nodes");
  // These are read now, because the caller may remove a marker before it gets to the disk.
  const nodeEntries = new Set(
    statSync(nodesFolder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(nodesFolder) : [],
  );
  const isNode = (name: string): boolean => isStored(node, name) || nodeEntries.has(`.${name}.kept`);
  return new Map<string, (name: string) => boolean>([
    ["etcd", (name) => ETCD_FILES.includes(name)],
    ["logs", isPodFolder],
    // Other entries may belong to `mockube nodes`, which keeps its own files in ~/.mockube/nodes.
    ["nodes", (name) => isNode(name) || name === USED_VOLUMES || BOOKKEEPING.test(name)],
    ["pods", (name) => isPodFolder(name) || BOOKKEEPING.test(name)],
    ["snapshots", (name) => isSnapshot(name) || name.startsWith(".partial-")],
    ["volumes", (name) => isVolume(name) || BOOKKEEPING.test(name)],
  ]);
}
