/** Explains a Deployment's rollout progress for `mockube why`. */
import type { Deployment, ReplicaSet } from "../../client/api.js";
import type { DecisionStatement, NamedObject } from "../../client/component/journal.js";
import { type Phrase, say, verbatim } from "../../client/component/phrase.js";
import { adviceForRejectedWrite } from "../runtime/explanations.js";
import { allSets, type Sets } from "./plan.js";
import {
  desiredReplicas,
  isRollingUpdate,
  maxSurge,
  maxUnavailable,
  sizeOf,
  totalAvailable,
} from "./replica-counts.js";
import { findCondition } from "./status.js";

const replicaSetRef = (set: ReplicaSet): NamedObject => ({
  kind: "ReplicaSet",
  namespace: set.metadata.namespace,
  name: set.metadata.name ?? "",
});
const deploymentRef = (deployment: Deployment): NamedObject => ({
  kind: "Deployment",
  namespace: deployment.metadata.namespace,
  name: deployment.metadata.name ?? "",
});
const hasUnavailableReplicas = (set: ReplicaSet): boolean => (set.status?.availableReplicas ?? 0) < sizeOf(set);

/** Explains a sync that failed. */
export const explainFailedSync = (deployment: Deployment, because: string): DecisionStatement => ({
  about: deploymentRef(deployment),
  state: say`is not rolled out`,
  because: verbatim(because),
  unblocks: adviceForRejectedWrite(because),
});

/**
 * Explains a rollout's progress, given the ReplicaSets after the sync. `hasOldPods` matters only for the Recreate
 * strategy.
 */
export function explainRollout(deployment: Deployment, sets: Sets, hasOldPods: boolean): DecisionStatement[] {
  if (deployment.metadata.deletionTimestamp) return [];
  const about = deploymentRef(deployment);
  const { newSet, oldSets } = sets;
  const desired = desiredReplicas(deployment);
  const updatedCount = newSet ? sizeOf(newSet) : 0;
  const outdatedSets = oldSets.filter((set) => sizeOf(set) > 0 || (set.status?.replicas ?? 0) > 0);

  const timedOut = findCondition(deployment.status?.conditions, "Progressing")?.reason === "ProgressDeadlineExceeded";
  const deadlineNote = timedOut
    ? say`, and has made no progress for progressDeadlineSeconds (${deployment.spec.progressDeadlineSeconds})`
    : "";
  if (deployment.spec.paused) {
    if (newSet && outdatedSets.length === 0) return explainUnavailable(deployment, sets, deadlineNote);
    return [
      {
        about,
        state: say`is not rolled out`,
        because: say`it is paused with ${updatedCount} of ${desired} pods updated`,
        rule: "spec.paused",
        unblocks: say`it is resumed: kubectl rollout resume deployment/${deployment.metadata.name}`,
      },
    ];
  }
  if (outdatedSets.length === 0 && updatedCount >= desired) return explainUnavailable(deployment, sets, deadlineNote);
  if (!isRollingUpdate(deployment)) {
    if (!hasOldPods) return [];
    return [
      {
        about,
        state: say`is not rolled out${deadlineNote}`,
        because: say`pods of ${outdatedSets.map((set) => set.metadata.name).join(", ")} still exist`,
        rule: "Recreate",
        waitsFor: outdatedSets.map(replicaSetRef),
        unblocks: say`they are gone`,
      },
    ];
  }
  const available = totalAvailable(allSets(sets));
  const minAvailable = desired - maxUnavailable(deployment);
  return [
    {
      about,
      state: say`has ${updatedCount} of ${desired} pods updated${deadlineNote}`,
      because: say`${available} pods are available, at least ${minAvailable} must be, and there may be at most ${desired + maxSurge(deployment)}`,
      rule: `RollingUpdate with maxUnavailable ${deployment.spec.strategy?.rollingUpdate?.maxUnavailable}, maxSurge ${deployment.spec.strategy?.rollingUpdate?.maxSurge}`,
      waitsFor: allSets(sets).filter(hasUnavailableReplicas).map(replicaSetRef),
      unblocks: say`more of its pods are available`,
    },
  ];
}

/** Explains a rollout in which all pods are updated, but some are unavailable. */
function explainUnavailable(deployment: Deployment, sets: Sets, deadlineNote: Phrase | ""): DecisionStatement[] {
  const { newSet } = sets;
  if (!newSet || !hasUnavailableReplicas(newSet)) return [];
  return [
    {
      about: deploymentRef(deployment),
      state: say`has ${newSet.status?.availableReplicas ?? 0} of ${desiredReplicas(deployment)} pods available${deadlineNote}`,
      because: say`not all pods of ${newSet.metadata.name} are available`,
      waitsFor: [replicaSetRef(newSet)],
      unblocks: say`its pods are available`,
    },
  ];
}
