/**
 * Queueing hints decide when to retry an unschedulable pod. For each plugin that can reject a pod, they list the
 * cluster changes that might remove the cause. This file has no side effects. Source: EventsToRegister of
 * pkg/scheduler/framework/plugins, with its queueing hints.
 *
 * Upstream's hints miss some changes, which leaves a pod Pending until the periodic retry. These must miss none: a hint
 * may skip a change only if its plugin still rejects the nodes that it rejected before, and any new node.
 */

import type { Namespace, PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import {
  type CSIDriver,
  keyOf,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type VolumeAttachment,
} from "../../client/api.js";
import { fitsNodeAffinity, type SelectableNode, tolerates, untoleratedTaint } from "../../client/helpers/nodes.js";
import { type DeviceClass, isClaimForPod, type ResourceClaim } from "../../client/helpers/resource-claims.js";
import {
  annotation,
  BIND_COMPLETED_ANNOTATION,
  claimNameOf,
  hasAnnotation,
  SELECTED_NODE_ANNOTATION,
  type StorageClass,
} from "../volume/api.js";
import { mayNeedAttaching } from "./attachable.js";
import { type CSIStorageCapacity, volumeLimit } from "./capacity.js";
import { resourcesOfClass } from "./extended.js";
import { declaredFeatures, skipsNodeOperations } from "./features.js";
import { isPortTaken, type SchedulerPlugin, type SchedulingContext, UNSCHEDULABLE_TAINT } from "./filters.js";
import { driverOfClaim } from "./limits.js";
import type { CSINode } from "./listers.js";
import type { PodInfo } from "./node-info.js";
import { affinityTerm } from "./pod-affinity.js";
import { amountOf, fromResourceList, resizeState } from "./resources.js";
import { type SpreadConstraint, spreadConstraints } from "./spread.js";
import { hasDiskConflict, ZONE_LABELS } from "./volumes.js";

/** Maps each source of changes to the type of the changed object. */
export interface HintResources {
  Node: Node;
  Namespace: Namespace;
  /** A pod that is counted on a node, or was: it is bound, assumed or nominated. */
  Pod: PodInfo;
  /** The waiting pod itself. */
  Self: Pod;
  Claim: PersistentVolumeClaim;
  Volume: PersistentVolume;
  Class: StorageClass;
  Driver: CSIDriver;
  CSINode: CSINode;
  Capacity: CSIStorageCapacity;
  Attachment: VolumeAttachment;
  DeviceClass: DeviceClass;
  ResourceClaim: ResourceClaim;
  ResourceSlice: object;
}

/**
 * A change of one object from `old` to `current`. An added object has no `old`, and a deleted object has no `current`.
 */
interface HintChange<T> {
  readonly current?: T;
  readonly old?: T;
  /** The unschedulable pod that the change might help. */
  readonly waitingPod: PodInfo;
  readonly context: Pick<SchedulingContext, "features" | "namespaceLabels" | "volumes" | "devices">;
}
/** Returns true if the waiting pod should be retried after the change. */
type Hint<T> = (change: HintChange<T>) => boolean;
type Hints = { readonly [K in keyof HintResources]?: Hint<HintResources[K]> };

export const isEqual = (a: unknown, b: unknown): boolean => a === b || semanticEqual(a, b);
const wasAdded = ({ current, old }: HintChange<object>): boolean => !!current && !old;
const wasDeleted = ({ current }: HintChange<object>): boolean => !current;
const always = (): boolean => true;

/** Whether the object satisfies a condition after the change, but did not before or did not exist. */
function becameTrue<T>({ current, old }: HintChange<T>, condition: (object: T) => boolean): boolean {
  if (!current || !condition(current)) return false;
  return !old || !condition(old);
}

/** Whether the object was added, or an update changed the part that `select` returns. */
function wasAddedOrChanged<T>({ current, old }: HintChange<T>, select: (object: T) => unknown): boolean {
  if (!current) return false;
  return !old || !isEqual(select(current), select(old));
}

const labelsChanged = (change: HintChange<Node | Pod | Namespace>): boolean =>
  wasAddedOrChanged(change, ({ metadata }) => metadata.labels);
const allocatableChanged = (change: HintChange<Node>): boolean =>
  wasAddedOrChanged(change, ({ status }) => status?.allocatable);
const tolerationsChanged = ({ current, old }: HintChange<Pod>): boolean =>
  !!current && !isEqual(current.spec.tolerations, old?.spec.tolerations);

const toSelectableNode = (node: Node): SelectableNode => ({
  name: node.metadata.name ?? "",
  labels: node.metadata.labels ?? {},
});
const taintsAllow = (pod: Pod, node: Node): boolean =>
  !untoleratedTaint(pod.spec.tolerations, node.spec?.taints, ["NoSchedule", "NoExecute"]);

const requestedResourcesOf = ({ requests }: PodInfo): string[] =>
  ["cpu", "memory", "ephemeral-storage", ...requests.scalars.keys()].filter((name) => amountOf(requests, name) > 0);

/** Whether the node's allocatable resources have grown, and are enough for the pod. */
function hasGrown(change: HintChange<Node>): boolean {
  const { waitingPod, current, old, context } = change;
  if (!current) return false;
  const requestedResources = requestedResourcesOf(waitingPod);
  // Devices provide such a resource on the nodes that do not have it, so less can help too.
  if ([...waitingPod.requests.scalars.keys()].some((name) => context.devices.classFor(name)))
    return allocatableChanged(change);

  const allocatable = fromResourceList(current.status?.allocatable);
  const maxPods = Number(current.status?.allocatable?.pods ?? 0);
  const isInsufficient = (name: string): boolean => amountOf(waitingPod.requests, name) > amountOf(allocatable, name);
  if (maxPods < 1 || requestedResources.some(isInsufficient)) return false;

  if (!old || maxPods > Number(old.status?.allocatable?.pods ?? 0)) return true;
  const before = fromResourceList(old.status?.allocatable);
  return requestedResources.some((name) => amountOf(allocatable, name) > amountOf(before, name));
}

/** Whether a pod was deleted, or now requests less of a resource that the waiting pod needs. */
function makesRoom({ waitingPod, current, old }: HintChange<PodInfo>): boolean {
  if (!current) return true;
  if (!old || old.requests === current.requests) return false;
  return requestedResourcesOf(waitingPod).some(
    (name) => amountOf(old.requests, name) > amountOf(current.requests, name),
  );
}

const freesPort = ({ waitingPod, current, old }: HintChange<PodInfo>): boolean =>
  !current && !!old && waitingPod.ports.some((port) => isPortTaken(port, old.ports));

const sharesClaim = (a: PodInfo, b: PodInfo): boolean => a.pvcKeys.some((key) => b.pvcKeys.includes(key));

const freesVolume = ({ waitingPod, current, old }: HintChange<PodInfo>): boolean =>
  !current && !!old && (hasDiskConflict(waitingPod.pod, [old]) || sharesClaim(waitingPod, old));

const hasInlineVolume = ({ pod }: PodInfo): boolean =>
  (pod.spec.volumes ?? []).some((volume) => !claimNameOf(pod, volume) && mayNeedAttaching(pod, volume));

/** Whether a pod gave up attached volumes, or brought along one that the waiting pod then need not attach. */
function changesAttachedVolumes({ waitingPod, current, old }: HintChange<PodInfo>): boolean {
  if (!current) return !!old && (old.pvcKeys.length > 0 || hasInlineVolume(old));
  return !old && (sharesClaim(waitingPod, current) || (hasInlineVolume(current) && hasInlineVolume(waitingPod)));
}

/** Whether any claim was deleted, or was bound to a volume that counts toward another driver's limit than its class. */
const leavesDriver = ({ current, old, context: { volumes } }: HintChange<PersistentVolumeClaim>): boolean =>
  !!old && (!current || driverOfClaim(old, volumes) !== driverOfClaim(current, volumes));

/** Whether one of the waiting pod's claims was created, or its spec, owner, deletion or binding state changed. */
function ownClaimChanged({ waitingPod, current, old }: HintChange<PersistentVolumeClaim>): boolean {
  if (!current || !waitingPod.pvcKeys.includes(keyOf(current))) return false;
  return (
    !old ||
    old.metadata.uid !== current.metadata.uid ||
    !isEqual(old.spec, current.spec) ||
    !isEqual(old.metadata.ownerReferences, current.metadata.ownerReferences) ||
    old.status?.phase !== current.status?.phase ||
    old.metadata.deletionTimestamp !== current.metadata.deletionTimestamp ||
    hasAnnotation(old, BIND_COMPLETED_ANNOTATION) !== hasAnnotation(current, BIND_COMPLETED_ANNOTATION) ||
    annotation(old, SELECTED_NODE_ANNOTATION) !== annotation(current, SELECTED_NODE_ANNOTATION)
  );
}

const classTopologiesChanged = (change: HintChange<StorageClass>): boolean =>
  wasAddedOrChanged(change, ({ allowedTopologies }) => allowedTopologies);
const zonesOf = (volume: PersistentVolume | undefined) => ZONE_LABELS.map((key) => volume?.metadata.labels?.[key]);

const MIGRATED_PLUGINS = "storage.alpha.kubernetes.io/migrated-plugins";
const migratedPluginsChanged = (change: HintChange<CSINode>): boolean =>
  wasAddedOrChanged(change, ({ metadata }) => metadata.annotations?.[MIGRATED_PLUGINS]);

const specChanged = ({ current, old }: HintChange<CSINode | CSIDriver>): boolean => !isEqual(current?.spec, old?.spec);

/** Whether a CSIStorageCapacity was added, or now allows larger volumes. A missing limit ranks below 0. */
function hasMoreCapacity({ current, old }: HintChange<CSIStorageCapacity>): boolean {
  if (!current) return false;
  return !old || (volumeLimit(current) ?? -1) > (volumeLimit(old) ?? -1);
}

/**
 * Whether a spread constraint of the waiting pod started or stopped counting the changed pod. Terminating pods are not
 * counted.
 */
function changesSpread({ waitingPod, current, old, context }: HintChange<PodInfo>): boolean {
  if ((current ?? old)?.pod.metadata.namespace !== waitingPod.pod.metadata.namespace) return false;
  const countsPod = (constraint: SpreadConstraint, pod: Pod | undefined): boolean =>
    !!pod && !pod.metadata.deletionTimestamp && constraint.matches(pod.metadata.labels ?? {});
  return spreadConstraints(waitingPod.pod, "DoNotSchedule", context.features).some(
    (constraint) => countsPod(constraint, current?.pod) !== countsPod(constraint, old?.pod),
  );
}

/**
 * Whether a node change affects the waiting pod's topology spread. Only nodes with all topology labels count, and their
 * other labels and their taints decide whether they are included.
 */
function changesSpreadDomains(change: HintChange<Node>): boolean {
  const { waitingPod, current, old } = change;
  const constraints = spreadConstraints(waitingPod.pod, "DoNotSchedule", change.context.features);
  const hasTopologyLabels = (node: Node | undefined): boolean =>
    constraints.every(({ topologyKey }) => node?.metadata.labels?.[topologyKey] !== undefined);
  if (!hasTopologyLabels(old) && !hasTopologyLabels(current)) return false;
  return !current || labelsChanged(change) || !isEqual(old?.spec?.taints, current.spec?.taints);
}

/** Whether the changed pod may now satisfy the waiting pod's affinity, or has stopped conflicting with it. */
function changesAffinity({ waitingPod, current, old, context }: HintChange<PodInfo>): boolean {
  const matches = (term: PodAffinityTerm, owner: PodInfo, other: PodInfo | undefined): boolean =>
    !!other && affinityTerm(term, owner.pod, context.namespaceLabels).matches(other.pod);
  const isPartner = (other: PodInfo | undefined): boolean =>
    waitingPod.requiredAffinity.every((term) => matches(term, waitingPod, other));

  // One pod must match all affinity terms. If no such pod is left, a pod that matches its own terms may go anywhere.
  if (isPartner(current) ? !isPartner(old) : isPartner(old) && isPartner(waitingPod)) return true;

  // Each anti-affinity term excludes nodes on its own, whichever of the two pods has it.
  const stopsMatching = (term: PodAffinityTerm): boolean =>
    matches(term, waitingPod, old) && !matches(term, waitingPod, current);
  if (waitingPod.requiredAntiAffinity.some(stopsMatching)) return true;
  return !current && !!old && old.requiredAntiAffinity.some((term) => matches(term, old, waitingPod));
}

const HINTS: Readonly<Record<SchedulerPlugin, Hints>> = {
  NodeUnschedulable: {
    Node: (change) => becameTrue(change, (node) => !node.spec?.unschedulable),
    Self: ({ current }) =>
      (current?.spec.tolerations ?? []).some((toleration) => tolerates(toleration, UNSCHEDULABLE_TAINT)),
  },
  NodeName: { Node: wasAdded },
  TaintToleration: {
    Node: (change) => becameTrue(change, (node) => taintsAllow(change.waitingPod.pod, node)),
    Self: tolerationsChanged,
  },
  NodeAffinity: {
    Node: (change) =>
      becameTrue(change, (node) => fitsNodeAffinity(change.waitingPod.pod.spec, toSelectableNode(node))),
  },
  NodePorts: { Node: wasAdded, Pod: freesPort },
  NodeResourcesFit: {
    Node: hasGrown,
    Pod: makesRoom,
    Self: (change) =>
      wasAddedOrChanged(change, (pod) => [pod.spec.containers, pod.spec.initContainers, pod.spec.resources]),
    DeviceClass: ({ current, waitingPod }) =>
      !!current && resourcesOfClass(current).some((name) => waitingPod.requests.scalars.has(name)),
  },
  VolumeRestrictions: {
    // The pods of a deleted node no longer hold their ReadWriteOncePod claims.
    Node: (change) => wasAdded(change) || wasDeleted(change),
    Pod: freesVolume,
    Claim: (change) => wasAdded(change) && ownClaimChanged(change),
  },
  NodeVolumeLimits: {
    Node: wasAdded,
    Pod: changesAttachedVolumes,
    Claim: (change) => (wasAdded(change) && ownClaimChanged(change)) || leavesDriver(change),
    // A claim that already names a new volume now counts toward that volume's driver. No claim names a provisioned
    // volume yet.
    Volume: (change) => wasDeleted(change) || (wasAdded(change) && !change.current?.spec.claimRef?.uid),
    Class: wasDeleted,
    Driver: specChanged,
    CSINode: specChanged,
    Attachment: wasDeleted,
  },
  VolumeBinding: {
    Node: labelsChanged,
    Claim: ownClaimChanged,
    // Even a deletion can help: a claim gets no other volume while one is reserved for it.
    Volume: always,
    Class: classTopologiesChanged,
    Driver: specChanged,
    CSINode: migratedPluginsChanged,
    Capacity: hasMoreCapacity,
  },
  // A new StorageClass may switch a claim to WaitForFirstConsumer. A new node cannot help the pod, but the retry
  // updates the node count in its scheduling message.
  Claims: { Node: wasAdded, Claim: ownClaimChanged, Class: classTopologiesChanged },
  VolumeZone: {
    Node: labelsChanged,
    Claim: ownClaimChanged,
    Volume: (change) => wasAddedOrChanged(change, zonesOf),
    Class: (change) => wasAdded(change) && change.current?.volumeBindingMode === "WaitForFirstConsumer",
  },
  PodTopologySpread: {
    Node: changesSpreadDomains,
    Pod: changesSpread,
    Self: (change) => labelsChanged(change) || tolerationsChanged(change),
  },
  InterPodAffinity: {
    // A node takes its pods along when it enters or leaves a topology domain, and their terms can name any label.
    Node: (change) => wasDeleted(change) || labelsChanged(change),
    // A new namespace has no pods yet.
    Namespace: (change) => !wasAdded(change) && labelsChanged(change),
    Pod: changesAffinity,
    Self: labelsChanged,
  },
  DynamicResources: {
    Node: (change) => labelsChanged(change) || allocatableChanged(change) || becameTrue(change, skipsNodeOperations),
    // After a deletion, another class may provide an extended resource, or a pool may have become valid.
    DeviceClass: always,
    ResourceSlice: always,
    // Requeue when a claim frees its devices. Pods that use the changed claim are retried regardless of this hint.
    ResourceClaim: ({ current, old, waitingPod }) => {
      if (current?.status?.allocation || !old) return false;
      const wasAllocated = !!old.status?.allocation;
      const wasClaimDeleted = !current;
      return wasAllocated || (wasClaimDeleted && isClaimForPod(waitingPod.pod, old));
    },
  },
  NodeDeclaredFeatures: {
    Node: (change) => wasAddedOrChanged(change, declaredFeatures),
  },
  DeferredPodScheduling: {
    Node: (change) =>
      change.current?.metadata.name === change.waitingPod.pod.spec.nodeName &&
      wasAddedOrChanged(change, ({ spec, status }) => [spec.podPreemptionPolicy, status?.allocatable]),
    // A pod that is only nominated has no node name.
    Pod: ({ current, old, waitingPod }) =>
      !!old &&
      [undefined, waitingPod.pod.spec.nodeName].includes(old.pod.spec.nodeName) &&
      (!current || !isEqual(resizeState(current.pod), resizeState(old.pod))),
  },
};

/** Whether a change requeues a pod that these plugins rejected. `plugins` is empty if the cluster had no nodes. */
export function shouldRequeuePod<K extends keyof HintResources>(
  resource: K,
  plugins: ReadonlySet<SchedulerPlugin>,
  change: HintChange<HintResources[K]>,
): boolean {
  if (plugins.size === 0) return resource === "Node" && wasAdded(change);
  for (const plugin of plugins) {
    const hint = HINTS[plugin][resource];
    if (hint?.(change)) return true;
  }
  return false;
}

/** Called for every change. `old` is absent for an added object, and `now` is absent for a deleted object. */
export type ClusterChangeListener = <K extends keyof HintResources>(
  resource: K,
  now: HintResources[K] | undefined,
  old?: HintResources[K],
) => void;

/** Creates informer handlers that pass every addition, update and deletion to `onChange`. */
export const changeHandlers = <K extends keyof HintResources>(resource: K, onChange: ClusterChangeListener) => ({
  add: (now: HintResources[K]) => onChange(resource, now),
  update: (now: HintResources[K], old: HintResources[K]) => onChange(resource, now, old),
  delete: (old: HintResources[K]) => onChange(resource, undefined, old),
});
