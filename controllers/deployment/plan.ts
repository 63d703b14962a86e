/**
 * Computes the next sizes of a Deployment's ReplicaSets. Sources: pkg/controller/deployment rolling.go, recreate.go,
 * sync.go.
 */
import { compareInt64 } from "../../api/machinery/int64.js";
import type { Deployment, PodTemplateSpec, ReplicaSet } from "../../client/api.js";
import { canonicalJson } from "../runtime/hash.js";
import { DESIRED_REPLICAS, getIntAnnotation, revisionOf } from "./annotations.js";
import {
  byAge,
  desiredReplicas,
  isRollingUpdate,
  isSaturated,
  maxUnavailable,
  newSetSize,
  proportionalSizes,
  sizeOf,
  totalAvailable,
  totalSize,
} from "./replica-counts.js";

export const HASH_LABEL = "pod-template-hash";

/** Sets the size of a ReplicaSet. `force` writes its annotations even when the size stays. */
export interface Scale {
  readonly set: ReplicaSet;
  readonly to: number;
  readonly force?: boolean;
}

/** The new set, which has the Deployment's template, and the old ones. */
export interface Sets {
  readonly newSet: ReplicaSet | undefined;
  readonly oldSets: readonly ReplicaSet[];
}

export const allOf = ({ newSet, oldSets }: Sets): ReplicaSet[] => (newSet ? [...oldSets, newSet] : [...oldSets]);
const activeOf = (sets: readonly ReplicaSet[]): ReplicaSet[] => sets.filter((set) => sizeOf(set) > 0);

const texts = new WeakMap<object, string>();
/** Serializes a pod template without its hash label. */
function templateText(template: PodTemplateSpec): string {
  let text = texts.get(template);
  if (text === undefined) {
    const { labels, ...metadata } = template.metadata ?? {};
    const { [HASH_LABEL]: _, ...rest } = labels ?? {};
    text = canonicalJson({ metadata: { ...metadata, labels: rest }, spec: template.spec });
    texts.set(template, text);
  }
  return text;
}
export const sameTemplate = (a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean =>
  templateText(a ?? {}) === templateText(b ?? {});

/** Splits ReplicaSets into new and old. If several match the Deployment's template, the oldest counts as new. */
export function sortSets(d: Deployment, sets: readonly ReplicaSet[]): Sets {
  const sorted = [...sets].sort(byAge);
  const newSet = sorted.find((set) => sameTemplate(set.spec.template, d.spec.template));
  return { newSet, oldSets: sorted.filter((set) => set !== newSet) };
}

/** Whether `spec.replicas` differs from the desired-replicas annotation of an active ReplicaSet. */
export const isScalingEvent = (d: Deployment, sets: Sets): boolean =>
  activeOf(allOf(sets)).some((set) => {
    const annotated = getIntAnnotation(set, DESIRED_REPLICAS);
    return annotated !== undefined && annotated !== desiredReplicas(d);
  });

/**
 * Plans scaling outside a rollout. A single active ReplicaSet gets all replicas. If the new ReplicaSet is saturated,
 * the old ones are scaled to 0. Otherwise all are scaled proportionally.
 */
export function planScaling(d: Deployment, sets: Sets): Scale[] {
  const all = allOf(sets);
  if (all.length === 0) return [];
  const active = activeOf(all);
  if (active.length <= 1) {
    const set = active[0] ?? sets.newSet ?? [...sets.oldSets].sort(byAge).at(-1)!;
    return sizeOf(set) === desiredReplicas(d) ? [] : [{ set, to: desiredReplicas(d) }];
  }
  if (isSaturated(d, sets.newSet)) return activeOf(sets.oldSets).map((set) => ({ set, to: 0 }));
  if (!isRollingUpdate(d)) return [];
  return proportionalSizes(d, active).map(({ set, size }) => ({ set, to: size, force: true }));
}

/** Plans the scale-up half of a rolling update, adding as many new pods as maxSurge allows. */
export function planNewSet(d: Deployment, newSet: ReplicaSet, sets: Sets): Scale[] {
  const size = sizeOf(newSet);
  const desired = desiredReplicas(d);
  const to = size > desired ? desired : size === desired ? size : newSetSize(d, totalSize(allOf(sets)), size);
  return to === size ? [] : [{ set: newSet, to }];
}

/**
 * Plans the scale-down half of a rolling update. Removes unhealthy old pods first, then as many healthy pods as
 * maxUnavailable allows. A ReplicaSet can appear in the result once for each step.
 */
export function planOldSets(d: Deployment, newSet: ReplicaSet, sets: Sets): Scale[] {
  const old = activeOf(sets.oldSets).sort(byAge);
  if (old.length === 0) return [];
  const minAvailable = desiredReplicas(d) - maxUnavailable(d);
  const newUnavailable = sizeOf(newSet) - (newSet.status?.availableReplicas ?? 0);
  // Unavailable new pods limit the scale-down; otherwise a broken rollout would delete all old pods.
  const maxScaleDown = totalSize(allOf(sets)) - minAvailable - newUnavailable;
  if (maxScaleDown <= 0) return [];

  const sizes = new Map(old.map((set) => [set, sizeOf(set)]));
  const steps: Scale[] = [];
  const shrink = (set: ReplicaSet, by: number): void => {
    const to = sizes.get(set)! - by;
    sizes.set(set, to);
    steps.push({ set, to });
  };

  let cleaned = 0;
  for (const set of old) {
    if (cleaned >= maxScaleDown) break;
    const unhealthy = sizes.get(set)! - (set.status?.availableReplicas ?? 0);
    if (unhealthy === 0) continue;
    // More available pods than replicas means that the ReplicaSet was just scaled down. Wait for its status to catch
    // up.
    if (unhealthy < 0) return steps;
    const by = Math.min(maxScaleDown - cleaned, unhealthy);
    shrink(set, by);
    cleaned += by;
  }

  const spare = totalAvailable([...old, newSet]) - minAvailable;
  let taken = 0;
  for (const set of old) {
    if (taken >= spare) break;
    const by = Math.min(sizes.get(set)!, spare - taken);
    if (by === 0) continue;
    shrink(set, by);
    taken += by;
  }
  return steps;
}

/** Plans the first step of the Recreate strategy, which scales all old ReplicaSets to 0. */
export const planRecreate = (sets: Sets): Scale[] => activeOf(sets.oldSets).map((set) => ({ set, to: 0 }));

/** Old sets beyond the history limit that have no pods left, lowest revision first. */
export function planCleanup(d: Deployment, sets: Sets): ReplicaSet[] {
  const alive = sets.oldSets.filter((set) => !set.metadata.deletionTimestamp);
  const surplus = alive.length - (d.spec.revisionHistoryLimit ?? 0);
  if (surplus <= 0) return [];
  const compare = (a: ReplicaSet, b: ReplicaSet): number => {
    const [ra, rb] = [revisionOf(a), revisionOf(b)];
    return ra === undefined || rb === undefined || ra === rb ? byAge(a, b) : compareInt64(ra, rb);
  };
  return alive
    .sort(compare)
    .slice(0, surplus)
    .filter(
      (set) =>
        !set.status?.replicas &&
        sizeOf(set) === 0 &&
        (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0),
    );
}
