/** Completes an instruction to change a pod's spec with the steps that make the change reach the pod. */
import { isKind } from "../../api/kinds/conventions.js";
import { CONTROLLER_REVISIONS, type Pod, type StatefulSet } from "../../client/api.js";
import { kubectl } from "../../client/component/commands.js";
import { type NamedObject, podRef, refOf } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import type { Informers } from "../../client/index.js";
import { ordinalOf, revisionOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import { type CheckSubject, childrenOf, ownerOf, subjectOf, topWorkloadOf } from "../workloads.js";
import type { Advice } from "./advice.js";

type SpecAdvice = Pick<Advice, "cause"> & { readonly fix: Phrase };

/** A kubectl command that changes a workload's template, without the workload's name. */
type SetCommand = readonly [verb: string, ...args: string[]];

const rollBack = (workload: NamedObject, revision: string): string =>
  kubectl("rollout undo", workload, `--to-revision=${revision}`);

const isBelowPartition = (set: StatefulSet, pod: Pod): boolean =>
  ordinalOf(pod) - startOrdinal(set) < (set.spec.updateStrategy?.rollingUpdate?.partition ?? 0);

/**
 * Recognizes a broken pod whose StatefulSet already has a newer template. A pod that is not Ready blocks its own update.
 * Source: "Forced rollback" in the StatefulSet documentation.
 */
export function adviseOnStuckRevision(informers: Informers, pod: Pod): SpecAdvice | undefined {
  const { ref, object: set } = topWorkloadOf(informers, pod);
  if (!isKind(set, "StatefulSet", ref.kind) || isBelowPartition(set, pod)) return undefined;
  if (!set.status?.updateRevision || revisionOf(pod) === set.status.updateRevision) return undefined;
  return {
    cause: say`${pod.metadata.name} is stuck at the old revision ${revisionOf(pod)}, although the template of statefulset ${ref.name} has changed`,
    fix: say`delete the pod, so that it is recreated from the current template: ${kubectl("delete", podRef(pod))}`,
  };
}

function changeStatefulSet(informers: Informers, set: StatefulSet, pod: Pod, change: Phrase): SpecAdvice {
  const ref = refOf("StatefulSet", set);
  const { currentRevision = "", updateRevision } = set.status ?? {};
  const deletePod = kubectl("delete", podRef(pod));
  if (isBelowPartition(set, pod))
    return { fix: say`${change}; then lower the partition to include the pod, and delete it: ${deletePod}` };

  const previous =
    currentRevision === updateRevision
      ? undefined
      : informers.informer(CONTROLLER_REVISIONS).get(ref.namespace ?? "", currentRevision);
  const choice = previous ? say`${change}; or roll back: ${rollBack(ref, String(previous.revision))}` : change;
  return { fix: say`${choice}; then delete the pod, which may block its own update: ${deletePod}` };
}

/** Whether the pod belongs to a StatefulSet that has ready pods from the same template. */
export function hasReadySiblings(informers: Informers, pod: Pod): boolean {
  const { ref, object: set } = topWorkloadOf(informers, pod);
  if (!isKind(set, "StatefulSet", ref.kind) || !set.status?.readyReplicas) return false;
  const { updateRevision, updatedReplicas, replicas } = set.status;
  return revisionOf(pod) === updateRevision && updatedReplicas === replicas;
}

/** Returns the number of an earlier revision of the pod's Deployment that still has ready pods. */
function findWorkingRevision(informers: Informers, deployment: CheckSubject, pod: Pod): string | undefined {
  const numberOf = (set: CheckSubject | undefined): string | undefined =>
    set?.object.metadata.annotations?.["deployment.kubernetes.io/revision"];
  const broken = Number(numberOf(ownerOf(informers, subjectOf("Pod", pod))));
  return childrenOf(informers, deployment)
    .filter(({ object }) => object.status?.readyReplicas)
    .map(numberOf)
    .find((revision) => Number(revision) < broken);
}

/** `setCommand` makes the change. It is left out where the API server would refuse it. */
export function changePodSpec(
  informers: Informers,
  pod: Pod,
  instruction: Phrase,
  setCommand?: SetCommand,
): SpecAdvice {
  const workload = topWorkloadOf(informers, pod);
  const { ref, object } = workload;
  if (ref.kind === "Job") return { fix: say`${instruction}; then delete job ${ref.name} and create it again` };
  // The image is one of the few fields of a pod that can change.
  if (ref.kind === "Pod" && setCommand?.[0] !== "set image")
    return { fix: say`${instruction}; then delete pod ${ref.name} and create it again` };

  const change = setCommand ? say`${instruction}: ${kubectl(setCommand[0], ref, ...setCommand.slice(1))}` : instruction;
  if (isKind(object, "StatefulSet", ref.kind))
    return adviseOnStuckRevision(informers, pod) ?? changeStatefulSet(informers, object, pod, change);
  if (isKind(object, "Deployment", ref.kind)) {
    if (object.spec.paused) return { fix: say`${change}; then resume the rollout: ${kubectl("rollout resume", ref)}` };
    const revision = findWorkingRevision(informers, workload, pod);
    return { fix: revision ? say`${change}; or roll back: ${rollBack(ref, revision)}` : change };
  }
  const isRolling = isKind(object, "DaemonSet", ref.kind) && object.spec.updateStrategy?.type !== "OnDelete";
  if (ref.kind === "Pod" || isRolling) return { fix: change };

  const job = ref.kind === "CronJob" ? ownerOf(informers, subjectOf("Pod", pod)) : undefined;
  if (job && pod.status?.phase === "Failed") return { fix: say`${change}; then wait for the next job` };
  return { fix: say`${change}; then delete what has the old template: ${kubectl("delete", job?.ref ?? podRef(pod))}` };
}
