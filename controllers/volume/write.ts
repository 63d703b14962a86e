/**
 * Writes claims and volumes, and returns the written object. If the object was replaced after planning, a write throws
 * `StaleObjectError`, and the key is retried. In all methods, `planned` is the version of the object on which the plan
 * was based.
 */

import type { ApiObject } from "../../client/api.js";
import type { Client, ResourceClient } from "../../client/client.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { quantityToNumber } from "./amount.js";
import {
  annotation,
  BIND_COMPLETED_ANNOTATION,
  BOUND_BY_CONTROLLER,
  claimReference,
  hasAnnotation,
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PRE_RESIZE_CAPACITY,
} from "./api.js";
import { isVolumeBoundToClaim } from "./match.js";

/** Thrown if an object was replaced, or bound elsewhere, after the controller planned a write to it. */
class StaleObjectError extends Error {}

/** Computes the new version of an object from its latest version. Returns undefined to write nothing. */
type VolumeObjectChange<T> = (latest: T) => T | undefined;

type VolumeClaimStatus = NonNullable<PersistentVolumeClaim["status"]>;

/** The fields of a claim's status that are copied from its volume. */
const FIELDS_FROM_VOLUME = ["accessModes", "capacity", "currentVolumeAttributesClassName"] as const;

const withAnnotations = <T extends { metadata: { annotations?: Record<string, string> } }>(
  object: T,
  addedAnnotations: Record<string, string>,
): T => ({
  ...object,
  metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...addedAnnotations } },
});

/** Copies the volume's capacity into a claim's status, unless the status already has the same amount. */
function copyCapacity(volume: PersistentVolume, status: VolumeClaimStatus): void {
  // While a file system must still be expanded, the claim keeps its earlier capacity.
  const capacity = annotation(volume, PRE_RESIZE_CAPACITY) ?? volume.spec.capacity?.storage;
  if (capacity === undefined)
    throw new Error(`PersistentVolume "${volume.metadata.name}" is without a storage capacity`);
  const oldCapacity = status.capacity?.storage;
  if (oldCapacity === undefined || quantityToNumber(oldCapacity) !== quantityToNumber(capacity))
    status.capacity = { ...volume.spec.capacity, storage: capacity };
}

/**
 * Returns a copy of the claim with the given phase, and with status fields taken from `volume`. Returns undefined if
 * nothing changes. Source: pv_controller.go updateClaimStatus.
 */
function claimWithStatus(
  claim: PersistentVolumeClaim,
  phase: string,
  volume: PersistentVolume | undefined,
): PersistentVolumeClaim | undefined {
  const latest = claim.status ?? {};
  const next: VolumeClaimStatus = { ...latest, phase };
  const changesPhase = latest.phase !== phase;

  if (!volume) {
    const staleFields = FIELDS_FROM_VOLUME.filter((field) => next[field] !== undefined);
    for (const field of staleFields) delete next[field];
    return changesPhase || staleFields.length > 0 ? { ...claim, status: next } : undefined;
  }

  const { accessModes, volumeAttributesClassName } = volume.spec;
  const changesAccessModes = JSON.stringify(latest.accessModes) !== JSON.stringify(accessModes);
  if (!changesPhase && !changesAccessModes) return undefined;

  if (changesAccessModes) next.accessModes = accessModes;
  // Copy the capacity only when the claim becomes Bound. Later it may differ from the volume's during an expansion.
  if (changesPhase) copyCapacity(volume, next);
  const isFirstBinding = latest.phase === "Pending" && phase === "Bound";
  if (isFirstBinding && latest.currentVolumeAttributesClassName !== volumeAttributesClassName)
    next.currentVolumeAttributesClassName = volumeAttributesClassName;
  return { ...claim, status: next };
}

/** Modifies an object, and throws if it was replaced after planning. `kind` names it in the error message. */
async function modifyUnlessReplaced<T extends ApiObject>(
  kind: string,
  resource: ResourceClient<T>,
  planned: T,
  change: VolumeObjectChange<T>,
  subresource?: string,
): Promise<T> {
  const result = await modifyIfSameUid(resource, planned, change, subresource);
  if (result.metadata.uid !== planned.metadata.uid)
    throw new StaleObjectError(`${kind} ${keyOf(planned)} is another one by now`);
  return result;
}

export class VolumeWriter {
  private readonly claims: ResourceClient<PersistentVolumeClaim>;
  private readonly volumes: ResourceClient<PersistentVolume>;

  constructor(client: Client) {
    this.claims = client.resource<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
    this.volumes = client.resource<PersistentVolume>(PERSISTENT_VOLUMES);
  }

  /** Updates the claim's metadata and spec. */
  updateClaim(
    planned: PersistentVolumeClaim,
    change: VolumeObjectChange<PersistentVolumeClaim>,
  ): Promise<PersistentVolumeClaim> {
    return modifyUnlessReplaced("claim", this.claims, planned, change);
  }

  /** Updates the volume's metadata and spec. */
  updateVolume(planned: PersistentVolume, change: VolumeObjectChange<PersistentVolume>): Promise<PersistentVolume> {
    return modifyUnlessReplaced("volume", this.volumes, planned, change);
  }

  /** Updates the claim through its status subresource. The same write can also change annotations. */
  updateClaimStatus(
    planned: PersistentVolumeClaim,
    change: VolumeObjectChange<PersistentVolumeClaim>,
  ): Promise<PersistentVolumeClaim> {
    return modifyUnlessReplaced("claim", this.claims, planned, change, "status");
  }

  private updateVolumeStatus(
    planned: PersistentVolume,
    change: VolumeObjectChange<PersistentVolume>,
  ): Promise<PersistentVolume> {
    return modifyUnlessReplaced("volume", this.volumes, planned, change, "status");
  }

  /** Updates the claim's phase. Returns the updated claim and whether the phase changed. */
  async setClaimPhase(
    planned: PersistentVolumeClaim,
    phase: string,
    volume: PersistentVolume | undefined,
  ): Promise<{ claim: PersistentVolumeClaim; changed: boolean }> {
    if (!claimWithStatus(planned, phase, volume)) return { claim: planned, changed: false };
    let changed = false;
    const claim = await this.updateClaimStatus(planned, (latest) => {
      changed = latest.status?.phase !== phase;
      return claimWithStatus(latest, phase, volume);
    });
    return { claim, changed };
  }

  /**
   * Updates the volume's phase, unless its claim has changed since planning. Returns the updated volume and whether the
   * phase changed.
   */
  async setVolumePhase(
    planned: PersistentVolume,
    phase: string,
    message = "",
  ): Promise<{ volume: PersistentVolume; changed: boolean }> {
    if (planned.status?.phase === phase) return { volume: planned, changed: false };
    let changed = false;
    const volume = await this.updateVolumeStatus(planned, (latest) => {
      changed = latest.status?.phase !== phase && latest.spec.claimRef?.uid === planned.spec.claimRef?.uid;
      if (!changed) return undefined;
      const { message: _, ...status } = latest.status ?? {};
      return { ...latest, status: { ...status, phase, ...(message ? { message } : {}) } };
    });
    return { volume, changed };
  }

  /**
   * Points the volume's `claimRef` at the claim. Adds the bound-by-controller annotation unless the volume was
   * pre-bound.
   */
  async bindVolume(planned: PersistentVolume, claim: PersistentVolumeClaim): Promise<PersistentVolume> {
    if (isVolumeBoundToClaim(planned, claim) && planned.spec.claimRef?.uid === claim.metadata.uid) return planned;
    const volume = await this.updateVolume(planned, (latest) => {
      const currentRef = latest.spec.claimRef;
      const hasClaimUid = currentRef?.uid === claim.metadata.uid;
      const isForClaim = isVolumeBoundToClaim(latest, claim);
      // If another claim has taken the volume, write nothing. The check below reports the conflict.
      if (currentRef && !hasClaimUid && !isForClaim) return undefined;
      if (hasClaimUid && isForClaim) return undefined;

      const bound: PersistentVolume = { ...latest, spec: { ...latest.spec, claimRef: claimReference(claim) } };
      return currentRef || hasAnnotation(latest, BOUND_BY_CONTROLLER)
        ? bound
        : withAnnotations(bound, { [BOUND_BY_CONTROLLER]: "yes" });
    });
    if (volume.spec.claimRef?.uid !== claim.metadata.uid)
      throw new StaleObjectError(`volume ${planned.metadata.name} went to another claim`);
    return volume;
  }

  /** Points the claim's `volumeName` at the volume, and adds the annotations that record the binding. */
  async bindClaim(planned: PersistentVolumeClaim, volume: PersistentVolume): Promise<PersistentVolumeClaim> {
    const name = volume.metadata.name ?? "";
    if (planned.spec.volumeName === name && hasAnnotation(planned, BIND_COMPLETED_ANNOTATION)) return planned;
    const claim = await this.updateClaim(planned, (latest) => {
      if (latest.spec.volumeName && latest.spec.volumeName !== name) return undefined;
      const addedAnnotations: Record<string, string> = {};
      if (latest.spec.volumeName !== name && !hasAnnotation(latest, BOUND_BY_CONTROLLER))
        addedAnnotations[BOUND_BY_CONTROLLER] = "yes";
      if (!hasAnnotation(latest, BIND_COMPLETED_ANNOTATION)) addedAnnotations[BIND_COMPLETED_ANNOTATION] = "yes";
      return withAnnotations({ ...latest, spec: { ...latest.spec, volumeName: name } }, addedAnnotations);
    });
    if (claim.spec.volumeName !== name)
      throw new StaleObjectError(`claim ${planned.metadata.name} went to another volume`);
    return claim;
  }

  /** Removes a claimRef that the controller set. For a claimRef that the user set, removes only the UID. */
  async unbindVolume(planned: PersistentVolume): Promise<PersistentVolume> {
    const volume = await this.updateVolume(planned, (latest) => {
      if (!latest.spec.claimRef || latest.spec.claimRef.uid !== planned.spec.claimRef?.uid) return undefined;
      if (!hasAnnotation(latest, BOUND_BY_CONTROLLER)) {
        const { uid: _, ...claimRef } = latest.spec.claimRef;
        return { ...latest, spec: { ...latest.spec, claimRef } };
      }

      const { claimRef: _, ...spec } = latest.spec;
      const { [BOUND_BY_CONTROLLER]: _boundByController, ...annotations } = latest.metadata.annotations ?? {};
      const { annotations: _oldAnnotations, ...metadata } = latest.metadata;
      return { ...latest, metadata: Object.keys(annotations).length ? { ...metadata, annotations } : metadata, spec };
    });
    return (await this.setVolumePhase(volume, "Available")).volume;
  }
}

export const createWriter = (client: Client): VolumeWriter => new VolumeWriter(client);
