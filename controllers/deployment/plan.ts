/**
 * Computes the next sizes of a Deployment's ReplicaSets. Sources: pkg/controller/deployment rolling.go, recreate.go,
 * sync.go.
 */

import { compareValues } from "../../api/machinery/compare.js";
import type { Deployment, PodTemplateSpec, ReplicaSet } from "../../client/api.js";
import { canonicalJson } from "../runtime/hash.js";
import { DESIRED_REPLICAS_ANNOTATION, getIntAnnotation, revisionOf } from "./annotations.js";
import {
  byAge,
  desiredReplicas,
  isRollingUpdate,
  isSaturated,
  maxUnavailable,
  newSetSize,
  proportionalSizes,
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

/**
 * Plans scaling without advancing a rollout. If only one ReplicaSet has replicas, it is scaled to the desired count. If
 * the new ReplicaSet is at full size and available, the old ReplicaSets are scaled to 0. Otherwise, with the
 * RollingUpdate strategy, the ReplicaSets are scaled in proportion to their sizes.
 */
export function planScaling(deployment: Deployment, sets: DeploymentReplicaSets): ScaleStep[] {
  const replicaSets = allSets(sets);
  if (replicaSets.length === 0) return [];
  const active = activeSets(replicaSets);
  if (active.length <= 1) {
    const set = active[0] ?? sets.newSet ?? [...sets.oldSets].sort(byAge).at(-1)!;
    return replicasOf(set) === desiredReplicas(deployment) ? [] : [{ set, replicas: desiredReplicas(deployment) }];
  }
  if (isSaturated(deployment, sets.newSet)) return activeSets(sets.oldSets).map((set) => ({ set, replicas: 0 }));
  if (!isRollingUpdate(deployment)) return [];
  return proportionalSizes(deployment, active).map(({ set, size }) => ({ set, replicas: size, force: true }));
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
  const activeOldSets = activeSets(sets.oldSets).sort(byAge);
  if (activeOldSets.length === 0) return [];
  const minAvailable = desiredReplicas(deployment) - maxUnavailable(deployment);
  const newUnavailable = replicasOf(newSet) - (newSet.status?.availableReplicas ?? 0);
  // Unavailable new pods limit the scale-down; otherwise a broken rollout would delete all old pods.
  const maxScaleDown = totalSpecReplicas(allSets(sets)) - minAvailable - newUnavailable;
  if (maxScaleDown <= 0) return [];

  const sizes = new Map(activeOldSets.map((set) => [set, replicasOf(set)]));
  const steps: ScaleStep[] = [];
  const shrink = (set: ReplicaSet, amount: number): void => {
    const replicas = sizes.get(set)! - amount;
    sizes.set(set, replicas);
    steps.push({ set, replicas });
  };

  // Remove unhealthy pods.
  let unhealthyRemoved = 0;
  for (const set of activeOldSets) {
    if (unhealthyRemoved >= maxScaleDown) break;
    const unhealthy = sizes.get(set)! - (set.status?.availableReplicas ?? 0);
    if (unhealthy === 0) continue;
    // More available pods than replicas means that the ReplicaSet was just scaled down. Wait for its status to catch
    // up.
    if (unhealthy < 0) return steps;
    const amount = Math.min(maxScaleDown - unhealthyRemoved, unhealthy);
    shrink(set, amount);
    unhealthyRemoved += amount;
  }

  // Remove healthy pods, as long as the minimum stays available.
  let removableCount = totalAvailable([...activeOldSets, newSet]) - minAvailable;
  for (const [set, size] of sizes) {
    const amount = Math.min(size, removableCount);
    if (amount <= 0) continue;
    shrink(set, amount);
    removableCount -= amount;
  }
  return steps;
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
