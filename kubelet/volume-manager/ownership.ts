/**
 * Applies a pod's fsGroup when its volumes are mounted. Only volumes that outlive the pod need that here, because other
 * pods see the change. The pod's own volumes start empty, so they get their group on first use (`FolderSource.group`).
 */

import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolume, Pod } from "../../client/api.js";
import type { Containers, GroupChangePolicy } from "../../containers/contract/index.js";
import type { PodEvent } from "../pod/events.js";
import { type FolderEnvironment, resolveFolderSource } from "./folder-sources.js";
import { supportsFsGroup } from "./mount-settings.js";
import { claimOf, isStoredWithPod, usedVolumes } from "./volumes.js";

interface OwnershipContext {
  readonly podEnv: FolderEnvironment;
  readonly containers: Pick<Containers, "changeVolumeGroup">;
  /** Whether another pod on the node has mounted the claim. */
  isMountedElsewhere(claim: string): boolean;
}

const alreadyMountedEvent = ({ metadata }: PersistentVolume, fsGroup: number, gid: number): PodEvent => ({
  type: "Warning",
  reason: "AlreadyMountedVolume",
  message: `The requested fsGroup is ${fsGroup}, but the volume ${metadata.name} has GID ${gid}. The volume may not be shareable.`,
});

function changeGroup(pod: Pod, volume: Volume, fsGroup: number, context: OwnershipContext): PodEvent[] {
  const { podEnv, containers } = context;
  const claim = claimOf(pod, volume) ?? "";
  const persistentVolume = podEnv.volumeOf(claim);
  if (persistentVolume?.spec.volumeMode === "Block") return [];
  if (!supportsFsGroup(volume, persistentVolume, podEnv.csiDriver)) return [];

  // A local volume keeps the group of the first pod that mounted it. Source: pkg/volume/local SetUpAt.
  const isTaken = persistentVolume?.spec.local !== undefined && context.isMountedElsewhere(claim);
  const podPolicy: GroupChangePolicy =
    pod.spec.securityContext?.fsGroupChangePolicy === "OnRootMismatch" ? "OnRootMismatch" : "Always";
  try {
    const source = resolveFolderSource(podEnv, volume);
    const gid = containers.changeVolumeGroup(source, fsGroup, isTaken ? "Never" : podPolicy);
    return isTaken && gid !== fsGroup ? [alreadyMountedEvent(persistentVolume, fsGroup, gid)] : [];
  } catch {
    // Upstream only logs a failure to change a file. An unusable folder is reported when a container mounts it.
    return [];
  }
}

/** Applies the pod's fsGroup to the volumes that outlive it. Returns the Events to record. */
export function changeVolumeOwnership(pod: Pod, fsGroup: number, context: OwnershipContext): PodEvent[] {
  return usedVolumes(pod)
    .filter((volume) => !isStoredWithPod(volume))
    .flatMap((volume) => changeGroup(pod, volume, fsGroup, context));
}
