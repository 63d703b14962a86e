/**
 * Computes the next sizes of a Deployment's ReplicaSets. Sources: pkg/controller/deployment rolling.go, recreate.go,
 * sync.go.
 */

import { compareValues } from "../../api/machinery/compare.js";
import type { Deployment, PodTemplateSpec, ReplicaSet } from "../../client/api.js";
import { ration } from "../runtime/collections.js";
import { canonicalJson } from "../runtime/hash.js";
import { DESIRED_REPLICAS_ANNOTATION, getIntAnnotation, MAX_REPLICAS_ANNOTATION, revisionOf } from "./annotations.js";
import {
  byAge,
  desiredReplicas,
  isRollingUpdate,
  maxSurge,
  maxUnavailable,
  newSetSize,
  replicasOf,
  totalAvailable,
  totalSpecReplicas,
} from "./replica-counts.js";

export const HASH_LABEL = "pod-template-hash";

/**
 * A planned change to the size of a ReplicaSet. If `force` is set, its replica annotations are updated even if the size
 * does not change.
 */
export interface ScaleStep {
  readonly set: ReplicaSet;
  readonly replicas: number;
  readonly force?: boolean;
}

/** A Deployment's ReplicaSets. `newSet` has the Deployment's current template, and `oldSets` are the others. */
export interface DeploymentReplicaSets {
  readonly newSet: ReplicaSet | undefined;
  readonly oldSets: readonly ReplicaSet[];
}

export const allSets = ({ newSet, oldSets }: DeploymentReplicaSets): ReplicaSet[] =>
  newSet ? [...oldSets, newSet] : [...oldSets];
const activeSets = (sets: readonly ReplicaSet[]): ReplicaSet[] => sets.filter((set) => replicasOf(set) > 0);

const serializedTemplates = new WeakMap<object, string>();
/** Serializes a pod template without its hash label. */
function serializeTemplate(template: PodTemplateSpec): string {
  let text = serializedTemplates.get(template);
  if (text === undefined) {
    const { labels, ...metadata } = template.metadata ?? {};
    const { [HASH_LABEL]: _, ...rest } = labels ?? {};
    text = canonicalJson({ metadata: { ...metadata, labels: rest }, spec: template.spec });
    serializedTemplates.set(template, text);
  }
  return text;
}
export const sameTemplate = (a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean =>
  serializeTemplate(a ?? {}) === serializeTemplate(b ?? {});

/** Splits ReplicaSets into new and old. If several match the Deployment's template, the oldest counts as new. */
export function splitNewAndOld(deployment: Deployment, sets: readonly ReplicaSet[]): DeploymentReplicaSets {
  const sorted = [...sets].sort(byAge);
  const newSet = sorted.find((set) => sameTemplate(set.spec.template, deployment.spec.template));
  return { newSet, oldSets: sorted.filter((set) => set !== newSet) };
}

/** Whether `spec.replicas` differs from the desired-replicas annotation of an active ReplicaSet. */
export const isScalingEvent = (deployment: Deployment, sets: DeploymentReplicaSets): boolean =>
  activeSets(allSets(sets)).some((set) => {
    const annotatedReplicas = getIntAnnotation(set, DESIRED_REPLICAS_ANNOTATION);
    return annotatedReplicas !== undefined && annotatedReplicas !== desiredReplicas(deployment);
  });

const availableOf = (set: ReplicaSet): number => set.status?.availableReplicas ?? 0;

/** The size that gives a ReplicaSet the same share of `goal` as it had of the total when it was last scaled. */
function proportionalSize(deployment: Deployment, set: ReplicaSet, goal: number): number {
  if (goal === 0) return 0;
  const formerTotal = getIntAnnotation(set, MAX_REPLICAS_ANNOTATION) || (deployment.status?.replicas ?? 0);
  return formerTotal > 0 ? Math.trunc((replicasOf(set) * goal) / formerTotal + 0.5) : replicasOf(set);
}

/** Resizes the ReplicaSets of an unfinished rollout so that they add up to `goal`. Larger ones have priority. */
function planProportional(deployment: Deployment, sets: readonly ReplicaSet[], goal: number): ScaleStep[] {
  const total = totalSpecReplicas(sets);
  const direction = Math.sign(goal - total);
  const steps = sets.map((set) => ({ set, replicas: replicasOf(set), force: true }));
  if (direction === 0) return steps;

  // Among equals, the newest grows first and the oldest shrinks first.
  steps.sort((a, b) => b.replicas - a.replicas || direction * byAge(b.set, a.set));
  let distance = Math.abs(goal - total);
  for (const step of steps) {
    const advance = Math.min(distance, direction * (proportionalSize(deployment, step.set, goal) - step.replicas));
    step.replicas += direction * advance;
    distance -= advance;
    if (distance === 0) return steps;
  }
  const [largest] = steps;
  return steps.with(0, { ...largest, replicas: Math.max(0, largest.replicas + direction * distance) });
}

/**
 * Plans scaling without advancing a rollout. If only one ReplicaSet has replicas, it is scaled to the desired count. If
 * the new ReplicaSet is at full size and available, the old ReplicaSets are scaled to 0. Otherwise, with the
 * RollingUpdate strategy, the ReplicaSets are scaled in proportion to their sizes.
 */
export function planScaling(deployment: Deployment, sets: DeploymentReplicaSets): ScaleStep[] {
  const { newSet, oldSets } = sets;
  const desired = desiredReplicas(deployment);
  const active = activeSets(allSets(sets));
  if (active.length <= 1) {
    const set = active.at(0) ?? newSet ?? oldSets.toSorted(byAge).at(-1);
    return set && replicasOf(set) !== desired ? [{ set, replicas: desired }] : [];
  }
  const hasTakenOver =
    newSet?.metadata.annotations?.[DESIRED_REPLICAS_ANNOTATION] === String(desired) &&
    replicasOf(newSet) === desired &&
    availableOf(newSet) === desired;
  if (hasTakenOver) return planRecreate(sets);
  const goal = desired === 0 ? 0 : desired + maxSurge(deployment);
  return isRollingUpdate(deployment) ? planProportional(deployment, active, goal) : [];
}

/** Plans the scale-up half of a rolling update, adding as many new pods as maxSurge allows. */
export function planNewSet(deployment: Deployment, newSet: ReplicaSet, sets: DeploymentReplicaSets): ScaleStep[] {
  const size = replicasOf(newSet);
  const desired = desiredReplicas(deployment);
  const replicas = size >= desired ? desired : newSetSize(deployment, totalSpecReplicas(allSets(sets)), size);
  return replicas === size ? [] : [{ set: newSet, replicas }];
}

/**
 * Plans the scale-down half of a rolling update. Removes unhealthy old pods first, then as many healthy pods as
 * maxUnavailable allows. A ReplicaSet can appear in the result once for each step.
 */
export function planOldSets(deployment: Deployment, newSet: ReplicaSet, sets: DeploymentReplicaSets): ScaleStep[] {
  const oldSets = activeSets(sets.oldSets).sort(byAge);
  /** The pods that the old ReplicaSets must still provide. */
  const needed = desiredReplicas(deployment) - maxUnavailable(deployment) - availableOf(newSet);
  const budget = totalSpecReplicas(oldSets) - needed;
  if (budget <= 0) return [];

  const stepsFor = (sizes: readonly number[], cuts: readonly number[]): ScaleStep[] =>
    cuts.flatMap((cut, index) => (cut > 0 ? { set: oldSets[index], replicas: sizes[index] - cut } : []));
  const sizes = oldSets.map(replicasOf);
  const unavailable = oldSets.map((set) => replicasOf(set) - availableOf(set));
  const freeCuts = ration(budget, unavailable);

  // More available pods than replicas mean that a status is stale. The plan ends where it would depend on one.
  const staleIndex = unavailable.findIndex((count) => count < 0);
  if (staleIndex >= 0) {
    const safeCuts = freeCuts.slice(0, staleIndex);
    if (safeCuts.reduce((sum, cut) => sum + cut, 0) < budget) return stepsFor(sizes, safeCuts);
  }
  const remaining = sizes.map((size, index) => size - freeCuts[index]);
  return [...stepsFor(sizes, freeCuts), ...stepsFor(remaining, ration(totalAvailable(oldSets) - needed, remaining))];
}

/** Plans the first step of the Recreate strategy, which scales all old ReplicaSets to 0. */
export const planRecreate = (sets: DeploymentReplicaSets): ScaleStep[] =>
  activeSets(sets.oldSets).map((set) => ({ set, replicas: 0 }));

/** Whether a ReplicaSet neither has nor wants pods, and its status is up to date. */
const isFullyScaledDown = (set: ReplicaSet): boolean =>
  !set.status?.replicas &&
  replicasOf(set) === 0 &&
  (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0);

/**
 * Selects the old ReplicaSets to delete, lowest revision first: those that exceed the history limit and have no pods
 * left.
 */
export function planCleanup(deployment: Deployment, sets: DeploymentReplicaSets): ReplicaSet[] {
  const undeletedSets = sets.oldSets.filter((set) => !set.metadata.deletionTimestamp);
  const surplus = undeletedSets.length - (deployment.spec.revisionHistoryLimit ?? 0);
  if (surplus <= 0) return [];
  const byRevision = (a: ReplicaSet, b: ReplicaSet): number => {
    const revisionA = revisionOf(a);
    const revisionB = revisionOf(b);
    return revisionA === undefined || revisionB === undefined || revisionA === revisionB
      ? byAge(a, b)
      : compareValues(revisionA, revisionB);
  };
  return undeletedSets.sort(byRevision).slice(0, surplus).filter(isFullyScaledDown);
}
