/** How objects belong to the one that the user has chosen. Pure. */
import type { Scene } from "../film/film.js";
import { parseSummaryKey } from "../film/summary.js";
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
const ENTRANCES = ["Ingress", "Service", "NetworkPolicy"];
const STORAGE = ["PersistentVolumeClaim", "PersistentVolume"];

function relationOf(kind: string, other: string): Relation {
  if (ENTRANCES.includes(kind))
    return ENTRANCES.includes(other) && ENTRANCES.indexOf(other) < ENTRANCES.indexOf(kind)
      ? "reachedThrough"
      : "leadsTo";
  if (STORAGE.includes(kind)) return STORAGE.indexOf(other) > STORAGE.indexOf(kind) ? "storesIn" : "usedBy";
  if (ENTRANCES.includes(other)) return "reachedThrough";
  if (STORAGE.includes(other)) return "storesIn";
  if (other === "Node") return "runsOn";
  if (kind === "Node") return "runs";
  return OWNERS.indexOf(other) < OWNERS.indexOf(kind) ? "managedBy" : "manages";
}

/** Whether a policy lets a workload reach others, instead of limiting who reaches its pods. */
function isLetThrough(scene: Scene, policy: string, key: string): boolean {
  const [limit, one] = [scene.get(policy), scene.get(key)];
  return (
    limit?.kind === "NetworkPolicy" &&
    one?.kind !== "Pod" &&
    one !== undefined &&
    "ready" in one &&
    "labels" in one &&
    !picks(limit.pods, one.labels)
  );
}

function relationIn(scene: Scene, key: string, other: string): Relation {
  if (isLetThrough(scene, other, key)) return "leadsTo";
  if (isLetThrough(scene, key, other)) return "usedBy";
  return relationOf(parseSummaryKey(key).kind, parseSummaryKey(other).kind);
}

/** Pods come before their workloads, because a long list is cut. */
const ORDER = [...ENTRANCES, "Pod", ...OWNERS, "Node", ...STORAGE];
const placeOf = (key: string): string => `${ORDER.indexOf(parseSummaryKey(key).kind) + 10} ${key}`;

/** The keys of what belongs to an object, by how it does. */
export function relationsOf(
  scene: Scene,
  key: string,
  others: readonly string[],
): readonly (readonly [relation: Relation, keys: readonly string[]])[] {
  const found = new Map<Relation, string[]>(RELATIONS.map((one) => [one, []]));
  for (const other of [...others].sort((a, b) => (placeOf(a) < placeOf(b) ? -1 : 1)))
    found.get(relationIn(scene, key, other))?.push(other);
  return [...found].filter(([, keys]) => keys.length > 0);
}
