/** The progress of a rollout, and what it waits for, for `mockube why`. */
import type { Deployment, ReplicaSet } from "../../client/api.js";
import type { DecisionStatement, NamedObject } from "../../client/component/journal.js";
import { type Phrase, say, verbatim } from "../../client/component/phrase.js";
import { adviceForRejectedWrite } from "../runtime/explanations.js";
import { allOf, type Sets } from "./plan.js";
import {
  desiredReplicas,
  isRollingUpdate,
  maxSurge,
  maxUnavailable,
  sizeOf,
  totalAvailable,
} from "./replica-counts.js";
import { findCondition, isComplete } from "./status.js";

const refOf = (set: ReplicaSet): NamedObject => ({
  kind: "ReplicaSet",
  namespace: set.metadata.namespace,
  name: set.metadata.name ?? "",
});
const deploymentRef = (d: Deployment): NamedObject => ({
  kind: "Deployment",
  namespace: d.metadata.namespace,
  name: d.metadata.name ?? "",
});
const hasUnavailableReplicas = (set: ReplicaSet): boolean => (set.status?.availableReplicas ?? 0) < sizeOf(set);

/** Explains a sync that failed. */
export const explainFailedSync = (d: Deployment, because: string): DecisionStatement => ({
  about: deploymentRef(d),
  state: say`is not rolled out`,
  because: verbatim(because),
  unblocks: adviceForRejectedWrite(because),
});

/**
 * Explains a rollout's progress, given the ReplicaSets after the sync. `hasOldPods` matters only for the Recreate
 * strategy.
 */
export function explainRollout(d: Deployment, sets: Sets, hasOldPods: boolean): DecisionStatement[] {
  if (d.metadata.deletionTimestamp) return [];
  const about = deploymentRef(d);
  const { newSet, oldSets } = sets;
  const desired = desiredReplicas(d);
  const updated = newSet ? sizeOf(newSet) : 0;
  const outdated = oldSets.filter((set) => sizeOf(set) > 0 || (set.status?.replicas ?? 0) > 0);
  const statements: DecisionStatement[] = [];
  const timedOut = findCondition(d.status?.conditions, "Progressing")?.reason === "ProgressDeadlineExceeded";
  const deadline = timedOut
    ? say`, and has made no progress for progressDeadlineSeconds (${d.spec.progressDeadlineSeconds})`
    : "";
  if (d.spec.paused) {
    if (newSet && outdated.length === 0) return explainUnavailable(d, sets, deadline);
    return [
      {
        about,
        state: say`is not rolled out`,
        because: say`it is paused with ${updated} of ${desired} pods updated`,
        rule: "spec.paused",
        unblocks: say`it is resumed: kubectl rollout resume deployment/${d.metadata.name}`,
      },
    ];
  }
  if (outdated.length === 0 && updated >= desired) return explainUnavailable(d, sets, deadline);
  if (!isRollingUpdate(d)) {
    if (!hasOldPods) return statements;
    return [
      {
        about,
        state: say`is not rolled out${deadline}`,
        because: say`pods of ${outdated.map((set) => set.metadata.name).join(", ")} still exist`,
        rule: "Recreate",
        waitsFor: outdated.map(refOf),
        unblocks: say`they are gone`,
      },
    ];
  }
  const available = totalAvailable(allOf(sets));
  const minAvailable = desired - maxUnavailable(d);
  return [
    {
      about,
      state: say`has ${updated} of ${desired} pods updated${deadline}`,
      because: say`${available} pods are available, at least ${minAvailable} must be, and there may be at most ${desired + maxSurge(d)}`,
      rule: `RollingUpdate with maxUnavailable ${d.spec.strategy?.rollingUpdate?.maxUnavailable}, maxSurge ${d.spec.strategy?.rollingUpdate?.maxSurge}`,
      waitsFor: allOf(sets).filter(hasUnavailableReplicas).map(refOf),
      unblocks: say`more of its pods are available`,
    },
  ];
}

/** Explains a rollout in which all pods are updated, but some are unavailable. */
function explainUnavailable(d: Deployment, sets: Sets, deadline: Phrase | ""): DecisionStatement[] {
  const { newSet } = sets;
  if (!newSet || (isComplete(d, d.status) && !hasUnavailableReplicas(newSet)) || !hasUnavailableReplicas(newSet))
    return [];
  return [
    {
      about: deploymentRef(d),
      state: say`has ${newSet.status?.availableReplicas ?? 0} of ${desiredReplicas(d)} pods available${deadline}`,
      because: say`not all pods of ${newSet.metadata.name} are available`,
      waitsFor: [refOf(newSet)],
      unblocks: say`its pods are available`,
    },
  ];
}
