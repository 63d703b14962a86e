import { isJobFinished } from "../../api/kinds/batch/job/conditions.js";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import { JOBS, type Job, keyOf, PODS, type Pod, splitKey } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { createWorkQueue, podCountBy, toRunningController } from "../../client/workqueue/work-queue.js";
import { resolveControllerRef } from "../runtime/enqueue-owners.js";
import { createReconcilerDeps } from "../runtime/reconciler-deps.js";
import { removeTrackingFinalizer } from "./manage-pods.js";
import { hasTrackingFinalizer } from "./pods.js";
import { createReconcile, isManagedElsewhere } from "./reconcile.js";

const selects = (job: Job, labels: Record<string, string> | undefined): boolean =>
  matchesLabelSelector(job.spec.selector as LabelSelector, labels);

const NAME = "job-controller";

/** Runs Jobs to completion. plan.ts makes the decisions, and track.ts counts finished pods. */
export const jobController: Controller = {
  name: NAME,
  start(ctx) {
    const jobs = ctx.informers.informer(JOBS);
    const pods = ctx.informers.informer(PODS);
    const deps = createReconcilerDeps(ctx, NAME, "Job");
    const podClient = deps.client.resource(PODS);
    const queue = createWorkQueue(ctx, {
      name: "job",
      workers: 5,
      podCountOf: podCountBy(jobs, ({ status }) => (status?.active ?? 0) + (status?.succeeded ?? 0)),
      reconcile: createReconcile(deps),
    });
    const enqueue = (job: Job): void => queue.add(keyOf(job));
    const jobOf = (pod: Pod): Job | undefined => resolveControllerRef(jobs, "Job", pod);

    /** Whether no Job will count the pod, so that its tracking finalizer can be removed. */
    const isOrphaned = (pod: Pod): boolean => {
      const ref = controllerOf(pod);
      const isControlledByOtherKind = ref && (ref.kind !== "Job" || ref.apiVersion !== "batch/v1");
      if (isControlledByOtherKind) return false;
      const job = jobOf(pod);
      if (!job) return true;
      return !isManagedElsewhere(job) && isJobFinished(job.status?.conditions);
    };

    /** Removes the Job's finalizer from pods whose Job is gone or finished. Source: syncOrphanPod. */
    const orphanQueue = createWorkQueue(ctx, {
      name: "job-orphan-pod",
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const pod = pods.get(namespace, name);
        if (pod && hasTrackingFinalizer(pod) && isOrphaned(pod)) await removeTrackingFinalizer(podClient, pod);
      },
    });
    const enqueueFinalizerRemovals = (job: Job): void => {
      for (const pod of pods.list(job.metadata.namespace)) {
        if (hasTrackingFinalizer(pod) && selects(job, pod.metadata.labels)) orphanQueue.add(keyOf(pod));
      }
    };

    /**
     * Queues the pod's Job. If the Job is gone or finished, queues the removal of the pod's tracking finalizer instead.
     */
    const onPodDelete = (pod: Pod): void => {
      const job = jobOf(pod);
      if (job && !isJobFinished(job.status?.conditions)) enqueue(job);
      else if (hasTrackingFinalizer(pod)) orphanQueue.add(keyOf(pod));
    };

    /** Any Job with a matching selector may adopt a pod that has no controller. */
    const onPodWithoutController = (pod: Pod): void => {
      if (hasTrackingFinalizer(pod)) orphanQueue.add(keyOf(pod));
      if (!pod.metadata.labels) return;
      for (const job of jobs.list(pod.metadata.namespace)) {
        if (selects(job, pod.metadata.labels)) enqueue(job);
      }
    };

    const onPodChange = (pod: Pod): void => {
      if (pod.metadata.deletionTimestamp) {
        onPodDelete(pod);
        return;
      }
      const job = jobOf(pod);
      if (job) enqueue(job);
      if (!controllerOf(pod)) onPodWithoutController(pod);
    };

    const cleanups = [
      jobs.handle({
        add: enqueue,
        update(job) {
          if (isJobFinished(job.status?.conditions)) enqueueFinalizerRemovals(job);
          enqueue(job);
        },
        delete(job) {
          enqueue(job);
          enqueueFinalizerRemovals(job);
        },
      }),
      pods.handle({
        canWait: true,
        add: onPodChange,
        update(pod, old) {
          const formerOwner = controllerOf(old)?.uid === controllerOf(pod)?.uid ? undefined : jobOf(old);
          if (formerOwner) enqueue(formerOwner);
          onPodChange(pod);
        },
        delete: onPodDelete,
      }),
    ];
    return toRunningController(...cleanups, queue.stop, orphanQueue.stop);
  },
};
