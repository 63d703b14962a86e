/**
 * podFailurePolicy, successPolicy and podReplacementPolicy. Source: pkg/apis/batch/validation validatePodFailurePolicy,
 * validateSuccessPolicy.
 */
import {
  duplicate,
  type FieldError,
  invalid,
  invalidWithoutValue,
  notSupported,
  printAsJson,
  quote,
  required,
  tooLong,
  tooMany,
} from "../../../machinery/field.js";
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyOnPodConditionsPattern,
  PodFailurePolicyRule,
  SuccessPolicyRule,
} from "../../schema/api/batch.v1.js";
import { validateQualifiedName } from "../../validation/core.js";
import { validateNonnegative } from "../../validation/metadata.js";
import { countIndexes, IndexesError } from "./indexes.js";

const MAX_RULES = 20;
const MAX_EXIT_CODES = 255;
const MAX_PATTERNS = 20;
const MAX_INDEXES_LENGTH = 64 * 1024;

const ACTIONS = ["Count", "FailIndex", "FailJob", "Ignore"];
const OPERATORS = ["In", "NotIn"];
const STATUSES = ["False", "True", "Unknown"];

/** Lists the valid values for an error message. The format is that of upstream's %q: in brackets, without commas. */
const validValues = (values: readonly string[]): string => `valid values: [${values.map(quote).join(" ")}]`;

function validateExitCodeValues(codes: PodFailurePolicyOnExitCodesRequirement, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const values = codes.values ?? [];
  if (values.length === 0) errors.push(invalid(`${path}.values`, codes.values, "at least one value is required"));
  else if (values.length > MAX_EXIT_CODES) errors.push(tooMany(`${path}.values`, values.length, MAX_EXIT_CODES));

  const seen = new Set<number>();
  for (const [i, value] of values.entries()) {
    if (codes.operator === "In" && value === 0)
      errors.push(invalid(`${path}.values[${i}]`, value, "must not be 0 for the In operator"));
    if (seen.has(value)) errors.push(duplicate(`${path}.values[${i}]`, value));
    seen.add(value);
  }

  const isOutOfOrder = values.some((value, i) => i > 0 && values[i - 1] > value);
  if (isOutOfOrder) errors.push(invalid(`${path}.values`, values, "must be ordered"));
  return errors;
}

function validateOnExitCodes(
  codes: PodFailurePolicyOnExitCodesRequirement,
  path: string,
  containers: ReadonlySet<string>,
): FieldError[] {
  const errors: FieldError[] = [];
  if (!codes.operator) errors.push(required(`${path}.operator`, validValues(OPERATORS)));
  else if (!OPERATORS.includes(codes.operator))
    errors.push(notSupported(`${path}.operator`, codes.operator, OPERATORS));
  if (codes.containerName !== undefined && !containers.has(codes.containerName))
    errors.push(
      invalid(
        `${path}.containerName`,
        codes.containerName,
        "must be one of the container or initContainer names in the pod template",
      ),
    );
  return [...errors, ...validateExitCodeValues(codes, path)];
}

function validateOnPodConditions(
  patterns: readonly PodFailurePolicyOnPodConditionsPattern[],
  path: string,
): FieldError[] {
  const errors = patterns.length > MAX_PATTERNS ? [tooMany(path, patterns.length, MAX_PATTERNS)] : [];
  for (const [i, pattern] of patterns.entries()) {
    const itemPath = `${path}[${i}]`;
    errors.push(...validateQualifiedName(pattern.type ?? "", `${itemPath}.type`));
    if (!pattern.status) errors.push(required(`${itemPath}.status`, validValues(STATUSES)));
    else if (!STATUSES.includes(pattern.status))
      errors.push(notSupported(`${itemPath}.status`, pattern.status, STATUSES));
  }
  return errors;
}

function validateAction({ action }: PodFailurePolicyRule, spec: JobSpec, path: string): FieldError[] {
  if (!action) return [required(path, validValues(ACTIONS))];
  if (!ACTIONS.includes(action)) return [notSupported(path, action, ACTIONS)];
  if (action === "FailIndex" && spec.backoffLimitPerIndex === undefined)
    return [invalid(path, printAsJson(action), "requires the backoffLimitPerIndex to be set")];
  return [];
}

function validateFailureRule(
  rule: PodFailurePolicyRule,
  spec: JobSpec,
  path: string,
  containers: ReadonlySet<string>,
): FieldError[] {
  const errors = validateAction(rule, spec, `${path}.action`);
  const conditions = rule.onPodConditions ?? [];
  if (rule.onExitCodes) errors.push(...validateOnExitCodes(rule.onExitCodes, `${path}.onExitCodes`, containers));
  if (conditions.length > 0) errors.push(...validateOnPodConditions(conditions, `${path}.onPodConditions`));
  if (rule.onExitCodes && conditions.length > 0)
    errors.push(invalidWithoutValue(path, "specifying both OnExitCodes and OnPodConditions is not supported"));
  if (!rule.onExitCodes && conditions.length === 0)
    errors.push(invalidWithoutValue(path, "specifying one of OnExitCodes and OnPodConditions is required"));
  return errors;
}

export function validatePodFailurePolicy(spec: JobSpec, path: string): FieldError[] {
  const rules = spec.podFailurePolicy?.rules ?? [];
  const pod = spec.template?.spec;
  const containers = new Set(
    [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])].map((container) => container.name ?? ""),
  );
  return [
    ...(rules.length > MAX_RULES ? [tooMany(`${path}.rules`, rules.length, MAX_RULES)] : []),
    ...rules.flatMap((rule, i) => validateFailureRule(rule, spec, `${path}.rules[${i}]`, containers)),
  ];
}

/** Validates `podReplacementPolicy`. If the Job has a podFailurePolicy, only "Failed" is allowed. */
export function validatePodReplacementPolicy(spec: JobSpec, path: string): FieldError[] {
  const policy = spec.podReplacementPolicy;
  if (policy === undefined) return [];
  const supported = spec.podFailurePolicy ? ["Failed"] : ["Failed", "TerminatingOrFailed"];
  return supported.includes(policy) ? [] : [notSupported(path, policy, supported)];
}

/** `indexCount` is the number of indexes in the rule's `succeededIndexes`, or undefined if that field is not set. */
function validateSucceededCount(
  count: number,
  completions: number,
  indexCount: number | undefined,
  fieldPath: string,
): FieldError[] {
  const errors = validateNonnegative(count, fieldPath);
  if (count > completions)
    errors.push(
      invalid(fieldPath, count, `must be less than or equal to ${completions} (the number of specified completions)`),
    );
  if (indexCount !== undefined && count > indexCount)
    errors.push(
      invalid(
        fieldPath,
        count,
        `must be less than or equal to ${indexCount} (the number of indexes in the specified succeededIndexes field)`,
      ),
    );
  return errors;
}

function validateSuccessRule(rule: SuccessPolicyRule, completions: number, path: string): FieldError[] {
  const { succeededCount: count, succeededIndexes: indexes } = rule;
  const errors: FieldError[] = [];
  if (count === undefined && indexes === undefined)
    errors.push(required(path, "at least one of succeededCount or succeededIndexes must be specified"));

  let indexCount: number | undefined;
  if (indexes !== undefined) {
    if (indexes.length > MAX_INDEXES_LENGTH) errors.push(tooLong(`${path}.succeededIndexes`, MAX_INDEXES_LENGTH));
    try {
      indexCount = countIndexes(indexes, completions);
    } catch (error) {
      if (!(error instanceof IndexesError)) throw error;
      errors.push(invalid(`${path}.succeededIndexes`, indexes, `error parsing succeededIndexes: ${error.message}`));
      indexCount = 0;
    }
  }

  if (count !== undefined)
    errors.push(...validateSucceededCount(count, completions, indexCount, `${path}.succeededCount`));
  return errors;
}

export function validateSuccessPolicy(spec: JobSpec, path: string): FieldError[] {
  const rules = spec.successPolicy?.rules ?? [];
  return [
    ...(rules.length === 0
      ? [required(`${path}.rules`, "at least one rules must be specified when the successPolicy is specified")]
      : []),
    ...(rules.length > MAX_RULES ? [tooMany(`${path}.rules`, rules.length, MAX_RULES)] : []),
    ...rules.flatMap((rule, i) => validateSuccessRule(rule, spec.completions ?? 0, `${path}.rules[${i}]`)),
  ];
}
