/** Completes an instruction to change a pod's spec with the steps that make the change reach the pod. */

import { isKind } from "../../api/kinds/conventions.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import type { CronJob, Pod, StatefulSet } from "../../client/api.js";
import { kubectl, kubectlDelete, kubectlPatch } from "../../client/explanations/commands.js";
import { podRef } from "../../client/explanations/journal.js";
import {
  advise,
  editing,
  editingManifests,
  type Fix,
  type NamedObject,
  type Phrase,
  recreating,
  rollingOut,
  say,
  withEffect,
  writing,
} from "../../client/explanations/phrase.js";
import { containerStatusesOf, isPodActive, isPodReady } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { ordinalOf, revisionOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import { formatObject } from "../findings/finding.js";
import { either, inSteps } from "../findings/fix-steps.js";
import {
  type CheckSubject,
  helmHooksOf,
  ownerOf,
  podsOf,
  subjectOf,
  templateOf,
  topOf,
  topWorkloadOf,
} from "../objects/workloads.js";
import { rolloutLosesData } from "../storage/forecast.js";
import { findWorkingRevision, type WorkingRevision } from "./working-revisions.js";

type StuckAdvice = { readonly cause: Phrase; readonly fix: Fix };

/** A kubectl command that changes a workload's template, without the workload's name. */
type SetCommand = readonly [verb: string, ...args: string[]];

function rollBack(workload: NamedObject, { number, template }: WorkingRevision): Fix {
  const verb = "rollout undo";
  const undo = kubectl(verb, workload, `--to-revision=${number}`);
  const step = advise`roll back: ${writing({ object: workload, verb, revision: number, template }, undo)}`;
  return withEffect({ rollsBack: workload }, step);
}

/** The command that makes a Deployment stop its old pods before it starts new pods. */
export const setRecreateStrategy = (deployment: NamedObject): Phrase =>
  kubectlPatch(deployment, { spec: { strategy: { type: "Recreate", rollingUpdate: null } } });

/** Ends a rolling update whose new pod waits for something that the old pod holds. */
export const stopOldPodFirst = (deployment: NamedObject): Fix =>
  rollingOut(
    deployment,
    advise`set the strategy to Recreate, which stops the old pod first: ${setRecreateStrategy(deployment)}`,
  );

export const isBelowPartition = (set: StatefulSet, pod: Pod): boolean =>
  ordinalOf(pod) - startOrdinal(set) < (set.spec.updateStrategy?.rollingUpdate?.partition ?? 0);

/** A report folds the replicas that fail alike, so the command names them all. */
function deleteUnready(informers: Informers, set: StatefulSet, pod: Pod): Phrase {
  const alike = podsOf(informers, subjectOf("StatefulSet", set)).filter(
    (other) =>
      other.metadata.name === pod.metadata.name ||
      (!isPodReady(other) &&
        !other.metadata.deletionTimestamp &&
        revisionOf(other) === revisionOf(pod) &&
        isBelowPartition(set, other) === isBelowPartition(set, pod)),
  );
  return kubectlDelete("Pod", (alike.length > 0 ? alike : [pod]).map(podRef));
}

/** Recognizes a pod whose Job has an older template than its CronJob. Such a Job never gets the correction. */
function adviseOnOldJob(informers: Informers, cronJob: CronJob, pod: Pod): StuckAdvice | undefined {
  const job = ownerOf(informers, subjectOf("Pod", pod));
  if (!job || !isPodActive(pod) || semanticEqual(templateOf(job)?.spec, cronJob.spec.jobTemplate.spec?.template.spec))
    return undefined;
  return {
    cause: say`job ${job.ref.name} is stuck with an old template, although that of cronjob ${cronJob.metadata.name} has changed`,
    fix: advise`delete the job, so that the next one has the current template: ${kubectlDelete("Job", [job.ref])}`,
  };
}

/**
 * Recognizes a broken pod whose workload already has a newer template. In a StatefulSet, a pod that is not Ready blocks
 * its own update. Source: "Forced rollback" in the StatefulSet documentation.
 */
export function adviseOnStuckRevision(informers: Informers, pod: Pod): StuckAdvice | undefined {
  const { ref, object: set } = topWorkloadOf(informers, pod);
  if (isKind(set, "CronJob", ref.kind)) return adviseOnOldJob(informers, set, pod);
  if (!isKind(set, "StatefulSet", ref.kind) || isBelowPartition(set, pod)) return undefined;
  if (!set.status?.updateRevision || revisionOf(pod) === set.status.updateRevision) return undefined;
  return {
    cause: say`${nameOf(pod)} is stuck at the old revision ${revisionOf(pod)}, although the template of statefulset ${ref.name} has changed`,
    fix: advise`delete the pod, so that it is recreated from the current template: ${deleteUnready(informers, set, pod)}`,
  };
}

/** If the pod is stuck with an old template, that becomes the cause of its failure, and the failure becomes a fact. */
export function withStuckRevision(informers: Informers, pod: Pod, advice: Advice): Advice {
  const stuck = advice.isFailure && adviseOnStuckRevision(informers, pod);
  return stuck
    ? { ...advice, ...stuck, field: undefined, facts: [advice.cause ?? [], advice.facts ?? []].flat() }
    : advice;
}

function changeStatefulSet(informers: Informers, set: StatefulSet, pod: Pod, change: Fix): Fix {
  const deletePod = deleteUnready(informers, set, pod);
  if (isBelowPartition(set, pod))
    return inSteps([change, advise`lower the partition to include the pod`, advise`delete the pod: ${deletePod}`]);
  // Recreate deletes all outdated pods, whether or not they are ready.
  if (set.spec.updateStrategy?.type === "Recreate") return change;
  // A pod that keeps restarting is Ready only at times.
  if (isPodReady(pod) && containerStatusesOf(pod).every(({ restartCount }) => !restartCount)) return change;
  return inSteps([change, advise`delete the pod, which may block its own update: ${deletePod}`]);
}

/** Whether the pod belongs to a StatefulSet that has ready pods from the same template. */
export function hasReadySiblings(informers: Informers, pod: Pod): boolean {
  const { ref, object: set } = topWorkloadOf(informers, pod);
  if (!isKind(set, "StatefulSet", ref.kind) || !set.status?.readyReplicas) return false;
  const { updateRevision, updatedReplicas, replicas } = set.status;
  return revisionOf(pod) === updateRevision && updatedReplicas === replicas;
}

/** For a change to an immutable field. With a volume at stake, the gate names a recipe instead. */
export const recreate = (ref: NamedObject): Fix =>
  recreating(ref, advise`delete ${ref.kind.toLowerCase()} ${ref.name} and create it again`);

/**
 * Completes a change to the spec of a pod, or to the template of a workload. It is made in the top controller, which
 * would replace anything else. `setCommand` makes the change. It is left out where the API server would refuse it.
 */
export function changePodSpec(
  context: CheckContext,
  target: Pod | CheckSubject,
  instruction: Fix,
  setCommand?: SetCommand,
): Fix {
  const { informers } = context;
  const subject = "ref" in target ? target : subjectOf("Pod", target);
  const workload = topOf(informers, subject);
  const { ref, object } = workload;
  // Helm creates a hook again for each run.
  if (helmHooksOf(object).length > 0) return editingManifests(instruction);
  // The image is one of the few fields of a pod that can change.
  if (ref.kind === "Job" || (ref.kind === "Pod" && setCommand?.[0] !== "set image"))
    return inSteps([editing(ref, instruction), recreate(ref)]);

  const change = setCommand
    ? advise`${instruction}: ${kubectl(setCommand[0], ref, ...setCommand.slice(1))}`
    : editing(ref, instruction);
  if (isKind(object, "Deployment", ref.kind) && object.spec.paused)
    return inSteps([change, advise`resume the rollout: ${kubectl("rollout resume", ref)}`]);
  const pods = "ref" in target ? podsOf(informers, target).filter(isPodActive) : [target];
  // A flaw in a template need not be what broke its pods, so an earlier revision may have it too.
  const working = "ref" in target ? undefined : findWorkingRevision(context, subject);
  const choice = working && !working.hasSameSpec ? either(change, rollBack(ref, working)) : change;
  const fix = replacePods(informers, workload, pods, choice);
  // A correct image lets a stuck rollout go on to the pods that still have their data.
  return setCommand?.[0] === "set image" && rolloutLosesData(informers, workload) ? rollingOut(ref, fix) : fix;
}

/**
 * Gives a failure without a fix the way back to the last revision that has worked. `subject` is the pod that fails, or the
 * controller that cannot create one.
 */
export function withRollback<T extends Advice>(context: CheckContext, subject: CheckSubject, advice: T): T {
  const { informers } = context;
  if (advice.fix || advice.causedBy || advice.needsTime) return advice;
  const workload = topOf(informers, subject);
  const { ref, object } = workload;
  const pod = isKind(subject.object, "Pod", subject.ref.kind) ? subject.object : undefined;
  const working = findWorkingRevision(context, subject);
  // kubectl refuses to roll back a paused Deployment.
  if (!working || (isKind(object, "Deployment", ref.kind) && object.spec.paused)) return advice;
  const { facts = [] } = advice;
  if (working.hasSameSpec) {
    const unchanged = say`revision ${working.number} was ready with the same pod spec, so a rollback would not change what the pod runs`;
    return { ...advice, facts: [...facts, unchanged] };
  }
  if (working.changedConfig) {
    const { kind, name } = working.changedConfig;
    const changed = say`revision ${working.number} was ready, but ${kind} ${name} has changed since its pods started, and a rollback of the template would not undo that`;
    return { ...advice, facts: [...facts, changed] };
  }
  const fix = replacePods(informers, workload, pod ? [pod] : [], rollBack(ref, working));
  const ready = say`revision ${working.number} of ${formatObject(ref)} was ready`;
  return {
    ...advice,
    facts: [...facts, ready],
    fix: rolloutLosesData(informers, workload) ? rollingOut(ref, fix) : fix,
  };
}

/** Adds the steps that replace these pods, unless their controller does that by itself. */
function replacePods(informers: Informers, { ref, object }: CheckSubject, pods: readonly Pod[], change: Fix): Fix {
  const pod = pods.find((candidate) => !isPodReady(candidate)) ?? pods.at(0);
  if (!pod || ref.kind === "Pod" || ref.kind === "Deployment") return change;
  if (isKind(object, "StatefulSet", ref.kind) && object.spec.updateStrategy?.type !== "OnDelete")
    return changeStatefulSet(informers, object, pod, change);
  if (isKind(object, "DaemonSet", ref.kind) && object.spec.updateStrategy?.type !== "OnDelete") return change;

  // A CronJob's next Job gets the new template.
  const job = ref.kind === "CronJob" ? ownerOf(informers, subjectOf("Pod", pod)) : undefined;
  if (job && !isPodActive(pod)) return change;
  const deletion = job ? kubectlDelete("Job", [job.ref]) : kubectlDelete("Pod", pods.map(podRef));
  return inSteps([change, advise`delete what has the old template: ${deletion}`]);
}
