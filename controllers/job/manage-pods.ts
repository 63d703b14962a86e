/**
 * Creates, adopts and deletes the pods of a Job. Source: pkg/controller/job/job_controller.go manageJob,
 * deleteActivePods.
 */

import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import { JOBS, type Job, PODS, type Pod } from "../../client/api.js";
import type { Client, Informer, ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import { addControllerIndex, claimObjects, listControlledBy, listOrphans } from "../runtime/adoption.js";
import { createPodControl } from "../runtime/pod-control.js";
import { slowStartBatch } from "../runtime/slow-start.js";
import { buildJobPod, JOB } from "./new-pod.js";
import type { JobPlan } from "./plan.js";
import { hasTrackingFinalizer, JOB_TRACKING_FINALIZER } from "./pods.js";
import type { JobPodSurvey } from "./survey.js";

/** Removes the tracking finalizer from a pod. A pod that is gone is not an error. */
export async function removeTrackingFinalizer(pods: ResourceClient<Pod>, pod: Pod): Promise<void> {
  if (!hasTrackingFinalizer(pod)) return;
  const patch = { metadata: { "$deleteFromPrimitiveList/finalizers": [JOB_TRACKING_FINALIZER] } };
  await pods
    .patch(pod.metadata.namespace ?? "", pod.metadata.name ?? "", "application/strategic-merge-patch+json", patch)
    .catch(ignoreErrors(isNotFound));
}

export const firstFailure = (results: readonly PromiseSettledResult<unknown>[]): unknown =>
  results.find((result) => result.status === "rejected")?.reason;

/** The pod counts after a plan was applied, and the first error. */
export interface ManagedPods {
  readonly active: number;
  readonly ready: number;
  readonly terminating: number;
  readonly failure: unknown;
}

interface JobPods {
  /** Returns the pods of a Job, after adopting the matching pods that have no owner. */
  claimPods(job: Job): Promise<Pod[]>;
  /**
   * Deletes pods. If `removeFinalizer` is true, their tracking finalizer is removed first, so that they count as
   * neither succeeded nor failed.
   */
  deletePods(
    job: Job,
    survey: JobPodSurvey,
    podsToDelete: readonly Pod[],
    removeFinalizer: boolean,
  ): Promise<ManagedPods>;
  /** Deletes the pods that the plan lists. If it lists none, creates the planned pods instead. */
  manage(job: Job, survey: JobPodSurvey, plan: JobPlan): Promise<ManagedPods>;
}

export function createJobPods(client: Client, pods: Informer<Pod>, recorder: EventRecorder): JobPods {
  const jobClient = client.resource(JOBS);
  const podClient = client.resource(PODS);
  const podControl = createPodControl(podClient, recorder, JOB);
  addControllerIndex(pods);

  const deletePods = async (
    job: Job,
    survey: JobPodSurvey,
    podsToDelete: readonly Pod[],
    removeFinalizer: boolean,
  ): Promise<ManagedPods> => {
    const results = await Promise.allSettled(
      podsToDelete.map(async (pod) => {
        if (removeFinalizer) await removeTrackingFinalizer(podClient, pod);
        await podControl.delete(job, pod.metadata.name ?? "");
      }),
    );
    const deleted = podsToDelete.filter((_, i) => results[i]?.status === "fulfilled");
    return {
      active: survey.active.length - deleted.length,
      ready: survey.ready - deleted.filter(isPodReady).length,
      terminating: survey.terminating + deleted.length,
      failure: firstFailure(results),
    };
  };

  const managePods = async (
    job: Job,
    survey: JobPodSurvey,
    { podsToDelete, createCount, indexes }: JobPlan,
  ): Promise<ManagedPods> => {
    if (podsToDelete.length > 0) {
      const removeFinalizer = true;
      return deletePods(job, survey, podsToDelete, removeFinalizer);
    }

    const { ready, terminating } = survey;
    const { successes, errors } = await slowStartBatch(createCount, (i) => {
      const index = indexes?.[i];
      const replacedPod = index === undefined ? undefined : survey.indexes?.awaitingReplacement.get(index);
      return podControl.create(job, buildJobPod(job, index, replacedPod));
    });
    return { active: survey.active.length + successes, ready, terminating, failure: errors[0] };
  };

  const claimPods = (job: Job): Promise<Pod[]> => {
    const { namespace = "", name = "", uid = "" } = job.metadata;
    return claimObjects({
      owner: job,
      ownerGvk: JOB,
      selector: labelSelectorAsSelector(job.spec.selector),
      candidateKind: "Pod",
      candidates: [
        ...listControlledBy(pods, uid).filter((pod) => controllerOf(pod)?.kind === "Job"),
        ...listOrphans(pods, namespace),
      ],
      resource: podClient,
      finalizer: JOB_TRACKING_FINALIZER,
      getLatestOwner: () => jobClient.get(namespace, name),
    });
  };

  return { claimPods, deletePods, manage: managePods };
}
