/**
 * Types, finalizers and annotations of the volume snapshot API. Source: client/apis/volumesnapshot/v1/types.go,
 * pkg/utils/util.go.
 */

import type { ObjectMeta } from "../../../api/kinds/object.js";
import type { ResourceRef } from "../../../client/client.js";
import type { ObjectReference } from "../api.js";

export const SNAPSHOT_GROUP = "snapshot.storage.k8s.io";
const ref = (resource: string): ResourceRef => ({ group: SNAPSHOT_GROUP, version: "v1", resource });
export const SNAPSHOTS = ref("volumesnapshots");
export const SNAPSHOT_CONTENTS = ref("volumesnapshotcontents");
export const SNAPSHOT_CLASSES = ref("volumesnapshotclasses");

interface SnapshotError {
  readonly time?: string;
  readonly message?: string;
}

export type VolumeSnapshot = {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly source: { readonly persistentVolumeClaimName?: string; readonly volumeSnapshotContentName?: string };
    readonly volumeSnapshotClassName?: string;
  };
  readonly status?: {
    readonly boundVolumeSnapshotContentName?: string;
    readonly creationTime?: string;
    readonly readyToUse?: boolean;
    readonly restoreSize?: string;
    readonly error?: SnapshotError;
  };
};

export type VolumeSnapshotContent = {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly volumeSnapshotRef: ObjectReference;
    readonly deletionPolicy: string;
    readonly driver: string;
    readonly volumeSnapshotClassName?: string;
    readonly source: { readonly volumeHandle?: string; readonly snapshotHandle?: string };
    readonly sourceVolumeMode?: string;
  };
  readonly status?: {
    readonly snapshotHandle?: string;
    /** Nanoseconds since the epoch. Such values need a bigint to be exact. */
    readonly creationTime?: number | bigint;
    readonly restoreSize?: number | bigint;
    readonly readyToUse?: boolean;
    readonly error?: SnapshotError;
  };
};

export type VolumeSnapshotClass = {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMeta;
  readonly driver: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly deletionPolicy: string;
};

const PREFIX = "snapshot.storage.kubernetes.io";
export const DEFAULT_SNAPSHOT_CLASS = `${PREFIX}/is-default-class`;
/** The finalizer that keeps a VolumeSnapshot until its VolumeSnapshotContent is deleted. */
export const BOUND_PROTECTION_FINALIZER = `${PREFIX}/volumesnapshot-bound-protection`;
/** The finalizer that keeps a VolumeSnapshot while a claim is being restored from it. */
export const AS_SOURCE_PROTECTION = `${PREFIX}/volumesnapshot-as-source-protection`;
export const CONTENT_PROTECTION_FINALIZER = `${PREFIX}/volumesnapshotcontent-bound-protection`;
/** The finalizer that protects a claim from deletion while it is being snapshotted. */
export const CLAIM_AS_SOURCE_PROTECTION = `${PREFIX}/pvc-as-source-protection`;
/** Marks a VolumeSnapshotContent whose VolumeSnapshot is being deleted. */
export const BEING_DELETED_ANNOTATION = `${PREFIX}/volumesnapshot-being-deleted`;

/** Whether the VolumeSnapshotContent refers to this VolumeSnapshot, by name, namespace and UID. */
export function isContentOf(content: VolumeSnapshotContent, { metadata }: VolumeSnapshot): boolean {
  const { name, namespace, uid } = content.spec.volumeSnapshotRef;
  return name === metadata.name && namespace === metadata.namespace && uid === metadata.uid;
}
