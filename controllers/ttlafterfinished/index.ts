/** Deletes Jobs some time after they have finished. Source: pkg/controller/ttlafterfinished. */
import { JOBS, type Job, keyOf, splitKey } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { parseTime } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

/**
 * The time at which a Job expires, in epoch milliseconds. Undefined if it is unfinished, has no TTL or is being
 * deleted.
 */
function expiry(job: Job): number | undefined {
  const { ttlSecondsAfterFinished: ttl } = job.spec;
  if (ttl === undefined || job.metadata.deletionTimestamp) return undefined;
  const finished = job.status?.conditions?.find(
    (condition) => (condition.type === "Complete" || condition.type === "Failed") && condition.status === "True",
  );
  const finishedAtMs = parseTime(finished?.lastTransitionTime);
  return finishedAtMs === undefined ? undefined : finishedAtMs + ttl * 1000;
}

/**
 * Creates the controller. A finished Job is kept for at least `minRetentionMs`, to imitate the latency of upstream's
 * API requests. Without that delay, the Job of a Helm 4 hook can be deleted before Helm has seen it succeed. Helm then
 * fails with NotFound.
 */
export const createTtlAfterFinishedController = (minRetentionMs = 0): Controller => ({
  name: "ttl-after-finished-controller",
  start(ctx) {
    const jobs = ctx.informers.informer(JOBS);
    const client = controllerClient(ctx.client, "ttl-after-finished-controller").resource(JOBS);
    const queue = createWorkQueue(ctx, {
      name: "ttl-after-finished",
      workers: 5,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const job = jobs.get(namespace, name);
        const expiresAt = job && expiry(job);
        if (expiresAt === undefined) return undefined;
        const remainingMs = expiresAt - ctx.clock.now();
        if (remainingMs > 0) return { requeueAfterMs: remainingMs };
        await client
          .delete(namespace, name, { propagationPolicy: "Foreground", preconditions: { uid: job?.metadata.uid ?? "" } })
          .catch(ignoreErrors(isNotFound));
        return undefined;
      },
    });
    const enqueue = (job: Job): void => {
      if (expiry(job) === undefined) return;
      if (minRetentionMs > 0) queue.addAfter(keyOf(job), minRetentionMs);
      else queue.add(keyOf(job));
    };
    const unsubscribe = jobs.handle({ add: enqueue, update: enqueue });
    return toRunningController(unsubscribe, queue.stop);
  },
});
