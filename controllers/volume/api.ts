/** Types, resources, annotations and finalizers that the volume controllers share. */

import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type * as storage from "../../api/kinds/schema/api/storage.v1.js";
import type { VolumeAttributesClass } from "../../api/kinds/schema/api/storage.v1.js";
import {
  type Node,
  type ObjectMeta,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  typedResource,
  withGvk,
} from "../../client/api.js";
import type { Informer, ResourceRef } from "../../client/client.js";

export type StorageClass = storage.StorageClass;
export type AttributesClass = storage.VolumeAttributesClass;
export type ObjectReference = core.ObjectReference;

export const CLASSES: ResourceRef = { group: "storage.k8s.io", version: "v1", resource: "storageclasses" };
export const ATTRIBUTES_CLASSES = typedResource<VolumeAttributesClass>("storage.k8s.io", "volumeattributesclasses");

/** Marks a claim whose binding has completed. The value is ignored. */
export const BIND_COMPLETED_ANNOTATION = "pv.kubernetes.io/bind-completed";
/** Marks a claim or volume that was bound by the controller rather than by the user. */
export const BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";
/** The claim annotation that names the node chosen for its first consumer. */
export const SELECTED_NODE_ANNOTATION = "volume.kubernetes.io/selected-node";
/** The claim or volume annotation that names the CSI driver replacing an in-tree plugin. */
export const MIGRATED_TO_ANNOTATION = "pv.kubernetes.io/migrated-to";
/** The claim annotation that names its provisioner. The beta annotation is still written too. */
export const STORAGE_PROVISIONER_ANNOTATION = "volume.kubernetes.io/storage-provisioner";
export const BETA_STORAGE_PROVISIONER = "volume.beta.kubernetes.io/storage-provisioner";
/** The claim annotation that names its resizer. */
export const STORAGE_RESIZER_ANNOTATION = "volume.kubernetes.io/storage-resizer";
/** The volume annotation that records the claim's previous capacity until the filesystem is expanded. */
export const PRE_RESIZE_CAPACITY = "volume.alpha.kubernetes.io/pre-resize-capacity";
/**
 * The annotation that selected a StorageClass before `spec.storageClassName` existed. It takes precedence over that
 * field.
 */
export const BETA_CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
/** The provisioner name of classes with statically provisioned volumes. */
export const NO_PROVISIONER = "kubernetes.io/no-provisioner";

export const PVC_PROTECTION_FINALIZER = "kubernetes.io/pvc-protection";
export const PV_PROTECTION_FINALIZER = "kubernetes.io/pv-protection";
/** Protects a volume of an in-tree provisioner until its storage is deleted. */
export const IN_TREE_FINALIZER = "kubernetes.io/pv-controller";
/** Protects an externally provisioned volume until its storage is deleted. */
export const EXTERNAL_FINALIZER = "external-provisioner.volume.kubernetes.io/finalizer";

export const annotation = (
  object: { metadata: { annotations?: Record<string, string> } },
  name: string,
): string | undefined => object.metadata.annotations?.[name];
export const hasAnnotation = (object: { metadata: { annotations?: Record<string, string> } }, name: string): boolean =>
  annotation(object, name) !== undefined;

export const hasFinalizer = ({ metadata }: KubeMeta, finalizer: string): boolean =>
  metadata.finalizers?.includes(finalizer) ?? false;
export const withFinalizer = <T extends KubeMeta>(object: T, finalizer: string): T => ({
  ...object,
  metadata: { ...object.metadata, finalizers: [...(object.metadata.finalizers ?? []), finalizer] },
});
export const withoutFinalizer = <T extends KubeMeta>(object: T, finalizer: string): T => ({
  ...object,
  metadata: { ...object.metadata, finalizers: object.metadata.finalizers?.filter((f) => f !== finalizer) },
});

/**
 * The name of a claim's StorageClass, or "" if it is unset or empty. Source: component-helpers storage/volume
 * GetPersistentVolumeClaimClass.
 */
export const claimClass = (claim: PersistentVolumeClaim): string =>
  annotation(claim, BETA_CLASS_ANNOTATION) ?? claim.spec.storageClassName ?? "";
/** Whether a claim sets its class; "" counts as set. */
export const claimHasClass = (claim: PersistentVolumeClaim): boolean =>
  hasAnnotation(claim, BETA_CLASS_ANNOTATION) ||
  (claim.spec.storageClassName !== undefined && claim.spec.storageClassName !== null);
export const volumeClass = (volume: PersistentVolume): string =>
  annotation(volume, BETA_CLASS_ANNOTATION) ?? volume.spec.storageClassName ?? "";

/** Builds a reference to a claim. Like upstream's GetReference, it includes the resourceVersion. */
export const claimReference = (claim: PersistentVolumeClaim): ObjectReference => ({
  kind: "PersistentVolumeClaim",
  namespace: claim.metadata.namespace,
  name: claim.metadata.name,
  uid: claim.metadata.uid,
  apiVersion: "v1",
  resourceVersion: claim.metadata.resourceVersion,
});

/** Returns the claim with its apiVersion and kind set, which are needed to record an Event about it. */
export const withClaimGvk = (claim: PersistentVolumeClaim): PersistentVolumeClaim =>
  withGvk(claim, { apiVersion: "v1", kind: "PersistentVolumeClaim" });
export const withVolumeGvk = (volume: PersistentVolume): PersistentVolume =>
  withGvk(volume, { apiVersion: "v1", kind: "PersistentVolume" });

/**
 * Returns the name of the claim behind a pod's persistentVolumeClaim or ephemeral volume. Returns undefined for other
 * volume types. Source: component-helpers storage/ephemeral VolumeClaimName.
 */
export const claimNameOf = (pod: Pod, volume: core.Volume): string | undefined =>
  volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : undefined);

/** Keys (`namespace/name`) of the claims a pod uses. */
export function claimKeysOf(pod: Pod): string[] {
  const result: string[] = [];
  for (const volume of pod.spec?.volumes ?? []) {
    const name = claimNameOf(pod, volume);
    if (name !== undefined) result.push(`${pod.metadata.namespace}/${name}`);
  }
  return result;
}

/** Whether a claim was made for this pod. Source: component-helpers storage/ephemeral VolumeIsForPod. */
export const claimIsForPod = (pod: Pod, claim: PersistentVolumeClaim): boolean =>
  (claim.metadata.ownerReferences ?? []).some((owner) => owner.controller === true && owner.uid === pod.metadata.uid);

/** The index of pods by their claims. */
export const PODS_BY_CLAIM = "volume.claim";

export type KubeMeta = { metadata: ObjectMeta };

/** The informers that the volume controllers share. Each controller picks those that it reads. */
export interface VolumeInformers {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly classes: Informer<StorageClass>;
  readonly attributesClasses: Informer<AttributesClass>;
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
}
