/** Job. Sources: pkg/registry/batch/job, api/discovery/apis__batch__v1.json. */

import { quote } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import { podTemplateWarnings } from "../../core/pod/warnings.js";
import { workloadWarnings } from "../../core/podtemplate/workload.js";
import type { Kind } from "../../kind.js";
import type { Job, JobSpec } from "../../schema/api/batch.v1.js";
import { keepStatus, statusView } from "../../status.js";
import { defaultJob, defaultJobLabels } from "./defaults.js";
import { jobPrinter } from "./printer.js";
import { generateSelector } from "./selector.js";
import { validateJobStatusUpdate } from "./status.js";
import { validateJob, validateJobUpdate } from "./validate.js";

/** Returns the warnings for the Job spec at `path`. Source: pkg/api/job WarningsForJobSpec. */
export function jobSpecWarnings(spec: Partial<JobSpec> | undefined, path: string): string[] {
  const hasManyCompletions =
    spec?.completionMode === "Indexed" && (spec.completions ?? 0) > 100_000 && (spec.parallelism ?? 0) > 10_000;
  const text =
    "In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail";
  return [
    ...(hasManyCompletions ? [`${path}: ${text}`] : []),
    ...podTemplateWarnings(spec?.template, `${path}.template`),
  ];
}

export const job: Kind<Job> = {
  ...builtInKind("batch/v1", "Job"),
  categories: ["all"],
  namespaced: true,
  defaults: defaultJob,
  prepareForCreate(object) {
    if (!object.spec.manualSelector) generateSelector(object);
    object.status = {};
    object.metadata.generation = 1;
  },
  // Default again, so that a Job without labels inherits the labels that were generated for its template.
  readBack: defaultJob,
  prepareForUpdate(object, old) {
    keepStatus(object, old);
  },
  validate: validateJob,
  validateUpdate: validateJobUpdate,
  warnings: (object, old) => workloadWarnings(object, old, () => jobSpecWarnings(object.spec, "spec")),
  generation: createSpecChangedHook("JobSpec"),
  defaultPropagation: "orphan",
  deleteWarning:
    "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning",
  selectable: { "status.successful": (object) => String(object.status?.succeeded ?? 0) },
  unselectable: (field) => `field label ${quote(field)} not supported for Job`,
  // Reapply the label defaults from the stored template, as upstream does when it reads the object from storage.
  status: statusView({ prepareForUpdate: defaultJobLabels, validateUpdate: validateJobStatusUpdate }),
  printer: jobPrinter,
};
