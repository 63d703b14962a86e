import { labelSelectorAsSelector, type Selector } from "../../api/kinds/labels.js";
import {
  CONTROLLER_REVISIONS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  type Pod,
  STATEFUL_SETS,
  type StatefulSet,
  splitKey,
  withGvk,
} from "../../client/api.js";
import type { Reconcile, ReconcileResult } from "../../client/controller/types.js";
import { aggregateErrors, isNotFound } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { nextAvailabilityCheck } from "../../client/helpers/pod-util.js";
import { expendableRevisions, RevisionHistory } from "../history/history.js";
import { addControllerIndex, claimObjects, listControlledBy, listOrphans } from "../runtime/adoption.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { slowStartBatch } from "../runtime/slow-start.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { StatefulSetStepRunner } from "./effects.js";
import { explainStatefulSet, explainSyncError, type StepFailure, type SyncOutcome } from "./explanations.js";
import { isMemberOf, revisionOf, STATEFUL_SET } from "./identity.js";
import { plan, replaceableAt, type StatefulSetPhase, type StatefulSetStep } from "./plan.js";
import { type RecreateStage, recreateConditions, usesRecreate } from "./recreate.js";
import { explainDisabledRecreate, explainRecreate } from "./recreate-explanations.js";
import { type StatefulSetRevisions, syncRevisions } from "./revisions.js";
import { completeRollingUpdate, isStatusStale, isUpdateComplete, type ReplicaCounts, statusFields } from "./status.js";

/** Creates the reconciler, which claims a StatefulSet's pods and revisions, runs the plan, and updates the status. */
export function createReconcile(deps: ReconcilerDeps): Reconcile {
  const { features } = deps.release;
  const sets = deps.informers.informer(STATEFUL_SETS);
  const pods = deps.informers.informer(PODS);
  const claimInformer = deps.informers.informer(PERSISTENT_VOLUME_CLAIMS);
  const setClient = deps.client.resource(STATEFUL_SETS);
  const podClient = deps.client.resource(PODS);
  const history = new RevisionHistory(
    deps.client.resource(CONTROLLER_REVISIONS),
    deps.informers.informer(CONTROLLER_REVISIONS),
    STATEFUL_SET,
  );
  const effects = new StatefulSetStepRunner({
    pods: podClient,
    claims: deps.client.resource(PERSISTENT_VOLUME_CLAIMS),
    claimInformer,
    recorder: deps.recorder,
  });
  addControllerIndex(pods);

  const adoptRevisions = async (set: StatefulSet, selector: Selector): Promise<void> => {
    const unowned = history.list(set, selector).filter((revision) => !controllerOf(revision));
    if (unowned.length === 0) return;
    const fresh = await setClient.get(set.metadata.namespace ?? "", set.metadata.name ?? "");
    if (fresh.metadata.uid !== set.metadata.uid || fresh.metadata.deletionTimestamp) {
      throw new Error(
        `can't adopt ControllerRevisions: ${set.metadata.namespace}/${set.metadata.name} is being deleted or was replaced`,
      );
    }
    for (const revision of unowned) await history.adopt(set, revision);
  };

  const claimPods = (set: StatefulSet, selector: Selector): Promise<Pod[]> => {
    const { namespace = "", name = "", uid = "" } = set.metadata;
    return claimObjects({
      owner: set,
      ownerGvk: STATEFUL_SET,
      selector,
      candidateKind: "Pod",
      candidates: [...listControlledBy(pods, uid), ...listOrphans(pods, namespace)],
      filter: (pod) => isMemberOf(set, pod, features),
      resource: podClient,
      getLatestOwner: () => setClient.get(namespace, name),
    });
  };

  const writeStatus = async (set: StatefulSet, counts: ReplicaCounts, stage?: RecreateStage): Promise<void> => {
    const conditionsOf = ({ status }: StatefulSet) =>
      usesRecreate(set)
        ? recreateConditions(status?.conditions, stage, isUpdateComplete(set, counts), deps.clock.now())
        : status?.conditions;
    if (!isStatusStale(set, counts) && conditionsOf(set) === set.status?.conditions) return;
    const status = statusFields(counts);
    const withStatus = (current: StatefulSet): StatefulSet => {
      const conditions = features.StatefulSetKeepsConditions ? conditionsOf(current) : undefined;
      return { ...current, status: conditions ? { ...status, conditions } : status };
    };
    await modifyIfSameUid(setClient, set, withStatus, "status");
  };

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const set = sets.get(namespace, name);
    // Recording nothing clears the `mockube why` notes of a deleted StatefulSet.
    if (!set) return deps.notes.record(key);

    // Otherwise the notes of an earlier sync would stay, although they are no longer the reason.
    const recordAndThrow = (error: unknown): never => {
      deps.notes.record(key, [explainSyncError(set, error)]);
      throw error;
    };
    const selector = labelSelectorAsSelector(set.spec.selector);
    await adoptRevisions(set, selector).catch(recordAndThrow);
    const members = await claimPods(set, selector).catch(recordAndThrow);
    const now = deps.clock.now();
    const revisions = await syncRevisions(history, set, history.list(set, selector)).catch(recordAndThrow);
    if (usesRecreate(set) && !features.StatefulSetRecreateStrategy) {
      // The set was stored before the gate was turned off.
      const message = `statefulset ${key} uses Recreate strategy but feature gate StatefulSetRecreateStrategy is disabled`;
      deps.recorder.event(withGvk(set, STATEFUL_SET), "Warning", "UnknownStrategy", message);
      deps.notes.record(key, [explainDisabledRecreate(set)]);
      await truncateHistory(history, set, members, revisions);
      throw new Error(message);
    }
    const { phases, blockers, status, recreate } = plan({
      set,
      features,
      pods: members,
      claim: (claimName) => claimInformer.get(namespace, claimName),
      now,
      ...revisions,
    });

    const { errors, deletedForUpdate, ...outcome } = await runPhases(effects, set, phases);
    const statements = [
      ...explainStatefulSet(set, blockers, outcome, status),
      ...explainRecreate(set, recreate?.outdatedPods ?? []),
    ];
    deps.notes.record(key, statements);
    // As upstream, a failed deletion leaves the Progressing condition unchanged.
    const stage = recreate?.stage === "deleting" && errors.length > 0 ? undefined : recreate?.stage;

    const currentReplicas = status.currentReplicas - deletedForUpdate;
    const counts = completeRollingUpdate(set, { ...status, currentReplicas }, features);
    const collectError = (error: unknown): void => {
      if (!isNotFound(error)) errors.push(error);
    };
    // Write the status even after an error, because the counts are still right.
    await writeStatus(set, counts, stage).catch((error: unknown) => {
      if (!isNotFound(error)) deps.notes.record(key, [...statements, explainSyncError(set, error)]);
      collectError(error);
    });
    await truncateHistory(history, set, members, revisions).catch(collectError);
    const failure = aggregateErrors(errors);
    if (failure) throw failure;

    return nextTimedSync(set, members, counts, now);
  };
}

async function truncateHistory(
  history: RevisionHistory,
  set: StatefulSet,
  members: readonly Pod[],
  revisions: StatefulSetRevisions,
): Promise<void> {
  const limit = set.spec.revisionHistoryLimit ?? 10;
  if (limit < 0 || revisions.sorted.length <= limit) return;
  const revisionsInUse = new Set([revisions.current.name, revisions.update.name, ...members.map(revisionOf)]);
  for (const revision of expendableRevisions(revisions.sorted, revisionsInUse, limit)) await history.delete(revision);
}

/** Requeues the set for when a rejected pod may be replaced, or a ready pod becomes available. */
function nextTimedSync(set: StatefulSet, members: readonly Pod[], counts: ReplicaCounts, now: number): ReconcileResult {
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const delays = members.map((pod) => (replaceableAt(pod) ?? 0) - now).filter((ms) => ms > 0);
  if (minReadySeconds > 0 && counts.readyReplicas !== counts.availableReplicas)
    delays.push(nextAvailabilityCheck(members, minReadySeconds, now) ?? minReadySeconds * 1000);
  return delays.length > 0 ? { requeueAfterMs: Math.min(...delays) } : undefined;
}

interface StatefulSetPhasesOutcome extends SyncOutcome {
  /** Holds the error of the phase that failed, if any. */
  readonly errors: unknown[];
  /** The number of pods that were deleted for a rolling update. */
  readonly deletedForUpdate: number;
}

/** Runs the phases in order, and stops at the first one that fails. */
async function runPhases(
  effects: StatefulSetStepRunner,
  set: StatefulSet,
  phases: readonly StatefulSetPhase[],
): Promise<StatefulSetPhasesOutcome> {
  const errors: unknown[] = [];
  const failures: StepFailure[] = [];
  let deletedForUpdate = 0;
  const attempted = new Set<StatefulSetStep>();
  const runStep = async (step: StatefulSetStep): Promise<void> => {
    attempted.add(step);
    const isDeletionForUpdate = step.do === "delete" && step.reason === "update";
    try {
      await effects.run(set, step);
      if (isDeletionForUpdate) deletedForUpdate++;
    } catch (error) {
      if (step.do === "delete" && step.reason === "recreate" && isNotFound(error)) return;
      // A pod that was already gone counts as deleted, but the error is still reported and retried.
      if (isDeletionForUpdate && isNotFound(error)) deletedForUpdate++;
      failures.push({ step, error });
      throw error;
    }
  };

  try {
    for (const phase of phases) await runPhase(phase, runStep);
  } catch (error) {
    errors.push(error);
  }
  const steps = errors.length > 0 ? phases.flatMap(({ stepsPerPod }) => stepsPerPod.flat()) : [];
  const skippedDeletion = steps.filter((step) => step.do === "delete").find((step) => !attempted.has(step));
  return { errors, failures, skippedDeletion, deletedForUpdate };
}

async function runPhase(phase: StatefulSetPhase, run: (step: StatefulSetStep) => Promise<void>): Promise<void> {
  const runAll = async (steps: readonly StatefulSetStep[]): Promise<void> => {
    for (const step of steps) await run(step);
  };
  if (phase.ordered) {
    for (const steps of phase.stepsPerPod) await runAll(steps);
    return;
  }
  const { errors } = await slowStartBatch(phase.stepsPerPod.length, (index) => runAll(phase.stepsPerPod[index]));
  const failure = aggregateErrors(errors);
  if (failure) throw failure;
}
