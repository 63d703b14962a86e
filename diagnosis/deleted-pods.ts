/**
 * A Job that gives up deletes the pods that are still restarting, and their logs go with them. This keeps the cause of
 * such a pod's failure for as long as the Job exists.
 */
import { JOBS, PODS, type Pod } from "../client/api.js";
import type { Controller } from "../client/controller/types.js";
import { controllerOf } from "../client/helpers/pod-template.js";
import { CHANGES_ONLY } from "../client/index.js";
import { toRunningController } from "../client/workqueue/work-queue.js";
import { adviseOnFailedContainer } from "./causes/pods.js";
import type { CheckContext } from "./context.js";
import { quoteLog } from "./evidence/log-excerpt.js";
import type { Advice } from "./findings/advice.js";
import { describeEndlessWork } from "./rules/assumptions.js";

/** A manual clock can reach a Job's deadline while its program is still computing. */
function adviseOnEndlessWork(context: CheckContext, pod: Pod): Advice | undefined {
  const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  const [cause] = containers.flatMap((container) => describeEndlessWork(context, pod, container) ?? []);
  return cause ? { cause, isOvertaken: true } : undefined;
}

function remember(context: CheckContext, pod: Pod, jobUid: string): void {
  const advice = adviseOnFailedContainer(context, pod) ?? adviseOnEndlessWork(context, pod);
  if (!advice) return;
  const { deletedPods } = context;
  // The failure of another pod says more.
  if (advice.isOvertaken && deletedPods.has(jobUid)) return;
  const failed = advice.failedContainer;
  deletedPods.set(jobUid, { ...advice, failedContainer: failed && { ...failed, log: quoteLog(context, pod, failed) } });
}

export const rememberDeletedPods = (context: CheckContext): Controller => ({
  name: "deleted-pods",
  start() {
    const { informers, deletedPods } = context;
    // Restoring a snapshot may have replaced the Jobs.
    deletedPods.clear();
    const update = (pod: Pod, old: Pod): void => {
      const owner = pod.metadata.deletionTimestamp && !old.metadata.deletionTimestamp ? controllerOf(pod) : undefined;
      if (owner?.kind !== "Job" || !informers.informer(JOBS).get(pod.metadata.namespace ?? "", owner.name)) return;
      remember(context, pod, owner.uid);
    };
    return toRunningController(
      informers.informer(PODS).handle({ update }, CHANGES_ONLY),
      informers
        .informer(JOBS)
        .handle({ delete: ({ metadata }) => void deletedPods.delete(metadata.uid ?? "") }, CHANGES_ONLY),
    );
  },
});
