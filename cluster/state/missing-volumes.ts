/** Finds and reports the volumes whose folder is missing, as when `volumes/` is a disk that is not mounted. */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { PERSISTENT_VOLUMES, PODS } from "../../client/api.js";
import { createDiskFolders, hasOnlyFolders, isDiskFolderName } from "../../client/helpers/disk-folders.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import {
  forgetVolumeUse,
  isVolumeMissing,
  MISSING_VOLUME_ADVICE,
  recordVolumeUse,
  usedVolumesFolder,
  wasVolumeUsed,
} from "../../client/helpers/used-volumes.js";
import { asNamelessVolume } from "../../kubelet/volume-manager/volumes.js";
import type { VolumeUse } from "../../simulation/files/disks.js";
import type { ClusterStorage, PlaneWith } from "../types.js";

const MAX_NAMED_VOLUMES = 5;

/** A folder that cannot be read gives no evidence. */
function listNames(folder: string): string[] {
  try {
    return existsSync(folder) ? readdirSync(folder) : [];
  } catch {
    return [];
  }
}

function recordIfFilled(volumesDir: string, name: string): void {
  if (!wasVolumeUsed(volumesDir, name) && !hasOnlyFolders(path.join(volumesDir, name)))
    recordVolumeUse(volumesDir, name);
}

export const trackVolumeUse = (volumesDir: string): VolumeUse => ({
  isMissing: (name) => isVolumeMissing(volumesDir, name),
  record: (name) => recordVolumeUse(volumesDir, name),
  recordIfFilled: (name) => recordIfFilled(volumesDir, name),
});

/**
 * Records the volumes that got their files from a clone, the user or an earlier release. Forgets those without a file, whose
 * folders Git and other tools do not copy. Call it only while no container runs.
 */
export function recordFilledVolumes({ volumesDir, store }: ClusterStorage): void {
  if (store.findLoss?.()) return;
  for (const name of listNames(volumesDir).filter(isDiskFolderName)) {
    const folder = path.join(volumesDir, name);
    if (hasOnlyFolders(folder)) forgetVolumeUse(volumesDir, name);
    else if (listNames(folder).length > 0) recordVolumeUse(volumesDir, name);
  }
}

/** Names the missing folders of bound and inline volumes. Returns undefined if there are none. */
export function describeMissingVolumes({
  storage: { volumesDir },
  api: { informers },
}: PlaneWith<"storage" | "api">): string | undefined {
  const used = listNames(usedVolumesFolder(volumesDir)).filter(isDiskFolderName);
  if (!used.some((name) => isVolumeMissing(volumesDir, name))) return undefined;

  const volumes = informers.informer(PERSISTENT_VOLUMES).list();
  const pods = informers.informer(PODS).list();
  const needed = [
    ...volumes.filter(({ status }) => status?.phase === "Bound"),
    ...pods.flatMap((pod) => (isPodTerminal(pod) ? [] : (pod.spec.volumes ?? []).map(asNamelessVolume))),
  ];
  const disks = createDiskFolders(volumesDir);
  const missing = new Map<string, string>();
  for (const volume of needed) {
    const { folder } = disks.findMissing(volume) ?? {};
    const claim = volume.spec.claimRef;
    if (folder) missing.set(folder, claim ? `${folder} (claim ${claim.namespace}/${claim.name})` : folder);
  }
  if (missing.size === 0) return undefined;
  const more = missing.size > MAX_NAMED_VOLUMES ? ` and ${missing.size - MAX_NAMED_VOLUMES} more` : "";
  return `volumes are missing from ${volumesDir}: ${[...missing.values()].slice(0, MAX_NAMED_VOLUMES).join(", ")}${more}`;
}

/** Adds the consequence and the advice. */
export function adviseOnMissingVolumes(plane: PlaneWith<"storage" | "api">, consequence: string): string | undefined {
  const missing = describeMissingVolumes(plane);
  return missing && `${missing}. ${consequence}. ${MISSING_VOLUME_ADVICE}`;
}
