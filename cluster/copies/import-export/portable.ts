import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import { REGION_LABEL, ZONE_LABEL } from "../../../api/kinds/core/node/labels.js";
import { groupOf, type KindHook } from "../../../api/kinds/kind.js";
import type { ApiObject, OwnerReference, SpecAndStatus } from "../../../api/kinds/object.js";
import type { StatefulSet } from "../../../api/kinds/schema/api/apps.v1.js";
import type { Job } from "../../../api/kinds/schema/api/batch.v1.js";
import type {
  Node,
  PersistentVolume,
  Pod,
  Secret,
  Service,
  ServiceAccount,
} from "../../../api/kinds/schema/api/core.v1.js";
import type { Ingress } from "../../../api/kinds/schema/api/networking.v1.js";
import type { StorageClass } from "../../../api/kinds/schema/api/storage.v1.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { SNAPSHOT_GROUP, type VolumeSnapshotContent } from "../../../controllers/volume/snapshots/api.js";
import { isBuiltIn } from "../../manifests/groups.js";
import type { ManifestObject } from "../../manifests/read.js";
import { isGeneratedSnapshotContent } from "./exclusions.js";
import { type ClusterLookup, createClusterLookup } from "./lookup.js";

/**
 * Returns a copy without cluster-specific fields, which another cluster would set itself or reject. The status is kept
 * if no component would recreate it.
 */
export function toPortable(original: ApiObject, lookup: ClusterLookup): ApiObject {
  const object: ConventionalObject = cloneJson(original);
  const groupKind = `${groupOf(object.apiVersion)}/${object.kind}`;
  const { metadata } = object;
  const { labels = {}, annotations = {}, finalizers = [], ownerReferences = [] } = metadata;
  object.metadata = omitEmpty({
    name: metadata.name,
    namespace: metadata.namespace,
    labels: omitKeys(labels, SYSTEM_LABELS[groupKind] ?? []),
    annotations: omitKeys(annotations, SYSTEM_ANNOTATIONS),
    finalizers: finalizers.filter((name) => !isSystemFinalizer(name)),
    ownerReferences: ownerReferences
      .filter(({ kind }) => !(groupKind === CLAIM_GROUP_KIND && kind === "StatefulSet"))
      .map(withoutUid),
  });
  SANITIZERS[groupKind]?.(object, lookup, original);
  object.status = portableStatus(object);
  if (isEmpty(object.status)) delete object.status;
  return object;
}

/**
 * Prepares the manifests that come from a cluster: those with a UID, as from `kubectl get -o yaml`, and the volume
 * snapshots of exports, which earlier releases wrote with their status and UIDs.
 */
export function toPortableManifests(manifests: readonly ManifestObject[]): ManifestObject[] {
  const lookup = createClusterLookup(manifests.map(({ object }) => object));
  return manifests.flatMap((item) => {
    const { object, exported } = item;
    if (!object.metadata.uid && !(exported && groupOf(object.apiVersion) === SNAPSHOT_GROUP)) return [item];
    return isGeneratedSnapshotContent(object, lookup) ? [] : [{ ...item, object: toPortable(object, lookup) }];
  });
}

const CLAIM_GROUP_KIND = "/PersistentVolumeClaim";

/** Removes an owner reference's UID, which will differ in the target cluster. */
const withoutUid = ({ uid: _, ...owner }: OwnerReference): OwnerReference => owner as OwnerReference;

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === "object" && value !== null && Object.keys(value).length === 0);
const omitEmpty = <T extends object>(value: T): T =>
  Object.fromEntries(Object.entries(value).filter(([, item]) => !isEmpty(item))) as T;
const omitKeys = (map: Readonly<Record<string, string>>, keys: readonly string[]): Record<string, string> =>
  Object.fromEntries(Object.entries(map).filter(([key]) => !keys.includes(key)));

/** Annotations to strip, because controllers and kubectl set them again. */
const SYSTEM_ANNOTATIONS = [
  "batch.kubernetes.io/job-tracking",
  "control-plane.alpha.kubernetes.io/leader",
  "csi.volume.kubernetes.io/nodeid",
  "deployment.kubernetes.io/desired-replicas",
  "deployment.kubernetes.io/max-replicas",
  "deployment.kubernetes.io/revision",
  "deprecated.daemonset.template.generation",
  "endpoints.kubernetes.io/last-change-trigger-time",
  "kubectl.kubernetes.io/last-applied-configuration",
  "kubernetes.io/service-account.uid",
  "node.alpha.kubernetes.io/ttl",
  "pv.kubernetes.io/bind-completed",
  "pv.kubernetes.io/bound-by-controller",
  "pv.kubernetes.io/migrated-to",
  "volume.beta.kubernetes.io/storage-provisioner",
  "volume.kubernetes.io/selected-node",
  "volume.kubernetes.io/storage-provisioner",
];
const SYSTEM_FINALIZERS: ReadonlySet<string> = new Set([
  "batch.kubernetes.io/job-tracking",
  "customresourcecleanup.apiextensions.k8s.io",
  "kubernetes.io/pv-protection",
  "kubernetes.io/pvc-protection",
  "kubernetes.io/vac-protection",
  "resource.kubernetes.io/delete-protection",
  "service.kubernetes.io/load-balancer-cleanup",
]);
/** Whether the cluster itself adds this finalizer to objects. */
export const isSystemFinalizer = (name: string): boolean =>
  SYSTEM_FINALIZERS.has(name) || /^(external-attacher|snapshot\.storage\.kubernetes\.io)\//.test(name);

export const JOB_LABELS = [
  "batch.kubernetes.io/controller-uid",
  "batch.kubernetes.io/job-name",
  "controller-uid",
  "job-name",
];
/** The labels to strip, by `group/Kind`. */
const SYSTEM_LABELS: Readonly<Record<string, readonly string[]>> = {
  "/Namespace": ["kubernetes.io/metadata.name"],
  "batch/Job": JOB_LABELS,
  // These labels are copied from the pod's node.
  "/Pod": [REGION_LABEL, ZONE_LABEL],
};

type PortableSanitizer = KindHook<[object: SpecAndStatus, lookup: ClusterLookup, original: ApiObject], void>;

/** Matches the name of the volume that admission adds for a pod's service account token. */
const TOKEN_VOLUME_NAME = /^kube-api-access-[a-z0-9]{5}$/;

/** Removes the fields outside of metadata that the server and its controllers set, by kind. */
const SANITIZERS: Readonly<Record<string, PortableSanitizer>> = {
  "/Namespace": (object) => {
    delete object.spec;
  },
  "/Node": ({ spec }: Node) => {
    // Drop the taints that reflect the node's state, because the node controller sets them again.
    const taints = (spec.taints ?? []).filter(({ key }) => !key.startsWith("node.kubernetes.io/"));
    if (taints.length > 0) spec.taints = taints;
    else delete spec.taints;
  },
  "/PersistentVolume": ({ spec }: PersistentVolume, { exists }) => {
    // Drop the UID of an existing claim, which gets a new UID on import and binds by name. Keep the UID of a deleted
    // claim, so that no other claim takes the volume.
    const claim = spec.claimRef;
    if (!claim) return;
    const { apiVersion, kind, namespace, name } = claim;
    if (exists(claim.uid ?? "")) spec.claimRef = { apiVersion, kind, namespace, name };
    else delete claim.resourceVersion;
  },
  "/Pod": ({ spec }: Pod, { find }, { metadata: { managedFields = [] } }) => {
    // The scheduler's binding has no field manager, so a node name that has one was chosen by the pod's author.
    const isChosen = managedFields.some(({ fieldsV1 }) => JSON.stringify(fieldsV1 ?? {}).includes('"f:nodeName"'));
    if (!isChosen || !find("v1", "Node", spec.nodeName)) delete spec.nodeName;
    // Admission refuses a priority that differs from that of the default class, which may be newer than the pod.
    if (!spec.priorityClassName) for (const field of ["priority", "preemptionPolicy"] as const) delete spec[field];
    const isTokenVolume = ({ name }: { name: string }): boolean => TOKEN_VOLUME_NAME.test(name);
    filterList(spec, "volumes", (volume) => !isTokenVolume(volume));
    for (const container of [...(spec.initContainers ?? []), ...(spec.containers ?? [])])
      filterList(container, "volumeMounts", (mount) => !isTokenVolume(mount));
    delete spec.ephemeralContainers;
  },
  "/Secret": (object: Secret) => {
    // The token belongs to the old cluster. A controller in the new cluster issues another one.
    if (object.type === "kubernetes.io/service-account-token") delete object.data;
  },
  "/Service": ({ spec }: Service) => {
    if (spec.clusterIP === "None") return;
    delete spec.clusterIP;
    delete spec.clusterIPs;
  },
  "/ServiceAccount": (object: ServiceAccount) => {
    delete object.secrets;
  },
  "apps/StatefulSet": ({ spec }: StatefulSet) => {
    for (const claim of spec.volumeClaimTemplates ?? []) delete claim.status;
  },
  [`${SNAPSHOT_GROUP}/VolumeSnapshotContent`]: ({ apiVersion = "", spec }: VolumeSnapshotContent, { find }) => {
    // Like a PersistentVolume, it binds to an existing snapshot by name.
    const { kind, name, namespace } = spec.volumeSnapshotRef;
    if (find(apiVersion, "VolumeSnapshot", name, namespace))
      Object.assign(spec, { volumeSnapshotRef: { kind, name, namespace } });
  },
  "storage.k8s.io/StorageClass": ({ metadata: { name, annotations = {} } }: StorageClass, { defaultClassName }) => {
    // The newest default class wins, but an import creates all at the same time.
    if (defaultClassName === undefined || name === defaultClassName) return;
    for (const key of Object.keys(annotations)) if (key.endsWith("/is-default-class")) annotations[key] = "false";
  },
  "batch/Job": ({ spec }: Job) => {
    if (spec.manualSelector) return;
    delete spec.selector;
    const { metadata } = spec.template;
    if (metadata?.labels)
      spec.template.metadata = omitEmpty({ ...metadata, labels: omitKeys(metadata.labels, JOB_LABELS) });
  },
};

/** Filters a list field of an object, and deletes the field if no item remains. */
function filterList<Field extends string>(
  object: Partial<Record<NoInfer<Field>, { name: string }[]>>,
  list: Field,
  predicate: (item: { name: string }) => boolean,
): void {
  const items = object[list]?.filter(predicate);
  if (items?.length) object[list] = items;
  else delete object[list];
}

const loadBalancerStatus = ({ status }: Service | Ingress): object =>
  omitEmpty({ loadBalancer: omitEmpty(status?.loadBalancer ?? {}) });

const PORTABLE_STATUS: Readonly<Record<string, KindHook<[object: ApiObject], object | undefined>>> = {
  "/Node": ({ status }: Node) => omitEmpty({ capacity: status?.capacity, allocatable: status?.allocatable }),
  "/Service": loadBalancerStatus,
  "networking.k8s.io/Ingress": loadBalancerStatus,
  "batch/Job": ({ status }: Job) =>
    isJobFinished(status) ? omitEmpty({ ...status, uncountedTerminatedPods: undefined }) : undefined,
};

/**
 * Returns the status to export, if no built-in controller would recreate it. Custom objects keep their status, because
 * their operator may not run in the target cluster. mockube is the operator of volume snapshots.
 */
export function portableStatus(object: ConventionalObject): ConventionalObject["status"] {
  if (groupOf(object.apiVersion) === SNAPSHOT_GROUP) return undefined;
  if (!object.status || !isBuiltIn(object.apiVersion)) return object.status;
  return PORTABLE_STATUS[`${groupOf(object.apiVersion)}/${object.kind}`]?.(object);
}

/** Whether a Job has finished, so that it must not run again. */
export const isJobFinished = (status: ConventionalObject["status"]): boolean =>
  (status?.conditions ?? []).some(
    ({ type, status }) => (type === "Complete" || type === "Failed") && status === "True",
  );
