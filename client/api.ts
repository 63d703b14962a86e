/** The kinds of the API as controllers use them: generated interfaces with one common ObjectMeta. */

import type { KubeObject, ObjectMeta, OwnerReference } from "../api/kinds/object.js";
import type * as apps from "../api/kinds/schema/api/apps.v1.js";
import type * as batch from "../api/kinds/schema/api/batch.v1.js";
import type * as core from "../api/kinds/schema/api/core.v1.js";
import type * as policy from "../api/kinds/schema/api/policy.v1.js";
import type * as storage from "../api/kinds/schema/api/storage.v1.js";
import type { ResourceRef } from "./client.js";

/** A generated interface as an object for the client. */
export type WithObjectMeta<T extends { metadata?: unknown }> = Omit<T, "metadata"> & { metadata: ObjectMeta };

export type Pod = WithObjectMeta<core.Pod>;
export type Node = WithObjectMeta<core.Node>;
export type PersistentVolume = WithObjectMeta<core.PersistentVolume>;
export type PersistentVolumeClaim = WithObjectMeta<core.PersistentVolumeClaim>;
export type Event = WithObjectMeta<core.Event>;
export type ResourceQuota = WithObjectMeta<core.ResourceQuota>;
export type StatefulSet = WithObjectMeta<apps.StatefulSet>;
export type Deployment = WithObjectMeta<apps.Deployment>;
export type ReplicaSet = WithObjectMeta<apps.ReplicaSet>;
export type DaemonSet = WithObjectMeta<apps.DaemonSet>;
export type ControllerRevision = WithObjectMeta<apps.ControllerRevision>;
export type Job = WithObjectMeta<batch.Job>;
export type CronJob = WithObjectMeta<batch.CronJob>;
export type PodDisruptionBudget = WithObjectMeta<policy.PodDisruptionBudget>;
export type CSIDriver = WithObjectMeta<storage.CSIDriver>;
export type VolumeAttachment = WithObjectMeta<storage.VolumeAttachment>;
export type PodTemplateSpec = core.PodTemplateSpec;
export type { KubeObject, ObjectMeta, OwnerReference };

const ref = (group: string, resource: string): ResourceRef => ({ group, version: "v1", resource });
export const PODS = ref("", "pods");
export const NODES = ref("", "nodes");
export const NAMESPACES = ref("", "namespaces");
export const CONFIG_MAPS = ref("", "configmaps");
export const SECRETS = ref("", "secrets");
export const SERVICE_ACCOUNTS = ref("", "serviceaccounts");
export const SERVICES = ref("", "services");
export const ENDPOINTS = ref("", "endpoints");
export const ENDPOINT_SLICES = ref("discovery.k8s.io", "endpointslices");
export const SERVICE_CIDRS = ref("networking.k8s.io", "servicecidrs");
export const IP_ADDRESSES = ref("networking.k8s.io", "ipaddresses");
export const API_SERVICES = ref("apiregistration.k8s.io", "apiservices");
export const CLAIMS = ref("", "persistentvolumeclaims");
export const VOLUMES = ref("", "persistentvolumes");
export const RESOURCE_QUOTAS = ref("", "resourcequotas");
export const EVENTS = ref("", "events");
export const STATEFUL_SETS = ref("apps", "statefulsets");
export const DEPLOYMENTS = ref("apps", "deployments");
export const DAEMON_SETS = ref("apps", "daemonsets");
export const REPLICA_SETS = ref("apps", "replicasets");
export const JOBS = ref("batch", "jobs");
export const CRON_JOBS = ref("batch", "cronjobs");
export const REPLICATION_CONTROLLERS = ref("", "replicationcontrollers");
export const CSI_DRIVERS = ref("storage.k8s.io", "csidrivers");
export const CSI_NODES = ref("storage.k8s.io", "csinodes");
export const VOLUME_ATTACHMENTS = ref("storage.k8s.io", "volumeattachments");
export const POD_DISRUPTION_BUDGETS = ref("policy", "poddisruptionbudgets");
export const CONTROLLER_REVISIONS = ref("apps", "controllerrevisions");

/** apiVersion and kind of an owner. */
export interface Gvk {
  readonly apiVersion: string;
  readonly kind: string;
}

/** The object with its apiVersion and kind, which Events need; items of lists may lack them. */
export const withGvk = <T extends KubeObject>(object: T, gvk: Gvk): T =>
  object.kind ? object : { apiVersion: gvk.apiVersion, kind: gvk.kind, ...object };

/** `namespace/name`, or `name`. */
export const keyOf = (object: { metadata: ObjectMeta }): string =>
  object.metadata.namespace ? `${object.metadata.namespace}/${object.metadata.name}` : (object.metadata.name ?? "");

/** The parts of a key; namespace "" for a cluster-scoped one. */
export function splitKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf("/");
  return slash < 0 ? { namespace: "", name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}
