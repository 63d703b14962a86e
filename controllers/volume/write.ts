/**
 * Writes claims and volumes, and returns the written object. If the object was replaced after planning, a write throws
 * `StaleObjectError`, and the key is retried. In all methods, `planned` is the version of the object on which the plan
 * was based.
 */

import {
  type ApiObject,
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from "../../client/api.js";
import type { Client, ResourceClient } from "../../client/client.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { quantityToNumber } from "./amount.js";
import {
  annotation,
  BIND_COMPLETED_ANNOTATION,
  BOUND_BY_CONTROLLER,
  claimReference,
  hasAnnotation,
  PRE_RESIZE_CAPACITY,
} from "./api.js";
import { isVolumeBoundToClaim } from "./match.js";

/** Thrown if an object was replaced, or bound elsewhere, after the controller planned a write to it. */
class StaleObjectError extends Error {}

/** Computes the new version of an object from its latest version. Returns undefined to write nothing. */
type VolumeObjectChange<T> = (latest: T) => T | undefined;

type VolumeClaimStatus = NonNullable<PersistentVolumeClaim["status"]>;

const withAnnotations = <T extends { metadata: { annotations?: Record<string, string> } }>(
  object: T,
  addedAnnotations: Record<string, string>,
): T => ({
  ...object,
  metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...addedAnnotations } },
});

/** The capacity of a claim that enters a phase. A file system that still awaits its expansion has the earlier size. */
function capacityFromVolume({ capacity }: VolumeClaimStatus, volume: PersistentVolume): VolumeClaimStatus["capacity"] {
  const storage = annotation(volume, PRE_RESIZE_CAPACITY) ?? volume.spec.capacity?.storage;
  if (storage === undefined)
    throw new Error(`PersistentVolume "${volume.metadata.name}" is without a storage capacity`);
  const isCurrent = capacity?.storage !== undefined && quantityToNumber(capacity.storage) === quantityToNumber(storage);
  return isCurrent ? capacity : { ...volume.spec.capacity, storage };
}

/** The status fields that describe the volume. Once the claim is bound, the resizer owns all but the access modes. */
function fieldsFromVolume(old: VolumeClaimStatus, phase: string, volume: PersistentVolume): VolumeClaimStatus {
  const isFirstBinding = old.phase === "Pending" && phase === "Bound";
  return {
    accessModes: volume.spec.accessModes,
    capacity: old.phase === phase ? old.capacity : capacityFromVolume(old, volume),
    currentVolumeAttributesClassName: isFirstBinding
      ? volume.spec.volumeAttributesClassName
      : old.currentVolumeAttributesClassName,
  };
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
  const old: VolumeClaimStatus = claim.status ?? {};
  const { accessModes, capacity, currentVolumeAttributesClassName: attributesClass, ...others } = old;
  const fields = volume ? fieldsFromVolume(old, phase, volume) : {};
  const isUnchanged =
    old.phase === phase &&
    fields.accessModes?.join() === accessModes?.join() &&
    fields.capacity === capacity &&
    fields.currentVolumeAttributesClassName === attributesClass;
  if (isUnchanged) return undefined;
  const present = Object.entries(fields).filter(([, value]) => value !== undefined);
  return { ...claim, status: { ...others, phase, ...Object.fromEntries(present) } };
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
