/** Finds the volume that a claim's name had before, and remembers those that no object leads to any more. */
import { PERSISTENT_VOLUMES, type PersistentVolume, type PersistentVolumeClaim } from "../../client/api.js";
import type { NamedObject } from "../../client/component/journal.js";
import { CHANGES_ONLY } from "../../client/index.js";
import { PROVISIONED_BY } from "../../controllers/volume/api.js";
import { isDueForDeletion } from "../../controllers/volume/provisioner/deletion.js";
import type { CheckContext } from "../context.js";
import { findBoundClaim, findVolume, listVolumesNaming } from "./lookup.js";

/** A volume at the moment when it was deleted, or lost its claimRef. */
export interface FormerVolumeRecord {
  readonly volume: PersistentVolume;
  readonly isErased: boolean;
}

export interface FormerVolume {
  readonly volume: PersistentVolume;
  /**
   * - `retained`: the PersistentVolume exists, and is not bound.
   * - `undeclared`: the PersistentVolume was deleted, but its storage was not.
   * - `erased`: its storage was deleted, or is being deleted.
   */
  readonly state: "retained" | "undeclared" | "erased";
  readonly hasFiles: boolean;
}

/** A spec can have a megabyte, and the history holds a thousand. */
const MAX_SPEC_LENGTH = 8192;

function record(context: CheckContext, { metadata, spec }: PersistentVolume, isErased: boolean): void {
  if (!spec.claimRef || JSON.stringify(spec).length > MAX_SPEC_LENGTH) return;
  const { name = "", uid, creationTimestamp, annotations: { [PROVISIONED_BY]: provisioner } = {} } = metadata;
  const annotations = provisioner ? { [PROVISIONED_BY]: provisioner } : undefined;
  const volume = { metadata: { name, uid, creationTimestamp, annotations }, spec };
  context.dataHistory.forNamespace(spec.claimRef.namespace)?.formerVolumes.set(name, { volume, isErased });
}

export const recordFormerVolumes = (context: CheckContext) =>
  context.informers.informer(PERSISTENT_VOLUMES).handle(
    {
      update(volume, old) {
        if (volume.spec.claimRef || !old.spec.claimRef?.uid) return;
        const isRecycled = old.spec.persistentVolumeReclaimPolicy === "Recycle" && !context.volumeFiles.hasFiles(old);
        record(context, old, isRecycled);
      },
      // A driver deletes the storage first. Whoever removes the finalizers by hand leaves the storage behind.
      delete: (volume) => record(context, volume, isDueForDeletion(volume) && !context.volumeFiles.hasFiles(volume)),
    },
    CHANGES_ONLY,
  );

/** Judges a volume that exists. Returns undefined if it is bound, or is a new volume that is reserved for a claim. */
export function asFormer(context: CheckContext, volume: PersistentVolume): FormerVolume | undefined {
  if (findBoundClaim(context.informers, volume)) return undefined;
  if (isDueForDeletion(volume)) return { volume, state: "erased", hasFiles: false };
  const hasFiles = context.volumeFiles.hasFiles(volume);
  return hasFiles || volume.spec.claimRef?.uid ? { volume, state: "retained", hasFiles } : undefined;
}

function fromRecord(context: CheckContext, { volume, isErased }: FormerVolumeRecord): FormerVolume | undefined {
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
  const records = [...(context.dataHistory.forNamespace(ref.namespace)?.formerVolumes.entries.values() ?? [])];
  const isNamed = ({ metadata }: PersistentVolume): boolean => metadata.name === claim?.spec.volumeName;
  const all = [
    ...listVolumesNaming(context.informers, ref).flatMap((volume) => asFormer(context, volume) ?? []),
    ...records
      .filter(({ volume }) => volume.spec.claimRef?.name === ref.name || isNamed(volume))
      .flatMap((entry) => fromRecord(context, entry) ?? []),
  ];
  return all.sort((a, b) => Number(b.hasFiles) - Number(a.hasFiles) || createdAt(b).localeCompare(createdAt(a)));
}
