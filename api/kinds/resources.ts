/** References to built-in resources. Each carries the type of its objects, for clients, informers and admission. */
import type { ApiObject } from "./object.js";
import type { CustomResourceDefinition } from "./schema/api/apiextensions.v1.js";
import type { APIService } from "./schema/api/apiregistration.v1.js";
import type { ControllerRevision, DaemonSet, Deployment, ReplicaSet, StatefulSet } from "./schema/api/apps.v1.js";
import type { CronJob, Job } from "./schema/api/batch.v1.js";
import type {
  CertificateSigningRequest,
  ClusterTrustBundle,
  PodCertificateRequest,
} from "./schema/api/certificates.v1.js";
import type { Lease } from "./schema/api/coordination.v1.js";
import type {
  ConfigMap,
  Endpoints,
  Event,
  LimitRange,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ReplicationController,
  ResourceQuota,
  Secret,
  Service,
  ServiceAccount,
} from "./schema/api/core.v1.js";
import type { EndpointSlice } from "./schema/api/discovery.v1.js";
import type { Ingress, IngressClass, IPAddress, NetworkPolicy, ServiceCIDR } from "./schema/api/networking.v1.js";
import type { RuntimeClass } from "./schema/api/node.v1.js";
import type { PodDisruptionBudget } from "./schema/api/policy.v1.js";
import type {
  DeviceClass,
  DeviceTaintRule,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
} from "./schema/api/resource.v1.js";
import type { PriorityClass } from "./schema/api/scheduling.v1.js";
import type { CSIDriver, CSINode, StorageClass, VolumeAttachment } from "./schema/api/storage.v1.js";
import type { StorageVersionMigration } from "./schema/api/storagemigration.v1.js";

/**
 * Identifies a resource, such as `{ group: "apps", version: "v1", resource: "statefulsets" }`. The core group is `""`.
 */
export interface ResourceRef {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** A resource whose objects have the type `T`. */
export interface TypedResource<T extends ApiObject> extends ResourceRef {
  /** Never set: it only lets TypeScript infer `T`. */
  readonly objectType?: T;
}

export const typedResource = <T extends ApiObject>(
  group: string,
  resource: string,
  version = "v1",
): TypedResource<T> => ({ group, version, resource });

export const PODS = typedResource<Pod>("", "pods");
export const NODES = typedResource<Node>("", "nodes");
export const NAMESPACES = typedResource<Namespace>("", "namespaces");
export const CONFIG_MAPS = typedResource<ConfigMap>("", "configmaps");
export const SECRETS = typedResource<Secret>("", "secrets");
export const SERVICE_ACCOUNTS = typedResource<ServiceAccount>("", "serviceaccounts");
export const SERVICES = typedResource<Service>("", "services");
export const ENDPOINTS = typedResource<Endpoints>("", "endpoints");
export const PERSISTENT_VOLUME_CLAIMS = typedResource<PersistentVolumeClaim>("", "persistentvolumeclaims");
export const PERSISTENT_VOLUMES = typedResource<PersistentVolume>("", "persistentvolumes");
export const RESOURCE_QUOTAS = typedResource<ResourceQuota>("", "resourcequotas");
export const LIMIT_RANGES = typedResource<LimitRange>("", "limitranges");
export const EVENTS = typedResource<Event>("", "events");
export const REPLICATION_CONTROLLERS = typedResource<ReplicationController>("", "replicationcontrollers");
export const STATEFUL_SETS = typedResource<StatefulSet>("apps", "statefulsets");
export const DEPLOYMENTS = typedResource<Deployment>("apps", "deployments");
export const DAEMON_SETS = typedResource<DaemonSet>("apps", "daemonsets");
export const REPLICA_SETS = typedResource<ReplicaSet>("apps", "replicasets");
export const CONTROLLER_REVISIONS = typedResource<ControllerRevision>("apps", "controllerrevisions");
export const JOBS = typedResource<Job>("batch", "jobs");
export const CRON_JOBS = typedResource<CronJob>("batch", "cronjobs");
export const STORAGE_CLASSES = typedResource<StorageClass>("storage.k8s.io", "storageclasses");
export const CSI_DRIVERS = typedResource<CSIDriver>("storage.k8s.io", "csidrivers");
export const CSI_NODES = typedResource<CSINode>("storage.k8s.io", "csinodes");
export const VOLUME_ATTACHMENTS = typedResource<VolumeAttachment>("storage.k8s.io", "volumeattachments");
export const SERVICE_CIDRS = typedResource<ServiceCIDR>("networking.k8s.io", "servicecidrs");
export const IP_ADDRESSES = typedResource<IPAddress>("networking.k8s.io", "ipaddresses");
export const INGRESSES = typedResource<Ingress>("networking.k8s.io", "ingresses");
export const INGRESS_CLASSES = typedResource<IngressClass>("networking.k8s.io", "ingressclasses");
export const NETWORK_POLICIES = typedResource<NetworkPolicy>("networking.k8s.io", "networkpolicies");
export const DEVICE_CLASSES = typedResource<DeviceClass>("resource.k8s.io", "deviceclasses");
export const RESOURCE_CLAIMS = typedResource<ResourceClaim>("resource.k8s.io", "resourceclaims");
export const RESOURCE_CLAIM_TEMPLATES = typedResource<ResourceClaimTemplate>(
  "resource.k8s.io",
  "resourceclaimtemplates",
);
export const RESOURCE_SLICES = typedResource<ResourceSlice>("resource.k8s.io", "resourceslices");
export const SIGNING_REQUESTS = typedResource<CertificateSigningRequest>(
  "certificates.k8s.io",
  "certificatesigningrequests",
);
export const CLUSTER_TRUST_BUNDLES = typedResource<ClusterTrustBundle>("certificates.k8s.io", "clustertrustbundles");
export const POD_CERTIFICATE_REQUESTS = typedResource<PodCertificateRequest>(
  "certificates.k8s.io",
  "podcertificaterequests",
);
export const DEVICE_TAINT_RULES = typedResource<DeviceTaintRule>("resource.k8s.io", "devicetaintrules");
export const STORAGE_VERSION_MIGRATIONS = typedResource<StorageVersionMigration>(
  "storagemigration.k8s.io",
  "storageversionmigrations",
);
export const CRDS = typedResource<CustomResourceDefinition>("apiextensions.k8s.io", "customresourcedefinitions");
export const API_SERVICES = typedResource<APIService>("apiregistration.k8s.io", "apiservices");
export const LEASES = typedResource<Lease>("coordination.k8s.io", "leases");
export const ENDPOINT_SLICES = typedResource<EndpointSlice>("discovery.k8s.io", "endpointslices");
export const RUNTIME_CLASSES = typedResource<RuntimeClass>("node.k8s.io", "runtimeclasses");
export const POD_DISRUPTION_BUDGETS = typedResource<PodDisruptionBudget>("policy", "poddisruptionbudgets");
export const PRIORITY_CLASSES = typedResource<PriorityClass>("scheduling.k8s.io", "priorityclasses");
