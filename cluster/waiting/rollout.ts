/**
 * Checks a rollout against its pods. A workload's status only has counts, and those can add up while a pod still has
 * to be replaced: after a rollback, for example, they include terminating pods and the pods below a partition.
 */
import type { KindHook } from "../../api/kinds/kind.js";
import type { DaemonSet, Deployment, StatefulSet } from "../../api/kinds/schema/api/apps.v1.js";
import { type ApiObject, CONTROLLER_REVISIONS, NODES, PODS, type Pod, REPLICA_SETS } from "../../client/api.js";
import { isPodActive, isPodReady } from "../../client/helpers/pod-util.js";
import { CHANGES_ONLY, type Informer, type Informers } from "../../client/index.js";
import { isUpdated, nodeEligibility, REVISION_HASH_LABEL, targetNode } from "../../controllers/daemonset/nodes.js";
import { splitNewAndOld } from "../../controllers/deployment/plan.js";
import { sortRevisions } from "../../controllers/history/history.js";
import { addControllerIndex, listControlledBy } from "../../controllers/runtime/adoption.js";
import {
  isOrdinalInRange,
  ordinalOf,
  replicasOf,
  revisionOf,
  startOrdinal,
} from "../../controllers/statefulset/identity.js";
import { topWorkloadOf } from "../../diagnosis/objects/workloads.js";

interface RolloutPods {
  readonly desired: number;
  /** The pods that can count toward `desired`. */
  readonly replicas: readonly Pod[];
  /** The pods that the controller replaces because of their revision. */
  readonly outdated: readonly Pod[];
}

function ownedBy<T extends ApiObject>(informer: Informer<T>, { metadata }: ApiObject): readonly T[] {
  addControllerIndex(informer);
  return listControlledBy(informer, metadata.uid ?? "");
}

function statefulSetPods(informers: Informers, set: StatefulSet): RolloutPods | undefined {
  if (ownedBy(informers.informer(CONTROLLER_REVISIONS), set).length === 0) return undefined;
  const pods = ownedBy(informers.informer(PODS), set);
  const { type, rollingUpdate: { partition = 0 } = {} } = set.spec.updateStrategy ?? {};
  const mayStayOld = (pod: Pod): boolean =>
    type === "OnDelete" || (partition > 0 && ordinalOf(pod) - startOrdinal(set) < partition);
  return {
    desired: replicasOf(set),
    replicas: pods.filter((pod) => isOrdinalInRange(set, ordinalOf(pod))),
    outdated: pods.filter((pod) => !mayStayOld(pod) && revisionOf(pod) !== set.status?.updateRevision),
  };
}

function deploymentPods(informers: Informers, deployment: Deployment): RolloutPods | undefined {
  const { newSet, oldSets } = splitNewAndOld(deployment, ownedBy(informers.informer(REPLICA_SETS), deployment));
  const podsOf = (set: ApiObject): readonly Pod[] => ownedBy(informers.informer(PODS), set);
  const replicas = newSet ? podsOf(newSet) : [];
  // As in `kubectl rollout status`, a terminating pod counts as replaced.
  const outdated = oldSets.flatMap(podsOf).filter(isPodActive);
  if (replicas.length + outdated.length === 0) return undefined;
  return { desired: deployment.spec.replicas ?? 1, replicas, outdated };
}

function daemonSetPods(informers: Informers, set: DaemonSet): RolloutPods | undefined {
  const latest = sortRevisions(ownedBy(informers.informer(CONTROLLER_REVISIONS), set)).at(-1);
  const hash = latest?.metadata.labels?.[REVISION_HASH_LABEL];
  if (hash === undefined) return undefined;
  const replicas = ownedBy(informers.informer(PODS), set).filter((pod) => {
    const node = informers.informer(NODES).get("", targetNode(pod) ?? "");
    return node && nodeEligibility(set, node).shouldRun;
  });
  const outdated =
    set.spec.updateStrategy?.type === "OnDelete" ? [] : replicas.filter((pod) => !isUpdated(set, pod, hash));
  return { desired: set.status?.desiredNumberScheduled ?? 0, replicas, outdated };
}

/** Each returns undefined if no controller manages the workload, as when a test writes the status itself. */
const ROLLOUTS = new Map<string, KindHook<[Informers, ApiObject], RolloutPods | undefined>>([
  ["StatefulSet", statefulSetPods],
  ["Deployment", deploymentPods],
  ["DaemonSet", daemonSetPods],
]);

/** Returns why the pods of a built-in workload are not rolled out, or undefined if they are. */
export function findUnfinishedRollout(informers: Informers, kind: string, workload: ApiObject): string | undefined {
  const pods = ROLLOUTS.get(kind)?.(informers, workload);
  if (!pods) return undefined;
  if (pods.outdated.length > 0) return `pod ${pods.outdated[0].metadata.name} is not updated`;
  const ready = pods.replicas.filter((pod) => isPodActive(pod) && isPodReady(pod)).length;
  return ready < pods.desired ? `${ready} of ${pods.desired} pods are ready` : undefined;
}

/**
 * Calls `onChange` with a workload of this kind when one of its pods changes, because its status may stay identical.
 * Returns a function that stops watching.
 */
export function watchRolloutPods(
  informers: Informers,
  kind: string,
  onChange: (workload: ApiObject) => void,
): () => void {
  if (!ROLLOUTS.has(kind)) return () => {};
  const notify = (pod: Pod): void => {
    const { ref, object } = topWorkloadOf(informers, pod);
    if (ref.kind === kind) onChange(object);
  };
  return informers.informer(PODS).handle({ update: notify, delete: notify }, CHANGES_ONLY);
}
