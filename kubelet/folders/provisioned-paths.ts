/**
 * A provisioner such as minikube's reports a path on the node, but its volume's files are in `volumes/`. This finds them
 * for a pod that looks at that path through a hostPath.
 */

import type { Node, PersistentVolume } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { hasOnlyFolders } from "../../client/disks/disk-folders.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { nodeSelectorMatches } from "../../client/helpers/nodes.js";
import type { Folders } from "./index.js";
import { normalizePath } from "./links.js";
import { nodeFolder } from "./paths.js";

const BY_PATH = "kubelet/provisioned-path";
const BY_ANCESTOR = "kubelet/provisioned-ancestor";

function provisionedPathsOf(volume: PersistentVolume): string[] {
  const path = (volume.spec.hostPath ?? volume.spec.local)?.path;
  return path && !hasUserPath(volume) ? [normalizePath(path)] : [];
}

function ancestorsOf(path: string): string[] {
  const names = path.split("/");
  return names.slice(1).map((_, depth) => names.slice(0, depth + 1).join("/") || "/");
}

/** Looking at a volume that is being deleted must not create its folder again. */
function isOnNode({ spec, status }: PersistentVolume, { metadata: { name = "", labels = {} } }: Node): boolean {
  const { required } = spec.nodeAffinity ?? {};
  const isKept = status?.phase === "Bound" || spec.persistentVolumeReclaimPolicy !== "Delete";
  return isKept && (!required || nodeSelectorMatches(required, { name, labels }));
}

/** Lists the entries of a folder of the node that are provisioned volumes, or lead to some. */
export function listProvisionedNames(volumes: Informer<PersistentVolume>, node: Node, folder: string): string[] {
  const parent = normalizePath(folder);
  volumes.addIndex(BY_ANCESTOR, (volume) => provisionedPathsOf(volume).flatMap(ancestorsOf));
  return volumes
    .byIndex(BY_ANCESTOR, parent)
    .filter((volume) => isOnNode(volume, node))
    .flatMap(provisionedPathsOf)
    .flatMap((path) => path.slice(parent.length).split("/").find(Boolean) ?? []);
}

/** Returns the host folder of the volume that was provisioned at exactly this path of the node. */
export function findProvisionedFolder(
  volumes: Informer<PersistentVolume>,
  folders: Folders,
  node: Node,
  path: string,
): string | undefined {
  const { name = "" } = node.metadata;
  volumes.addIndex(BY_PATH, provisionedPathsOf);
  const candidates = volumes.byIndex(BY_PATH, normalizePath(path)).filter((volume) => isOnNode(volume, node));
  const volume = candidates.find(({ status }) => status?.phase === "Bound") ?? candidates.at(0);
  if (!volume) return undefined;
  // Files that are on the node's own disk, as earlier releases left them, must stay reachable.
  const kind = folders.fileKindOnNode(name, path);
  const isFree = kind === undefined || (kind === "directory" && hasOnlyFolders(nodeFolder({ folders }, name, path)));
  return isFree ? folders.ofVolume(volume, name)?.folder : undefined;
}
