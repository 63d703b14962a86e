import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import {
  CONTROLLER_REVISIONS,
  type ControllerRevision,
  DAEMON_SETS,
  type DaemonSet,
  NODES,
  PODS,
  type Pod,
  splitKey,
  withGvk,
} from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import type { Reconcile, ReconcileResult } from "../../client/controller/types.js";
import { aggregateErrors, ignoreErrors, isNotFound } from "../../client/errors.js";
import { isPodTerminal, isTerminating, nextAvailabilityCheck } from "../../client/helpers/pod-util.js";
import { addControllerIndex, claimObjects, listControlledBy, listOrphans } from "../runtime/adoption.js";
import { canonicalJson } from "../runtime/hash.js";
import { createPodControl } from "../runtime/pod-control.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { slowStartBatch } from "../runtime/slow-start.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { explainDaemonSet } from "./explanations.js";
import { FailedPodBackoff } from "./failures.js";
import { buildDaemonPod, DAEMON_SET, targetNode } from "./nodes.js";
import {
  type DaemonSetPlan,
  type DaemonSetState,
  type DaemonSetUpkeep,
  planDaemonSetUpkeep,
  planRollingUpdate,
} from "./plan.js";
import { DaemonRevisions } from "./revisions.js";
import { calculateStatus } from "./status.js";

/** The maximum number of pods created or deleted in one sync. */
const MAX_PODS_PER_SYNC = 250;

function recordEndedPods(recorder: EventRecorder, set: DaemonSet, { terminatedPods }: DaemonSetUpkeep): void {
  const involvedObject = withGvk(set, DAEMON_SET);
  for (const { pod, node } of terminatedPods) {
    const podLabel = `daemon pod ${pod.metadata.namespace}/${pod.metadata.name} on node ${node}`;
    if (pod.status?.phase === "Failed") {
      recorder.event(involvedObject, "Warning", "FailedDaemonPod", `Found failed ${podLabel}, will try to kill it`);
    } else {
      const message = `Found succeeded ${podLabel}, will try to delete it`;
      recorder.event(involvedObject, "Normal", "SucceededDaemonPod", message);
    }
  }
}

async function updateStatus(setClient: ResourceClient<DaemonSet>, state: DaemonSetState): Promise<void> {
  const { set } = state;
  const { generation = 0 } = set.metadata;
  const status = calculateStatus(state);
  const isGenerationObserved = (set.status?.observedGeneration ?? 0) >= generation;
  if (isGenerationObserved && canonicalJson(set.status ?? {}) === canonicalJson(status)) return;

  // Keep the latest collision count, which the revision sync writes separately.
  const withStatus = (latest: DaemonSet): DaemonSet => ({
    ...latest,
    status: {
      ...status,
      ...(latest.status?.collisionCount === undefined ? {} : { collisionCount: latest.status.collisionCount }),
    },
  });
  await modifyIfSameUid(setClient, set, withStatus, "status").catch(ignoreErrors(isNotFound));
}

export function createReconcile(deps: ReconcilerDeps): Reconcile {
  const { client, informers, clock, recorder, notes } = deps;
  const sets = informers.informer(DAEMON_SETS);
  const pods = informers.informer(PODS);
  const nodes = informers.informer(NODES);
  const setClient = client.resource(DAEMON_SETS);
  const podClient = client.resource(PODS);
  addControllerIndex(pods);
  const podControl = createPodControl(podClient, recorder, DAEMON_SET);
  const revisions = new DaemonRevisions({
    release: deps.release,
    sets: setClient,
    revisions: client.resource(CONTROLLER_REVISIONS),
    informer: informers.informer(CONTROLLER_REVISIONS),
    pods: podClient,
  });
  const failedPodBackoff = new FailedPodBackoff();

  const claimPods = (set: DaemonSet): Promise<Pod[]> => {
    const { namespace = "", name = "", uid = "" } = set.metadata;
    return claimObjects({
      owner: set,
      ownerGvk: DAEMON_SET,
      selector: labelSelectorAsSelector(set.spec.selector),
      candidateKind: "Pod",
      candidates: [...listControlledBy(pods, uid), ...listOrphans(pods, namespace)],
      resource: podClient,
      getLatestOwner: () => setClient.get(namespace, name),
    });
  };

  const claimPodsAndReadState = async (set: DaemonSet, hash: string): Promise<DaemonSetState> => {
    const byNode = new Map<string, Pod[]>();
    for (const pod of await claimPods(set)) {
      // Ignore a terminated pod that is only waiting for a finalizer.
      if (isPodTerminal(pod) && isTerminating(pod)) continue;
      const node = targetNode(pod);
      if (node !== undefined) byNode.set(node, [...(byNode.get(node) ?? []), pod]);
    }
    return { set, nodes: nodes.list(), podsByNode: byNode, hash, now: clock.now() };
  };

  /** Attempts the planned creations and deletions, then throws their aggregated errors. */
  const applyPlan = async ({ set, hash }: DaemonSetState, plan: DaemonSetPlan): Promise<void> => {
    const createCount = Math.min(plan.nodesNeedingPods.length, MAX_PODS_PER_SYNC);
    const { errors: createErrors } = await slowStartBatch(createCount, (i) =>
      podControl.create(set, buildDaemonPod(set, plan.nodesNeedingPods[i], hash)),
    );
    const deletions = await Promise.allSettled(
      plan.podsToDelete.slice(0, MAX_PODS_PER_SYNC).map((name) => podControl.delete(set, name)),
    );
    const deleteErrors = deletions.filter((result) => result.status === "rejected").map(({ reason }) => reason);
    const failure = aggregateErrors([...createErrors, ...deleteErrors]);
    if (failure) throw failure;
  };

  /** Creates and deletes pods, and advances the rolling update. Returns the delay until failed pods may be replaced. */
  const syncPods = async (
    set: DaemonSet,
    hash: string,
    oldRevisions: readonly ControllerRevision[],
  ): Promise<number | undefined> => {
    const state = await claimPodsAndReadState(set, hash);
    const backoffKey = (node: string): string => `${set.metadata.uid}/${set.status?.observedGeneration ?? 0}/${node}`;
    const upkeep = planDaemonSetUpkeep(state, (node) => failedPodBackoff.checkOrStart(backoffKey(node), state.now));
    recordEndedPods(recorder, set, upkeep);
    await applyPlan(state, upkeep);

    // If pods were just created or deleted, postpone the rolling update. Those pod changes trigger another sync.
    const isUpkeepComplete = upkeep.nodesNeedingPods.length === 0 && upkeep.podsToDelete.length === 0;
    if (isUpkeepComplete && set.spec.updateStrategy?.type === "RollingUpdate")
      await applyPlan(state, planRollingUpdate(state));

    await revisions.cleanUp(oldRevisions, await claimPods(set), set.spec.revisionHistoryLimit ?? 10);
    return upkeep.retryMs;
  };

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const set = sets.get(namespace, name);
    // Clear the explanation for `mockube why`. It could be wrong for a terminating DaemonSet, whose revisions may be
    // deleted before its pods.
    if (!set || set.metadata.deletionTimestamp) return notes.record(key);

    const { hash, oldRevisions } = await revisions.sync(set, () => claimPods(set));
    let retryMs: number | undefined;
    let failure: unknown;
    try {
      retryMs = await syncPods(set, hash, oldRevisions);
    } catch (error) {
      // The status must be updated even after a failure, so the error is rethrown further down.
      failure = error;
    }

    const state = await claimPodsAndReadState(set, hash);
    await updateStatus(setClient, state);
    const allPods = [...state.podsByNode.values()].flat();
    const activePods = allPods.filter((pod) => !isPodTerminal(pod));
    notes.record(key, explainDaemonSet({ ...set, status: calculateStatus(state) }, activePods, failure, state.now));
    if (failure !== undefined) throw failure;

    const availabilityCheckMs = nextAvailabilityCheck(allPods, set.spec.minReadySeconds ?? 0, state.now);
    const delays = [retryMs, availabilityCheckMs].filter((ms) => ms !== undefined);
    if (delays.length > 0) return { requeueAfterMs: Math.min(...delays) };
  };
}
