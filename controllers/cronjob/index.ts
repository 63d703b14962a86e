import { ScheduleError } from "../../api/kinds/batch/cronjob/schedule.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { CRON_JOBS, type CronJob, JOBS, type Job, keyOf, withGvk } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { explainKind } from "../../client/explanations/journal.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { resolveControllerRef } from "../runtime/enqueue-owners.js";
import { explainCronJob } from "./explanations.js";
import { CRON_JOB, lastScheduledAt, msUntilNextStart } from "./plan.js";
import { createReconcile } from "./reconcile.js";
import { parseCronJobSchedule } from "./schedule.js";

/** Starts Jobs on a schedule. The decisions are made in plan.ts. */
export const cronJobController: Controller = {
  name: "cronjob-controller",
  start(ctx) {
    const cronJobs = ctx.informers.informer(CRON_JOBS);
    const jobs = ctx.informers.informer(JOBS);
    const recorder = ctx.recorder("cronjob-controller");
    const reconcile = createReconcile({
      client: controllerClient(ctx.client, "cronjob-controller"),
      informers: ctx.informers,
      features: ctx.release.features,
      clock: ctx.clock,
      recorder,
    });
    /** The errors of the latest reconciles, for `mockube why`. Each is retried until it succeeds. */
    const failures = new Map<string, unknown>();
    const queue = createWorkQueue(ctx, {
      name: "cronjob",
      workers: 5,
      async reconcile(key) {
        try {
          const result = await reconcile(key);
          failures.delete(key);
          return result;
        } catch (error) {
          failures.set(key, error);
          throw error;
        }
      },
    });

    const enqueueOwner = (job: Job): void => {
      const cronJob = resolveControllerRef(cronJobs, "CronJob", job);
      if (cronJob) queue.add(keyOf(cronJob));
    };
    /** Handles a changed schedule: queues the CronJob for its next scheduled time, without starting a Job now. */
    const reschedule = (cronJob: CronJob): void => {
      try {
        const wait = msUntilNextStart(cronJob, cronJob.status ?? {}, parseCronJobSchedule(cronJob), ctx.clock.now());
        if (Number.isFinite(wait)) queue.addAfter(keyOf(cronJob), wait, "scheduled");
      } catch (error) {
        if (!(error instanceof ScheduleError)) throw error;
        const message = `unparseable schedule for cronjob: ${cronJob.spec.schedule}`;
        recorder.event(withGvk(cronJob, CRON_JOB), "Warning", "UnParseableCronJobSchedule", message);
      }
    };
    /**
     * Returns the start time of the next Job, undefined if there will be none, or the error if the schedule is invalid.
     */
    const nextStart = (cronJob: CronJob): number | undefined | Error => {
      const earliest = Math.max(ctx.clock.now(), lastScheduledAt(cronJob, cronJob.status ?? {}));
      return resultOrError(ScheduleError, () => parseCronJobSchedule(cronJob).next(earliest));
    };

    const cleanups = [
      ctx.journal.registerSource(
        "cronjob-controller",
        explainKind("CronJob", cronJobs, (cronJob) =>
          explainCronJob(cronJob, nextStart(cronJob), ctx.clock.now(), failures.get(keyOf(cronJob))),
        ),
      ),
      cronJobs.handle({
        add: (cronJob) => queue.add(keyOf(cronJob)),
        update(cronJob, old) {
          const scheduleChanged =
            cronJob.spec.schedule !== old.spec.schedule || cronJob.spec.timeZone !== old.spec.timeZone;
          if (scheduleChanged) reschedule(cronJob);
          else queue.add(keyOf(cronJob));
        },
      }),
      jobs.handle({ add: enqueueOwner, update: enqueueOwner, delete: enqueueOwner }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
};
