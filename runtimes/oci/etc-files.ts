/** /etc/hosts, /etc/hostname and /etc/resolv.conf belong to the pod, so its containers see each other's changes. */
import type { ContainerConfig } from "../../containers/contract/index.js";
import type { PlannedMount } from "../common/description.js";
import type { ClusterServices } from "./context.js";

/** Replaces the container's own copies among `volumes` with the pod's files. */
export function shareEtcFiles(
  containers: ClusterServices["containers"],
  { mounts }: ContainerConfig,
  volumes: readonly PlannedMount[],
): PlannedMount[] {
  return volumes.map((volume) => {
    const source = mounts.find(({ path }) => path === volume.path)?.source;
    if (source?.kind !== "file" || !source.sharedPath) return volume;
    // The kubelet rewrites /etc/hosts for each container. Source: kubelet_pods.go ensureHostsFile.
    if (volume.path === "/etc/hosts") containers.resetSharedFile(source);
    containers.storeSharedFile(source);
    return { ...volume, source: source.sharedPath };
  });
}
