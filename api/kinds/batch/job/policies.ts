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
import { flagDuplicates } from "../../../machinery/lists.js";
import { resultOrError } from "../../../machinery/unless-throws.js";
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyRule,
  SuccessPolicyRule,
} from "../../schema/api/batch.v1.js";
import { validateOneOf, validateQualifiedName } from "../../validation/core.js";
import { isPresent, validateEach } from "../../validation/each.js";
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

function validateChoice(value: string | undefined, choices: readonly string[], path: string): FieldError[] {
  return value ? validateOneOf(value, choices, path) : [required(path, validValues(choices))];
}

/** Validates the length of a list, and all of its items even if it is too long. */
function validateCapped<T>(
  list: readonly T[] | null | undefined,
  max: number,
  path: string,
  rule: (item: T, itemPath: string, index: number) => FieldError[],
): FieldError[] {
  return [...(list && list.length > max ? [tooMany(path, list.length, max)] : []), ...validateEach(list, path, rule)];
}

function validateExitCodes(
  { operator, values: codes }: PodFailurePolicyOnExitCodesRequirement,
  path: string,
): FieldError[] {
  if (!codes?.length) return [invalid(path, codes, "at least one value is required")];
  const isRepeat = flagDuplicates(codes);
  const errors = validateCapped(codes, MAX_EXIT_CODES, path, (code, at, i) => [
    ...(code === 0 && operator === "In" ? [invalid(at, code, "must not be 0 for the In operator")] : []),
    ...(isRepeat[i] ? [duplicate(at, code)] : []),
  ]);
  return codes.some((code, i) => code > codes[i + 1]) ? [...errors, invalid(path, codes, "must be ordered")] : errors;
}

const UNKNOWN_CONTAINER = "must be one of the container or initContainer names in the pod template";

function validateExitTrigger(
  trigger: PodFailurePolicyOnExitCodesRequirement | undefined,
  containerNames: ReadonlySet<string>,
  path: string,
): FieldError[] {
  if (!trigger) return [];
  const { operator, containerName: name } = trigger;
  return [
    ...validateChoice(operator, OPERATORS, `${path}.operator`),
    ...(isPresent(name) && !containerNames.has(name)
      ? [invalid(`${path}.containerName`, name, UNKNOWN_CONTAINER)]
      : []),
    ...validateExitCodes(trigger, `${path}.values`),
  ];
}

function validateSingleTrigger({ onExitCodes, onPodConditions }: PodFailurePolicyRule, path: string): FieldError[] {
  if (Boolean(onExitCodes) !== Boolean(onPodConditions?.length)) return [];
  const text = onExitCodes
    ? "specifying both OnExitCodes and OnPodConditions is not supported"
    : "specifying one of OnExitCodes and OnPodConditions is required";
  return [invalidWithoutValue(path, text)];
}

export function validatePodFailurePolicy(spec: JobSpec, path: string): FieldError[] {
  const pod = spec.template?.spec;
  const containerNames = new Set(
    [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])].map(({ name }) => name ?? ""),
  );
  return validateCapped(spec.podFailurePolicy?.rules, MAX_RULES, `${path}.rules`, (rule, at) => [
    ...(rule.action === "FailIndex" && !isPresent(spec.backoffLimitPerIndex)
      ? [invalid(`${at}.action`, printAsJson(rule.action), "requires the backoffLimitPerIndex to be set")]
      : validateChoice(rule.action, ACTIONS, `${at}.action`)),
    ...validateExitTrigger(rule.onExitCodes, containerNames, `${at}.onExitCodes`),
    ...validateCapped(rule.onPodConditions, MAX_PATTERNS, `${at}.onPodConditions`, (pattern, patternPath) => [
      ...validateQualifiedName(pattern.type ?? "", `${patternPath}.type`),
      ...validateChoice(pattern.status, STATUSES, `${patternPath}.status`),
    ]),
    ...validateSingleTrigger(rule, at),
  ]);
}

/** Validates `podReplacementPolicy`. If the Job has a podFailurePolicy, only "Failed" is allowed. */
export function validatePodReplacementPolicy(spec: JobSpec, path: string): FieldError[] {
  const policy = spec.podReplacementPolicy;
  if (policy === undefined) return [];
  const supported = spec.podFailurePolicy ? ["Failed"] : ["Failed", "TerminatingOrFailed"];
  return supported.includes(policy) ? [] : [notSupported(path, policy, supported)];
}

/** Returns the errors of `succeededIndexes`, and the limit that it puts on `succeededCount`. */
function readSucceededIndexes(
  text: string | undefined,
  completions: number,
  path: string,
): { errors: FieldError[]; limit: number } {
  if (!isPresent(text)) return { errors: [], limit: Infinity };
  const errors = text.length > MAX_INDEXES_LENGTH ? [tooLong(path, MAX_INDEXES_LENGTH)] : [];
  const limit = resultOrError(IndexesError, () => countIndexes(text, completions));
  if (typeof limit === "number") return { errors, limit };
  return { errors: [...errors, invalid(path, text, `error parsing succeededIndexes: ${limit.message}`)], limit: 0 };
}

function validateSuccessCriterion(
  { succeededCount: count, succeededIndexes }: SuccessPolicyRule,
  completions: number,
  path: string,
): FieldError[] {
  if (!isPresent(count ?? succeededIndexes))
    return [required(path, "at least one of succeededCount or succeededIndexes must be specified")];
  const indexes = readSucceededIndexes(succeededIndexes, completions, `${path}.succeededIndexes`);
  if (!isPresent(count)) return indexes.errors;
  const at = `${path}.succeededCount`;
  const atMost = (limit: number, counted: string): FieldError[] =>
    count > limit ? [invalid(at, count, `must be less than or equal to ${limit} (the number of ${counted})`)] : [];
  return [
    ...indexes.errors,
    ...validateNonnegative(count, at),
    ...atMost(completions, "specified completions"),
    ...atMost(indexes.limit, "indexes in the specified succeededIndexes field"),
  ];
}

export function validateSuccessPolicy({ successPolicy, completions }: JobSpec, path: string): FieldError[] {
  if (!successPolicy?.rules?.length)
    return [required(`${path}.rules`, "at least one rules must be specified when the successPolicy is specified")];
  return validateCapped(successPolicy.rules, MAX_RULES, `${path}.rules`, (rule, at) =>
    validateSuccessCriterion(rule, completions ?? 0, at),
  );
}
