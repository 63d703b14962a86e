/**
 * CronJob. Sources: pkg/registry/batch/cronjob, pkg/apis/batch/v1 SetDefaults_CronJob,
 * api/discovery/apis__batch__v1.json.
 */

import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import { workloadWarnings } from "../../core/podtemplate/workload.js";
import type { Kind } from "../../kind.js";
import { emptyStruct } from "../../object.js";
import type { CronJob } from "../../schema/api/batch.v1.js";
import { keepStatus, statusView } from "../../status.js";
import { defaultJobParts } from "../job/defaults.js";
import { jobSpecWarnings } from "../job/index.js";
import { cronJobPrinter } from "./printer.js";
import { validateCronJob, validateCronJobUpdate } from "./validate.js";

function defaultCronJob(object: CronJob): void {
  object.spec ??= emptyStruct();
  const spec = object.spec;
  spec.concurrencyPolicy ||= "Allow";
  spec.suspend ??= false;
  spec.successfulJobsHistoryLimit ??= 3;
  spec.failedJobsHistoryLimit ??= 1;
  spec.jobTemplate ??= {};
  spec.jobTemplate.spec ??= emptyStruct();
  defaultJobParts(spec.jobTemplate.spec);
}

/** Warns about a time zone inside the schedule. The message says `spec.spec.schedule` because upstream's does. */
const zoneWarning = (schedule: string | undefined): string[] =>
  schedule?.includes("TZ")
    ? [
        "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details",
      ]
    : [];

export const cronJob: Kind<CronJob> = {
  ...builtInKind("batch/v1", "CronJob"),
  shortNames: ["cj"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultCronJob,
  prepareForCreate(object) {
    object.status = {};
    object.metadata.generation = 1;
  },
  prepareForUpdate(object, old) {
    keepStatus(object, old);
  },
  validate: validateCronJob,
  validateUpdate: validateCronJobUpdate,
  warnings: (object, old) => [
    ...workloadWarnings(object, old, () => jobSpecWarnings(object.spec?.jobTemplate?.spec, "spec.jobTemplate.spec")),
    ...(old ? zoneWarning(object.spec?.schedule) : []),
  ],
  generation: createSpecChangedHook("CronJobSpec"),
  status: statusView({
    validateUpdate: () => [],
  }),
  printer: cronJobPrinter,
};
