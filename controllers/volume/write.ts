/**
 * Writes claims and volumes, and returns the written object. If the object was replaced after planning, a write throws
 * `StaleObjectError`, and the key is retried. In all methods, `planned` is the version of the object on which the plan
 * was based.
 */

import type { ApiObject } from "../../client/api.js";
import type { Client, ResourceClient } from "../../client/client.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { amount } from "./amount.js";
import {
  annotation,
  BIND_COMPLETED,
  BOUND_BY_CONTROLLER,
  CLAIMS,
  claimReference,
  hasAnnotation,
  keyOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PRE_RESIZE_CAPACITY,
  VOLUMES,
} from "./api.js";
import { isVolumeBoundToClaim } from "./match.js";

/** Thrown if an object was replaced, or bound elsewhere, after the controller planned a write to it. */
class StaleObjectError extends Error {}

export interface VolumeWriter {
  /** Changes metadata and spec; when `change` returns undefined, nothing is written. */
  claim(
    planned: PersistentVolumeClaim,
    change: (latest: PersistentVolumeClaim) => PersistentVolumeClaim | undefined,
  ): Promise<PersistentVolumeClaim>;
  volume(
    planned: PersistentVolume,
    change: (latest: PersistentVolume) => PersistentVolume | undefined,
  ): Promise<PersistentVolume>;
  /** Updates the claim's phase. Returns the updated claim and whether the phase changed. */
  setClaimPhase(
    planned: PersistentVolumeClaim,
    phase: string,
    volume: PersistentVolume | undefined,
  ): Promise<{ claim: PersistentVolumeClaim; changed: boolean }>;
  /** Updates the claim through its status subresource. The same write can also change annotations. */
  updateClaimStatus(
    planned: PersistentVolumeClaim,
    change: (latest: PersistentVolumeClaim) => PersistentVolumeClaim | undefined,
  ): Promise<PersistentVolumeClaim>;
  setVolumePhase(
    planned: PersistentVolume,
    phase: string,
    message?: string,
  ): Promise<{ volume: PersistentVolume; changed: boolean }>;
  /**
   * Points the volume's `claimRef` at the claim. Adds the bound-by-controller annotation unless the volume was
   * pre-bound.
   */
  bindVolume(volume: PersistentVolume, claim: PersistentVolumeClaim): Promise<PersistentVolume>;
  /** Sets volumeName and annotations of the claim. */
  bindClaim(claim: PersistentVolumeClaim, volume: PersistentVolume): Promise<PersistentVolumeClaim>;
  /** Removes a claimRef that the controller set. For a claimRef that the user set, removes only the UID. */
  unbindVolume(volume: PersistentVolume): Promise<PersistentVolume>;
}

const withAnnotations = <T extends { metadata: { annotations?: Record<string, string> } }>(
  object: T,
  addedAnnotations: Record<string, string>,
): T => ({
  ...object,
  metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...addedAnnotations } },
});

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
  const next = { ...latest };
  let hasChanged = latest.phase !== phase;
  next.phase = phase;
  if (!volume) {
    for (const field of ["accessModes", "capacity", "currentVolumeAttributesClassName"] as const)
      if (next[field] !== undefined) {
        delete next[field];
        hasChanged = true;
      }
  } else {
    if (JSON.stringify(latest.accessModes) !== JSON.stringify(volume.spec.accessModes)) {
      next.accessModes = volume.spec.accessModes;
      hasChanged = true;
    }
    // Copy the capacity only when the claim becomes Bound. Later it may differ from the volume's during an expansion.
    if (latest.phase !== phase) {
      // While a file system must still be expanded, the claim keeps its earlier capacity.
      const capacity = annotation(volume, PRE_RESIZE_CAPACITY) ?? volume.spec.capacity?.storage;
      if (capacity === undefined)
        throw new Error(`PersistentVolume "${volume.metadata.name}" is without a storage capacity`);
      const oldCapacity = latest.capacity?.storage;
      if (oldCapacity === undefined || amount(oldCapacity) !== amount(capacity))
        next.capacity = { ...volume.spec.capacity, storage: capacity };
    }
    if (
      latest.phase === "Pending" &&
      phase === "Bound" &&
      latest.currentVolumeAttributesClassName !== volume.spec.volumeAttributesClassName
    ) {
      next.currentVolumeAttributesClassName = volume.spec.volumeAttributesClassName;
      hasChanged = true;
    }
  }
  return hasChanged ? { ...claim, status: next } : undefined;
}

export function createWriter(client: Client): VolumeWriter {
  const claims = client.resource<PersistentVolumeClaim>(CLAIMS);
  const volumes = client.resource<PersistentVolume>(VOLUMES);
  /** Modifies an object, and throws if it was replaced after planning. `kind` names it in the error message. */
  const modifyUnlessReplaced = async <T extends ApiObject>(
    kind: string,
    resource: ResourceClient<T>,
    planned: T,
    change: (latest: T) => T | undefined,
    subresource?: string,
  ) => {
    const result = await modifyIfSameUid(resource, planned, change, subresource);
    if (result.metadata.uid !== planned.metadata.uid)
      throw new StaleObjectError(`${kind} ${keyOf(planned)} is another one by now`);
    return result;
  };
  type ChangeOf<T> = (planned: T, change: (latest: T) => T | undefined, subresource?: string) => Promise<T>;
  const changeClaim: ChangeOf<PersistentVolumeClaim> = (...args) => modifyUnlessReplaced("claim", claims, ...args);
  const changeVolume: ChangeOf<PersistentVolume> = (...args) => modifyUnlessReplaced("volume", volumes, ...args);
  const writer: VolumeWriter = {
    claim: (planned, change) => changeClaim(planned, change),
    volume: (planned, change) => changeVolume(planned, change),
    async setClaimPhase(planned, phase, volume) {
      if (!claimWithStatus(planned, phase, volume)) return { claim: planned, changed: false };
      let changed = false;
      const claim = await changeClaim(
        planned,
        (latest) => {
          changed = latest.status?.phase !== phase;
          return claimWithStatus(latest, phase, volume);
        },
        "status",
      );
      return { claim, changed };
    },
    updateClaimStatus: (planned, change) => changeClaim(planned, change, "status"),
    async setVolumePhase(planned, phase, message = "") {
      if (planned.status?.phase === phase) return { volume: planned, changed: false };
      let changed = false;
      const volume = await changeVolume(
        planned,
        (latest) => {
          changed = latest.status?.phase !== phase && latest.spec.claimRef?.uid === planned.spec.claimRef?.uid;
          if (!changed) return undefined;
          const { message: _, ...status } = latest.status ?? {};
          return { ...latest, status: { ...status, phase, ...(message ? { message } : {}) } };
        },
        "status",
      );
      return { volume, changed };
    },
    async bindVolume(planned, claim) {
      if (isVolumeBoundToClaim(planned, claim) && planned.spec.claimRef?.uid === claim.metadata.uid) return planned;
      const volume = await changeVolume(planned, (latest) => {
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
    },
    async bindClaim(planned, volume) {
      const name = volume.metadata.name ?? "";
      if (planned.spec.volumeName === name && hasAnnotation(planned, BIND_COMPLETED)) return planned;
      const claim = await changeClaim(planned, (latest) => {
        if (latest.spec.volumeName && latest.spec.volumeName !== name) return undefined;
        const addedAnnotations: Record<string, string> = {};
        if (latest.spec.volumeName !== name && !hasAnnotation(latest, BOUND_BY_CONTROLLER))
          addedAnnotations[BOUND_BY_CONTROLLER] = "yes";
        if (!hasAnnotation(latest, BIND_COMPLETED)) addedAnnotations[BIND_COMPLETED] = "yes";
        return withAnnotations({ ...latest, spec: { ...latest.spec, volumeName: name } }, addedAnnotations);
      });
      if (claim.spec.volumeName !== name)
        throw new StaleObjectError(`claim ${planned.metadata.name} went to another volume`);
      return claim;
    },
    async unbindVolume(planned) {
      const volume = await changeVolume(planned, (latest) => {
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
      return (await writer.setVolumePhase(volume, "Available")).volume;
    },
  };
  return writer;
}
