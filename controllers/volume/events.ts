/** Routes object changes to the work queues of the volume controllers. */

import type { Features } from "../../api/kinds/releases/types.js";
import { keyOf, type PersistentVolume, type PersistentVolumeClaim, type Pod } from "../../client/api.js";
import type { WorkQueue } from "../../client/controller/types.js";
import {
  claimKeysOf,
  hasFinalizer,
  PV_PROTECTION_FINALIZER,
  PVC_PROTECTION_FINALIZER,
  type StorageClass,
  type VolumeInformers,
} from "./api.js";
import { affectsBoundClaim } from "./binder/plan.js";
import type { VolumeDriverLookup } from "./driver/driver.js";
import { wantsExpansion } from "./expansion/plan.js";
import { shouldEnqueueExpansion } from "./expansion/reconcile.js";
import { concernsResizer, shouldEnqueueResize } from "./expansion/resizer.js";
import { shouldEnqueueModify } from "./modify/reconcile.js";
import { hasStopped } from "./protection/unused.js";
import { isDueForDeletion, volumesOnDisk } from "./provisioner/deletion.js";
import { driverForVolume } from "./provisioner/reconcile.js";
import { CLAIMS_BY_SOURCE, CLONING_PROTECTION_FINALIZER, dataSourceOf, sourceKey } from "./provisioner/source.js";

/**
 * The index of unbound claims by what they wait for, with keys such as `volume:<name>`, `class:<name>` and `no-class`.
 */
export const WAITING_CLAIMS_INDEX = "volume.waiting";

/** The work queues of the volume controllers. */
export interface VolumeQueues {
  /** Claims for the binder to sync. */
  readonly claims: WorkQueue;
  /** Volumes for the binder to sync. */
  readonly volumes: WorkQueue;
  /** Claims for the provisioner to sync. */
  readonly provision: WorkQueue;
  /** Volumes that their driver may have to delete. */
  readonly remove: WorkQueue;
  readonly claimProtection: WorkQueue;
  readonly volumeProtection: WorkQueue;
  /** Claims for Kubernetes' expand controller. */
  readonly expand: WorkQueue;
  /** Claims for the driver's external resizer. */
  readonly resize: WorkQueue;
  /** Claims whose VolumeAttributesClass may have to be applied. */
  readonly modify: WorkQueue;
  /** Pods with generic ephemeral volumes. */
  readonly ephemeral: WorkQueue;
}

interface VolumeEvents {
  onClaim(claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): void;
  /**
   * Called when a claim is bound or deleted. If the claim is a clone, its source no longer needs protection from
   * deletion.
   */
  onCloneFinished(claim: PersistentVolumeClaim): void;
  onVolume(volume: PersistentVolume, old?: PersistentVolume): void;
  /** Called when a volume is detached, released or deleted, which may unblock the deletion of its disk. */
  onDiskFreed(volume: PersistentVolume): void;
  onClass(storageClass: StorageClass): void;
  onPod(pod: Pod, old?: Pod): void;
}

type ClaimAndVolumeInformers = Pick<VolumeInformers, "claims" | "volumes">;

interface VolumeEventContext extends ClaimAndVolumeInformers {
  readonly queues: VolumeQueues;
  readonly drivers: VolumeDriverLookup;
  /** Whether claims record since when no pod has used them. */
  readonly tracksUsage: boolean;
}

export function createVolumeEvents(
  { claims, volumes }: ClaimAndVolumeInformers,
  queues: VolumeQueues,
  drivers: VolumeDriverLookup,
  features: Features,
): VolumeEvents {
  const tracksUsage = features.PersistentVolumeClaimUnusedSinceTime;
  const context: VolumeEventContext = { claims, volumes, queues, drivers, tracksUsage };
  return {
    onClaim: (claim, old) => onClaim(context, claim, old),
    onCloneFinished: (claim) => onCloneFinished(context, claim),
    onVolume: (volume, old) => onVolume(context, volume, old),
    onDiskFreed: (volume) => onDiskFreed(context, volume),
    onClass: (storageClass) => onClass(context, storageClass),
    onPod: (pod, old) => onPod(context, pod, old),
  };
}

function enqueueWaitingClaims({ claims, queues }: VolumeEventContext, indexKey: string): void {
  for (const claim of claims.byIndex(WAITING_CLAIMS_INDEX, indexKey)) queues.claims.add(keyOf(claim));
}

function onClaim(context: VolumeEventContext, claim: PersistentVolumeClaim, old?: PersistentVolumeClaim): void {
  const { claims, queues, tracksUsage } = context;
  const key = keyOf(claim);
  queues.claims.add(key);
  const isDeletedCloneSource = claim.metadata.deletionTimestamp && hasFinalizer(claim, CLONING_PROTECTION_FINALIZER);
  if (!claim.spec.volumeName || isDeletedCloneSource) queues.provision.add(key);

  if (claim.status?.phase === "Bound" && old?.status?.phase !== "Bound") {
    // The claim has just been bound, so its clones can be provisioned.
    for (const clone of claims.byIndex(CLAIMS_BY_SOURCE, sourceKey("PersistentVolumeClaim", key)))
      queues.provision.add(keyOf(clone));
    onCloneFinished(context, claim);
  }

  enqueueVolumeChanges(context, claim, old);
  if (tracksUsage || claim.metadata.deletionTimestamp || !claim.metadata.finalizers?.includes(PVC_PROTECTION_FINALIZER))
    queues.claimProtection.add(key);
}

/** Enqueues a claim that asks for its volume to be expanded or modified. */
function enqueueVolumeChanges(
  { volumes, queues }: VolumeEventContext,
  claim: PersistentVolumeClaim,
  old?: PersistentVolumeClaim,
): void {
  if (!claim.spec.volumeName) return;
  const key = keyOf(claim);
  const volume = volumes.get("", claim.spec.volumeName);
  if (volume && wantsExpansion(claim, volume) && shouldEnqueueExpansion(claim, old)) queues.expand.add(key);
  if (volume && concernsResizer(claim, volume) && shouldEnqueueResize(claim, old)) queues.resize.add(key);
  if (shouldEnqueueModify(claim, old)) queues.modify.add(key);
}

function onCloneFinished({ queues }: VolumeEventContext, claim: PersistentVolumeClaim): void {
  const source = dataSourceOf(claim);
  if (source?.kind === "PersistentVolumeClaim") queues.provision.add(`${claim.metadata.namespace}/${source.name}`);
}

function onDiskFreed({ volumes, queues }: VolumeEventContext, volume: PersistentVolume): void {
  for (const other of volumesOnDisk(volume, volumes)) {
    if (isDueForDeletion(other)) queues.remove.add(other.metadata.name ?? "");
  }
}

function onVolume(context: VolumeEventContext, volume: PersistentVolume, old?: PersistentVolume): void {
  const { queues, drivers } = context;
  const name = volume.metadata.name ?? "";
  queues.volumes.add(name);
  if (driverForVolume(drivers, volume)) queues.remove.add(name);
  if (old && old.status?.phase !== "Released" && volume.status?.phase === "Released") onDiskFreed(context, volume);
  if (volume.metadata.deletionTimestamp || !volume.metadata.finalizers?.includes(PV_PROTECTION_FINALIZER))
    queues.volumeProtection.add(name);
  enqueueAffectedClaims(context, volume, old);
}

function enqueueAffectedClaims(context: VolumeEventContext, volume: PersistentVolume, old?: PersistentVolume): void {
  const { queues } = context;
  const { claimRef } = volume.spec;
  const oldClaimRef = old?.spec.claimRef;
  if (!old || oldClaimRef?.uid !== claimRef?.uid) enqueueWaitingClaims(context, `volume:${volume.metadata.name ?? ""}`);

  // Resync the bound claim now. Upstream notices the change by polling all bound claims every 15 seconds
  // (syncBoundClaim).
  if (old && oldClaimRef?.uid && affectsBoundClaim(volume, old))
    queues.claims.add(`${oldClaimRef.namespace}/${oldClaimRef.name}`);

  // When a volume becomes available or is pre-bound, retry the claims that could use it.
  if (volume.status?.phase !== "Available") return;
  if (old?.status?.phase === "Available" && oldClaimRef === claimRef) return;
  if (claimRef?.namespace && claimRef.name) queues.claims.add(`${claimRef.namespace}/${claimRef.name}`);
  else enqueueWaitingClaims(context, `class:${volume.spec.storageClassName ?? ""}`);
}

function onClass(context: VolumeEventContext, storageClass: StorageClass): void {
  const classKey = `class:${storageClass.metadata.name}`;
  enqueueWaitingClaims(context, classKey);
  enqueueWaitingClaims(context, "no-class");
  for (const claim of context.claims.byIndex(WAITING_CLAIMS_INDEX, classKey))
    context.queues.provision.add(keyOf(claim));
}

const isUnschedulable = (pod: Pod): boolean =>
  pod.status?.conditions?.some(({ type, status }) => type === "PodScheduled" && status === "False") ?? false;

/** Enqueues the claims that a pod releases or is waiting for. */
function onPod({ queues, tracksUsage }: VolumeEventContext, pod: Pod, old?: Pod): void {
  if (!pod.spec?.volumes?.length) return;
  if (pod.spec.volumes.some((volume) => volume.ephemeral)) queues.ephemeral.add(keyOf(pod));

  const changesUsage = tracksUsage && (!old || hasStopped(old) !== hasStopped(pod));
  for (const key of claimKeysOf(pod)) {
    if (changesUsage || pod.metadata.deletionTimestamp) queues.claimProtection.add(key);
    if (old && !isUnschedulable(old) && isUnschedulable(pod)) queues.claims.add(key);
  }
}
