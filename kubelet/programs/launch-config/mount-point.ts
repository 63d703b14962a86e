/** Detects mounts that would fail because they put a directory over a file of the image, or a file over a directory. */

import type { Container, Volume, VolumeMount } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import type { Containers } from "../../../containers/container.js";
import { canonicalImage } from "../../identity.js";
import { TOKEN_MOUNT } from "../../ports.js";
import { createErrorMessage } from "../../prediction.js";
import { claimOf } from "../../volume-manager/volumes.js";
import type { PodEnvironment } from "../types.js";
import { normalizePath } from "./folders.js";
import { buildVolumeFiles } from "./payload.js";

/** The name of the volume plugin for each volume source, as it appears in paths on the node. */
const PLUGINS = {
  configMap: "configmap",
  secret: "secret",
  projected: "projected",
  downwardAPI: "downward-api",
  emptyDir: "empty-dir",
} as const;
const pluginOf = (volume: Volume): string | undefined => Object.entries(PLUGINS).find(([name]) => name in volume)?.[1];

/**
 * Returns whether a mount's source is a file or a directory, or undefined if that is unknown until the program starts.
 */
function mountSourceKind(
  volume: Volume,
  { subPath = "", subPathExpr = "" }: VolumeMount,
  podEnv: PodEnvironment,
): "file" | "directory" | undefined {
  const { hostPath, emptyDir } = volume;
  if (hostPath?.type) {
    if (subPath || subPathExpr) return undefined;
    return hostPath.type.startsWith("Directory") ? "directory" : "file";
  }
  if (hostPath || subPathExpr) return undefined;
  if (subPath === "") return "directory";
  if (emptyDir || !pluginOf(volume)) return undefined;
  // Only the paths of the files matter here, so certificates can be empty, and dependencies need not be tracked.
  const sources = {
    podEnv,
    pem: () => "",
    configObject: podEnv.configObject.bind(podEnv),
    metadata: () => podEnv.pod().metadata,
  };
  const files = buildVolumeFiles(volume, sources, (get) => get());
  if (!files) return undefined;
  // If the subPath does not exist in the volume, the kubelet creates it as a directory.
  return files.some(({ path }) => path === subPath) ? "file" : "directory";
}

/** The path of a mount's source on the node. Sources: kubelet_getters.go, pkg/volume/util/subpath. */
function mountSourcePath(
  { metadata: { uid } }: Pod,
  container: Container,
  mountIndex: number,
  volume: Volume,
  podEnv: PodEnvironment,
): string {
  const folder = `/var/lib/kubelet/pods/${uid}`;
  if (container.volumeMounts?.[mountIndex].subPath)
    return `${folder}/volume-subpaths/${volume.name}/${container.name}/${mountIndex}`;
  if (volume.hostPath) return volume.hostPath.path ?? "";
  const plugin = pluginOf(volume);
  if (plugin) return `${folder}/volumes/kubernetes.io~${plugin}/${volume.name}`;
  const persistentVolume = podEnv.volumeOf(claimOf(podEnv.pod(), volume) ?? "");
  return `${folder}/volumes/kubernetes.io~csi/${persistentVolume?.metadata.name ?? volume.name}/mount`;
}

const notADirectoryMessage = (source: string, path: string): string =>
  createErrorMessage(
    `error mounting "${source}" to rootfs at "${path}": mount src=${source}, dst=${path}, dstFd=/proc/thread-self/fd/11, flags=MS_BIND|MS_REC: not a directory`,
  );

/** runc's error for a mount point that it cannot create, or that has the wrong type. */
export function mountPointErrorMessage(
  pod: Pod,
  container: Container,
  podEnv: PodEnvironment,
  destination: string,
  cause: string,
): string {
  const mountIndex = (container.volumeMounts ?? []).findIndex(
    ({ mountPath = "" }) => normalizePath(mountPath) === destination,
  );
  const volume = pod.spec.volumes?.find(({ name }) => name === container.volumeMounts?.[mountIndex]?.name);
  const source = volume ? mountSourcePath(pod, container, mountIndex, volume, podEnv) : destination;
  if (cause.toLowerCase() === "not a directory") return notADirectoryMessage(source, destination);
  return createErrorMessage(
    `error mounting "${source}" to rootfs at "${destination}": create mountpoint for ${destination} mount: make mountpoint "${destination}": ${cause.toLowerCase()}`,
  );
}

/**
 * Returns runc's error message if a mount would put a file over a directory of the image, or the reverse. Source: runc,
 * libcontainer/rootfs_linux.go and mount_linux.go.
 */
export function validateMountpoints(
  pod: Pod,
  container: Container,
  podEnv: PodEnvironment,
  { imageFileKind }: Pick<Containers, "imageFileKind">,
): string | undefined {
  for (const [mountIndex, mount] of (container.volumeMounts ?? []).entries()) {
    // Skip the service account token's mount to save time. Nearly every pod has it, and no image has files at its path.
    if (mount.mountPath === TOKEN_MOUNT) continue;
    const path = normalizePath(mount.mountPath ?? "");
    const kindInImage = imageFileKind(canonicalImage(container.image ?? ""), path);
    if (!kindInImage) continue;
    const volume = pod.spec.volumes?.find(({ name }) => name === mount.name);
    if (!volume) continue;
    const sourceKind = mountSourceKind(volume, mount, podEnv);
    if (!sourceKind || sourceKind === kindInImage) continue;

    return notADirectoryMessage(mountSourcePath(pod, container, mountIndex, volume, podEnv), path);
  }
  return undefined;
}
