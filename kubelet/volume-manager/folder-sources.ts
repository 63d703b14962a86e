/** Resolves the volumes that are stored in a folder on the host. */

import type { HostPathVolumeSource, Volume } from "../../api/kinds/schema/api/core.v1.js";
import { quantityValue } from "../../api/machinery/quantity.js";
import type { CSIDriver, Node, PersistentVolume, Pod } from "../../client/api.js";
import type { FolderSource } from "../../containers/contract/index.js";
import type { Folders } from "../folders/index.js";
import { normalizePath } from "../folders/links.js";
import { emptyDirFolder, nodeFolder } from "../folders/paths.js";
import { hasUnsimulatedFiles } from "./disk.js";
import { tmpfsSize } from "./memory.js";
import { fileSystemOf, isReadWriteOnce, supportsFsGroup } from "./mount-settings.js";
import { nodeDiskFiles } from "./node-disk.js";
import { claimOf } from "./volumes.js";

/** The mode of a new file system's root: without an fsGroup, only root can write there. */
const NEW_FILESYSTEM_MODE = 0o755;
/** The default mode of a tmpfs. */
const TMPFS_MODE = 0o1777;
/** The values of `hostPath.type` that are mounted as a directory. */
const DIRECTORY_TYPES = new Set(["", "Directory", "DirectoryOrCreate"]);

/** The group that owns a volume's files. It is set if the pod has an fsGroup. */
interface VolumeGroupOwner {
  readonly group?: number;
}

/** What is needed to find the folder of a pod's volume. Each call returns the current value. */
export interface FolderEnvironment {
  /** The pod with its current status. */
  pod(): Pod;
  node(): Node | undefined;
  /** The PersistentVolume that is bound to a claim in the pod's namespace. */
  volumeOf(claim: string): PersistentVolume | undefined;
  /** The host folder of the volume that was provisioned at a path of the pod's node. */
  findProvisioned?(path: string): string | undefined;
  /** The entries of a folder of that node which are such volumes, or lead to some. */
  listProvisioned?(folder: string): string[];
  readonly csiDriver: (name: string) => CSIDriver | undefined;
  /** Locates the folders on the host that hold the contents of volumes. */
  readonly folders: Pick<Folders, "path" | "hostPath" | "ofVolume" | "ofInlineVolume" | "read" | "contains" | "exists">;
}

export const groupOf = ({ spec: { securityContext } }: Pod): VolumeGroupOwner =>
  securityContext?.fsGroup === undefined ? {} : { group: securityContext.fsGroup };

/** Returns the PersistentVolume behind a volume of the pod, if there is one. */
export function persistentVolumeOf(podEnv: FolderEnvironment, volume: Volume): PersistentVolume | undefined {
  const claim = claimOf(podEnv.pod(), volume);
  return claim === undefined ? undefined : podEnv.volumeOf(claim);
}

/** Returns the host folder for a path of the node, if the path is inside a provisioned volume. */
export function findInProvisioned(
  podEnv: Pick<FolderEnvironment, "findProvisioned" | "folders">,
  path: string,
): string | undefined {
  const names = normalizePath(path).split("/");
  for (let depth = names.length; depth > 1; depth--) {
    const folder = podEnv.findProvisioned?.(names.slice(0, depth).join("/"));
    if (folder) return podEnv.folders.hostPath(folder, names.slice(depth).join("/"));
  }
  return undefined;
}

function hostPathSource(
  podEnv: FolderEnvironment,
  { path, type = "" }: Pick<HostPathVolumeSource, "path" | "type">,
): FolderSource {
  const {
    spec: { nodeName = "" },
    status,
  } = podEnv.pod();
  const provisioned = DIRECTORY_TYPES.has(type) && findInProvisioned(podEnv, path);
  // With `first`, the folder keeps its mode, as any folder of a node does.
  if (provisioned) return { kind: "folder", folder: provisioned, first: () => [] };
  const initialNodeFiles = () => nodeDiskFiles(nodeName, status?.hostIP, podEnv.node());
  return {
    kind: "folder",
    folder: nodeFolder(podEnv, nodeName, path),
    ...(DIRECTORY_TYPES.has(type) ? {} : { isFile: true }),
    ...(hasUnsimulatedFiles(normalizePath(path)) ? { isPartial: true, mayBeFile: type === "" } : {}),
    first: initialNodeFiles,
    findProvisioned: podEnv.findProvisioned?.bind(podEnv),
    listProvisioned: podEnv.listProvisioned?.bind(podEnv),
  };
}

function claimSource(
  podEnv: FolderEnvironment,
  podVolume: Volume,
  volume: PersistentVolume,
  group: VolumeGroupOwner,
): FolderSource | undefined {
  const sourceOnNode = volume.spec.hostPath ?? volume.spec.local;
  const { folder } = podEnv.folders.ofVolume(volume, podEnv.pod().spec.nodeName ?? "") ?? {};
  // A folder on the node's disk is never new, so only the volume manager changes its group.
  if (folder === undefined) return sourceOnNode && hostPathSource(podEnv, sourceOnNode);
  const type = fileSystemOf(volume.spec);
  // Without a file system type, earlier releases applied an fsGroup only to local volumes. Resuming must not add it.
  if (!type) return { kind: "folder", folder, ...(volume.spec.local ? group : {}) };
  // Read each time, as the volume can grow while it is mounted.
  const size = (): number =>
    quantityValue((persistentVolumeOf(podEnv, podVolume) ?? volume).spec.capacity?.storage ?? "0");
  // A volume for many writers is an export that all users can write to, because fsGroup normally does not apply to it.
  const isExport = volume.spec.accessModes?.includes("ReadWriteMany") && !isReadWriteOnce(volume);
  return { kind: "folder", folder, type, size, ...(isExport ? {} : { mode: NEW_FILESYSTEM_MODE }), ...group };
}

/** Resolves an emptyDir, or a disk or NFS export that is declared directly in the pod's spec. */
function inlineSource(podEnv: FolderEnvironment, pod: Pod, volume: Volume, group: VolumeGroupOwner): FolderSource {
  const folder = emptyDirFolder(podEnv, pod, volume.name);
  // Leave out the `csi` source, so that an inline CSI volume is treated like an emptyDir. It has no volume handle, and
  // is deleted with its pod.
  const { csi: _, ...source } = volume;
  const inlineDisk = podEnv.folders.ofInlineVolume(source, folder);
  if (inlineDisk) return { kind: "folder", folder: inlineDisk.folder, ...group };

  if (volume.emptyDir?.medium !== "Memory") return { kind: "folder", folder, mode: volume.emptyDir?.mode, ...group };
  // `mode` has no effect here: upstream sets it on the directory that the tmpfs then hides. Source: emptydir setupTmpfs.
  return {
    kind: "folder",
    folder,
    device: "tmpfs",
    type: "tmpfs",
    mode: TMPFS_MODE,
    size: () => tmpfsSize(podEnv.pod(), podEnv.node(), volume.name),
    ...group,
  };
}

/** Resolves a volume whose files are not generated. */
export function resolveFolderSource(podEnv: FolderEnvironment, volume: Volume): FolderSource {
  if (volume.hostPath) return hostPathSource(podEnv, volume.hostPath);
  const pod = podEnv.pod();
  const persistentVolume = persistentVolumeOf(podEnv, volume);
  // The volume manager has normally applied the fsGroup to a claim already. But earlier mockube releases left that to
  // the first program that started, so a resumed pod's claim may still need it.
  const group = supportsFsGroup(volume, persistentVolume, podEnv.csiDriver) ? groupOf(pod) : {};
  const sourceOfClaim = persistentVolume && claimSource(podEnv, volume, persistentVolume, group);
  return sourceOfClaim ?? inlineSource(podEnv, pod, volume, group);
}
