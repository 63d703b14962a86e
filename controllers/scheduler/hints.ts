/**
 * Queueing hints decide when to retry an unschedulable pod. For each plugin that can reject a pod, they list the
 * cluster changes that might remove the cause. This file has no side effects. Source: EventsToRegister of
 * pkg/scheduler/framework/plugins, with its queueing hints.
 */
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import type { VolumeAttachment } from "../../client/api.js";
import { fitsNodeAffinity, type SelectableNode, tolerates, untoleratedTaint } from "../../client/helpers/nodes.js";
import { type DeviceClass, isClaimForPod, type ResourceClaim } from "../../client/helpers/resource-claims.js";
import {
  annotation,
  BIND_COMPLETED_ANNOTATION,
  claimKeysOf,
  hasAnnotation,
  keyOf,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  SELECTED_NODE_ANNOTATION,
  type StorageClass,
} from "../volume/api.js";
import { type CSIStorageCapacity, volumeLimit } from "./capacity.js";
import { resourcesOfClass } from "./extended.js";
import { declaredFeatures } from "./features.js";
import { isPortTaken, type SchedulerPlugin, UNSCHEDULABLE_TAINT } from "./filters.js";
import { type CSINode, mayNeedAttaching, volumeLimits } from "./limits.js";
import { hostPorts, type PodInfo } from "./node-info.js";
import { affinityTerm, type NamespaceLabels } from "./pod-affinity.js";
import { amountOf, fromResourceList, podRequests } from "./resources.js";
import { type SpreadConstraint, spreadConstraints } from "./spread.js";
import { hasDiskConflict, ZONE_LABELS } from "./volumes.js";

/** Maps each source of changes to the type of the changed object. */
export interface HintResources {
  Node: Node;
  /** A pod that has or had a node. */
  Pod: Pod;
  /** The waiting pod itself. */
  Self: Pod;
  Claim: PersistentVolumeClaim;
  Volume: PersistentVolume;
  Class: StorageClass;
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
  readonly namespaceLabels: NamespaceLabels;
}
/** Returns true if the waiting pod should be retried after the change. */
type Hint<T> = (change: HintChange<T>) => boolean;
type Hints = { readonly [K in keyof HintResources]?: Hint<HintResources[K]> };

export const isEqual = (a: unknown, b: unknown): boolean => a === b || semanticEqual(a, b);
const wasAdded = ({ current, old }: HintChange<object>): boolean => !!current && !old;
const wasDeleted = ({ current }: HintChange<object>): boolean => !current;
const wasAddedOrUpdated = ({ current }: HintChange<object>): boolean => !!current;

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

const labelsChanged = ({ current, old }: HintChange<Node>): boolean =>
  !!current && !isEqual(current.metadata.labels, old?.metadata.labels);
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
function hasGrown({ waitingPod, current, old }: HintChange<Node>): boolean {
  if (!current) return false;
  const allocatable = fromResourceList(current.status?.allocatable);
  const requestedResources = requestedResourcesOf(waitingPod);
  const maxPods = Number(current.status?.allocatable?.pods ?? 0);
  const isInsufficient = (name: string): boolean => amountOf(waitingPod.requests, name) > amountOf(allocatable, name);
  if (maxPods < 1 || requestedResources.some(isInsufficient)) return false;

  if (!old || maxPods > Number(old.status?.allocatable?.pods ?? 0)) return true;
  const before = fromResourceList(old.status?.allocatable);
  return requestedResources.some((name) => amountOf(allocatable, name) > amountOf(before, name));
}

/** Whether a pod was deleted, or now requests less of a resource that the waiting pod needs. */
function makesRoom({ waitingPod, current, old }: HintChange<Pod>): boolean {
  if (!current) return true;
  if (!old) return false;
  const before = podRequests(old);
  const after = podRequests(current);
  return requestedResourcesOf(waitingPod).some((name) => amountOf(before, name) > amountOf(after, name));
}

function freesPort({ waitingPod, current, old }: HintChange<Pod>): boolean {
  const ports = !current && old ? hostPorts(old) : [];
  return waitingPod.ports.some((port) => isPortTaken(port, ports));
}

function freesVolume({ waitingPod, current, old }: HintChange<Pod>): boolean {
  if (current || !old || old.metadata.namespace !== waitingPod.pod.metadata.namespace) return false;
  return (
    hasDiskConflict(waitingPod.pod, [{ pod: old }]) || claimKeysOf(old).some((key) => waitingPod.pvcKeys.includes(key))
  );
}

/** Whether one of the waiting pod's claims was created, or its spec, deletion or binding state changed. */
function ownClaimChanged({ waitingPod, current, old }: HintChange<PersistentVolumeClaim>): boolean {
  if (!current || !waitingPod.pvcKeys.includes(keyOf(current))) return false;
  return (
    !old ||
    old.metadata.uid !== current.metadata.uid ||
    !isEqual(old.spec, current.spec) ||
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
const migratedPluginsChanged = ({ current, old }: HintChange<CSINode>): boolean =>
  !!current &&
  (!old || current.metadata.annotations?.[MIGRATED_PLUGINS] !== old.metadata.annotations?.[MIGRATED_PLUGINS]);

const hasNewDriver = ({ current, old }: HintChange<CSINode>): boolean =>
  (current?.spec.drivers ?? []).some(({ name }) => !old?.spec.drivers?.some((driver) => driver.name === name));

/** Whether a driver's volume limit has increased. A missing limit counts as 0. */
function hasHigherLimit({ current, old }: HintChange<CSINode>): boolean {
  if (!current) return false;
  if (!old) return true;
  const before = volumeLimits(old);
  return [...volumeLimits(current)].some(([driver, limit]) => limit > (before.get(driver) ?? 0));
}

/** Whether a CSIStorageCapacity was added, or now allows larger volumes. A missing limit ranks below 0. */
function hasMoreCapacity({ current, old }: HintChange<CSIStorageCapacity>): boolean {
  if (!current) return false;
  return !old || (volumeLimit(current) ?? -1) > (volumeLimit(old) ?? -1);
}

/** Whether the changed pod started or stopped matching a spread constraint of the waiting pod. */
function changesSpread({ waitingPod, current, old }: HintChange<Pod>): boolean {
  if ((current ?? old)?.metadata.namespace !== waitingPod.pod.metadata.namespace) return false;
  const selectsPod = (constraint: SpreadConstraint, pod: Pod | undefined): boolean =>
    !!pod && constraint.matches(pod.metadata.labels ?? {});
  return spreadConstraints(waitingPod.pod, "DoNotSchedule").some(
    (constraint) => selectsPod(constraint, current) !== selectsPod(constraint, old),
  );
}

/**
 * Whether a node change affects the waiting pod's topology spread. That is the case if the node's topology labels
 * changed, or if it has all those labels and its taints changed.
 */
function changesSpreadDomains({ waitingPod, current, old }: HintChange<Node>): boolean {
  const keys = spreadConstraints(waitingPod.pod, "DoNotSchedule").map((constraint) => constraint.topologyKey);
  /** The node's values for the topology keys, or undefined if it lacks any of them. */
  const domains = (node: Node | undefined): string[] | undefined => {
    const values = keys.flatMap((key) => node?.metadata.labels?.[key] ?? []);
    return node && values.length === keys.length ? values : undefined;
  };
  const before = domains(old);
  const after = domains(current);
  return !isEqual(before, after) || (!!after && !isEqual(old?.spec?.taints, current?.spec?.taints));
}

/**
 * Whether the changed pod now satisfies the waiting pod's affinity, or an anti-affinity conflict between the two pods
 * has ended.
 */
function changesAffinity({ waitingPod, current, old, namespaceLabels }: HintChange<Pod>): boolean {
  const matchesAllTerms = (terms: PodInfo["requiredAffinity"], owner: Pod, pod: Pod | undefined): boolean =>
    !!pod && terms.length > 0 && terms.every((term) => affinityTerm(term, owner, namespaceLabels).matches(pod));
  const startsMatchingAffinity =
    matchesAllTerms(waitingPod.requiredAffinity, waitingPod.pod, current) &&
    !matchesAllTerms(waitingPod.requiredAffinity, waitingPod.pod, old);
  const stopsMatchingAntiAffinity =
    matchesAllTerms(waitingPod.requiredAntiAffinity, waitingPod.pod, old) &&
    !matchesAllTerms(waitingPod.requiredAntiAffinity, waitingPod.pod, current);
  if (startsMatchingAffinity || stopsMatchingAntiAffinity) return true;

  // The anti-affinity of a deleted pod may have excluded the waiting pod.
  if (current || !old) return false;
  const oldAntiAffinity = old.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return matchesAllTerms(oldAntiAffinity, old, waitingPod.pod);
}

/**
 * Whether a node change may satisfy the waiting pod's inter-pod affinity rules. For affinity, the node must have
 * entered a topology domain. For anti-affinity, it must be new or have left a domain.
 */
function changesAffinityDomains({ waitingPod, current, old }: HintChange<Node>): boolean {
  if (!current) return false;
  const labelOf = (node: Node | undefined, key: string): string | undefined => node?.metadata.labels?.[key];
  const enteredDomain = (key: string): boolean =>
    labelOf(current, key) !== undefined && labelOf(current, key) !== labelOf(old, key);
  const leftDomain = (key: string): boolean =>
    labelOf(old, key) !== undefined && labelOf(current, key) !== labelOf(old, key);
  return (
    waitingPod.requiredAffinity.some(({ topologyKey }) => enteredDomain(topologyKey)) ||
    waitingPod.requiredAntiAffinity.some(({ topologyKey }) => !old || leftDomain(topologyKey))
  );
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
    Self: makesRoom,
    DeviceClass: ({ current, waitingPod }) =>
      !!current && resourcesOfClass(current).some((name) => waitingPod.requests.scalars.has(name)),
  },
  VolumeRestrictions: {
    Node: wasAdded,
    Pod: freesVolume,
    Claim: (change) => wasAdded(change) && ownClaimChanged(change),
  },
  NodeVolumeLimits: {
    Pod: ({ current, old }) =>
      !current && !!old && (old.spec.volumes ?? []).some((volume) => mayNeedAttaching(old, volume)),
    Claim: (change) => wasAdded(change) && ownClaimChanged(change),
    CSINode: (change) => hasHigherLimit(change) || hasNewDriver(change),
    Attachment: wasDeleted,
  },
  VolumeBinding: {
    Node: labelsChanged,
    Claim: ownClaimChanged,
    Volume: wasAddedOrUpdated,
    Class: classTopologiesChanged,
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
    Self: (change) => changesSpread(change) || tolerationsChanged(change),
  },
  InterPodAffinity: {
    Node: changesAffinityDomains,
    Pod: changesAffinity,
    Self: ({ current, old }) => !isEqual(current?.metadata.labels, old?.metadata.labels),
  },
  DynamicResources: {
    Node: (change) =>
      labelsChanged(change) || !isEqual(change.current?.status?.allocatable, change.old?.status?.allocatable),
    DeviceClass: wasAddedOrUpdated,
    // Requeue when a claim frees its devices. Pods that use the changed claim are retried regardless of this hint.
    ResourceClaim: ({ current, old, waitingPod }) => {
      if (current?.status?.allocation || !old) return false;
      const wasAllocated = !!old.status?.allocation;
      const wasClaimDeleted = !current;
      return wasAllocated || (wasClaimDeleted && isClaimForPod(waitingPod.pod, old));
    },
    ResourceSlice: wasAddedOrUpdated,
  },
  NodeDeclaredFeatures: {
    Node: (change) => wasAddedOrChanged(change, declaredFeatures),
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
