/** Reduces objects to what the picture shows. */

import { podSummary } from "../../api/kinds/core/pod/printer.js";
import type {
  IngressBackend,
  IngressSpec,
  NetworkPolicyPort,
  NetworkPolicySpec,
} from "../../api/kinds/schema/api/networking.v1.js";
import {
  CLAIMS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  EVENTS,
  JOBS,
  NAMESPACES,
  NODES,
  PODS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  STATEFUL_SETS,
  VOLUMES,
} from "../../client/api.js";
import type { KubeObject, ResourceRef } from "../../cluster/index.js";
import { REVISION } from "../../controllers/deployment/annotations.js";
import { DEFAULT_COREFILE } from "../../dns/corefile/default.js";
import { isStopped } from "../../kubelet/node/status.js";
import { keyOf, type ObjectSummary, type SummaryBase, type WorkloadSummary } from "../film/summary.js";

function summarizeMetadata({ metadata }: KubeObject): SummaryBase {
  const { namespace = "", name = "", ownerReferences = [], deletionTimestamp } = metadata;
  const owner = ownerReferences.find(({ controller }) => controller);
  return {
    namespace,
    name,
    ...(owner ? { owner: keyOf(owner.kind, namespace, owner.name) } : {}),
    ...(deletionTimestamp ? { deleting: true } : {}),
  };
}

const isTrue = (object: KubeObject, type: string): boolean =>
  (object.status?.conditions ?? []).some(
    (one: { type: string; status: string }) => one.type === type && one.status === "True",
  );

const claimsOf = (pod: KubeObject): string[] =>
  (pod.spec?.volumes ?? []).flatMap(
    (volume: { name: string; persistentVolumeClaim?: { claimName: string }; ephemeral?: object }) => {
      if (volume.persistentVolumeClaim) return volume.persistentVolumeClaim.claimName;
      return volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : [];
    },
  );

function summarizePod(pod: KubeObject): ObjectSummary {
  const { status } = podSummary(pod, { now: 0 });
  const { hostname, subdomain, nodeName, containers = [], initContainers = [] } = pod.spec ?? {};
  const names = [...containers, ...initContainers].map(({ name }: { name: string }) => name);
  const { phase, podIP, containerStatuses = [] } = pod.status ?? {};
  return {
    ...summarizeMetadata(pod),
    kind: "Pod",
    status,
    ready: isTrue(pod, "Ready"),
    ...(phase === "Succeeded" || phase === "Failed" ? { ended: true } : {}),
    restarts: containerStatuses.reduce(
      (sum: number, one: { restartCount?: number }) => sum + (one.restartCount ?? 0),
      0,
    ),
    node: nodeName || undefined,
    ip: podIP || undefined,
    subdomain: (hostname && subdomain) || undefined,
    claims: claimsOf(pod),
    labels: pod.metadata.labels,
    ...(names.length > 1 ? { containers: names } : {}),
  };
}

const workload =
  (kind: WorkloadSummary["kind"], counts: (object: KubeObject) => Omit<WorkloadSummary, keyof SummaryBase | "kind">) =>
  (object: KubeObject): ObjectSummary => {
    const { labels } = (object.spec?.jobTemplate?.spec ?? object.spec)?.template?.metadata ?? {};
    return { ...summarizeMetadata(object), kind, ...counts(object), ...(labels ? { labels } : {}) };
  };

const replicas = ({ spec, status }: KubeObject) => ({ wanted: spec?.replicas ?? 1, ready: status?.readyReplicas ?? 0 });

function summarizeEndpoints(slice: KubeObject): ObjectSummary {
  const answers = (slice.endpoints ?? []) as {
    addresses: string[];
    hostname?: string;
    conditions?: { ready?: boolean };
    targetRef?: { kind?: string; name?: string };
  }[];
  return {
    ...summarizeMetadata(slice),
    kind: "EndpointSlice",
    service: slice.metadata.labels?.["kubernetes.io/service-name"] ?? "",
    answers: answers.map(({ addresses, hostname, conditions, targetRef }) => ({
      address: addresses[0] ?? "",
      hostname: hostname || undefined,
      ...(targetRef?.kind === "Pod" ? { pod: targetRef.name } : {}),
      ready: conditions?.ready !== false,
    })),
  };
}

function summarizeIngress(ingress: KubeObject): ObjectSummary {
  const { defaultBackend, rules = [] }: IngressSpec = ingress.spec ?? {};
  const route = (from: string, { service }: IngressBackend) => ({
    from,
    service: service?.name,
    port: service?.port?.name || service?.port?.number,
  });
  return {
    ...summarizeMetadata(ingress),
    kind: "Ingress",
    routes: [
      ...rules.flatMap(({ host, http }) =>
        (http?.paths ?? []).map(({ path, backend }) => route(`${host || "*"}${path || "/"}`, backend)),
      ),
      ...(defaultBackend ? [route("*", defaultBackend)] : []),
    ],
  };
}

const portsOf = ({ port = "", endPort, protocol = "TCP" }: NetworkPolicyPort): string =>
  `${port}${endPort ? `-${endPort}` : ""}/${protocol}`;

function summarizePolicy(policy: KubeObject): ObjectSummary {
  const { podSelector = {}, policyTypes = ["Ingress"], ingress = [] }: NetworkPolicySpec = policy.spec ?? {};
  // an empty list of peers allows all connections, as a missing one does
  const rules = ingress.map(({ from, ports = [] }) => ({
    from: from?.length ? from : undefined,
    ports: ports.map(portsOf),
  }));
  return {
    ...summarizeMetadata(policy),
    kind: "NetworkPolicy",
    pods: podSelector,
    ...(policyTypes.includes("Ingress") ? { ingress: rules } : {}),
  };
}

function summarizeEvent(event: KubeObject): ObjectSummary {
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
    ...summarizeMetadata(event),
    kind: "Event",
    about: keyOf(involvedObject.kind ?? "", involvedObject.namespace ?? "", involvedObject.name ?? ""),
    ...(type === "Warning" ? { warning: true } : {}),
    reason,
    message,
    count: series?.count ?? count ?? 1,
    last: Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? ""),
  };
}

const portText = ({ port, protocol }: { port: number; protocol?: string }): string => `${port}/${protocol ?? "TCP"}`;

/** The resources that the page shows, and how each object is reduced. */
export const SEEN: readonly {
  readonly resource: ResourceRef;
  readonly glimpse: (object: KubeObject) => ObjectSummary;
}[] = [
  {
    resource: NODES,
    glimpse: (node) => ({
      ...summarizeMetadata(node),
      kind: "Node",
      ready: isTrue(node, "Ready"),
      ...(isStopped(node) ? { stopped: true } : {}),
      ...(node.spec?.unschedulable ? { cordoned: true } : {}),
    }),
  },
  { resource: PODS, glimpse: summarizePod },
  {
    resource: STATEFUL_SETS,
    glimpse: workload("StatefulSet", (set) => ({
      ...replicas(set),
      first: set.spec?.ordinals?.start ?? 0,
      claims: (set.spec?.volumeClaimTemplates ?? []).map((template: KubeObject) => template.metadata.name ?? ""),
    })),
  },
  { resource: DEPLOYMENTS, glimpse: workload("Deployment", replicas) },
  {
    resource: REPLICA_SETS,
    glimpse: workload("ReplicaSet", (set) => ({
      ...replicas(set),
      revision: Number(set.metadata.annotations?.[REVISION]) || undefined,
    })),
  },
  { resource: REPLICATION_CONTROLLERS, glimpse: workload("ReplicationController", replicas) },
  {
    resource: DAEMON_SETS,
    glimpse: workload("DaemonSet", ({ status }) => ({
      wanted: status?.desiredNumberScheduled ?? 0,
      ready: status?.numberReady ?? 0,
    })),
  },
  {
    resource: JOBS,
    glimpse: workload("Job", ({ spec, status }) => ({
      wanted: spec?.completions ?? undefined,
      ready: status?.succeeded ?? 0,
    })),
  },
  { resource: CRON_JOBS, glimpse: workload("CronJob", () => ({ ready: 0 })) },
  {
    resource: CLAIMS,
    glimpse: (claim) => ({
      ...summarizeMetadata(claim),
      kind: "PersistentVolumeClaim",
      status: claim.status?.phase ?? "",
      volume: claim.spec?.volumeName || undefined,
      size: claim.status?.capacity?.storage ?? claim.spec?.resources?.requests?.storage,
      storageClass: claim.spec?.storageClassName || undefined,
    }),
  },
  {
    resource: VOLUMES,
    glimpse: (volume) => {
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
        ...claim,
      };
    },
  },
  {
    resource: { group: "storage.k8s.io", version: "v1", resource: "storageclasses" },
    glimpse: (one) => ({
      ...summarizeMetadata(one),
      kind: "StorageClass",
      ...(one.volumeBindingMode === "WaitForFirstConsumer" ? { waitsForPod: true } : {}),
    }),
  },
  {
    resource: { group: "", version: "v1", resource: "services" },
    glimpse: (service) => {
      const { clusterIP, type = "ClusterIP", ports = [], selector } = service.spec ?? {};
      const ip = clusterIP === "None" ? undefined : clusterIP || undefined;
      return {
        ...summarizeMetadata(service),
        kind: "Service",
        ip,
        type,
        ports: ports.map(portText),
        dnsName: `${service.metadata.name}.${service.metadata.namespace}.svc.${DEFAULT_COREFILE.domain}`,
        ...(selector ? { selector } : {}),
      };
    },
  },
  { resource: { group: "networking.k8s.io", version: "v1", resource: "ingresses" }, glimpse: summarizeIngress },
  { resource: { group: "networking.k8s.io", version: "v1", resource: "networkpolicies" }, glimpse: summarizePolicy },
  {
    resource: NAMESPACES,
    glimpse: (one) => ({ ...summarizeMetadata(one), kind: "Namespace", labels: one.metadata.labels }),
  },
  { resource: { group: "discovery.k8s.io", version: "v1", resource: "endpointslices" }, glimpse: summarizeEndpoints },
  { resource: EVENTS, glimpse: summarizeEvent },
];
