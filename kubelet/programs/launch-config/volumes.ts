/** Resolves each volume of a pod to a directory or to a set of generated files. */

import type { HostPathVolumeSource, Volume } from "../../../api/kinds/schema/api/core.v1.js";
import { quantityValue } from "../../../api/machinery/quantity.js";
import type { PersistentVolume, Pod } from "../../../client/api.js";
import type { VolumeSource } from "../../../containers/container.js";
import { canonicalImage } from "../../identity.js";
import { claimOf } from "../../volume-manager/volumes.js";
import { emptyDirFolder, nodeFolder } from "./folders.js";
import { liveFiles } from "./live-files.js";
import { tmpfsSize } from "./memory.js";
import { nodeDiskFiles } from "./node-disk.js";
import { buildVolumeFiles, type VolumeFileSources } from "./payload.js";
import { type ContainerStart, snapshotLookup } from "./start.js";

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

function hostPathSource(
  { podEnv }: ContainerStart,
  { path, type = "" }: Pick<HostPathVolumeSource, "path" | "type">,
): VolumeSource {
  const {
    spec: { nodeName = "" },
    status,
  } = podEnv.pod();
  const initialNodeFiles = () => nodeDiskFiles(nodeName, status?.hostIP, podEnv.node());
  return {
    kind: "folder",
    folder: nodeFolder(podEnv, nodeName, path),
    ...(DIRECTORY_TYPES.has(type) ? {} : { isFile: true }),
    first: initialNodeFiles,
  };
}

/** The type of the file system on a volume's device; undefined for volumes without one, such as network volumes. */
const fileSystemOf = ({ spec }: PersistentVolume): string | undefined =>
  Object.values(spec as Record<string, { fsType?: string } | undefined>).find((source) => source?.fsType)?.fsType;

function claimSource(start: ContainerStart, claim: string, group: VolumeGroupOwner): VolumeSource | undefined {
  const { podEnv } = start;
  const volume = podEnv.volumeOf(claim);
  if (!volume) return undefined;
  const sourceOnNode = volume.spec.hostPath ?? volume.spec.local;
  const { folder } = podEnv.folders.ofVolume(volume, podEnv.pod().spec.nodeName ?? "") ?? {};
  if (folder === undefined) return sourceOnNode && hostPathSource(start, sourceOnNode);
  const type = fileSystemOf(volume);
  // Do not apply fsGroup to a volume without a file system type, because several nodes or pods may share it. Local
  // volumes are the exception. Sources: Managed in pkg/volume/{hostpath,nfs}, csi_mounter.go supportsFSGroup.
  if (!type) return { kind: "folder", folder, ...(volume.spec.local ? group : {}) };
  // Read each time, as the volume can grow while it is mounted.
  const size = (): number => quantityValue((podEnv.volumeOf(claim) ?? volume).spec.capacity?.storage ?? "0");
  return { kind: "folder", folder, type, size, mode: NEW_FILESYSTEM_MODE, ...group };
}

/** Resolves a configMap, secret, downwardAPI or projected volume. */
function generatedFilesSource(
  start: ContainerStart,
  pod: Pod,
  volume: Volume,
  group: VolumeGroupOwner,
  receivesUpdates: boolean,
): VolumeSource {
  const { podEnv } = start;
  const sourcesAtStart: VolumeFileSources = {
    podEnv,
    configObject: snapshotLookup(start),
    pem: ([id]) => start.pems?.get(id),
    metadata: () => start.metadata ?? podEnv.pod().metadata,
  };
  const currentSources: VolumeFileSources = {
    podEnv,
    configObject: (kind, name) => podEnv.mountedConfigObject(kind, name),
    pem: (entry) => podEnv.certificates?.resolve(pod, entry)?.pem,
    metadata: () => podEnv.pod().metadata,
  };

  // `liveFiles` falls back to the files at the container's start whenever its first callback returns undefined.
  const files = liveFiles(
    (read) => (receivesUpdates ? buildVolumeFiles(volume, currentSources, read) : undefined),
    () => buildVolumeFiles(volume, sourcesAtStart, (get) => get()),
  );
  // Only ConfigMap volumes are on disk, and the other types use tmpfs. Source: wrappedVolumeSpec in each volume
  // plugin.
  const medium = volume.configMap ? {} : { isInMemory: true };
  return { kind: "files", files, ...medium, ...group };
}

/** Resolves an emptyDir, or a disk or NFS export that is declared directly in the pod's spec. */
function inlineSource({ podEnv }: ContainerStart, pod: Pod, volume: Volume, group: VolumeGroupOwner): VolumeSource {
  const folder = emptyDirFolder(podEnv, pod, volume.name);
  // Leave out the `csi` source, so that an inline CSI volume is treated like an emptyDir. It has no volume handle, and
  // is deleted with its pod.
  const { csi: _, ...source } = volume;
  const inlineDisk = podEnv.folders.ofInlineVolume(source, folder);
  if (inlineDisk) return { kind: "folder", folder: inlineDisk.folder, ...(volume.nfs ? {} : group) };

  if (volume.emptyDir?.medium !== "Memory") return { kind: "folder", folder, ...group };
  const { emptyDir } = volume;
  return {
    kind: "folder",
    folder,
    device: "tmpfs",
    type: "tmpfs",
    mode: TMPFS_MODE,
    size: () => tmpfsSize(podEnv.pod(), podEnv.node(), emptyDir),
    ...group,
  };
}

/**
 * Resolves a volume to a mount source. With `receivesUpdates`, generated files follow later changes to their sources.
 */
export function resolveVolumeSource(
  start: ContainerStart,
  volume: Volume,
  { receivesUpdates }: { receivesUpdates: boolean },
): VolumeSource {
  const pod = start.podEnv.pod();
  const { fsGroup } = pod.spec.securityContext ?? {};
  const group = fsGroup === undefined ? {} : { group: fsGroup };

  if (volume.configMap || volume.secret || volume.downwardAPI || volume.projected)
    return generatedFilesSource(start, pod, volume, group, receivesUpdates);
  if (volume.image) return { kind: "image", image: canonicalImage(volume.image.reference ?? "") };
  if (volume.hostPath) return hostPathSource(start, volume.hostPath);
  const claim = claimOf(pod, volume);
  const sourceOfClaim = claim === undefined ? undefined : claimSource(start, claim, group);
  return sourceOfClaim ?? inlineSource(start, pod, volume, group);
}
