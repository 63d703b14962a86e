import { labelSelectorAsSelector, matchesLabelSelector } from "../../api/kinds/labels.js";
import { PODS, type Pod, type ReplicaSet, splitKey } from "../../client/api.js";
import type { Reconcile, ReconcileResult } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { controllerOf, podFromTemplate } from "../../client/helpers/pod-template.js";
import { isPodActive, isPodTerminating, nextAvailabilityCheck } from "../../client/helpers/pod-util.js";
import { addControllerIndex, claimObjects, listControlledBy, listOrphans } from "../runtime/adoption.js";
import { listByLabels } from "../runtime/label-index.js";
import { createPodControl } from "../runtime/pod-control.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { slowStartBatch } from "../runtime/slow-start.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { explainReplicaSet } from "./explanations.js";
import type { Flavour } from "./flavours.js";
import { plan, type ReplicaSetPlan } from "./plan.js";
import { calculateStatus, isStatusStale } from "./status.js";

interface ReplicaSetDeps extends ReconcilerDeps {
  /** Whether the controller manages ReplicaSets or ReplicationControllers. */
  readonly flavour: Flavour;
}

/**
 * No watch event marks the end of minReadySeconds, so this schedules a check for when the next pod becomes available.
 */
function requeueForAvailability(
  set: ReplicaSet,
  status: ReturnType<typeof calculateStatus>,
  activePods: readonly Pod[],
  now: number,
): ReconcileResult {
  const minReadySeconds = set.spec.minReadySeconds ?? 0;
  const isWaitingForAvailability =
    minReadySeconds > 0 && (status.readyReplicas ?? 0) !== (status.availableReplicas ?? 0);
  if (!isWaitingForAvailability) return undefined;
  return { requeueAfterMs: nextAvailabilityCheck(activePods, minReadySeconds, now) ?? minReadySeconds * 1000 };
}

/**
 * Creates the reconciler, which claims a ReplicaSet's pods, creates or deletes pods to match its replica count, and
 * updates its status.
 */
export function createReconcile(deps: ReplicaSetDeps): Reconcile {
  const { gvk, resource, selectorOf } = deps.flavour;
  const sets = deps.informers.informer<ReplicaSet>(resource);
  const pods = deps.informers.informer(PODS);
  const setClient = deps.client.resource<ReplicaSet>(resource);
  const podClient = deps.client.resource(PODS);
  addControllerIndex(pods);
  addControllerIndex(sets);

  const podControl = createPodControl(podClient, deps.recorder, gvk);

  /**
   * Lists the pods of every ReplicaSet that has the same owner as `set`, usually a Deployment. Returns no pods if `set`
   * has no owner.
   */
  const relatedPods = (set: ReplicaSet): Pod[] => {
    const owner = controllerOf(set);
    if (!owner) return [];
    const related = new Map<string, Pod>();
    for (const sibling of listControlledBy(sets, owner.uid)) {
      const selector = selectorOf(sibling);
      const matches = (pod: Pod): boolean => matchesLabelSelector(selector, pod.metadata.labels);
      for (const pod of listByLabels(pods, sibling.metadata.namespace ?? "", selector?.matchLabels, matches))
        related.set(pod.metadata.uid ?? "", pod);
    }
    return [...related.values()];
  };

  /** Creates and deletes the planned pods. Returns the first error. */
  const applyPlan = async (set: ReplicaSet, { createCount, podsToDelete }: ReplicaSetPlan): Promise<unknown> => {
    if (createCount > 0) {
      const { errors } = await slowStartBatch(createCount, () =>
        podControl.create(set, podFromTemplate(set.spec.template ?? { spec: { containers: [] } }, set, gvk)),
      );
      return errors[0];
    }
    const results = await Promise.allSettled(
      podsToDelete.map((pod) => podControl.delete(set, pod.metadata.name ?? "")),
    );
    return results.find((result) => result.status === "rejected")?.reason;
  };

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const set = sets.get(namespace, name);
    // Recording nothing clears the `mockube why` notes of a deleted ReplicaSet.
    if (!set) return deps.notes.record(key);

    const selector = labelSelectorAsSelector(selectorOf(set));
    const uid = set.metadata.uid ?? "";
    const ownedPods = listControlledBy(pods, uid);
    const activePods = await claimObjects({
      owner: set,
      ownerGvk: gvk,
      selector,
      candidateKind: "Pod",
      candidates: [...ownedPods, ...listOrphans(pods, namespace)].filter(isPodActive),
      resource: podClient,
      getLatestOwner: () => setClient.get(namespace, name),
    });
    const terminatingCount = deps.flavour.countsTerminating
      ? ownedPods.filter((pod) => isPodTerminating(pod) && selector.matches(pod.metadata.labels)).length
      : undefined;

    const podChanges = plan(set, activePods, () => relatedPods(set), deps.clock.now());
    const failure = await applyPlan(set, podChanges);

    const now = deps.clock.now();
    deps.notes.record(key, explainReplicaSet(gvk.kind, set, activePods, failure, now));
    const status = calculateStatus(set, activePods, terminatingCount, failure, now);
    if (isStatusStale(set, status))
      await modifyIfSameUid(setClient, set, (current) => ({ ...current, status }), "status").catch(
        ignoreErrors(isNotFound),
      );
    if (failure !== undefined) throw failure;
    return requeueForAvailability(set, status, activePods, now);
  };
}
