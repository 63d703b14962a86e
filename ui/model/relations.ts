/** Classifies how other objects relate to the selected one. Pure. */
import { matchesValidSelector } from "../../api/kinds/labels.js";
import type { ClusterSnapshot } from "../history/history.js";
import { CONFIG_KINDS, parseSummaryKey } from "../history/summary.js";

export type Relation =
  "managedBy" | "manages" | "runsOn" | "runs" | "reachedThrough" | "leadsTo" | "usedBy" | "configuredBy" | "storesIn";

/** The relations in the order that the details panel lists them. */
const RELATIONS: readonly Relation[] = [
  "managedBy",
  "manages",
  "runsOn",
  "runs",
  "reachedThrough",
  "leadsTo",
  "usedBy",
  "configuredBy",
  "storesIn",
];

/** Owner kinds, ordered so that an owner precedes the kinds that it manages. */
const OWNER_KINDS = [
  "CronJob",
  "Deployment",
  "StatefulSet",
  "DaemonSet",
  "Job",
  "ReplicaSet",
  "ReplicationController",
  "Pod",
];
/** Networking kinds, in the order that a request passes through them. */
const ROUTING_KINDS = ["Gateway", "HTTPRoute", "Ingress", "Service", "NetworkPolicy"];
const STORAGE_KINDS = ["PersistentVolumeClaim", "PersistentVolume"];

/**
 * Returns how an object of `kind` relates to an object of the kind `other`. For example, a Pod and a Node give
 * "runsOn".
 */
function relationByKind(kind: string, other: string): Relation {
  if (ROUTING_KINDS.includes(kind)) {
    const isOtherInFront = ROUTING_KINDS.includes(other) && ROUTING_KINDS.indexOf(other) < ROUTING_KINDS.indexOf(kind);
    return isOtherInFront ? "reachedThrough" : "leadsTo";
  }
  if (kind === "PersistentVolumeClaim" && other === "PersistentVolume") return "storesIn";
  if (STORAGE_KINDS.includes(kind) || CONFIG_KINDS.includes(kind)) return "usedBy";

  if (CONFIG_KINDS.includes(other)) return "configuredBy";
  if (ROUTING_KINDS.includes(other)) return "reachedThrough";
  if (STORAGE_KINDS.includes(other)) return "storesIn";
  if (other === "Node") return "runsOn";
  if (kind === "Node") return "runs";
  return OWNER_KINDS.indexOf(other) < OWNER_KINDS.indexOf(kind) ? "managedBy" : "manages";
}

/** Whether a workload or pod is related to a policy as an allowed peer, rather than as its target. */
function isAllowedPeer(snapshot: ClusterSnapshot, policyKey: string, key: string): boolean {
  const networkPolicy = snapshot.get(policyKey);
  const object = snapshot.get(key);
  if (networkPolicy?.kind !== "NetworkPolicy" || object === undefined) return false;
  if (object.kind !== "Pod" && !("podLabels" in object)) return false;
  const labels = object.kind === "Pod" ? object.labels : object.podLabels;
  const { namespace, spec } = networkPolicy;
  return object.namespace !== namespace || !matchesValidSelector(spec.podSelector ?? {}, labels);
}

function classifyRelation(snapshot: ClusterSnapshot, key: string, other: string): Relation {
  if (isAllowedPeer(snapshot, other, key)) return "leadsTo";
  if (isAllowedPeer(snapshot, key, other)) return "usedBy";
  return relationByKind(parseSummaryKey(key).kind, parseSummaryKey(other).kind);
}

/** The sort order of related objects. Pods precede their workloads, because long lists are truncated. */
const KIND_SORT_ORDER = [...ROUTING_KINDS, "Pod", ...OWNER_KINDS, "Node", ...CONFIG_KINDS, ...STORAGE_KINDS];
/** Sorts by kind, then by key. Adding 10 gives every index two digits, so that they compare correctly as text. */
const sortKey = (key: string): string => `${KIND_SORT_ORDER.indexOf(parseSummaryKey(key).kind) + 10} ${key}`;

/** Groups the keys of related objects by relation. */
export function groupByRelation(
  snapshot: ClusterSnapshot,
  key: string,
  others: readonly string[],
): readonly (readonly [relation: Relation, keys: readonly string[]])[] {
  const keysByRelation = new Map<Relation, string[]>(RELATIONS.map((relation) => [relation, []]));
  for (const other of [...others].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1)))
    keysByRelation.get(classifyRelation(snapshot, key, other))?.push(other);
  return [...keysByRelation].filter(([, keys]) => keys.length > 0);
}
