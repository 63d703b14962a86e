/** Reduces objects to what the web UI shows. */

import type { ConventionalObject } from "../../api/kinds/conventions.js";
import { isTerminalPhase } from "../../api/kinds/core/pod/phase.js";
import { podSummary } from "../../api/kinds/core/pod/printer.js";
import type { TemplateOwner } from "../../api/kinds/core/podtemplate/workload.js";
import {
  findParentStatus,
  GATEWAY_CONTROLLER,
  GATEWAY_GROUP,
  type Gateway,
  type GatewayRoute,
  type HTTPRouteMatch,
  isFailingCondition,
  isGatewayRef,
  type TargetRef,
} from "../../api/kinds/gateway-api.js";
import {
  API_ADDRESS,
  GATEWAY_PROXY,
  INGRESS_CONTROLLER,
} from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { DaemonSet, Deployment, StatefulSet } from "../../api/kinds/schema/api/apps.v1.js";
import type { CronJob, Job } from "../../api/kinds/schema/api/batch.v1.js";
import type { PersistentVolume, PersistentVolumeClaim, Pod, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";
import type { Ingress, IngressBackend, IngressSpec, NetworkPolicy } from "../../api/kinds/schema/api/networking.v1.js";
import type { StorageClass } from "../../api/kinds/schema/api/storage.v1.js";
import {
  CONFIG_MAPS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  ENDPOINT_SLICES,
  EVENTS,
  type Event,
  INGRESSES,
  JOBS,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type ResourceRef,
  SECRETS,
  SERVICES,
  STATEFUL_SETS,
  STORAGE_CLASSES,
} from "../../client/api.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { configReferences } from "../../client/helpers/config-references.js";
import { isServedByProxy } from "../../client/helpers/ingress-nginx.js";
import { REVISION_ANNOTATION } from "../../controllers/deployment/annotations.js";
import { isStopped } from "../../kubelet/node/status.js";
import { keyOf, type ObjectSummary, type SummaryBase, type WorkloadSummary } from "../history/summary.js";
import { formatPort, summarizeContainers } from "./containers.js";

function summarizeMetadata({ metadata }: ApiObject): SummaryBase {
  const { namespace = "", name = "", uid, labels, ownerReferences = [], deletionTimestamp } = metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  return {
    namespace,
    name,
    ...(uid && { uid }),
    ...(labels && { labels }),
    ...(owner ? { owner: keyOf(owner.kind, namespace, owner.name) } : {}),
    ...(deletionTimestamp ? { deleting: true } : {}),
  };
}

const hasTrueCondition = (object: ConventionalObject, type: string): boolean =>
  (object.status?.conditions ?? []).some((condition) => condition.type === type && condition.status === "True");

const claimsOf = (pod: Pod): string[] =>
  (pod.spec?.volumes ?? []).flatMap((volume) => {
    if (volume.persistentVolumeClaim) return volume.persistentVolumeClaim.claimName;
    return volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : [];
  });

/** Leaves out the ServiceAccount's volume, which would relate `kube-root-ca.crt` to nearly every pod. */
function configKeysOf({ metadata: { namespace = "" }, spec }: Pod): string[] {
  const references = configReferences(spec).filter(({ volume }) => !volume?.startsWith("kube-api-access-"));
  const pullSecrets = (spec.imagePullSecrets ?? []).map(({ name = "" }) => ({ kind: "Secret", name }));
  return [...new Set([...references, ...pullSecrets].map(({ kind, name }) => keyOf(kind, namespace, name)))];
}

const metadataSummarizer =
  (kind: "ConfigMap" | "Secret" | "Namespace") =>
  (object: ApiObject): ObjectSummary => ({ ...summarizeMetadata(object), kind });

function summarizePod(pod: Pod): ObjectSummary {
  const { status, restarts } = podSummary(pod, { now: 0 });
  const { hostname, subdomain, nodeName, hostNetwork, initContainers = [], containers = [] } = pod.spec ?? {};
  const ports = [...initContainers, ...containers].flatMap((container) => container.ports ?? []);
  const { phase, podIP } = pod.status ?? {};
  const configs = pod.spec ? configKeysOf(pod) : [];
  return {
    ...summarizeMetadata(pod),
    kind: "Pod",
    status,
    ready: hasTrueCondition(pod, "Ready"),
    ...(isTerminalPhase(phase) ? { ended: true } : {}),
    // kubectl's column, such as `3 (5s ago)`, also counts an init container that keeps failing.
    restarts: Number.parseInt(restarts, 10),
    node: nodeName || undefined,
    ip: podIP || undefined,
    ...(hostNetwork ? { hostNetwork } : {}),
    ...(ports.length > 0 ? { ports } : {}),
    subdomain: (hostname && subdomain) || undefined,
    claims: claimsOf(pod),
    ...(configs.length > 0 ? { configs } : {}),
    ...summarizeContainers(pod),
  };
}

/** Creates the summarizer of a workload kind. `counts` extracts the fields that differ between kinds. */
const workloadSummarizer =
  <T extends TemplateOwner | CronJob>(
    kind: WorkloadSummary["kind"],
    counts: (object: T) => Omit<WorkloadSummary, keyof SummaryBase | "kind">,
  ) =>
  (object: T): ObjectSummary => {
    const spec: (TemplateOwner | CronJob)["spec"] = object.spec;
    const podOwnerSpec = "jobTemplate" in spec ? spec.jobTemplate.spec : spec;
    const podLabels = podOwnerSpec?.template?.metadata?.labels;
    return { ...summarizeMetadata(object), kind, ...counts(object), ...(podLabels && { podLabels }) };
  };

const replicaCounts = ({ spec, status }: ConventionalObject) => ({
  wanted: spec?.replicas ?? 1,
  ready: status?.readyReplicas ?? 0,
});

const rolloutState = (wanted: number, updated = 0, existing = 0): Pick<WorkloadSummary, "isRollingOut"> =>
  updated === wanted && existing === wanted ? {} : { isRollingOut: true };

const rolloutCounts = (workload: Deployment | StatefulSet) => ({
  ...replicaCounts(workload),
  ...rolloutState(workload.spec.replicas ?? 1, workload.status?.updatedReplicas, workload.status?.replicas),
});

function summarizeEndpoints(slice: EndpointSlice): ObjectSummary {
  const endpoints = slice.endpoints ?? [];
  return {
    ...summarizeMetadata(slice),
    kind: "EndpointSlice",
    service: slice.metadata.labels?.["kubernetes.io/service-name"] ?? "",
    ports: slice.ports ?? undefined,
    answers: endpoints.map(({ addresses, hostname, conditions, targetRef }) => ({
      address: addresses?.[0] ?? "",
      hostname: hostname || undefined,
      ...(targetRef?.kind === "Pod" ? { pod: targetRef.name } : {}),
      ready: conditions?.ready !== false,
    })),
  };
}

function summarizeIngress(ingress: Ingress): ObjectSummary {
  const { defaultBackend, rules = [] }: IngressSpec = ingress.spec ?? {};
  const route = (from: string, { service }: IngressBackend) => ({
    from,
    service: service?.name,
    port: service?.port?.name || service?.port?.number,
  });
  return {
    ...summarizeMetadata(ingress),
    kind: "Ingress",
    ...(isServedByProxy(ingress) ? { proxy: { name: INGRESS_CONTROLLER, address: API_ADDRESS } } : {}),
    routes: [
      ...rules.flatMap(({ host, http }) =>
        (http?.paths ?? []).map(({ path, backend }) => route(`${host || "*"}${path || "/"}`, backend)),
      ),
      ...(defaultBackend ? [route("*", defaultBackend)] : []),
    ],
  };
}

const findProblem = (conditions: readonly Condition[] = []): string | undefined =>
  conditions.find((condition) => isFailingCondition(condition) && condition.status !== "Unknown")?.reason;

function summarizeGateway(gateway: Gateway): ObjectSummary {
  const { addresses = [], conditions = [], listeners = [] } = gateway.status ?? {};
  return {
    ...summarizeMetadata(gateway),
    kind: "Gateway",
    ip: addresses[0]?.value,
    ports: [...new Set(gateway.spec?.listeners?.map(({ port }) => port))],
    listeners: gateway.spec?.listeners?.map(({ name, port, protocol, hostname }) => ({
      name,
      port,
      protocol,
      hostname,
    })),
    problem: findProblem([...listeners.flatMap((listener) => listener.conditions), ...conditions]),
  };
}

function formatMatch({ method, path, headers = [], queryParams = [] }: HTTPRouteMatch): string {
  const conditions = [
    ...headers.map(({ name, value }) => `${name}:${value}`),
    ...queryParams.map(({ name, value }) => `?${name}=${value}`),
  ];
  return [method, path?.value ?? "/", ...conditions].filter(Boolean).join(" ");
}

const isRefusedBy = (route: GatewayRoute, parent: TargetRef): boolean =>
  (findParentStatus(route, parent)?.conditions ?? []).some(
    ({ type, status }) => type === "Accepted" && status === "False",
  );

function summarizeRoute(route: GatewayRoute): ObjectSummary {
  const base = summarizeMetadata(route);
  const { parentRefs = [], hostnames = [], rules = [] } = route.spec ?? {};
  const routes = rules.flatMap(({ matches = [], backendRefs = [] }) => {
    const paths = new Set(matches.map(({ path }) => path?.value ?? "/"));
    const from = `${hostnames.join(", ") || "*"}${[...paths].join(", ")}`;
    const services = backendRefs.filter(({ group, kind = "Service" }) => !group && kind === "Service");
    if (services.length === 0) return [{ from }];
    const match = [...new Set(matches.map(formatMatch))].join(", ") || "/";
    const totalWeight = backendRefs.reduce((sum, { weight = 1 }) => sum + weight, 0);
    return services.map(({ name, namespace, port, weight = 1 }) => {
      const share = weight && Number(((100 * weight) / totalWeight).toPrecision(3));
      const percent = backendRefs.length > 1 || weight === 0 ? share : undefined;
      return { from, service: name, namespace, port, match, percent };
    });
  });

  const parents = parentRefs.filter(isGatewayRef);
  const gatewayKeyOf = ({ namespace = base.namespace, name = "" }: TargetRef) => keyOf("Gateway", namespace, name);
  const gateways = parents.map(gatewayKeyOf);
  // A route can name several listeners of one Gateway, and any of them attaches it.
  const attached = parents.filter((parent) => !isRefusedBy(route, parent)).map(gatewayKeyOf);
  const isServed = parents.some(
    (parent) => findParentStatus(route, parent)?.controllerName === GATEWAY_CONTROLLER && !isRefusedBy(route, parent),
  );
  return {
    ...base,
    kind: "HTTPRoute",
    ...(isServed ? { proxy: { name: GATEWAY_PROXY, address: API_ADDRESS } } : {}),
    routes,
    gateways,
    refusedBy: gateways.filter((key) => !attached.includes(key)),
    problem: findProblem(route.status?.parents?.flatMap(({ conditions }) => conditions)),
  };
}

const summarizePolicy = (policy: NetworkPolicy): ObjectSummary => ({
  ...summarizeMetadata(policy),
  kind: "NetworkPolicy",
  spec: policy.spec ?? {},
});

function summarizeEvent(event: Event): ObjectSummary {
  const {
    involvedObject = {},
    type,
    reason = "",
    message = "",
    count,
    series,
    lastTimestamp,
    eventTime,
    metadata,
  } = event;
  return {
    namespace: metadata.namespace ?? "",
    name: metadata.name ?? "",
    kind: "Event",
    about: keyOf(involvedObject.kind ?? "", involvedObject.namespace ?? "", involvedObject.name ?? ""),
    // A kubelet gives the name of its node in place of the UID.
    ...(involvedObject.uid !== involvedObject.name && { aboutUid: involvedObject.uid }),
    ...(type === "Warning" ? { warning: true } : {}),
    reason,
    message,
    count: series?.count ?? count ?? 1,
    last: Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? ""),
  };
}

export function summarizeService(service: Service, clusterDomain: string): ObjectSummary {
  const { clusterIP, type = "ClusterIP", ports = [], selector } = service.spec ?? {};
  const ip = clusterIP === "None" ? undefined : clusterIP || undefined;
  return {
    ...summarizeMetadata(service),
    kind: "Service",
    ip,
    type,
    ports: ports.map(({ port, protocol }) => formatPort(port, protocol)),
    portSpecs: ports,
    dnsName: `${service.metadata.name}.${service.metadata.namespace}.svc.${clusterDomain}`,
    ...(selector ? { selector } : {}),
  };
}

function summarizeVolume(volume: PersistentVolume): ObjectSummary {
  const { capacity, claimRef } = volume.spec ?? {};
  const claim = claimRef
    ? { claim: keyOf("PersistentVolumeClaim", claimRef.namespace ?? "", claimRef.name ?? "") }
    : {};
  return {
    ...summarizeMetadata(volume),
    kind: "PersistentVolume",
    status: volume.status?.phase ?? "",
    size: capacity?.storage,
    storageClass: volume.spec?.storageClassName || undefined,
    accessModes: volume.spec?.accessModes,
    reclaimPolicy: volume.spec?.persistentVolumeReclaimPolicy,
    ...(hasUserPath(volume) && { unmeasured: "nodeFolder" }),
    ...(volume.spec?.volumeMode === "Block" && { unmeasured: "block" }),
    ...claim,
  };
}

/** The resources that the web UI watches, each with a function that reduces an object to the displayed fields. */
export const WATCHED_RESOURCES: readonly {
  readonly resource: ResourceRef;
  summarize(object: ApiObject, clusterDomain: string): ObjectSummary;
}[] = [
  {
    resource: NODES,
    summarize: (node: Node) => ({
      ...summarizeMetadata(node),
      kind: "Node",
      ready: hasTrueCondition(node, "Ready"),
      ...(isStopped(node) ? { stopped: true } : {}),
      ...(node.spec?.unschedulable ? { cordoned: true } : {}),
    }),
  },
  { resource: PODS, summarize: summarizePod },
  {
    resource: STATEFUL_SETS,
    summarize: workloadSummarizer("StatefulSet", (set: StatefulSet) => ({
      ...rolloutCounts(set),
      first: set.spec?.ordinals?.start ?? 0,
      claims: (set.spec?.volumeClaimTemplates ?? []).map((template) => template.metadata.name ?? ""),
    })),
  },
  { resource: DEPLOYMENTS, summarize: workloadSummarizer("Deployment", rolloutCounts) },
  {
    resource: REPLICA_SETS,
    summarize: workloadSummarizer("ReplicaSet", (set) => ({
      ...replicaCounts(set),
      revision: Number(set.metadata.annotations?.[REVISION_ANNOTATION]) || undefined,
    })),
  },
  { resource: REPLICATION_CONTROLLERS, summarize: workloadSummarizer("ReplicationController", replicaCounts) },
  {
    resource: DAEMON_SETS,
    summarize: workloadSummarizer("DaemonSet", ({ status }: DaemonSet) => ({
      wanted: status?.desiredNumberScheduled ?? 0,
      ready: status?.numberReady ?? 0,
      ...rolloutState(
        status?.desiredNumberScheduled ?? 0,
        status?.updatedNumberScheduled,
        status?.currentNumberScheduled,
      ),
    })),
  },
  {
    resource: JOBS,
    summarize: workloadSummarizer("Job", ({ spec, status }: Job) => ({
      wanted: spec?.completions ?? undefined,
      ready: status?.succeeded ?? 0,
    })),
  },
  { resource: CRON_JOBS, summarize: workloadSummarizer("CronJob", () => ({ ready: 0 })) },
  {
    resource: PERSISTENT_VOLUME_CLAIMS,
    summarize: (claim: PersistentVolumeClaim) => ({
      ...summarizeMetadata(claim),
      kind: "PersistentVolumeClaim",
      status: claim.status?.phase ?? "",
      volume: claim.spec?.volumeName || undefined,
      size: claim.status?.capacity?.storage ?? claim.spec?.resources?.requests?.storage,
      storageClass: claim.spec?.storageClassName || undefined,
      accessModes: claim.status?.accessModes ?? claim.spec?.accessModes,
    }),
  },
  { resource: PERSISTENT_VOLUMES, summarize: summarizeVolume },
  {
    resource: STORAGE_CLASSES,
    summarize: (storageClass: StorageClass) => ({
      ...summarizeMetadata(storageClass),
      kind: "StorageClass",
      ...(storageClass.volumeBindingMode === "WaitForFirstConsumer" ? { waitsForPod: true } : {}),
    }),
  },
  { resource: SERVICES, summarize: summarizeService },
  { resource: INGRESSES, summarize: summarizeIngress },
  { resource: NETWORK_POLICIES, summarize: summarizePolicy },
  { resource: CONFIG_MAPS, summarize: metadataSummarizer("ConfigMap") },
  { resource: SECRETS, summarize: metadataSummarizer("Secret") },
  { resource: NAMESPACES, summarize: metadataSummarizer("Namespace") },
  { resource: ENDPOINT_SLICES, summarize: summarizeEndpoints },
  { resource: EVENTS, summarize: summarizeEvent },
];

/** These are watched while their CRDs exist. */
export const WATCHED_CUSTOM_RESOURCES = [
  {
    kind: "Gateway",
    resource: { group: GATEWAY_GROUP, version: "v1", resource: "gateways" },
    summarize: summarizeGateway,
  },
  {
    kind: "HTTPRoute",
    resource: { group: GATEWAY_GROUP, version: "v1", resource: "httproutes" },
    summarize: summarizeRoute,
  },
];
