/**
 * A Job that gives up deletes the pods that are still restarting, and their logs go with them. This keeps the cause of
 * such a pod's failure for as long as the Job exists. The same goes for a Helm test, until it runs again.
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
import { keyOfObject } from "./findings/finding.js";
import { isHelmTest, topWorkloadOf } from "./objects/workloads.js";
import { describeEndlessWork } from "./rules/assumptions.js";

/** A manual clock can reach a Job's deadline while its program is still computing. */
function adviseOnEndlessWork(context: CheckContext, pod: Pod): Advice | undefined {
  const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  const [cause] = containers.flatMap((container) => describeEndlessWork(context, pod, container) ?? []);
  return cause ? { cause, isOvertaken: true } : undefined;
}

function remember(context: CheckContext, pod: Pod, key: string): void {
  const advice = adviseOnFailedContainer(context, pod) ?? adviseOnEndlessWork(context, pod);
  if (!advice) return;
  const { deletedPods } = context;
  // The failure of another pod says more.
  if (advice.isOvertaken && deletedPods.has(key)) return;
  const failed = advice.failedContainer;
  deletedPods.set(key, { ...advice, failedContainer: failed && { ...failed, log: quoteLog(context, pod, failed) } });
}

export const rememberDeletedPods = (context: CheckContext): Controller => ({
  name: "deleted-pods",
  start() {
    const { informers, deletedPods } = context;
    // Restoring a snapshot may have replaced the Jobs.
    deletedPods.clear();
    const findTestKey = (pod: Pod): string => {
      const { ref, object } = topWorkloadOf(informers, pod);
      return isHelmTest(object) ? keyOfObject(ref) : "";
    };
    const add = (pod: Pod): void => void deletedPods.delete(findTestKey(pod));
    const update = (pod: Pod, old: Pod): void => {
      const testKey = pod.status?.phase === "Failed" && !pod.metadata.deletionTimestamp && findTestKey(pod);
      if (testKey) remember(context, pod, testKey);
      const owner = pod.metadata.deletionTimestamp && !old.metadata.deletionTimestamp ? controllerOf(pod) : undefined;
      if (owner?.kind !== "Job" || !informers.informer(JOBS).get(pod.metadata.namespace ?? "", owner.name)) return;
      remember(context, pod, owner.uid);
    };
    return toRunningController(
      informers.informer(PODS).handle({ add, update }, CHANGES_ONLY),
      informers
        .informer(JOBS)
        .handle({ delete: ({ metadata }) => void deletedPods.delete(metadata.uid ?? "") }, CHANGES_ONLY),
    );
  },
});
