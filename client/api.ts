/** The API types and resources that most controllers use, and the keys of objects. */

import type { ApiObject, ObjectMeta, OwnerReference } from "../api/kinds/object.js";

export * from "../api/kinds/resources.js";
export type {
  ControllerRevision,
  DaemonSet,
  Deployment,
  ReplicaSet,
  StatefulSet,
} from "../api/kinds/schema/api/apps.v1.js";
export type { CronJob, Job } from "../api/kinds/schema/api/batch.v1.js";
export type {
  Event,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodTemplateSpec,
  ResourceQuota,
} from "../api/kinds/schema/api/core.v1.js";
export type { PodDisruptionBudget } from "../api/kinds/schema/api/policy.v1.js";
export type { CSIDriver, VolumeAttachment } from "../api/kinds/schema/api/storage.v1.js";
export type { ApiObject, ObjectMeta, OwnerReference };

/** apiVersion and kind of an owner. */
export interface Gvk {
  readonly apiVersion: string;
  readonly kind: string;
}

/** Adds apiVersion and kind if missing. Events need them, but list items may lack them. */
export const withGvk = <T extends ApiObject>(object: T, gvk: Gvk): T =>
  object.kind ? object : { apiVersion: gvk.apiVersion, kind: gvk.kind, ...object };

/** Returns an object's key: `namespace/name`, or `name` if it is cluster-scoped. */
export const keyOf = (object: { metadata: ObjectMeta }): string =>
  object.metadata.namespace ? `${object.metadata.namespace}/${object.metadata.name}` : (object.metadata.name ?? "");

/** Splits a key into namespace and name. The namespace is "" for cluster-scoped objects. */
export function splitKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf("/");
  return slash < 0 ? { namespace: "", name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}
