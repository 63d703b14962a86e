/** runc's messages for a container whose file system cannot be set up. */

import type { Container, Volume } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { SetUpError } from "../../containers/contract/index.js";
import { normalizePath } from "../folders/links.js";
import { createErrorMessage } from "../pod/runtime-errors.js";
import { claimOf } from "../volume-manager/volumes.js";
import type { PodEnvironment } from "./pod-environment.js";

/** The name of the volume plugin for each volume source, as it appears in paths on the node. */
const PLUGINS = {
  configMap: "configmap",
  secret: "secret",
  projected: "projected",
  downwardAPI: "downward-api",
  emptyDir: "empty-dir",
} as const;
const pluginOf = (volume: Volume): string | undefined => Object.entries(PLUGINS).find(([name]) => name in volume)?.[1];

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

/** Source: runc, libcontainer/rootfs_linux.go, mount_linux.go and init_linux.go. */
export function setUpErrorMessage(
  pod: Pod,
  container: Container,
  podEnv: PodEnvironment,
  { step, place: destination, message }: SetUpError,
): string {
  const cause = message.toLowerCase();
  if (step === "mkdir") return createErrorMessage(`mkdir ${destination}: ${cause}`);
  if (step === "chdir")
    return createErrorMessage(`chdir to cwd ("${destination}") set in config.json failed: ${cause}`);

  const mountIndex = (container.volumeMounts ?? []).findIndex(
    ({ mountPath = "" }) => normalizePath(mountPath) === destination,
  );
  const volume = pod.spec.volumes?.find(({ name }) => name === container.volumeMounts?.[mountIndex]?.name);
  const source = volume ? mountSourcePath(pod, container, mountIndex, volume, podEnv) : destination;
  if (cause === "not a directory") return notADirectoryMessage(source, destination);
  return createErrorMessage(
    `error mounting "${source}" to rootfs at "${destination}": create mountpoint for ${destination} mount: make mountpoint "${destination}": ${cause}`,
  );
}
