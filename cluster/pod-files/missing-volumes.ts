/** Finds and reports the volumes whose folder is missing, as when `volumes/` is a disk that is not mounted, or that have lost their files. */
import { existsSync } from "node:fs";
import path from "node:path";
import { PERSISTENT_VOLUMES, PODS } from "../../client/api.js";
import { createDiskFolders, hasOnlyFolders, isDiskFolderName } from "../../client/disks/disk-folders.js";
import {
  adviseOnLostFiles,
  forgetVolumeUse,
  isVolumeMissing,
  MISSING_VOLUME_ADVICE,
  type MissingVolume,
  markIfFilled,
  recordVolumeUse,
  usedVolumesFolder,
  wasVolumeUsed,
} from "../../client/disks/used-volumes.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { readableEntries } from "../../host/files/readable-entries.js";
import { asNamelessVolume } from "../../kubelet/volume-manager/volumes.js";
import type { VolumeUse } from "../../simulation/files/disks.js";
import type { ClusterStorage, PlaneWith } from "../plane/types.js";

const MAX_NAMED_VOLUMES = 5;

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
 * folders Git and other tools do not copy. A start removes the marks of the last stop, apart from those of the volumes that
 * have lost their files. Call it only while no container runs.
 */
export function recordFilledVolumes({ volumesDir, store }: ClusterStorage, moment: "start" | "stop"): void {
  if (store.findLoss?.()) return;
  for (const name of readableEntries(volumesDir).filter(isDiskFolderName)) {
    if (isVolumeMissing(volumesDir, name)) continue;
    const folder = path.join(volumesDir, name);
    if (hasOnlyFolders(folder)) forgetVolumeUse(volumesDir, name);
    // A folder that cannot be read may have files. The separator rules out a plain file.
    else if (existsSync(folder + path.sep)) recordVolumeUse(volumesDir, name);
    if (moment === "stop" && wasVolumeUsed(volumesDir, name)) markIfFilled(volumesDir, name);
  }
}

type NamedVolume = MissingVolume & { readonly label: string };

function listLabels(volumes: readonly NamedVolume[]): string {
  const more = volumes.length > MAX_NAMED_VOLUMES ? ` and ${volumes.length - MAX_NAMED_VOLUMES} more` : "";
  const labels = volumes.slice(0, MAX_NAMED_VOLUMES).map(({ label }) => label);
  return labels.join(", ") + more;
}

interface MissingVolumesReport {
  readonly problem: string;
  readonly advice: string;
}

/** Names the bound and inline volumes that lack their folders, and those that lack their files. */
function reportMissingVolumes({
  storage: { volumesDir },
  api: { informers },
}: PlaneWith<"storage" | "api">): MissingVolumesReport[] {
  const used = readableEntries(usedVolumesFolder(volumesDir)).filter(isDiskFolderName);
  if (!used.some((name) => isVolumeMissing(volumesDir, name))) return [];

  const volumes = informers.informer(PERSISTENT_VOLUMES).list();
  const pods = informers.informer(PODS).list();
  const needed = [
    ...volumes.filter(({ status }) => status?.phase === "Bound"),
    ...pods.flatMap((pod) => (isPodTerminal(pod) ? [] : (pod.spec.volumes ?? []).map(asNamelessVolume))),
  ];
  const disks = createDiskFolders(volumesDir);
  const byFolder = new Map<string, NamedVolume>();
  for (const volume of needed) {
    const missing = disks.findMissing(volume);
    if (!missing) continue;
    const claim = volume.spec.claimRef;
    const label = path.basename(missing.folder) + (claim ? ` (claim ${claim.namespace}/${claim.name})` : "");
    byFolder.set(missing.folder, { ...missing, label });
  }
  const absent = [...byFolder.values()].filter(({ mark }) => !mark);
  const emptied = [...byFolder.values()].filter(({ mark }) => mark);
  const reports: MissingVolumesReport[] = [];
  if (absent.length > 0)
    reports.push({
      problem: `volumes are missing from ${volumesDir}: ${listLabels(absent)}`,
      advice: MISSING_VOLUME_ADVICE,
    });
  if (emptied.length > 0)
    reports.push({
      problem: `volumes in ${volumesDir} have lost their files since the cluster was stopped: ${listLabels(emptied)}`,
      advice: adviseOnLostFiles(emptied.slice(0, MAX_NAMED_VOLUMES).flatMap(({ mark }) => mark ?? [])),
    });
  return reports;
}

/** Returns undefined if no volume is missing. */
export const describeMissingVolumes = (plane: PlaneWith<"storage" | "api">): string | undefined =>
  reportMissingVolumes(plane)
    .map(({ problem }) => problem)
    .join(", and ") || undefined;

/** Adds the consequence and the advice. */
export const adviseOnMissingVolumes = (plane: PlaneWith<"storage" | "api">, consequence: string): string | undefined =>
  reportMissingVolumes(plane)
    .map(({ problem, advice }) => `${problem}. ${consequence}. ${advice}`)
    .join(". Other ") || undefined;
