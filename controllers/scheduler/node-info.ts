/** What the scheduler keeps about one pod, and about one node with its pods. */
import { HOSTNAME_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { ContainerPort, PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, type Node, type Pod } from "../../client/api.js";
import { claimKeysOf } from "../volume/api.js";
import { mayNeedAttaching } from "./attachable.js";
import {
  addResources,
  fromResourceList,
  noResources,
  podRequests,
  type SchedulerResources,
  sharesRequests,
} from "./resources.js";

export interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

/** A pod with everything that scheduling needs, calculated once. */
export interface PodInfo {
  /** The pod object. `renewPod` replaces it after updates that do not affect scheduling. */
  pod: Pod;
  readonly key: string;
  readonly priority: number;
  readonly requests: SchedulerResources;
  /** Like `requests`, but with default amounts for unset CPU and memory requests. */
  readonly nonZeroRequests: SchedulerResources;
  readonly ports: readonly HostPort[];
  /** The required terms of pod affinity and anti-affinity. Preferred terms are not included. */
  readonly requiredAffinity: readonly PodAffinityTerm[];
  readonly requiredAntiAffinity: readonly PodAffinityTerm[];
  /** The keys of the pod's PersistentVolumeClaims. */
  readonly pvcKeys: readonly string[];
}

const isSamePort = (a: HostPort, b: HostPort): boolean =>
  a.ip === b.ip && a.protocol === b.protocol && a.port === b.port;

/** Lists the host ports of a pod's main containers and sidecars. */
function hostPorts(pod: Pod): HostPort[] {
  const result: HostPort[] = [];
  const addPorts = (ports: readonly ContainerPort[] | undefined): void => {
    for (const { hostIP, protocol, hostPort } of ports ?? []) {
      if (hostPort) result.push({ ip: hostIP || "0.0.0.0", protocol: protocol || "TCP", port: hostPort });
    }
  };
  for (const container of pod.spec.containers ?? []) addPorts(container.ports);
  for (const container of pod.spec.initContainers ?? []) {
    if (container.restartPolicy === "Always") addPorts(container.ports);
  }
  return result;
}

const SHARED_EMPTY: readonly never[] = [];
/** Replaces a missing or empty list with one shared empty array. */
const orSharedEmpty = <T>(list: readonly T[] | undefined): readonly T[] => (list?.length ? list : SHARED_EMPTY);

const NO_SCALARS: SchedulerResources["scalars"] = new Map();
/** Recently computed requests. They are immutable, so pods of one template can share them. */
let recentRequests: readonly SchedulerResources[] = [];
const MAX_RECENT_REQUESTS = 16;

/**
 * Returns a recently used object with the same amounts if there is one, so that pods share it. Requests that include
 * scalar resources are returned unchanged.
 */
function internRequests(requests: SchedulerResources): SchedulerResources {
  if (requests.scalars.size > 0) return requests;
  const interned = recentRequests.find(
    ({ cpu, memory, ephemeralStorage }) =>
      cpu === requests.cpu && memory === requests.memory && ephemeralStorage === requests.ephemeralStorage,
  );
  if (interned) return interned;
  recentRequests = [{ ...requests, scalars: NO_SCALARS }, ...recentRequests.slice(0, MAX_RECENT_REQUESTS - 1)];
  return recentRequests[0];
}

/** Computes a pod's scheduling data. Reuses the requests of `neighbour` if both pods come from the same template. */
export function podInfo(pod: Pod, key = keyOf(pod), neighbour?: PodInfo): PodInfo {
  const affinity = pod.spec.affinity;
  const similar = neighbour && sharesRequests(pod, neighbour.pod) ? neighbour : undefined;
  return {
    pod,
    key,
    priority: pod.spec.priority ?? 0,
    requests: similar?.requests ?? internRequests(podRequests(pod)),
    nonZeroRequests: similar?.nonZeroRequests ?? internRequests(podRequests(pod, true)),
    ports: orSharedEmpty(hostPorts(pod)),
    requiredAffinity: orSharedEmpty(affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    requiredAntiAffinity: orSharedEmpty(affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    pvcKeys: orSharedEmpty(claimKeysOf(pod)),
  };
}

export class NodeInfo {
  readonly pods = new Map<string, PodInfo>();
  readonly requested = noResources();
  /** Like `requested`, but with default amounts for unset CPU and memory requests. */
  readonly nonZeroRequested = noResources();
  readonly ports: HostPort[] = [];
  /** An upper bound on the number of volumes that the node's pods attach. */
  volumeCountUpperBound = 0;
  allocatable: SchedulerResources = noResources();
  maxPods = 0;
  /** Undefined if pods are assigned to this name but no such Node exists. */
  node: Node | undefined;

  // Copies of fields that are read on hundreds of nodes for each pod. In a large cluster, reading them from the Node
  // object causes CPU cache misses.
  labels: Readonly<Record<string, string>> = {};
  taints: Node["spec"]["taints"];
  isUnschedulable = false;
  hasHostname = false;
  zone: string | undefined;
  podCount = 0;

  // The last requests that fitted on this node, cached until the node or its pods change. Source: the idea of
  // upstream's opportunistic batching.
  lastFittingRequests: SchedulerResources | undefined;

  constructor(readonly name: string) {}

  setNode(node: Node | undefined): void {
    this.node = node;
    this.labels = node?.metadata.labels ?? {};
    this.taints = node?.spec?.taints?.length ? node.spec.taints : undefined;
    this.isUnschedulable = node?.spec?.unschedulable === true;
    this.hasHostname = this.labels[HOSTNAME_LABEL] !== undefined;
    this.zone = this.labels[ZONE_LABEL];
    const list = node?.status?.allocatable;
    this.allocatable = fromResourceList(list);
    this.maxPods = Number(list?.pods ?? 0);
    this.refreshCache();
  }

  private refreshCache(): void {
    this.podCount = this.pods.size;
    this.lastFittingRequests = undefined;
  }

  /** Adds a pod to the node's totals (`sign` 1) or removes it (`sign` -1). */
  adjustTotals(info: PodInfo, sign: 1 | -1): void {
    addResources(this.requested, info.requests, sign);
    addResources(this.nonZeroRequested, info.nonZeroRequests, sign);
    for (const volume of info.pod.spec.volumes ?? [])
      if (mayNeedAttaching(info.pod, volume)) this.volumeCountUpperBound += sign;
    if (sign === 1) {
      this.pods.set(info.key, info);
      for (const port of info.ports) this.ports.push(port);
    } else {
      this.pods.delete(info.key);
      for (const port of info.ports) {
        const index = this.ports.findIndex((used) => isSamePort(used, port));
        if (index >= 0) this.ports.splice(index, 1);
      }
    }
    this.refreshCache();
  }
}
