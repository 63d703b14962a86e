/**
 * The annotations that a Deployment sets on its ReplicaSets. Source: pkg/controller/deployment/util/deployment_util.go.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import { compareValues } from "../../api/machinery/compare.js";
import { type Int64, incrementInt64, parseInt64 } from "../../api/machinery/int64.js";
import type { ApiObject, Deployment, ReplicaSet } from "../../client/api.js";

export const REVISION_ANNOTATION = "deployment.kubernetes.io/revision";
export const REVISION_HISTORY = "deployment.kubernetes.io/revision-history";
export const DESIRED_REPLICAS_ANNOTATION = "deployment.kubernetes.io/desired-replicas";
export const MAX_REPLICAS_ANNOTATION = "deployment.kubernetes.io/max-replicas";
export const ROLLBACK_TO = "deprecated.deployment.rollback.to";

/** The maximum length of the revision history annotation, in characters. */
const MAX_HISTORY = 2000;
const MAX_INT32 = 0x7fffffff;

type DeploymentAnnotations = Readonly<Record<string, string>>;

/** Annotations that are never copied between a Deployment and its ReplicaSets. */
const UNCOPIED_ANNOTATIONS = new Set([
  "kubectl.kubernetes.io/last-applied-configuration",
  REVISION_ANNOTATION,
  REVISION_HISTORY,
  DESIRED_REPLICAS_ANNOTATION,
  MAX_REPLICAS_ANNOTATION,
  ROLLBACK_TO,
]);
const WORKLOAD_ANNOTATION = /^scheduling\.k8s\.io\/(workload-name|group-template-name|parent-compositepodgroup)$/;

const isUncopied = (key: string, features: Features): boolean =>
  UNCOPIED_ANNOTATIONS.has(key) || (features.DeploymentKeepsWorkloadAnnotations && WORKLOAD_ANNOTATION.test(key));

/** The revision in the object's annotation: 0 when it has none, undefined when it is not a number. */
export function revisionOf(object: ApiObject): Int64 | undefined {
  const text = object.metadata.annotations?.[REVISION_ANNOTATION];
  return text === undefined ? 0 : parseInt64(text);
}

/** The valid revisions, highest first. */
const revisionsOf = (sets: readonly ReplicaSet[]): Int64[] =>
  sets.flatMap((set) => revisionOf(set) ?? []).sort((a, b) => compareValues(b, a));

/** Returns the revision for a new ReplicaSet: the highest old revision plus one. */
export function nextRevision(oldSets: readonly ReplicaSet[]): Int64 {
  const [highest = 0] = revisionsOf(oldSets);
  return highest > 0 ? incrementInt64(highest) : 1;
}

/** The second highest revision, which is the default target of a rollback; 0 if there is none. */
export const previousRevision = (sets: readonly ReplicaSet[]): Int64 => revisionsOf(sets)[1] ?? 0;

/** Parses an integer annotation. Returns undefined if it is missing or out of range. */
export function getIntAnnotation(set: ReplicaSet, name: string): number | undefined {
  const text = set.metadata.annotations?.[name];
  if (text === undefined || !/^\d+$/.test(text)) return undefined;
  const count = Number(text);
  return count <= MAX_INT32 ? count : undefined;
}

/** Adds the desired-replicas and max-replicas annotations. Returns undefined if they are unchanged. */
export function withReplicaAnnotations(
  annotations: DeploymentAnnotations | undefined,
  desired: number,
  max: number,
): DeploymentAnnotations | undefined {
  const counts = { [DESIRED_REPLICAS_ANNOTATION]: String(desired), [MAX_REPLICAS_ANNOTATION]: String(max) };
  if (annotations && Object.entries(counts).every(([key, value]) => annotations[key] === value)) return undefined;
  return { ...annotations, ...counts };
}

/** Appends to a comma-separated revision history, and drops the oldest entries that no longer fit. */
function extendHistory(history: string | undefined, entry: string): string {
  if (!history || history.startsWith(",")) return entry;
  // With a comma before every entry, the result starts after the first comma that is near enough to the end.
  const text = `,${history},${entry}`;
  const cut = text.indexOf(",", text.length - MAX_HISTORY - 1);
  return cut < 0 ? history : text.slice(cut + 1);
}

/**
 * Builds the new ReplicaSet's annotations from the Deployment's annotations and the next revision. Returns undefined if
 * they are up to date, or if the current revision is not a number.
 */
export function newSetAnnotations(
  deployment: Deployment,
  current: DeploymentAnnotations | undefined,
  newRevision: Int64,
  features: Features,
): DeploymentAnnotations | undefined {
  const revisionText = current?.[REVISION_ANNOTATION];
  const revision = parseInt64(revisionText || "0");
  if (revision === undefined) return undefined;

  const wanted = Object.entries(deployment.metadata.annotations ?? {}).filter(([key]) => !isUncopied(key, features));
  if (newRevision > revision) {
    wanted.push([REVISION_ANNOTATION, String(newRevision)]);
    if (revisionText !== undefined)
      wanted.push([REVISION_HISTORY, extendHistory(current?.[REVISION_HISTORY], revisionText)]);
  }
  const isUpToDate = wanted.every(([key, value]) => current?.[key] === value);
  return isUpToDate ? undefined : { ...current, ...Object.fromEntries(wanted) };
}

/**
 * Computes the Deployment's annotations after a rollback to the ReplicaSet `set`. The Deployment keeps its
 * UNCOPIED_ANNOTATIONS, apart from the rollback request, and takes all others from `set`.
 */
export function annotationsAfterRollback(
  deployment: Deployment,
  set: ReplicaSet,
  features: Features,
): Record<string, string> {
  const preserved = Object.entries(deployment.metadata.annotations ?? {}).filter(
    ([key]) => isUncopied(key, features) && key !== ROLLBACK_TO,
  );
  const copied = Object.entries(set.metadata.annotations ?? {}).filter(([key]) => !isUncopied(key, features));
  return Object.fromEntries([...preserved, ...copied]);
}
