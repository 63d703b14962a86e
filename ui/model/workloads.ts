/** Groups pods by workload. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import {
  type ClaimSummary,
  keyOf,
  type ObjectSummary,
  type PodSummary,
  parseSummaryKey,
  summaryKey,
  type WorkloadSummary,
} from "../history/summary.js";
import { addTo } from "./lists.js";
import { nodeProblem } from "./nodes.js";
import { displayStateOf, ordinalOf, type PodDisplayState } from "./pods.js";

/**
 * A pod's position in a workload, which may be empty. A StatefulSet has a slot for each ordinal, even before the pod
 * exists.
 */
export interface PodSlot {
  readonly key: string;
  readonly name: string;
  readonly look: PodDisplayState;
  readonly pod?: PodSummary;
  /** The problem with the pod's node, if any. */
  readonly nodeTrouble?: "stopped" | "notReady";
  readonly claims: readonly { readonly name: string; readonly claim?: ClaimSummary }[];
}

export interface WorkloadModel {
  readonly key: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  /** The desired number of pods, if the workload has one. */
  readonly wanted: number | undefined;
  readonly ready: number;
  readonly slots: readonly PodSlot[];
  /** The number of all slots, if a filter has left some out. */
  readonly unfilteredCount?: number | undefined;
  /** Claims of pods that the StatefulSet no longer has. */
  readonly retainedClaims: readonly ClaimSummary[];
}

/** The maximum number of ordinals that get an empty slot. A user may ask for a million replicas. */
const MAX_SLOTS = 1000;
/** Limits how many owner references are followed, because invalid ones can form a cycle. */
const MAX_OWNER_DEPTH = 5;

const KIND_ORDER = [
  "StatefulSet",
  "Deployment",
  "ReplicaSet",
  "ReplicationController",
  "DaemonSet",
  "Job",
  "CronJob",
  "Pod",
];
/** Kinds that are not in `KIND_ORDER` come last. */
const kindRank = (kind: string): number => (KIND_ORDER.includes(kind) ? KIND_ORDER.indexOf(kind) : KIND_ORDER.length);
const sortKey = (group: WorkloadModel): string => `${kindRank(group.kind)} ${group.namespace} ${group.name}`;

const findClaim = (snapshot: ClusterSnapshot, namespace: string, name: string): ClaimSummary | undefined =>
  snapshot.get(keyOf("PersistentVolumeClaim", namespace, name)) as ClaimSummary | undefined;

const isWorkload = (object: ObjectSummary | undefined): object is WorkloadSummary =>
  object !== undefined && "ready" in object && object.kind !== "Pod" && object.kind !== "Node";

/** Returns the topmost owner that the page shows: the Deployment, not its ReplicaSet. */
export function rootOwner(snapshot: ClusterSnapshot, { owner }: ObjectSummary): string | undefined {
  let rootKey = owner;
  for (let depth = 0; depth < MAX_OWNER_DEPTH; depth++) {
    const nextOwner = snapshot.get(rootKey ?? "")?.owner;
    if (nextOwner === undefined || !snapshot.has(nextOwner)) break;
    rootKey = nextOwner;
  }
  return rootKey;
}

function buildSlot(snapshot: ClusterSnapshot, pod: PodSummary): PodSlot {
  const claims = pod.claims.map((name) => ({ name, claim: findClaim(snapshot, pod.namespace, name) }));
  const node = snapshot.get(keyOf("Node", "", pod.node ?? ""));
  return {
    key: summaryKey(pod),
    name: pod.name,
    look: displayStateOf(pod),
    pod,
    claims,
    nodeTrouble: node?.kind === "Node" ? nodeProblem(node) : undefined,
  };
}

/** Returns a StatefulSet's slots, by ordinal. */
function ordinalSlots(snapshot: ClusterSnapshot, set: WorkloadSummary, pods: readonly PodSummary[]): PodSlot[] {
  const { namespace, name, first: firstOrdinal = 0, wanted = 0, claims: claimTemplates = [] } = set;
  const slots = new Map(pods.map((pod) => [pod.name, buildSlot(snapshot, pod)]));
  for (let ordinal = firstOrdinal; ordinal < firstOrdinal + Math.min(wanted, MAX_SLOTS); ordinal++) {
    const podName = `${name}-${ordinal}`;
    if (slots.has(podName)) continue;
    const existingClaims = claimTemplates.flatMap((template) => {
      const claim = findClaim(snapshot, namespace, `${template}-${podName}`);
      return claim ? { name: claim.name, claim } : [];
    });
    slots.set(podName, {
      key: keyOf("Pod", namespace, podName),
      name: podName,
      look: "missing",
      claims: existingClaims,
    });
  }
  return [...slots.values()].sort((a, b) => ordinalOf(a.name) - ordinalOf(b.name));
}

/**
 * Returns the claims that are named like the StatefulSet's (`TEMPLATE-SET-ORDINAL`), but belong to none of its slots.
 */
function findRetainedClaims(
  claims: readonly ClaimSummary[],
  { claims: templates = [], name }: WorkloadSummary,
  slots: readonly PodSlot[],
): ClaimSummary[] {
  const claimsInUse = new Set(slots.flatMap((slot) => slot.claims.map((claim) => claim.name)));
  const claimPrefixes = new Set(templates.map((template) => `${template}-${name}`));
  return claims.filter((claim) => !claimsInUse.has(claim.name) && claimPrefixes.has(claim.name.replace(/-\d+$/, "")));
}

/** Returns all workloads in the visible namespaces, sorted by kind, namespace and name. */
export function buildWorkloadModels(
  snapshot: ClusterSnapshot,
  isShown: (namespace: string) => boolean,
): readonly WorkloadModel[] {
  const podsByRootOwner = new Map<string, PodSummary[]>();
  const claims = new Map<string, ClaimSummary[]>();
  const workloads = new Map<string, WorkloadSummary | undefined>();
  for (const [key, object] of snapshot) {
    if (!isShown(object.namespace)) continue;
    if (object.kind === "Pod") {
      // The pods without an owner share one group per namespace, whose name is empty.
      const rootKey = rootOwner(snapshot, object) ?? keyOf("Pod", object.namespace, "");
      addTo(podsByRootOwner, rootKey, object);
      // Create the pod's group even if its owner is not in the snapshot.
      if (!workloads.has(rootKey)) workloads.set(rootKey, undefined);
    } else if (object.kind === "PersistentVolumeClaim") {
      addTo(claims, object.namespace, object);
    } else if (isWorkload(object) && !snapshot.has(object.owner ?? "")) {
      workloads.set(key, object);
    }
  }

  const groups = [...workloads].map(([key, workload]): WorkloadModel => {
    const { kind, namespace, name } = parseSummaryKey(key);
    const workloadPods = podsByRootOwner.get(key) ?? [];
    const isStatefulSet = workload?.kind === "StatefulSet";
    const slots = isStatefulSet
      ? ordinalSlots(snapshot, workload, workloadPods)
      : workloadPods.map((pod) => buildSlot(snapshot, pod)).sort((a, b) => (a.name < b.name ? -1 : 1));
    const retainedClaims = isStatefulSet ? findRetainedClaims(claims.get(namespace) ?? [], workload, slots) : [];
    const ready = workload ? workload.ready : workloadPods.filter((pod) => pod.ready).length;
    return { key, kind, namespace, name, wanted: workload?.wanted, ready, slots, retainedClaims };
  });
  return groups.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
}

/** A pod stays Ready for a while after its node has stopped. */
const isSettled = ({ look, nodeTrouble }: PodSlot): boolean => (look === "ready" && !nodeTrouble) || look === "ended";

/**
 * Returns the keys of the objects that may be blocked: workloads with missing or unready pods, and unready standalone
 * pods.
 */
export function findWaitingKeys(groups: readonly WorkloadModel[]): string[] {
  return groups.flatMap(({ key, wanted, ready, slots }) => {
    if (wanted === undefined) return slots.filter((slot) => !isSettled(slot)).map((slot) => slot.key);
    return ready < wanted || !slots.every(isSettled) ? [key] : [];
  });
}
