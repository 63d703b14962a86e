/** Classifies how other objects relate to the selected one. Pure. */
import type { Scene } from "../history/history.js";
import { parseSummaryKey } from "../history/summary.js";
import { picks } from "./policies.js";

export type Relation =
  | "managedBy"
  | "manages"
  | "runsOn"
  | "runs"
  | "reachedThrough"
  | "leadsTo"
  | "usedBy"
  | "storesIn";

/** In the order of the panel. */
const RELATIONS: readonly Relation[] = [
  "managedBy",
  "manages",
  "runsOn",
  "runs",
  "reachedThrough",
  "leadsTo",
  "usedBy",
  "storesIn",
];

/** Each kind manages those after it. */
const OWNERS = [
  "CronJob",
  "Deployment",
  "StatefulSet",
  "DaemonSet",
  "Job",
  "ReplicaSet",
  "ReplicationController",
  "Pod",
];
/** Requests go from each kind to those after it. */
const ROUTING_KINDS = ["Ingress", "Service", "NetworkPolicy"];
const STORAGE = ["PersistentVolumeClaim", "PersistentVolume"];

function relationOf(kind: string, other: string): Relation {
  if (ROUTING_KINDS.includes(kind))
    return ROUTING_KINDS.includes(other) && ROUTING_KINDS.indexOf(other) < ROUTING_KINDS.indexOf(kind)
      ? "reachedThrough"
      : "leadsTo";
  if (STORAGE.includes(kind)) return STORAGE.indexOf(other) > STORAGE.indexOf(kind) ? "storesIn" : "usedBy";
  if (ROUTING_KINDS.includes(other)) return "reachedThrough";
  if (STORAGE.includes(other)) return "storesIn";
  if (other === "Node") return "runsOn";
  if (kind === "Node") return "runs";
  return OWNERS.indexOf(other) < OWNERS.indexOf(kind) ? "managedBy" : "manages";
}

/** Whether a workload is related to a policy as an allowed peer, rather than as its target. */
function isAllowedPeer(scene: Scene, policy: string, key: string): boolean {
  const [networkPolicy, object] = [scene.get(policy), scene.get(key)];
  return (
    networkPolicy?.kind === "NetworkPolicy" &&
    object?.kind !== "Pod" &&
    object !== undefined &&
    "ready" in object &&
    "labels" in object &&
    !picks(networkPolicy.pods, object.labels)
  );
}

function relationIn(scene: Scene, key: string, other: string): Relation {
  if (isAllowedPeer(scene, other, key)) return "leadsTo";
  if (isAllowedPeer(scene, key, other)) return "usedBy";
  return relationOf(parseSummaryKey(key).kind, parseSummaryKey(other).kind);
}

/** Pods come before their workloads, because a long list is cut. */
const ORDER = [...ROUTING_KINDS, "Pod", ...OWNERS, "Node", ...STORAGE];
const sortKey = (key: string): string => `${ORDER.indexOf(parseSummaryKey(key).kind) + 10} ${key}`;

/** Groups the keys of related objects by relation. */
export function relationsOf(
  scene: Scene,
  key: string,
  others: readonly string[],
): readonly (readonly [relation: Relation, keys: readonly string[]])[] {
  const found = new Map<Relation, string[]>(RELATIONS.map((relation) => [relation, []]));
  for (const other of [...others].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1)))
    found.get(relationIn(scene, key, other))?.push(other);
  return [...found].filter(([, keys]) => keys.length > 0);
}
