/** The fields of each kind that the web UI displays. */
import type { ContainerPort, ServicePort } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointPort } from "../../api/kinds/schema/api/discovery.v1.js";
import type { NetworkPolicySpec } from "../../api/kinds/schema/api/networking.v1.js";

export interface SummaryBase {
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string;
  readonly labels?: LabelPairs;
  /** The key of the object's controller. */
  readonly owner?: string;
  readonly deleting?: true;
}

export type LabelPairs = Readonly<Record<string, string>>;

export interface ContainerSummary {
  readonly name: string;
  readonly image: string;
  /** The container's ports, formatted like `80/TCP`, if it has any. */
  readonly ports?: readonly string[];
  /** Undefined for a regular container. */
  readonly role?: "init" | "ephemeral";
  readonly state: "waiting" | "running" | "terminated";
  readonly restarts: number;
}

export interface PodSummary extends SummaryBase {
  readonly kind: "Pod";
  /** The status as in `kubectl get pods`. */
  readonly status: string;
  readonly ready: boolean;
  /** The pod has succeeded or failed. */
  readonly ended?: true;
  readonly restarts: number;
  readonly node?: string;
  readonly ip?: string;
  readonly hostNetwork?: true;
  /** The ports of all its containers, if they declare any. */
  readonly ports?: readonly ContainerPort[];
  /** The Service that should publish the pod's hostname. Undefined if the pod sets no hostname. */
  readonly subdomain?: string;
  /** The names of the pod's PersistentVolumeClaims. */
  readonly claims: readonly string[];
  /** The keys of the ConfigMaps and Secrets that the pod uses, if there are any. */
  readonly configs?: readonly string[];
  readonly containers: readonly ContainerSummary[];
  /** The container whose log is shown at first, unless that is the first one. */
  readonly logContainer?: string;
}

export interface WorkloadSummary extends SummaryBase {
  readonly kind:
    | "StatefulSet"
    | "Deployment"
    | "ReplicaSet"
    | "DaemonSet"
    | "Job"
    | "ReplicationController"
    | "CronJob";
  /** The desired number of pods, if specified. */
  readonly wanted?: number;
  /** The number of ready pods, or of succeeded pods for a Job. */
  readonly ready: number;
  /** A StatefulSet's start ordinal. */
  readonly first?: number;
  /** The names of a StatefulSet's claim templates, such as `www` for the claim `www-web-0`. */
  readonly claims?: readonly string[];
  /** The revision number, for a ReplicaSet that belongs to a Deployment. */
  readonly revision?: number;
  readonly podLabels?: LabelPairs;
  /** Set while the number of pods from the current template is not yet the desired one, or older pods remain. */
  readonly isRollingOut?: true;
}

export interface NodeObjectSummary extends SummaryBase {
  readonly kind: "Node";
  readonly ready: boolean;
  /**
   * Set if the node's kubelet is stopped. The node may still be `ready`, because the control plane notices only later.
   */
  readonly stopped?: true;
  /** The node accepts no new pods. */
  readonly cordoned?: true;
}

export interface ClaimSummary extends SummaryBase {
  readonly kind: "PersistentVolumeClaim";
  readonly status: string;
  readonly volume?: string;
  readonly accessModes?: readonly string[];
  readonly size?: string;
  readonly storageClass?: string;
}

export interface VolumeSummary extends SummaryBase {
  readonly kind: "PersistentVolume";
  readonly status: string;
  readonly size?: string;
  readonly storageClass?: string;
  readonly accessModes?: readonly string[];
  readonly reclaimPolicy?: string;
  /** Why mockube cannot measure the volume's usage, if its spec says so. */
  readonly unmeasured?: "nodeFolder" | "block";
  /** The key of the claim that the volume is or was bound to. */
  readonly claim?: string;
}

interface StorageClassSummary extends SummaryBase {
  readonly kind: "StorageClass";
  /** The class binds claims only when a pod uses them (WaitForFirstConsumer). */
  readonly waitsForPod?: true;
}

export interface ServiceSummary extends SummaryBase {
  readonly kind: "Service";
  /** The cluster IP. Undefined for a headless Service. */
  readonly ip?: string;
  readonly type: string;
  readonly ports: readonly string[];
  /** The same ports, with the names and target ports by which a route may refer to them. */
  readonly portSpecs?: readonly ServicePort[];
  /** The ports of the cluster's machine that lead to the Service. */
  readonly hostPorts?: readonly number[];
  /** The Service's DNS name, such as `web.default.svc.cluster.local`. */
  readonly dnsName?: string;
  readonly selector?: LabelPairs;
}

interface ConditionedSummary extends SummaryBase {
  /** The reason of the first failing condition, or "" if causes are hidden. Undefined if none fails. */
  readonly problem?: string;
}

export interface GatewaySummary extends ConditionedSummary {
  readonly kind: "Gateway";
  readonly ip?: string;
  readonly ports: readonly number[];
  readonly listeners?: readonly {
    readonly name: string;
    readonly port: number;
    readonly protocol: string;
    readonly hostname?: string;
  }[];
}

/** The web UI treats an HTTPRoute as an Ingress that has parents. */
export interface IngressSummary extends ConditionedSummary {
  readonly kind: "Ingress" | "HTTPRoute";
  /** The keys of an HTTPRoute's Gateways. */
  readonly gateways?: readonly string[];
  /** The keys of those that have not accepted it. */
  readonly refusedBy?: readonly string[];
  /** The built-in proxy that serves it, with the address from which that connects. Undefined if none does. */
  readonly proxy?: { readonly name: string; readonly address: string };
  readonly routes: readonly {
    /** The host with the path: `shop.example/cart`. */
    readonly from: string;
    /** Undefined if the backend is not a Service. */
    readonly service?: string;
    /** The Service's namespace, if the route names one. */
    readonly namespace?: string;
    readonly port?: string | number;
    /** What an HTTPRoute's rule matches, apart from the host: `GET /cart`. */
    readonly match?: string;
    /** The backend's share of the rule's requests, unless it is the only one and gets them all. */
    readonly percent?: number;
  }[];
}

export interface PolicySummary extends SummaryBase {
  readonly kind: "NetworkPolicy";
  /** The whole spec, so that the page can decide connections as the cluster does. */
  readonly spec: NetworkPolicySpec;
}

/** It has no data, so that a Secret's values reach neither the history nor the search. */
interface ConfigSummary extends SummaryBase {
  readonly kind: "ConfigMap" | "Secret";
}

export const CONFIG_KINDS: readonly string[] = ["ConfigMap", "Secret"];

interface NamespaceSummary extends SummaryBase {
  readonly kind: "Namespace";
}

/** The endpoints of a Service. */
export interface EndpointsSummary extends SummaryBase {
  readonly kind: "EndpointSlice";
  readonly service: string;
  readonly ports?: readonly EndpointPort[];
  readonly answers: readonly {
    readonly address: string;
    readonly hostname?: string;
    readonly pod?: string;
    readonly ready: boolean;
  }[];
}

export interface EventSummary extends SummaryBase {
  readonly kind: "Event";
  /** The key of the object that the Event is about. */
  readonly about: string;
  /** The UID of that object, if the Event has it. */
  readonly aboutUid?: string;
  readonly warning?: true;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  /** When the Event last occurred, in epoch milliseconds. */
  readonly last: number;
}

export type ObjectSummary =
  | PodSummary
  | WorkloadSummary
  | NodeObjectSummary
  | ClaimSummary
  | VolumeSummary
  | StorageClassSummary
  | ServiceSummary
  | IngressSummary
  | GatewaySummary
  | PolicySummary
  | ConfigSummary
  | NamespaceSummary
  | EndpointsSummary
  | EventSummary;

/** Returns the key of an object, such as `Pod/default/web-0`, `Node//node-1`. */
export const keyOf = (kind: string, namespace: string, name: string): string => `${kind}/${namespace}/${name}`;
export const summaryKey = ({ kind, namespace, name }: ObjectSummary): string => keyOf(kind, namespace, name);

interface SummaryName {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}
/** Splits a key. Kinds and names never contain a slash. */
export function parseSummaryKey(key: string): SummaryName {
  const [kind = "", namespace = "", name = ""] = key.split("/");
  return { kind, namespace, name };
}
