/** Source: pkg/apis/batch/validation ValidateCronJobCreate, ValidateCronJobUpdate, validateTimeZone. */

import { type FieldError, invalid, notSupported, printAsJson, required } from "../../../machinery/field.js";
import { byteLength } from "../../../machinery/names.js";
import { loadLocation, ZoneError } from "../../../machinery/time-zone.js";
import { showSelector } from "../../core/pod/internal.js";
import type { PodValidationOptions } from "../../core/pod/options.js";
import { templateValidationOptions } from "../../core/podtemplate/workload.js";
import type { Release } from "../../releases/types.js";
import type { CronJob, CronJobSpec, JobTemplateSpec } from "../../schema/api/batch.v1.js";
import { validateOneOf } from "../../validation/core.js";
import { validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";
import { validateJobTemplateParts } from "../job/spec.js";
import { parseSchedule, ScheduleError } from "./schedule.js";

/**
 * The maximum length of a CronJob's name. Its Jobs' names add a dash and up to ten digits, and must fit in 63
 * characters.
 */
const MAX_NAME_LENGTH = 52;
const CONCURRENCY_POLICIES = ["Allow", "Forbid", "Replace"];
const ZONE_PART = /^[A-Za-z.\-_0-9+]{1,14}$/;

/** Whether the text may appear between the slashes of a time zone name such as `Europe/Paris`. */
const isValidZonePart = (part: string): boolean =>
  part !== "." && part !== ".." && !part.startsWith("-") && ZONE_PART.test(part);

function validateSchedule(schedule: string, allowsZoneInSchedule: boolean, timeZone: string | undefined): FieldError[] {
  const path = "spec.schedule";
  if (schedule === "") return [required(path)];
  const errors: FieldError[] = [];
  try {
    parseSchedule(schedule);
  } catch (error) {
    if (!(error instanceof ScheduleError)) throw error;
    errors.push(invalid(path, schedule, error.message));
  }

  if (!schedule.includes("TZ")) return errors;
  if (!allowsZoneInSchedule)
    errors.push(invalid(path, schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead"));
  else if (timeZone !== undefined)
    errors.push(invalid(path, schedule, "cannot use both timeZone field and TZ or CRON_TZ in schedule"));
  return errors;
}

function validateTimeZone(name: string | undefined): FieldError[] {
  const path = "spec.timeZone";
  if (name === undefined) return [];
  if (name === "") return [invalid(path, printAsJson(name), "timeZone must be nil or non-empty string")];
  if (!name.split("/").every(isValidZonePart)) return [invalid(path, printAsJson(name), `unknown time zone ${name}`)];

  const errors: FieldError[] = [];
  if (name.toLowerCase() === "local")
    errors.push(
      invalid(
        path,
        printAsJson(name),
        "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones",
      ),
    );
  try {
    loadLocation(name);
  } catch (error) {
    if (!(error instanceof ZoneError)) throw error;
    errors.push(invalid(path, printAsJson(name), error.message));
  }
  return errors;
}

/** Validates a CronJob's job template. It may not have a selector, because one is generated for each Job. */
function validateJobTemplate(template: JobTemplateSpec, path: string, options: PodValidationOptions): FieldError[] {
  const spec = template.spec ?? ({} as NonNullable<JobTemplateSpec["spec"]>);
  return [
    ...validateJobTemplateParts(spec, `${path}.spec`, options),
    ...(spec.selector
      ? [invalid(`${path}.spec.selector`, showSelector(spec.selector), "`selector` will be auto-generated")]
      : []),
    ...(spec.manualSelector ? [notSupported(`${path}.spec.manualSelector`, true, ["nil", "false"])] : []),
  ];
}

function validateSpec(spec: CronJobSpec, old: CronJobSpec | undefined, release: Release): FieldError[] {
  const nonnegative = (
    field: "startingDeadlineSeconds" | "successfulJobsHistoryLimit" | "failedJobsHistoryLimit",
  ): FieldError[] => (spec[field] === undefined ? [] : validateNonnegative(spec[field], `spec.${field}`));
  return [
    // A time zone within the schedule is allowed only when the stored schedule has one already.
    ...validateSchedule(spec.schedule ?? "", old?.schedule?.includes("TZ") ?? false, spec.timeZone),
    ...nonnegative("startingDeadlineSeconds"),
    ...(old && old.timeZone === spec.timeZone ? [] : validateTimeZone(spec.timeZone)),
    ...validateOneOf(spec.concurrencyPolicy, CONCURRENCY_POLICIES, "spec.concurrencyPolicy"),
    ...validateJobTemplate(
      spec.jobTemplate ?? {},
      "spec.jobTemplate",
      templateValidationOptions(release, old?.jobTemplate?.spec?.template),
    ),
    ...nonnegative("successfulJobsHistoryLimit"),
    ...nonnegative("failedJobsHistoryLimit"),
  ];
}

export function validateCronJob(object: CronJob, release: Release): FieldError[] {
  const { name = "" } = object.metadata;
  return [
    ...validateSpec(object.spec, undefined, release),
    ...(byteLength(name) > MAX_NAME_LENGTH
      ? [invalid("metadata.name", name, `must be no more than ${MAX_NAME_LENGTH} characters`)]
      : []),
  ];
}

export const validateCronJobUpdate = (object: CronJob, old: CronJob, release: Release): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateSpec(object.spec, old.spec, release),
];
