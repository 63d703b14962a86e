/** Finds the volumes that a claim's name had before. */
import type { PersistentVolume, PersistentVolumeClaim } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { findBoundClaim, findVolume, listVolumesNaming } from "../objects/volumes.js";
import type { VolumeRecord } from "../records/volumes/records.js";
import { fateOf } from "./fate.js";

export interface FormerVolume {
  readonly volume: PersistentVolume;
  /**
   * - `retained`: the PersistentVolume exists, and is not bound.
   * - `doomed`: the same, but its files will be erased.
   * - `undeclared`: the PersistentVolume was deleted, but its storage was not.
   * - `erased`: its files are gone.
   */
  readonly state: "retained" | "doomed" | "undeclared" | "erased";
  readonly hasFiles: boolean;
}

/** Judges a volume that exists. Returns undefined if it is bound, or is a new volume that is reserved for a claim. */
export function asFormer(context: CheckContext, volume: PersistentVolume): FormerVolume | undefined {
  if (findBoundClaim(context.informers, volume)) return undefined;
  const fate = fateOf(context, volume);
  const hasFiles = context.volumeFiles.hasFiles(volume);
  if (!hasFiles && !volume.spec.claimRef?.uid) return undefined;
  return { volume, state: fate === "present" ? "retained" : fate, hasFiles };
}

function fromRecord(context: CheckContext, { lastState: volume, isErased }: VolumeRecord): FormerVolume | undefined {
  if (!volume) return undefined;
  if (isErased) return { volume, state: "erased", hasFiles: false };
  const current = findVolume(context.informers, volume.metadata.name);
  if (current) return current.spec.claimRef ? undefined : asFormer(context, current);
  return { volume, state: "undeclared", hasFiles: context.volumeFiles.hasFiles(volume) };
}

const createdAt = ({ volume }: FormerVolume): string => volume.metadata.creationTimestamp ?? "";

/** Lists the earlier volumes of a claim's name. Those with files come first, and then the latest. */
export function listFormerVolumes(
  context: CheckContext,
  ref: NamedObject,
  claim: PersistentVolumeClaim | undefined,
): FormerVolume[] {
  const records = [...(context.dataHistory.volumesOf(ref.namespace)?.entries.values() ?? [])];
  const all = [
    ...listVolumesNaming(context.informers, ref).flatMap((volume) => asFormer(context, volume) ?? []),
    ...records
      .filter(({ name, lastState }) => lastState?.spec.claimRef?.name === ref.name || name === claim?.spec.volumeName)
      .flatMap((record) => fromRecord(context, record) ?? []),
  ];
  return all.sort((a, b) => Number(b.hasFiles) - Number(a.hasFiles) || createdAt(b).localeCompare(createdAt(a)));
}
