import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import { isTerminalPhase } from "../../../api/kinds/core/pod/phase.js";
import { groupOf, type KindHook } from "../../../api/kinds/kind.js";
import { METRICS_API_SERVICE_NAME, METRICS_READER_ROLE } from "../../../api/kinds/metrics/index.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { APIService } from "../../../api/kinds/schema/api/apiregistration.v1.js";
import type { ConfigMap, Service } from "../../../api/kinds/schema/api/core.v1.js";
import { isAddon } from "../../../client/helpers/addons.js";
import { isServingTrustBundle } from "../../../controllers/certificates/trust-bundle-publisher.js";
import { SNAPSHOT_GROUP, type VolumeSnapshotContent } from "../../../controllers/volume/snapshots/api.js";
import { isDefaultCorefile } from "../../../dns/corefile/default.js";
import { isBuiltIn } from "../../manifests/groups.js";
import { isBuiltInKind } from "../../manifests/order.js";
import type { ClusterLookup } from "./lookup.js";

/** Kinds that only record what has happened in a cluster. */
const TRANSIENT_KINDS: ReadonlySet<string> = new Set([
  "/Event",
  "certificates.k8s.io/PodCertificateRequest",
  "events.k8s.io/Event",
  "internal.apiserver.k8s.io/StorageVersion",
]);
/** Kinds whose objects are the runtime state of Kubernetes' components, unless someone else created them. */
const RUNTIME_KINDS =
  /^(CertificateSigningRequest|ControllerRevision|CSINode|CSIStorageCapacity|IPAddress|Lease|LeaseCandidate|ResourceSlice|VolumeAttachment)$/;
const COMPONENT_MANAGER = /^(kube-|kubelet$|csi-|k3s$)/;
/** The kinds that built-in controllers generate from an owner. */
const GENERATED_KINDS = /^(Job|PersistentVolumeClaim|Pod|ReplicaSet|ResourceClaim)$/;

/** Whether an object of a runtime kind belongs to a component, judging by its namespace, owners and field managers. */
function isComponentState({ metadata }: ApiObject): boolean {
  const { namespace = "", ownerReferences = [], managedFields = [] } = metadata;
  const managers = managedFields.filter(({ subresource }) => !subresource).map(({ manager = "" }) => manager);
  return (
    namespace.startsWith("kube-") ||
    ownerReferences.some(({ apiVersion }) => isBuiltIn(apiVersion)) ||
    managers.every((manager) => COMPONENT_MANAGER.test(manager))
  );
}

/** Whether this is the content of an existing VolumeSnapshot, which the controller creates again from the claim. */
export function isGeneratedSnapshotContent(object: ApiObject, { find }: ClusterLookup): boolean {
  const { apiVersion = "", kind, spec } = object as Partial<VolumeSnapshotContent>;
  if (kind !== "VolumeSnapshotContent" || groupOf(apiVersion) !== SNAPSHOT_GROUP) return false;
  const { name, namespace } = spec?.volumeSnapshotRef ?? {};
  return Boolean(spec?.source?.volumeHandle && find(apiVersion, "VolumeSnapshot", name, namespace));
}

function isSystemConfigMap({ metadata: { name = "", namespace }, data }: ConfigMap): boolean {
  if (name === "kube-root-ca.crt") return true;
  if (namespace !== "kube-system") return false;
  // A Corefile that the user has changed is exported.
  if (name === "coredns") return isDefaultCorefile(data?.Corefile ?? "");
  return ["extension-apiserver-authentication", "kube-apiserver-legacy-service-account-token-tracking"].includes(name);
}

/** Predicates that recognize the objects that every cluster has. The key is `group/Kind`, and the core group is "". */
const SYSTEM_OBJECTS: Readonly<Record<string, KindHook<[object: ApiObject], boolean>>> = {
  "/ConfigMap": isSystemConfigMap,
  "/Service": ({ metadata: { name, namespace } }) =>
    ["default/kubernetes", "kube-system/kube-dns"].includes(`${namespace}/${name}`),
  "apiregistration.k8s.io/APIService": ({ metadata, spec }: APIService) =>
    metadata.labels?.["kube-aggregator.kubernetes.io/automanaged"] !== undefined ||
    (metadata.name === METRICS_API_SERVICE_NAME && !spec?.service),
  "certificates.k8s.io/ClusterTrustBundle": isServingTrustBundle,
  "flowcontrol.apiserver.k8s.io/FlowSchema": isAutoUpdated,
  "flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration": isAutoUpdated,
  "networking.k8s.io/ServiceCIDR": ({ metadata }) => metadata.name === "kubernetes",
  "rbac.authorization.k8s.io/ClusterRole": ({ metadata }) => metadata.name === METRICS_READER_ROLE,
  "scheduling.k8s.io/PriorityClass": ({ metadata }) => (metadata.name ?? "").startsWith("system-"),
};

function isAutoUpdated({ metadata }: ApiObject): boolean {
  return metadata.annotations?.["apf.kubernetes.io/autoupdate-spec"] === "true";
}

/**
 * Whether the object is a default role or binding that the server restores at each start. Users opt out with the
 * `autoupdate` annotation.
 */
const isBootstrapPolicy = ({ metadata: { labels, annotations } }: ApiObject): boolean =>
  labels?.["kubernetes.io/bootstrapping"] === "rbac-defaults" &&
  annotations?.["rbac.authorization.kubernetes.io/autoupdate"] !== "false";

/** Whether a built-in controller generated the object from another one, and would regenerate it. */
function isControllerGenerated(object: ApiObject, { exists, find }: ClusterLookup): boolean {
  const { apiVersion, kind, metadata } = object;
  const { name = "", namespace = "", labels = {}, annotations = {}, ownerReferences = [] } = metadata;
  const group = groupOf(apiVersion);
  if (kind === "Endpoints" && group === "")
    return (
      labels["endpoints.kubernetes.io/managed-by"] !== undefined ||
      `${namespace}/${name}` === "default/kubernetes" ||
      (find("v1", "Service", name, namespace) as Service | undefined)?.spec?.selector !== undefined
    );
  if (kind === "EndpointSlice" && group === "discovery.k8s.io")
    return (
      /^endpointslice(mirroring)?-controller\.k8s\.io$/.test(labels["endpointslice.kubernetes.io/managed-by"] ?? "") ||
      name === "kubernetes"
    );

  const owner = ownerReferences.find(({ controller }) => controller);
  if (!owner || !isBuiltIn(owner.apiVersion) || !exists(owner.uid)) return false;
  // A StatefulSet's claims hold data, and `kubectl create job --from` makes a Job that its CronJob would not.
  if (kind === "PersistentVolumeClaim" && owner.kind === "StatefulSet") return false;
  if (annotations["cronjob.kubernetes.io/instantiate"] === "manual") return false;
  // What belongs to a pod, a ReplicaSet or a node is left out, because its owner usually is.
  return isBuiltInKind(object, GENERATED_KINDS) || /^(Node|Pod|ReplicaSet)$/.test(owner.kind);
}

/** Whether a kind only holds records, so that an export can skip it. */
export const isTransientKind = ({ apiVersion, kind }: Pick<ApiObject, "apiVersion" | "kind">): boolean =>
  TRANSIENT_KINDS.has(`${groupOf(apiVersion)}/${kind}`);

/** Whether to skip an object because a new cluster would already have it or would regenerate it. */
export function isExcludedFromExport(object: ConventionalObject, lookup: ClusterLookup): boolean {
  const key = `${groupOf(object.apiVersion)}/${object.kind}`;
  const isFinishedPod = key === "/Pod" && isTerminalPhase(object.status?.phase);
  return (
    isTransientKind(object) ||
    (isBuiltInKind(object, RUNTIME_KINDS) && isComponentState(object)) ||
    isGeneratedSnapshotContent(object, lookup) ||
    SYSTEM_OBJECTS[key]?.(object) === true ||
    isBootstrapPolicy(object) ||
    isAddon(object) ||
    isControllerGenerated(object, lookup) ||
    isFinishedPod
  );
}

const SYSTEM_NAMESPACES = ["default", "kube-system", "kube-public", "kube-node-lease"];

/**
 * Whether the object is an unmodified system namespace or default ServiceAccount. It must already be stripped by
 * `toPortable`.
 */
export function isEmptyDefaultObject({ apiVersion, kind, metadata, ...content }: ApiObject): boolean {
  const { name = "", namespace: _, ...otherMetadata } = metadata;
  const isDefault =
    apiVersion === "v1" &&
    ((kind === "Namespace" && SYSTEM_NAMESPACES.includes(name)) || (kind === "ServiceAccount" && name === "default"));
  return isDefault && Object.keys(otherMetadata).length === 0 && Object.keys(content).length === 0;
}
