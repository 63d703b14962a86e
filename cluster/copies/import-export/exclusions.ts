import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import type { KindHook } from "../../../api/kinds/kind.js";
import { groupOf } from "../../../api/kinds/kind.js";
import { METRICS_API_SERVICE_NAME, METRICS_READER_ROLE } from "../../../api/kinds/metrics/index.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { APIService } from "../../../api/kinds/schema/api/apiregistration.v1.js";
import type { ConfigMap } from "../../../api/kinds/schema/api/core.v1.js";
import { isAddon } from "../../../client/helpers/addons.js";
import { isServingTrustBundle } from "../../../controllers/certificates/trust-bundle-publisher.js";
import { isDefaultCorefile } from "../../../dns/corefile/default.js";
import { isBuiltIn } from "./groups.js";

/** Lookups of related objects, used to decide what to export. */
export interface ClusterLookup {
  /** Whether an object with this uid exists. */
  exists(uid: string): boolean;
  /** Whether a Service of this name exists and has a selector. */
  hasSelector(namespace: string, service: string): boolean;
}

/** Kinds that only hold the cluster's runtime state, such as Events, Leases and VolumeAttachments. */
const TRANSIENT_KINDS: ReadonlySet<string> = new Set([
  "/Event",
  "apps/ControllerRevision",
  "certificates.k8s.io/CertificateSigningRequest",
  "certificates.k8s.io/PodCertificateRequest",
  "coordination.k8s.io/Lease",
  "coordination.k8s.io/LeaseCandidate",
  "events.k8s.io/Event",
  "internal.apiserver.k8s.io/StorageVersion",
  "networking.k8s.io/IPAddress",
  "resource.k8s.io/ResourceSlice",
  "storage.k8s.io/CSINode",
  "storage.k8s.io/CSIStorageCapacity",
  "storage.k8s.io/VolumeAttachment",
]);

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
function isControllerGenerated(
  { apiVersion, kind, metadata }: ApiObject,
  { exists, hasSelector }: ClusterLookup,
): boolean {
  const { name = "", namespace = "", labels = {}, ownerReferences = [] } = metadata;
  const group = groupOf(apiVersion);
  if (kind === "Endpoints" && group === "")
    return (
      labels["endpoints.kubernetes.io/managed-by"] !== undefined ||
      `${namespace}/${name}` === "default/kubernetes" ||
      hasSelector(namespace, name)
    );
  if (kind === "EndpointSlice" && group === "discovery.k8s.io")
    return (
      /^endpointslice(mirroring)?-controller\.k8s\.io$/.test(labels["endpointslice.kubernetes.io/managed-by"] ?? "") ||
      name === "kubernetes"
    );
  // An object with a built-in controller as its owner is regenerated. A StatefulSet's claims are the exception: they
  // hold data, so they are exported.
  return ownerReferences.some(
    (owner) =>
      owner.controller === true &&
      isBuiltIn(owner.apiVersion) &&
      exists(owner.uid) &&
      !(kind === "PersistentVolumeClaim" && owner.kind === "StatefulSet"),
  );
}

/** Whether a kind only holds runtime state, so that an export can skip it. */
export const isTransientKind = ({ apiVersion, kind }: Pick<ApiObject, "apiVersion" | "kind">): boolean =>
  TRANSIENT_KINDS.has(`${groupOf(apiVersion)}/${kind}`);

/** Whether to skip an object because a new cluster would already have it or would regenerate it. */
export function isExcludedFromExport(object: ConventionalObject, lookup: ClusterLookup): boolean {
  const key = `${groupOf(object.apiVersion)}/${object.kind}`;
  const isFinishedPod = key === "/Pod" && ["Succeeded", "Failed"].includes(object.status?.phase ?? "");
  return (
    isTransientKind(object) ||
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
