/**
 * PodDisruptionBudget. Sources: pkg/registry/policy/poddisruptionbudget, pkg/apis/policy/validation,
 * api/discovery/apis__policy__v1.json.
 */

import { type FieldError, invalid, notSupported } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook, showInternal } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type {
  PodDisruptionBudget,
  PodDisruptionBudgetSpec,
  PodDisruptionBudgetStatus,
} from "../../schema/api/policy.v1.js";
import { statusView } from "../../status.js";
import { validateConditions, validateLabelSelector } from "../../validation/metadata.js";
import { validateAtMost100Percent, validateCounters, validatePositiveIntOrPercent } from "../../validation/numbers.js";

const EVICTION_POLICIES = ["AlwaysAllow", "IfHealthyBudget"];

const validateAmount = (value: number | string | undefined, path: string): FieldError[] =>
  value === undefined ? [] : [...validatePositiveIntOrPercent(value, path), ...validateAtMost100Percent(value, path)];

/**
 * Validates the spec. On updates, `old` is the stored spec, and an invalid selector is tolerated if `old` already had
 * one.
 */
function validateSpec(spec: PodDisruptionBudgetSpec = {}, old?: PodDisruptionBudgetSpec): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.minAvailable !== undefined && spec.maxUnavailable !== undefined)
    errors.push(
      invalid(
        "spec",
        showInternal("PodDisruptionBudgetSpec", spec),
        "minAvailable and maxUnavailable cannot be both set",
      ),
    );
  const allowInvalidLabelValueInSelector = validateLabelSelector(old?.selector, {}, "").length > 0;
  errors.push(
    ...validateAmount(spec.minAvailable, "spec.minAvailable"),
    ...validateAmount(spec.maxUnavailable, "spec.maxUnavailable"),
    ...validateLabelSelector(spec.selector, { allowInvalidLabelValueInSelector }, "spec.selector"),
  );
  const policy = spec.unhealthyPodEvictionPolicy;
  if (policy !== undefined && !EVICTION_POLICIES.includes(policy))
    errors.push(notSupported("spec.unhealthyPodEvictionPolicy", policy, EVICTION_POLICIES));
  return errors;
}

function validateStatusUpdate(object: PodDisruptionBudget): FieldError[] {
  const status: PodDisruptionBudgetStatus = object.status ?? {};
  return [
    ...validateConditions(status.conditions, "status.conditions"),
    ...validateCounters(status as Record<string, unknown>, [
      "disruptionsAllowed",
      "currentHealthy",
      "desiredHealthy",
      "expectedPods",
    ]),
  ];
}

const formatAmount = (value: number | string | undefined): string => (value === undefined ? "N/A" : String(value));

export const podDisruptionBudget: Kind<PodDisruptionBudget> = {
  ...builtInKind("policy/v1", "PodDisruptionBudget"),
  shortNames: ["pdb"],
  namespaced: true,
  metadataRules: "apart",
  prepareForCreate(object) {
    object.status = {};
    object.metadata.generation = 1;
  },
  validate: (object) => validateSpec(object.spec),
  validateUpdate: (object, old) => validateSpec(object.spec, old.spec),
  generation: createSpecChangedHook("PodDisruptionBudgetSpec"),
  allowUnconditionalUpdate: false,
  status: statusView({ validateUpdate: validateStatusUpdate }),
  printer: objectPrinter(
    [
      column("Min Available", "string", "The minimum number of pods that must be available."),
      column("Max Unavailable", "string", "The maximum number of pods that may be unavailable."),
      column("Allowed Disruptions", "integer", "Calculated number of pods that may be disrupted at this time."),
      AGE_COLUMN,
    ],
    (object) => [
      formatAmount(object.spec?.minAvailable),
      formatAmount(object.spec?.maxUnavailable),
      object.status?.disruptionsAllowed ?? 0,
    ],
  ),
};
