/** Routes object changes to the work queues of the volume controllers. */

import type { Features } from "../../api/kinds/releases/types.js";
import type { Informer } from "../../client/client.js";
import type { WorkQueue } from "../../client/component/types.js";
import {
  CLAIM_PROTECTION,
  claimKeysOf,
  hasFinalizer,
  keyOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type StorageClass,
  VOLUME_PROTECTION,
} from "./api.js";
import { affectsBoundClaim } from "./binder/plan.js";
import type { Drivers } from "./driver/driver.js";
import { wantsExpansion } from "./expansion/plan.js";
import { shouldEnqueueExpansion } from "./expansion/reconcile.js";
import { concernsResizer, shouldEnqueueResize } from "./expansion/resizer.js";
import { shouldEnqueueModify } from "./modify/reconcile.js";
import { hasStopped } from "./protection/unused.js";
import { isDueForDeletion, volumesOnDisk } from "./provisioner/deletion.js";
import { driverForVolume } from "./provisioner/reconcile.js";
import { CLAIMS_BY_SOURCE, CLONING_PROTECTION, dataSourceOf, sourceKey } from "./provisioner/source.js";

/**
 * The index of unbound claims by what they wait for, with keys such as `volume:<name>`, `class:<name>` and `no-class`.
 */
export const WAITING_CLAIMS = "volume.waiting";

/** The work queues of the volume controllers. */
export interface VolumeQueues {
  readonly claims: WorkQueue;
  readonly volumes: WorkQueue;
  readonly provision: WorkQueue;
  readonly remove: WorkQueue;
  readonly claimProtection: WorkQueue;
  readonly volumeProtection: WorkQueue;
  readonly expand: WorkQueue;
  readonly resize: WorkQueue;
  readonly modify: WorkQueue;
  readonly ephemeral: WorkQueue;
}

interface VolumeEvents {
  onClaim(claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): void;
  /**
   * Called when a claim is bound or deleted. If it was cloned from another claim, that claim no longer needs protection
   * from deletion.
   */
  onCloneFinished(claim: PersistentVolumeClaim): void;
  onVolume(volume: PersistentVolume, old?: PersistentVolume): void;
  /** Called when a volume is detached, released or deleted, which may unblock the deletion of its disk. */
  onDiskFreed(volume: PersistentVolume): void;
  onClass(storageClass: StorageClass): void;
  onPod(pod: Pod, old?: Pod): void;
}

export function createVolumeEvents(
  {
    claims,
    volumes,
  }: { readonly claims: Informer<PersistentVolumeClaim>; readonly volumes: Informer<PersistentVolume> },
  queues: VolumeQueues,
  drivers: Drivers,
  features: Features,
): VolumeEvents {
  const tracksUsage = features.PersistentVolumeClaimUnusedSinceTime;
  const enqueueWaitingClaims = (key: string): void => {
    for (const claim of claims.byIndex(WAITING_CLAIMS, key)) queues.claims.add(keyOf(claim));
  };
  const onCloneFinished = (claim: PersistentVolumeClaim): void => {
    const source = dataSourceOf(claim);
    if (source?.kind === "PersistentVolumeClaim") queues.provision.add(`${claim.metadata.namespace}/${source.name}`);
  };
  const onClaim = (claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): void => {
    const key = keyOf(claim);
    queues.claims.add(key);
    if (!claim.spec.volumeName || (claim.metadata.deletionTimestamp && hasFinalizer(claim, CLONING_PROTECTION)))
      queues.provision.add(key);
    if (claim.status?.phase === "Bound" && old?.status?.phase !== "Bound") {
      // The claim has just been bound, so its clones can be provisioned.
      for (const clone of claims.byIndex(CLAIMS_BY_SOURCE, sourceKey("PersistentVolumeClaim", key)))
        queues.provision.add(keyOf(clone));
      onCloneFinished(claim);
    }
    if (claim.spec.volumeName) {
      const volume = volumes.get("", claim.spec.volumeName);
      if (volume && wantsExpansion(claim, volume) && shouldEnqueueExpansion(claim, old)) queues.expand.add(key);
      if (volume && concernsResizer(claim, volume) && shouldEnqueueResize(claim, old)) queues.resize.add(key);
      if (shouldEnqueueModify(claim, old)) queues.modify.add(key);
    }
    if (tracksUsage || claim.metadata.deletionTimestamp || !claim.metadata.finalizers?.includes(CLAIM_PROTECTION))
      queues.claimProtection.add(key);
  };
  const onDiskFreed = (volume: PersistentVolume): void => {
    for (const other of volumesOnDisk(volume, volumes))
      if (isDueForDeletion(other)) queues.remove.add(other.metadata.name ?? "");
  };
  const onVolume = (volume: PersistentVolume, old?: PersistentVolume): void => {
    const name = volume.metadata.name ?? "";
    queues.volumes.add(name);
    if (driverForVolume(drivers, volume)) queues.remove.add(name);
    if (old && old.status?.phase !== "Released" && volume.status?.phase === "Released") onDiskFreed(volume);
    if (volume.metadata.deletionTimestamp || !volume.metadata.finalizers?.includes(VOLUME_PROTECTION))
      queues.volumeProtection.add(name);
    if (!old || old.spec.claimRef?.uid !== volume.spec.claimRef?.uid) enqueueWaitingClaims(`volume:${name}`);
    // Resync the bound claim now. Upstream notices the change by polling all bound claims every 15 seconds
    // (syncBoundClaim).
    const oldClaimRef = old?.spec.claimRef;
    if (old && oldClaimRef?.uid && affectsBoundClaim(volume, old))
      queues.claims.add(`${oldClaimRef.namespace}/${oldClaimRef.name}`);
    // When a volume becomes available or is pre-bound, retry the claims that could use it.
    if (
      volume.status?.phase === "Available" &&
      (old?.status?.phase !== "Available" || old.spec.claimRef !== volume.spec.claimRef)
    ) {
      const ref = volume.spec.claimRef;
      if (ref?.namespace && ref.name) queues.claims.add(`${ref.namespace}/${ref.name}`);
      else enqueueWaitingClaims(`class:${volume.spec.storageClassName ?? ""}`);
    }
  };
  const onClass = (storageClass: StorageClass): void => {
    enqueueWaitingClaims(`class:${storageClass.metadata.name}`);
    enqueueWaitingClaims("no-class");
    for (const claim of claims.byIndex(WAITING_CLAIMS, `class:${storageClass.metadata.name}`))
      queues.provision.add(keyOf(claim));
  };
  /** Enqueues the claims that a pod releases or is waiting for. */
  const onPod = (pod: Pod, old?: Pod): void => {
    if (!pod.spec?.volumes?.length) return;
    if (pod.spec.volumes.some((volume) => volume.ephemeral)) queues.ephemeral.add(keyOf(pod));
    const keys = claimKeysOf(pod);
    const isUnschedulable = (pod: Pod | undefined): boolean =>
      pod?.status?.conditions?.some((condition) => condition.type === "PodScheduled" && condition.status === "False") ??
      false;
    const changesUsage = tracksUsage && (!old || hasStopped(old) !== hasStopped(pod));
    for (const key of keys) {
      if (changesUsage || pod.metadata.deletionTimestamp) queues.claimProtection.add(key);
      if (old && !isUnschedulable(old) && isUnschedulable(pod)) queues.claims.add(key);
    }
  };

  return { onClaim, onCloneFinished, onVolume, onDiskFreed, onClass, onPod };
}
