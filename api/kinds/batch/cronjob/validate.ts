/** Validates CronJobs. Source: pkg/apis/batch/validation ValidateCronJobCreate, ValidateCronJobUpdate. */

import { type FieldError, invalid, notSupported, printAsJson, required } from "../../../machinery/field.js";
import { byteLength } from "../../../machinery/names.js";
import { loadLocation, ZoneError } from "../../../machinery/time-zone.js";
import { showSelector } from "../../core/pod/internal.js";
import { templateValidationOptions } from "../../core/podtemplate/workload.js";
import type { Release } from "../../releases/types.js";
import type { CronJob, CronJobSpec, JobSpec } from "../../schema/api/batch.v1.js";
import { validateOneOf } from "../../validation/core.js";
import { isPresent } from "../../validation/each.js";
import { validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";
import { validateJobTemplateParts } from "../job/spec.js";
import { parseSchedule, ScheduleError } from "./schedule.js";

/**
 * The maximum length of a CronJob's name. Its Jobs' names add a dash and up to ten digits, and must fit in 63
 * characters.
 */
const MAX_NAME_LENGTH = 52;
const CONCURRENCY_POLICIES = ["Allow", "Forbid", "Replace"];

/** Returns the message with which `parse` rejects a schedule or a time zone, if it does. */
function parseFaults(parse: (text: string) => unknown, text: string): string[] {
  try {
    parse(text);
    return [];
  } catch (error) {
    if (error instanceof ScheduleError || error instanceof ZoneError) return [error.message];
    throw error;
  }
}

/** Only a CronJob that already names a zone in its schedule may go on doing so. */
function inlineZoneFaults({ schedule, timeZone }: CronJobSpec, stored?: CronJobSpec): string[] {
  if (!schedule.includes("TZ")) return [];
  if (!stored?.schedule?.includes("TZ")) return ["cannot use TZ or CRON_TZ in schedule, use timeZone field instead"];
  return isPresent(timeZone) ? ["cannot use both timeZone field and TZ or CRON_TZ in schedule"] : [];
}

function validateSchedule(spec: CronJobSpec, stored?: CronJobSpec): FieldError[] {
  if (!spec.schedule) return [required("spec.schedule")];
  const faults = [...parseFaults(parseSchedule, spec.schedule), ...inlineZoneFaults(spec, stored)];
  return faults.map((text) => invalid("spec.schedule", spec.schedule, text));
}

/** A file name that the tz database allows. */
const ZONE_NAME_PART = /^(?!-|\.\.?$)[\w.+-]{1,14}$/;
const NOT_EXPLICIT = "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones";

function zoneFaults(name: string): string[] {
  if (name === "") return ["timeZone must be nil or non-empty string"];
  if (!name.split("/").every((part) => ZONE_NAME_PART.test(part))) return [`unknown time zone ${name}`];
  return [...(/^local$/i.test(name) ? [NOT_EXPLICIT] : []), ...parseFaults(loadLocation, name)];
}

function validateSpec(spec: CronJobSpec, release: Release, stored?: CronJobSpec): FieldError[] {
  const { timeZone } = spec;
  const newZoneFaults = isPresent(timeZone) && timeZone !== stored?.timeZone ? zoneFaults(timeZone) : [];
  const job = spec.jobTemplate?.spec ?? ({} as JobSpec);
  const jobPath = "spec.jobTemplate.spec";
  return [
    ...validateSchedule(spec, stored),
    ...validateNonnegative(spec.startingDeadlineSeconds ?? 0, "spec.startingDeadlineSeconds"),
    ...newZoneFaults.map((text) => invalid("spec.timeZone", printAsJson(timeZone), text)),
    ...validateOneOf(spec.concurrencyPolicy, CONCURRENCY_POLICIES, "spec.concurrencyPolicy"),
    ...validateJobTemplateParts(job, jobPath, templateValidationOptions(release, stored?.jobTemplate?.spec?.template)),
    ...(job.selector
      ? [invalid(`${jobPath}.selector`, showSelector(job.selector), "`selector` will be auto-generated")]
      : []),
    ...(job.manualSelector ? [notSupported(`${jobPath}.manualSelector`, true, ["nil", "false"])] : []),
    ...validateNonnegative(spec.successfulJobsHistoryLimit ?? 0, "spec.successfulJobsHistoryLimit"),
    ...validateNonnegative(spec.failedJobsHistoryLimit ?? 0, "spec.failedJobsHistoryLimit"),
  ];
}

export function validateCronJob({ metadata: { name = "" }, spec }: CronJob, release: Release): FieldError[] {
  const errors = validateSpec(spec, release);
  if (byteLength(name) <= MAX_NAME_LENGTH) return errors;
  return [...errors, invalid("metadata.name", name, `must be no more than ${MAX_NAME_LENGTH} characters`)];
}

export const validateCronJobUpdate = (object: CronJob, old: CronJob, release: Release): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateSpec(object.spec, release, old.spec),
];
