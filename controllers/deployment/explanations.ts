/** Explains a Deployment's rollout progress for `mockube why`. */
import type { Deployment, ReplicaSet } from "../../client/api.js";
import { kubectl } from "../../client/explanations/commands.js";
import { type DecisionStatement, refOf } from "../../client/explanations/journal.js";
import { advise, type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import { explainRejectedWrite } from "../runtime/explanations.js";
import { allSets, type DeploymentReplicaSets } from "./plan.js";
import {
  desiredReplicas,
  isRollingUpdate,
  maxSurge,
  maxUnavailable,
  replicasOf,
  totalAvailable,
} from "./replica-counts.js";
import { findCondition } from "./status.js";

const replicaSetRef = (set: ReplicaSet): NamedObject => refOf("ReplicaSet", set);
const hasUnavailableReplicas = (set: ReplicaSet): boolean => (set.status?.availableReplicas ?? 0) < replicasOf(set);

/** Explains a sync that failed. */
export const explainFailedSync = (deployment: Deployment, error: unknown): DecisionStatement => ({
  about: refOf("Deployment", deployment),
  state: say`is not rolled out`,
  ...explainRejectedWrite(error),
});

/**
 * Explains a rollout's progress, given the ReplicaSets after the sync. `hasOldPods` matters only for the Recreate
 * strategy.
 */
export function explainRollout(
  deployment: Deployment,
  sets: DeploymentReplicaSets,
  hasOldPods: boolean,
): DecisionStatement[] {
  if (deployment.metadata.deletionTimestamp) return [];
  const { newSet, oldSets } = sets;
  const outdatedSets = oldSets.filter((set) => replicasOf(set) > 0 || (set.status?.replicas ?? 0) > 0);

  if (deployment.spec.paused) {
    const isUpToDate = newSet && outdatedSets.length === 0;
    return isUpToDate ? explainUnavailable(deployment, sets) : [explainPaused(deployment, sets)];
  }
  if (outdatedSets.length === 0 && updatedCount(sets) >= desiredReplicas(deployment))
    return explainUnavailable(deployment, sets);
  if (isRollingUpdate(deployment)) return [explainRollingUpdate(deployment, sets)];
  return hasOldPods ? [explainRecreate(deployment, outdatedSets)] : [];
}

const updatedCount = ({ newSet }: DeploymentReplicaSets): number => (newSet ? replicasOf(newSet) : 0);

/** Returns a clause to append if the progress deadline has passed. */
function deadlineNote(deployment: Deployment): Phrase | "" {
  const timedOut = findCondition(deployment.status?.conditions, "Progressing")?.reason === "ProgressDeadlineExceeded";
  return timedOut
    ? say`, and has made no progress for progressDeadlineSeconds (${deployment.spec.progressDeadlineSeconds})`
    : "";
}

function explainPaused(deployment: Deployment, sets: DeploymentReplicaSets): DecisionStatement {
  return {
    about: refOf("Deployment", deployment),
    state: say`is not rolled out`,
    because: say`it is paused with ${updatedCount(sets)} of ${desiredReplicas(deployment)} pods updated`,
    rule: "spec.paused",
    isFailure: true,
    fix: advise`resume the rollout: ${kubectl("rollout resume", refOf("Deployment", deployment))}`,
  };
}

function explainRecreate(deployment: Deployment, outdatedSets: readonly ReplicaSet[]): DecisionStatement {
  return {
    about: refOf("Deployment", deployment),
    state: say`is not rolled out${deadlineNote(deployment)}`,
    because: say`pods of ${outdatedSets.map((set) => set.metadata.name).join(", ")} still exist`,
    rule: "Recreate",
    waitsFor: outdatedSets.map(replicaSetRef),
    unblocks: say`they are gone`,
  };
}

function explainRollingUpdate(deployment: Deployment, sets: DeploymentReplicaSets): DecisionStatement {
  const desired = desiredReplicas(deployment);
  const available = totalAvailable(allSets(sets));
  const minAvailable = desired - maxUnavailable(deployment);
  const limits = deployment.spec.strategy?.rollingUpdate;
  return {
    about: refOf("Deployment", deployment),
    state: say`has ${updatedCount(sets)} of ${desired} pods updated${deadlineNote(deployment)}`,
    because: say`${available} pods are available, at least ${minAvailable} must be, and there may be at most ${desired + maxSurge(deployment)}`,
    rule: `RollingUpdate with maxUnavailable ${limits?.maxUnavailable}, maxSurge ${limits?.maxSurge}`,
    // The newest first, because the user may already have corrected what keeps an older one from running.
    waitsFor: allSets(sets).toReversed().filter(hasUnavailableReplicas).map(replicaSetRef),
    unblocks: say`more of its pods are available`,
  };
}

/** Explains a rollout in which all pods are updated, but some are unavailable. */
function explainUnavailable(deployment: Deployment, { newSet }: DeploymentReplicaSets): DecisionStatement[] {
  if (!newSet || !hasUnavailableReplicas(newSet)) return [];
  return [
    {
      about: refOf("Deployment", deployment),
      state: say`has ${newSet.status?.availableReplicas ?? 0} of ${desiredReplicas(deployment)} pods available${deadlineNote(deployment)}`,
      because: say`not all pods of ${newSet.metadata.name} are available`,
      waitsFor: [replicaSetRef(newSet)],
      unblocks: say`its pods are available`,
    },
  ];
}
