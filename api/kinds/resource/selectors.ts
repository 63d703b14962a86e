/**
 * The common parts of classes, claims and allocation results: selectors, configuration, tolerations, binding
 * conditions. Source: pkg/apis/resource/validation.
 */

import { isRawObject } from "../../machinery/exact.js";
import { duplicate, type FieldError, invalid, required, tooLong } from "../../machinery/field.js";
import { flagDuplicates } from "../../machinery/lists.js";
import { byteLength } from "../../machinery/names.js";
import { withFeatureRevision } from "../releases/revised-errors.js";
import type {
  DeviceSelector,
  DeviceTaint,
  DeviceToleration,
  OpaqueDeviceConfiguration,
} from "../schema/api/resource.v1.js";
import { validateOneOf, validateQualifiedName } from "../validation/core.js";
import { validateEach } from "../validation/each.js";
import { validateList } from "./lists.js";
import { validateDriverName, validateLabelValue } from "./names.js";
import { validateSelectorExpression } from "./selector-environment.js";

const MAX_SELECTORS = 32;
const MAX_EXPRESSION_BYTES = 10 * 1024;
const MAX_PARAMETER_BYTES = 10 * 1024;
const MAX_CONDITIONS = 4;
const NO_SIZE_LIMIT = -1;

/** The taint effects, sorted as in upstream's error message. */
const EFFECTS = ["NoExecute", "NoSchedule", "None"];

function validateSelector(selector: DeviceSelector, path: string): FieldError[] {
  if (!selector.cel) return [required(`${path}.cel`)];
  const expression = selector.cel.expression ?? "";
  // An expression that is too long is not compiled.
  if (byteLength(expression) > MAX_EXPRESSION_BYTES) return [tooLong(`${path}.cel.expression`, MAX_EXPRESSION_BYTES)];
  const validate = (hasLists: boolean): FieldError[] => {
    const error = validateSelectorExpression(expression, hasLists);
    return error ? [invalid(`${path}.cel.expression`, expression, error)] : [];
  };
  // List attributes only make more expressions valid.
  return validate(false).map((error) => withFeatureRevision("DRAListTypeAttributes", error, () => validate(true)));
}

export const validateSelectors = (selectors: readonly DeviceSelector[] | undefined, path: string): FieldError[] =>
  validateList(selectors, path, { max: MAX_SELECTORS }, validateSelector);

/**
 * Checks that a RawExtension is a JSON object of at most `max` bytes. A negative `max` lifts the limit, for values that
 * are already stored.
 */
export function validateRawObject(value: unknown, path: string, max: number): FieldError[] {
  if (value === undefined || value === null) return [required(path)];
  if (max >= 0 && byteLength(JSON.stringify(value)) > max) return [tooLong(path, max)];
  return isRawObject(value) ? [] : [invalid(path, "<value omitted>", "must be a valid JSON object")];
}

/**
 * Validates a configuration's `opaque` field. The size limit does not apply if an update leaves the configuration
 * unchanged.
 */
export function validateConfiguration(
  config: { readonly opaque?: OpaqueDeviceConfiguration },
  path: string,
  isUnchanged = false,
): FieldError[] {
  if (!config.opaque) return [required(`${path}.opaque`)];
  const { driver, parameters } = config.opaque;
  return [
    ...validateDriverName(driver, `${path}.opaque.driver`),
    ...validateRawObject(parameters, `${path}.opaque.parameters`, isUnchanged ? NO_SIZE_LIMIT : MAX_PARAMETER_BYTES),
  ];
}

export const validateToleration = (
  { key, operator, value = "", effect }: DeviceToleration,
  path: string,
): FieldError[] => [
  ...(key ? validateQualifiedName(key, `${path}.key`) : []),
  ...validateOneOf(operator, ["Equal", "Exists"], `${path}.operator`),
  ...(operator === "Equal" ? validateLabelValue(value, `${path}.value`) : []),
  ...(operator === "Exists" && value ? [invalid(`${path}.value`, value, "must be empty for operator `Exists`")] : []),
  ...(effect ? validateOneOf(effect, EFFECTS, `${path}.effect`) : []),
];

export function validateTaint(taint: DeviceTaint, path: string): FieldError[] {
  const errors = validateQualifiedName(taint.key ?? "", `${path}.key`);
  if (taint.value) errors.push(...validateLabelValue(taint.value, `${path}.value`));
  errors.push(...validateOneOf(taint.effect, EFFECTS, `${path}.effect`));
  return errors;
}

const BINDING_FIELDS = ["bindingConditions", "bindingFailureConditions"] as const;

/** The two lists must be used together, and a condition type may occur only once in them. */
export function validateBindingConditions(
  owner: { readonly bindingConditions?: string[]; readonly bindingFailureConditions?: string[] },
  path: string,
): FieldError[] {
  const used = BINDING_FIELDS.filter((field) => owner[field]?.length);
  if (used.length === 0) return [];
  const unused = BINDING_FIELDS.filter((field) => !used.includes(field));
  const successTypes = new Set(owner.bindingConditions);
  const validateDistinct = (field: (typeof BINDING_FIELDS)[number]): FieldError[] => {
    const isRepeat = flagDuplicates(owner[field] ?? []);
    return validateEach(owner[field], `${path}.${field}`, (type, at, i) => [
      ...(isRepeat[i] ? [duplicate(at, type)] : []),
      ...(field !== "bindingConditions" && successTypes.has(type)
        ? [invalid(at, type, `${field} must not overlap with bindingConditions`)]
        : []),
    ]);
  };
  return [
    ...used.flatMap((field) =>
      validateList(owner[field], `${path}.${field}`, { max: MAX_CONDITIONS }, validateQualifiedName),
    ),
    ...used.flatMap(validateDistinct),
    ...unused.map((field) => invalid(`${path}.${field}`, owner[field], `${field} are required to use ${used[0]}`)),
  ];
}

export function validateSkippedOperations(operations: readonly string[] | undefined, path: string): FieldError[] {
  const skipsCleanup = operations?.includes("NodeUnprepareResources") || operations?.includes("*");
  if (skipsCleanup || !operations?.includes("NodePrepareResources")) return [];
  return [
    invalid(path, operations, "NodePrepareResources cannot be skipped unless NodeUnprepareResources is also skipped"),
  ];
}
