/**
 * Caches the pods on each node and their total requests. A pod is counted as soon as the scheduler chooses its node,
 * before the binding is written.
 */

import { HOSTNAME_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { ContainerPort, PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { claimKeysOf, keyOf, type Node, type Pod } from "../volume/api.js";
import { NodeImages } from "./image-score.js";
import { mayNeedAttaching } from "./limits.js";
import { MatchingPods, type Placement, type PodMatcher, type PodsByNode } from "./matching-pods.js";
import { PlacedPreferences } from "./preferences.js";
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

export class ClusterInfo {
  private readonly byName = new Map<string, NodeInfo>();
  private sortedNodes: NodeInfo[] | undefined;
  /** The node of each counted pod. */
  private readonly placements = new Map<string, Placement>();
  /** The number of pods on existing nodes that use each PersistentVolumeClaim, by claim key. */
  private readonly claimUsers = new Map<string, number>();
  /**
   * The placed pods that have required anti-affinity. Only these pods can conflict with a new pod that has no affinity
   * rules of its own.
   */
  readonly podsWithAntiAffinity = new Map<string, Placement>();
  readonly preferences = new PlacedPreferences();
  readonly images = new NodeImages();
  private readonly matching = new MatchingPods(this.placements);

  /** Nodes that exist, in name order. */
  get nodes(): readonly NodeInfo[] {
    this.sortedNodes ??= [...this.byName.values()]
      .filter((info) => info.node !== undefined)
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.sortedNodes;
  }

  node(name: string): NodeInfo | undefined {
    const info = this.byName.get(name);
    return info?.node ? info : undefined;
  }

  private getOrCreateNode(name: string): NodeInfo {
    let info = this.byName.get(name);
    if (!info) {
      info = new NodeInfo(name);
      this.byName.set(name, info);
    }
    return info;
  }

  setNode(node: Node): void {
    const info = this.getOrCreateNode(node.metadata.name ?? "");
    if (!info.node) {
      this.sortedNodes = undefined;
      for (const pod of info.pods.values()) this.adjustClaimUsers(pod, 1);
    }
    const oldImages = info.node?.status?.images;
    if (!semanticEqual(oldImages, node.status?.images)) this.images.replace(info, oldImages, node.status?.images);
    info.setNode(node);
  }

  /** Removes a node. Its pods stay in the cache, because the node may come back. */
  removeNode(name: string): void {
    const info = this.byName.get(name);
    if (!info?.node) return;
    for (const pod of info.pods.values()) this.adjustClaimUsers(pod, -1);
    this.images.replace(info, info.node.status?.images);
    info.setNode(undefined);
    this.sortedNodes = undefined;
    if (info.pods.size === 0) this.byName.delete(name);
  }

  private adjustCounts(placement: Placement, sign: 1 | -1): void {
    const { info, node } = placement;
    node.adjustTotals(info, sign);
    this.matching.onPodChange(placement, sign);
    this.preferences.onPodChange(info, node, sign);
    if (node.node) this.adjustClaimUsers(info, sign);
  }

  private adjustClaimUsers({ pvcKeys }: PodInfo, sign: 1 | -1): void {
    for (const claim of pvcKeys) {
      const users = (this.claimUsers.get(claim) ?? 0) + sign;
      if (users > 0) this.claimUsers.set(claim, users);
      else this.claimUsers.delete(claim);
    }
  }

  /** Counts the matching pods of a namespace by node, excluding terminating ones. */
  countMatchingPods(namespace: string, matcher: PodMatcher): PodsByNode {
    return this.matching.countsFor(namespace, matcher);
  }

  /** Adds a pod to a node, replacing any earlier entry for it. */
  setPod(info: PodInfo, nodeName: string): void {
    this.removePod(info.key);
    const placement = { node: this.getOrCreateNode(nodeName), info };
    this.adjustCounts(placement, 1);
    this.placements.set(info.key, placement);
    if (info.requiredAntiAffinity.length) this.podsWithAntiAffinity.set(info.key, placement);
  }

  /**
   * Replaces the cached pod object after an update that does not affect scheduling, so that the old object can be
   * garbage-collected.
   */
  renewPod(key: string, pod: Pod): void {
    const info = this.placements.get(key)?.info;
    if (info) info.pod = pod;
  }

  removePod(key: string): void {
    const placement = this.placements.get(key);
    if (!placement) return;
    this.adjustCounts(placement, -1);
    this.placements.delete(key);
    this.podsWithAntiAffinity.delete(key);
    // The entry of a missing Node is kept only while pods are assigned to it.
    if (!placement.node.node && placement.node.pods.size === 0) this.byName.delete(placement.node.name);
  }

  placementOf(key: string): Placement | undefined {
    return this.placements.get(key);
  }

  /**
   * Whether a pod uses this PersistentVolumeClaim. Pods on a deleted node do not count, because upstream's snapshot of
   * the cluster leaves them out.
   */
  claimInUse(key: string): boolean {
    return this.claimUsers.has(key);
  }
}
