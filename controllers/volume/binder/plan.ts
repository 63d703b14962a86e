/**
 * Plans the binder's next action for a claim or volume. Pure. Source:
 * pkg/controller/volume/persistentvolume/pv_controller.go.
 */

import type { Features } from "../../../api/kinds/releases/types.js";
import { defaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import { keyOf, type PersistentVolume, type PersistentVolumeClaim } from "../../../client/api.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { migratedDriver } from "../../../client/helpers/attachable-volumes.js";
import type { PlannedEvent } from "../../runtime/planned-event.js";
import {
  annotation,
  BETA_CLASS_ANNOTATION,
  BETA_STORAGE_PROVISIONER,
  BIND_COMPLETED_ANNOTATION,
  BOUND_BY_CONTROLLER,
  claimClass,
  claimHasClass,
  EXTERNAL_FINALIZER,
  hasAnnotation,
  IN_TREE_FINALIZER,
  MIGRATED_TO_ANNOTATION,
  SELECTED_NODE_ANNOTATION,
  STORAGE_PROVISIONER_ANNOTATION,
  type StorageClass,
} from "../api.js";
import { findBestMatch, isVolumeBoundToClaim, volumeMismatch, volumeModeMismatch } from "../match.js";

/** The cluster state that `planClaim` reads. */
export interface ClaimPlanInput {
  readonly features: Features;
  volume(name: string): PersistentVolume | undefined;
  /** Volumes without a claimRef, and those whose claimRef names this claim. */
  candidates(): readonly PersistentVolume[];
  storageClass(name: string): StorageClass | undefined;
  classes(): readonly StorageClass[];
  /** Names of the pods that use the claim, have no node yet and have not finished. */
  waitingPods(): readonly string[];
}

export type ClaimAction =
  /** Makes claim and volume refer to each other, and marks both as Bound. */
  | { readonly do: "bind"; readonly volume: PersistentVolume }
  | { readonly do: "pending"; readonly event?: PlannedEvent }
  | { readonly do: "lost"; readonly event: PlannedEvent }
  | { readonly do: "assign-class"; readonly storageClass: string }
  /** `storageClass` is undefined if the requested class does not exist. */
  | { readonly do: "provision"; readonly storageClass: StorageClass | undefined; readonly className: string }
  /** Writes an Event and tries again later. */
  | { readonly do: "fail"; readonly event: PlannedEvent; readonly error: string };

/**
 * Whether a volume's claimRef or access modes have changed. Either change affects the claim that was bound to the
 * volume.
 */
export function affectsBoundClaim({ spec }: PersistentVolume, { spec: old }: PersistentVolume): boolean {
  return (
    spec.claimRef?.uid !== old.claimRef?.uid ||
    spec.claimRef?.name !== old.claimRef?.name ||
    spec.claimRef?.namespace !== old.claimRef?.namespace ||
    spec.accessModes?.join() !== old.accessModes?.join()
  );
}

export const normalEvent = (reason: string, message: string): PlannedEvent => ({ type: "Normal", reason, message });
export const warningEvent = (reason: string, message: string): PlannedEvent => ({ type: "Warning", reason, message });

const REFERENCE_LOST = warningEvent(
  "ClaimLost",
  "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!",
);
const VOLUME_LOST = warningEvent("ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
const MISBOUND = warningEvent(
  "ClaimMisbound",
  "Two claims are bound to the same volume, this one is bound incorrectly",
);
const NO_SUPPLY = normalEvent(
  "FailedBinding",
  "no persistent volumes available for this claim and no storage class is set",
);

function waitingEvent(pods: readonly string[]): PlannedEvent {
  if (pods.length === 0)
    return normalEvent("WaitForFirstConsumer", "waiting for first consumer to be created before binding");
  return normalEvent(
    "WaitForPodScheduled",
    `waiting for ${pods.length > 1 ? "pods" : "pod"} ${pods.join(",")} to be scheduled`,
  );
}

/** Plans where a claim that names no volume gets one from. */
function planSupply(claim: PersistentVolumeClaim, input: ClaimPlanInput): ClaimAction {
  const className = claimClass(claim);
  const storageClass = className ? input.storageClass(className) : undefined;
  const isDelayed = storageClass?.volumeBindingMode === "WaitForFirstConsumer";
  const volume = findBestMatch(claim, input.candidates(), isDelayed);
  if (volume) return { do: "bind", volume };

  if (className === "") {
    const fallback = claimHasClass(claim) ? undefined : defaultClass(input.classes());
    return fallback
      ? { do: "assign-class", storageClass: fallback.metadata.name ?? "" }
      : { do: "pending", event: NO_SUPPLY };
  }
  const lacksNode = isDelayed && !hasAnnotation(claim, SELECTED_NODE_ANNOTATION);
  return lacksNode
    ? { do: "pending", event: waitingEvent(input.waitingPods()) }
    : { do: "provision", storageClass, className };
}

/** What to do instead if a claim cannot keep the volume to which it was bound. */
const objectToBinding = (claim: PersistentVolumeClaim, { spec }: PersistentVolume): ClaimAction | undefined =>
  spec.claimRef && spec.claimRef.uid !== claim.metadata.uid ? { do: "lost", event: MISBOUND } : undefined;

/** What to do instead if a claim cannot get the volume that it asks for. */
function objectToRequest(
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
  features: Features,
): ClaimAction | undefined {
  if (isVolumeBoundToClaim(volume, claim)) return undefined;
  const subject = `volume "${claim.spec.volumeName}"`;
  const rival = volume.spec.claimRef;
  if (rival) {
    const event = warningEvent("FailedBinding", `${subject} already bound to a different claim.`);
    const error = `invalid binding of claim "${keyOf(claim)}" to ${subject}: volume already claimed by "${rival.namespace}/${rival.name}"`;
    return hasAnnotation(claim, BOUND_BY_CONTROLLER) ? { do: "fail", event, error } : { do: "pending", event };
  }
  const mismatch = volumeMismatch(volume, claim, features);
  if (!mismatch) return undefined;
  return { do: "pending", event: warningEvent("VolumeMismatch", `Cannot bind to requested ${subject}: ${mismatch}`) };
}

/** Plans the binder's next action for a claim. Source: syncClaim. */
export const planClaim = (claim: PersistentVolumeClaim, input: ClaimPlanInput): ClaimAction => {
  const { volumeName = "" } = claim.spec;
  const isCompleted = hasAnnotation(claim, BIND_COMPLETED_ANNOTATION);
  if (!volumeName && !isCompleted) return planSupply(claim, input);

  const volume = volumeName ? input.volume(volumeName) : undefined;
  if (!volume)
    return isCompleted ? { do: "lost", event: volumeName ? VOLUME_LOST : REFERENCE_LOST } : { do: "pending" };
  const objection = isCompleted ? objectToBinding(claim, volume) : objectToRequest(claim, volume, input.features);
  return objection ?? { do: "bind", volume };
};

export type VolumeAction =
  | { readonly do: "phase"; readonly phase: "Available" | "Bound" }
  /** Queues the volume's claim, whose sync completes the binding. */
  | { readonly do: "sync-claim" }
  | { readonly do: "mismatch"; readonly volumeEvent: PlannedEvent; readonly claimEvent: PlannedEvent }
  /** Marks the volume as Released unless it is already Released or Failed, then applies the reclaim policy. */
  | { readonly do: "reclaim" }
  | { readonly do: "unbind" };

/** How a volume relates to the claim in its claimRef. */
type VolumeStanding = "free" | "orphaned" | "bound" | "passed-over" | "offered" | "incompatible";

function standingOf(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): VolumeStanding {
  const uid = volume.spec.claimRef?.uid;
  if (!uid) return "free";
  if (claim?.metadata.uid !== uid) return "orphaned";
  if (claim.spec.volumeName) return claim.spec.volumeName === volume.metadata.name ? "bound" : "passed-over";
  return volumeModeMismatch(claim, volume) ? "incompatible" : "offered";
}

/**
 * Plans the binder's action for a volume. `claim` is the claim named by claimRef, even if its UID differs. Source:
 * syncVolume.
 */
export function planVolume(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): VolumeAction {
  switch (standingOf(volume, claim)) {
    case "free":
      return { do: "phase", phase: "Available" };
    case "bound":
      return { do: "phase", phase: "Bound" };
    case "orphaned":
      return { do: "reclaim" };
    case "passed-over": {
      const isDisposable =
        hasAnnotation(volume, PROVISIONED_BY) && volume.spec.persistentVolumeReclaimPolicy === "Delete";
      return { do: isDisposable ? "reclaim" : "unbind" };
    }
    case "offered":
      return { do: "sync-claim" };
    case "incompatible":
      return {
        do: "mismatch",
        volumeEvent: warningEvent(
          "VolumeMismatch",
          `Cannot bind PersistentVolume to requested PersistentVolumeClaim "${claim?.metadata.name}" due to incompatible volumeMode.`,
        ),
        claimEvent: warningEvent(
          "VolumeMismatch",
          `Cannot bind PersistentVolume "${volume.metadata.name}" to requested PersistentVolumeClaim due to incompatible volumeMode.`,
        ),
      };
  }
}

/**
 * Whether the volume may be reclaimed: its claim is gone, was replaced, or is bound to another volume. Source:
 * isVolumeReleased.
 */
export function isVolumeReleased(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): boolean {
  const standing = standingOf(volume, claim);
  return standing === "orphaned" || standing === "passed-over";
}

/**
 * Computes the object's annotations with a corrected `migrated-to`. That annotation names the CSI driver that replaces
 * the in-tree provisioner, and is removed if there is no such driver. Returns undefined if nothing changes. Source:
 * updateMigrationAnnotations.
 */
export function migrationAnnotations(
  object: { metadata: { annotations?: Record<string, string> } },
  kind: "claim" | "volume",
): Record<string, string> | undefined {
  const { annotations = {} } = object.metadata;
  const provisioner =
    kind === "volume"
      ? annotations[PROVISIONED_BY]
      : (annotations[STORAGE_PROVISIONER_ANNOTATION] ?? annotations[BETA_STORAGE_PROVISIONER]);
  if (provisioner === undefined) return undefined;
  const driver = migratedDriver(provisioner) ?? "";
  if (driver === (annotations[MIGRATED_TO_ANNOTATION] ?? "")) return undefined;
  const { [MIGRATED_TO_ANNOTATION]: _, ...others } = annotations;
  return driver ? { ...annotations, [MIGRATED_TO_ANNOTATION]: driver } : others;
}

/**
 * Computes the finalizers for a provisioned volume's reclaim policy, or returns undefined if they need no change.
 * Source: modifyDeletionFinalizers.
 */
export function deletionFinalizers(volume: PersistentVolume): string[] | undefined {
  const provisioner = annotation(volume, PROVISIONED_BY);
  if (!provisioner?.startsWith("kubernetes.io/")) return undefined;
  const { finalizers = [] } = volume.metadata;
  const policy = volume.spec.persistentVolumeReclaimPolicy;
  const isMigrated = migratedDriver(provisioner) !== undefined;
  const isObsolete = new Map([
    [IN_TREE_FINALIZER, isMigrated || policy === "Retain" || policy === "Recycle"],
    [EXTERNAL_FINALIZER, !isMigrated],
  ]);
  const kept = finalizers.filter((finalizer) => !isObsolete.get(finalizer));
  // The deleter removes the finalizer of a released volume. If its deletion is then refused, adding it back would loop.
  const needsFinalizer = !isMigrated && policy === "Delete" && volume.status?.phase !== "Released";
  if (needsFinalizer && !kept.includes(IN_TREE_FINALIZER)) return [...kept, IN_TREE_FINALIZER];
  return kept.length < finalizers.length ? kept : undefined;
}

/**
 * Returns index keys for what an unbound or lost claim is waiting for: `volume:<name>` if it requests a specific
 * volume, and otherwise `class:<name>`. A claim that sets no class also gets `no-class`.
 */
export const waitingKeys = (claim: PersistentVolumeClaim): string[] => {
  if (hasAnnotation(claim, BIND_COMPLETED_ANNOTATION) && claim.status?.phase !== "Lost") return [];
  if (claim.spec.volumeName) return [`volume:${claim.spec.volumeName}`];
  return claimHasClass(claim)
    ? [`class:${annotation(claim, BETA_CLASS_ANNOTATION) ?? claim.spec.storageClassName ?? ""}`]
    : ["class:", "no-class"];
};
