/**
 * The filter plugins of the default profile, in their order. They decide whether a pod fits a node, and give the reason
 * if it does not. Source: pkg/scheduler/framework/plugins, apis/config/v1/default_plugins.go.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import type { PodDisruptionBudget } from "../../client/api.js";
import { tolerates, untoleratedTaint } from "../../client/helpers/nodes.js";
import { createSearchBudget } from "./allocator/search.js";
import { mayNeedAttaching } from "./attachable.js";
import type { ClusterInfo } from "./cluster-info.js";
import type { DefaultSelector } from "./default-selector.js";
import {
  type ClaimChoice,
  chooseDevices,
  type DeviceDemand,
  type DeviceListers,
  deviceClaims,
  findClaimProblem,
} from "./devices.js";
import { comesFromDevices, type ExtendedResourceState, extendedResourceState } from "./extended.js";
import { declaredFeatures, neededFeatures } from "./features.js";
import { exceedsVolumeLimits, findMissingDriver } from "./limits.js";
import { type VolumeListers, withCache } from "./listers.js";
import { matchesNodeAffinity, requiredNodeNames } from "./node-affinity.js";
import type { HostPort, NodeInfo, PodInfo } from "./node-info.js";
import type { Nominations } from "./nominations.js";
import { type AffinityState, affinityState, checkAffinity, type NamespaceLabels } from "./pod-affinity.js";
import type { SchedulerResources } from "./resources.js";
import { checkSpread, type SpreadState, spreadState } from "./spread.js";
import {
  chooseVolumes,
  hasDiskConflict,
  inlineDisks,
  NO_CHOICE,
  type PodClaims,
  podClaims,
  type VolumeChoice,
  zonesConflict,
} from "./volumes.js";

/**
 * The plugins that can reject a pod. The rejecting plugin determines which cluster changes requeue the pod (see
 * hints.ts).
 */
export type SchedulerPlugin =
  | "NodeUnschedulable"
  | "NodeName"
  | "TaintToleration"
  | "NodeAffinity"
  | "NodePorts"
  | "NodeResourcesFit"
  | "VolumeRestrictions"
  | "NodeVolumeLimits"
  | "VolumeBinding"
  /**
   * The part of VolumeBinding that checks a pod's claims before any node is considered. A different node cannot fix
   * such a rejection.
   */
  | "Claims"
  | "VolumeZone"
  | "PodTopologySpread"
  | "InterPodAffinity"
  | "DynamicResources"
  | "NodeDeclaredFeatures"
  /** Stands for all checks of a deferred resize. */
  | "DeferredPodScheduling";

export interface Rejection {
  readonly plugin: SchedulerPlugin;
  readonly reasons: readonly string[];
  /** Preemption on the node would not help. */
  readonly unresolvable: boolean;
}

/** The data of one scheduling attempt (a cycle), computed once before any node is checked. */
export interface CycleState extends DeviceDemand {
  /** The only nodes that the pod may run on. */
  readonly allowedNodeNames: ReadonlySet<string> | undefined;
  /** The pod's PersistentVolumeClaims, if it has any. */
  readonly claims: PodClaims | undefined;
  /** Volume lookups, as of the beginning of the cycle. */
  readonly volumes: VolumeListers;
  /** The pod has a node selector or node affinity. */
  readonly selectsNodes: boolean;
  /** The pod has volumes that may need to be attached. */
  readonly mayAttachVolumes: boolean;
  /** The pod refers to disks that other pods may use. */
  readonly hasInlineDisks: boolean;
  readonly spread: SpreadState | undefined;
  readonly affinity: AffinityState | undefined;
  /** The features that the node's kubelet must have. */
  readonly features: readonly string[];
}

export interface SchedulingContext {
  readonly features: Features;
  readonly cluster: ClusterInfo;
  readonly volumes: VolumeListers;
  readonly namespaceLabels: NamespaceLabels;
  readonly devices: DeviceListers;
  readonly nominations: Nominations;
  readonly defaultSelector: DefaultSelector;
  budgets(): readonly PodDisruptionBudget[];
}

/** Runs the PreFilter plugins. Returns the cycle state, or the reason why no node can fit. */
export function preFilter(
  info: PodInfo,
  context: SchedulingContext,
): CycleState | { readonly plugin: SchedulerPlugin; readonly reason: string } {
  const { pod } = info;
  const allowedNodeNames = requiredNodeNames(pod);
  if (allowedNodeNames?.size === 0) return { plugin: "NodeAffinity", reason: "pod affinity terms conflict" };

  let claims: PodClaims | undefined;
  if (info.pvcKeys.length) {
    const found = podClaims(pod, context.volumes);
    if ("reason" in found) return { plugin: found.isVolumeMissing ? "VolumeZone" : "Claims", reason: found.reason };
    claims = found;
  }

  const spread = spreadState(pod, context.cluster, context.features);
  const affinity = affinityState(info, context.cluster, context.namespaceLabels);
  const resourceClaims = pod.spec.resourceClaims ? (deviceClaims(pod, context.devices) ?? []) : [];
  const blockedReason = findClaimProblem(resourceClaims, context.devices);
  if (blockedReason) return { plugin: "DynamicResources", reason: blockedReason };

  const mayAttachVolumes = (pod.spec.volumes ?? []).some((volume) => mayNeedAttaching(pod, volume));
  return {
    info,
    allowedNodeNames,
    claims,
    volumes: mayAttachVolumes ? withCache(context.volumes) : context.volumes,
    selectsNodes: pod.spec.nodeSelector !== undefined || pod.spec.affinity?.nodeAffinity !== undefined,
    mayAttachVolumes,
    hasInlineDisks: inlineDisks(pod).length > 0,
    spread,
    affinity,
    resourceClaims,
    extendedResources: extendedResourceState(info, context.devices),
    budget: createSearchBudget(),
    features: neededFeatures(pod),
  };
}

/** The taint that a pod must tolerate to run on a cordoned node. */
export const UNSCHEDULABLE_TAINT = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

/** Builds a rejection that preempting pods on the node might resolve. */
const resolvableRejection = (plugin: SchedulerPlugin, reason: string): Rejection => ({
  plugin,
  reasons: [reason],
  unresolvable: false,
});

/** Builds a rejection that preempting pods on the node cannot resolve. */
const unresolvableRejection = (plugin: SchedulerPlugin, reason: string): Rejection => ({
  plugin,
  reasons: [reason],
  unresolvable: true,
});

export const isPortTaken = (wanted: HostPort, used: readonly HostPort[]): boolean =>
  used.some(
    (port) =>
      port.protocol === wanted.protocol &&
      port.port === wanted.port &&
      (wanted.ip === "0.0.0.0" || port.ip === "0.0.0.0" || port.ip === wanted.ip),
  );

/** Names every resource that is insufficient. Preemption cannot help a request that is larger than the whole node. */
export function findShortages(
  requests: SchedulerResources,
  used: SchedulerResources,
  node: NodeInfo,
  extendedResources?: ExtendedResourceState,
): Rejection {
  const reasons: string[] = [];
  let unresolvable = false;
  const check = (name: string, wanted: number, inUse: number, allocatable: number): void => {
    if (wanted <= 0 || wanted <= allocatable - inUse) return;
    reasons.push(`Insufficient ${name}`);
    if (wanted > allocatable) unresolvable = true;
  };
  check("cpu", requests.cpu, used.cpu, node.allocatable.cpu);
  check("memory", requests.memory, used.memory, node.allocatable.memory);
  check("ephemeral-storage", requests.ephemeralStorage, used.ephemeralStorage, node.allocatable.ephemeralStorage);
  for (const [name, wanted] of requests.scalars) {
    if (comesFromDevices(extendedResources, name, node)) continue;
    check(name, wanted, used.scalars.get(name) ?? 0, node.allocatable.scalars.get(name) ?? 0);
  }
  return { plugin: "NodeResourcesFit", reasons, unresolvable };
}

/** NodeResourcesFit: checks the node's resources and its number of pods. */
export function fitResources({ info, extendedResources }: CycleState, node: NodeInfo): Rejection | undefined {
  const shortages = findShortages(info.requests, node.requested, node, extendedResources);
  if (node.pods.size + 1 > node.maxPods) return { ...shortages, reasons: ["Too many pods", ...shortages.reasons] };
  return shortages.reasons.length > 0 ? shortages : undefined;
}

/** Runs the plugins that decide whether the pod is allowed on the node, regardless of other pods. */
function filterByNodeRules({ info: { pod }, selectsNodes }: CycleState, node: NodeInfo): Rejection | undefined {
  if (
    node.isUnschedulable &&
    !(pod.spec.tolerations ?? []).some((toleration) => tolerates(toleration, UNSCHEDULABLE_TAINT))
  )
    return unresolvableRejection("NodeUnschedulable", "node(s) were unschedulable");
  if (pod.spec.nodeName && pod.spec.nodeName !== node.name)
    return unresolvableRejection("NodeName", "node(s) didn't match the requested node name");
  if (node.taints && untoleratedTaint(pod.spec.tolerations, node.taints, ["NoSchedule", "NoExecute"]))
    return unresolvableRejection("TaintToleration", "node(s) had untolerated taint(s)");
  if (selectsNodes && !matchesNodeAffinity(pod, node))
    return unresolvableRejection("NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
  return undefined;
}

function filterByPortsAndResources(state: CycleState, node: NodeInfo): Rejection | undefined {
  const { info } = state;
  if (info.ports.some((port) => isPortTaken(port, node.ports)))
    return resolvableRejection("NodePorts", "node(s) didn't have free ports for the requested pod ports");

  // `lastFittingRequests` caches the last `requests` object that fit this node. Pods with equal requests usually share
  // that object, so comparing references can skip the check.
  if (node.lastFittingRequests === info.requests) return undefined;
  const insufficient = fitResources(state, node);
  if (insufficient) return insufficient;
  // Do not cache the result for extended resources, because devices can change without a node update.
  if (!state.extendedResources) node.lastFittingRequests = info.requests;
  return undefined;
}

function filterByVolumeRestrictions(state: CycleState, node: NodeInfo): Rejection | undefined {
  if (state.hasInlineDisks && hasDiskConflict(state.info.pod, node.pods.values()))
    return resolvableRejection("VolumeRestrictions", "node(s) had no available disk");
  if (state.claims?.hasReadWriteOncePodConflict)
    return resolvableRejection(
      "VolumeRestrictions",
      "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
    );
  return undefined;
}

function filterByVolumeLimits(state: CycleState, node: NodeInfo, features: Features): Rejection | undefined {
  if (!state.mayAttachVolumes) return undefined;
  const { info, volumes } = state;
  const missingDriver = features.VolumeLimitScaling && findMissingDriver(info.pod, node, volumes);
  if (missingDriver)
    return resolvableRejection("NodeVolumeLimits", `${missingDriver} CSI driver is not installed on the node`);
  if (exceedsVolumeLimits(info.pod, node, volumes))
    return resolvableRejection("NodeVolumeLimits", "node(s) exceed max volume count");
  return undefined;
}

function filterByTopologySpread({ spread }: CycleState, node: NodeInfo): Rejection | undefined {
  if (!spread) return undefined;
  const verdict = checkSpread(spread, node);
  if (verdict === "no-label")
    return unresolvableRejection(
      "PodTopologySpread",
      "node(s) didn't match pod topology spread constraints (missing required label)",
    );
  if (verdict === "skew")
    return resolvableRejection("PodTopologySpread", "node(s) didn't match pod topology spread constraints");
  return undefined;
}

function filterByPodAffinity({ affinity }: CycleState, node: NodeInfo): Rejection | undefined {
  if (!affinity) return undefined;
  const verdict = checkAffinity(affinity, node);
  if (verdict === "affinity")
    return unresolvableRejection("InterPodAffinity", "node(s) didn't match pod affinity rules");
  if (verdict === "anti-affinity")
    return resolvableRejection("InterPodAffinity", "node(s) didn't match pod anti-affinity rules");
  if (verdict === "existing")
    return resolvableRejection("InterPodAffinity", "node(s) didn't satisfy existing pods anti-affinity rules");
  return undefined;
}

/** The volumes and devices chosen for the pod on a node. */
export interface SchedulingChoice extends VolumeChoice {
  readonly devices?: readonly ClaimChoice[];
}

type FilterVerdict = { readonly choice: SchedulingChoice } | Rejection;

/** Runs the filter plugins on a node. Returns the chosen volumes and devices, or the first rejection. */
function runFilters(state: CycleState, node: NodeInfo, context: SchedulingContext): FilterVerdict {
  const nodeRejection =
    filterByNodeRules(state, node) ??
    filterByPortsAndResources(state, node) ??
    filterByVolumeRestrictions(state, node) ??
    filterByVolumeLimits(state, node, context.features);
  if (nodeRejection) return nodeRejection;

  const { claims, volumes } = state;
  let choice: SchedulingChoice = NO_CHOICE;
  if (claims) {
    const chosen = chooseVolumes(claims, node, volumes);
    if ("reasons" in chosen) return { plugin: "VolumeBinding", reasons: chosen.reasons, unresolvable: true };
    choice = chosen;
    if (zonesConflict(claims, node, volumes))
      return unresolvableRejection("VolumeZone", "node(s) had no available volume zone");
  }

  const topologyRejection = filterByTopologySpread(state, node) ?? filterByPodAffinity(state, node);
  if (topologyRejection) return topologyRejection;

  if (state.resourceClaims.length > 0 || state.extendedResources) {
    const devices = chooseDevices(state, node, context.devices);
    if (typeof devices === "string") return unresolvableRejection("DynamicResources", devices);
    choice = { ...choice, devices };
  }

  if (state.features.length > 0 && !state.features.every((feature) => declaredFeatures(node.node).includes(feature)))
    return unresolvableRejection("NodeDeclaredFeatures", "node(s) didn't match Pod's required features");
  return { choice };
}

/**
 * Runs the filters on a node for which other pods may be nominated. The pod must fit alongside the nominated pods of
 * equal or higher priority. It must also fit without them, because they may never be scheduled there. Source:
 * RunFilterPluginsWithNominatedPods.
 */
export function filterNode(state: CycleState, node: NodeInfo, context: SchedulingContext): FilterVerdict {
  const { cluster, nominations } = context;
  const { info } = state;
  if (nominations.isEmpty) return runFilters(state, node, context);
  const nominatedPods = nominations
    .podsOn(node.name)
    .filter((other) => other.key !== info.key && other.priority >= info.priority);
  if (nominatedPods.length > 0) {
    for (const other of nominatedPods) cluster.setPod(other, node.name);
    try {
      const withNominated = preFilter(info, context);
      const verdict =
        "reason" in withNominated
          ? unresolvableRejection(withNominated.plugin, withNominated.reason)
          : runFilters(withNominated, node, context);
      if ("reasons" in verdict) return verdict;
    } finally {
      for (const other of nominatedPods) cluster.removePod(other.key);
    }
  }
  return runFilters(state, node, context);
}

/** Runs PreFilter and Filter again, after the cluster has changed. Returns undefined if the pod fits. */
export function rerunFilters(info: PodInfo, node: NodeInfo, context: SchedulingContext): Rejection | undefined {
  const state = preFilter(info, context);
  if ("reason" in state) return unresolvableRejection(state.plugin, state.reason);
  const verdict = filterNode(state, node, context);
  return "reasons" in verdict ? verdict : undefined;
}
