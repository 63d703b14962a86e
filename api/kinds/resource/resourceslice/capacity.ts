/**
 * The amounts of a capacity that a claim may request: discrete values or a range. Source: pkg/apis/resource/validation
 * validateRequestPolicy.
 */
import { type FieldError, forbidden, invalid, required } from "../../../machinery/field.js";
import { NEGATIVE_VALUE_MESSAGE } from "../../../machinery/names.js";
import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  int64Value,
  parseQuantity,
  quantityValue,
  scaledBigInt,
  signQuantity,
} from "../../../machinery/quantity.js";
import type { Features } from "../../releases/types.js";
import type {
  CapacityRequestPolicy,
  CapacityRequestPolicyRange,
  DeviceCapacity,
} from "../../schema/api/resource.v1.js";
import { validateSet } from "../lists.js";

const MAX_OPTIONS = 10;
/** The decimal exponent of a quantity in thousandths. */
const MILLI_SCALE = -3;
const quantityText = (quantity: string | number): string => formatQuantity(quantity);

const MAX_INT64 = "9223372036854775807";

/** Formats a quantity as a decimal that keeps its scale, so that `1000m` is `1.000`. Source: Quantity.AsDec. */
function toDecimal(quantity: string): string {
  const { unscaled, scale } = parseQuantity(quantity);
  if (scale >= 0) return String(scaledBigInt(quantity, 0));
  // There are `-scale` decimal places. Pad with zeros, so that at least one digit precedes the point.
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(1 - scale, "0");
  return `${unscaled < 0n ? "-" : ""}${digits.slice(0, scale)}.${digits.slice(scale)}`;
}

const isFractional = (quantity: string): boolean => compareQuantity(quantity, String(scaledBigInt(quantity, 0))) !== 0;

const validateMilliValue = (quantity: string, path: string): FieldError[] =>
  compareQuantity(quantity, `${int64Value(quantity, MILLI_SCALE)}m`) === 0
    ? []
    : [invalid(path, quantityText(quantity), "value cannot be represented as a milli value")];

function validateInt64Range(quantity: string, path: string): FieldError[] {
  if (signQuantity(quantity) < 0) return [invalid(path, quantityText(quantity), NEGATIVE_VALUE_MESSAGE)];
  return compareQuantity(quantity, MAX_INT64) > 0
    ? [invalid(path, quantityText(quantity), `must not be larger than ${MAX_INT64}`)]
    : [];
}

function validateOptions(
  defaultValue: string,
  capacity: string,
  options: readonly string[],
  path: string,
  features: Features,
): FieldError[] {
  const errors: FieldError[] = [];
  for (let i = 1; i < options.length; i++) {
    if (compareQuantity(options[i - 1], options[i]) > 0)
      errors.push(invalid(`${path}[${i}]`, quantityText(options[i]), "values must be sorted in ascending order"));
  }

  const validateOption = (option: string, fieldPath: string): FieldError[] =>
    compareQuantity(option, capacity) > 0
      ? [invalid(fieldPath, quantityText(option), `option is larger than capacity value: ${quantityText(capacity)}`)]
      : [];
  const toKey = (option: string): string =>
    features.DRAFractionalCapacityRange ? toDecimal(option) : String(quantityValue(option));
  errors.push(...validateSet(options, MAX_OPTIONS, validateOption, toKey, path));

  // If there are too many options, they are not searched, and the default is reported as invalid too.
  const isDefaultAnOption =
    options.length <= MAX_OPTIONS && options.some((option) => compareQuantity(option, defaultValue) === 0);
  if (!isDefaultAnOption)
    errors.push(invalid(path, quantityText(defaultValue), "default value is not valid according to the requestPolicy"));
  return errors;
}

/** Checks that `value` is `min` plus a multiple of `step`, computing in units of 10^scale. */
function validateStep(value: string, min: string, step: string, scale: number, path: string): FieldError[] {
  const stepUnits = scaledBigInt(step, scale);
  // With a step of zero, older Kubernetes versions divide by zero and panic. mockube reports the error below instead.
  if (stepUnits !== 0n && (scaledBigInt(value, scale) - scaledBigInt(min, scale)) % stepUnits === 0n) return [];
  return [
    invalid(
      path,
      quantityText(value),
      `value is not a multiple of a given step (${quantityText(step)}) from (${quantityText(min)})`,
    ),
  ];
}

/** A `validRange`, together with its policy's default and the capacity to which it applies. */
interface CapacityRangeAmounts {
  readonly capacity: string;
  readonly defaultValue: string;
  readonly min: string;
  readonly max: string | undefined;
  readonly step: string | undefined;
}

function validateRange(
  defaultValue: string,
  capacity: string,
  { min, max, step }: CapacityRequestPolicyRange,
  path: string,
  features: Features,
): FieldError[] {
  if (min === undefined || min === null) return [required(`${path}.min`, "required when validRange is defined")];
  const amounts: CapacityRangeAmounts = { capacity, defaultValue, min, max: max ?? undefined, step: step ?? undefined };
  return [...validateBounds(amounts, path, features), ...validateGranularity(amounts, path, features)];
}

/** Checks that min <= default <= max <= capacity. */
function validateBounds(
  { capacity, defaultValue, min, max }: CapacityRangeAmounts,
  path: string,
  features: Features,
): FieldError[] {
  const errors: FieldError[] = [];
  // An out-of-range default is reported at the bound that it violates, or at `default` with CorrectedValidationErrors.
  const defaultErrorPath = (bound: string): string =>
    `${path}.${features.CorrectedValidationErrors ? "default" : bound}`;
  if (compareQuantity(min, capacity) > 0)
    errors.push(
      invalid(`${path}.min`, quantityText(min), `min is larger than capacity value: ${quantityText(capacity)}`),
    );
  if (compareQuantity(defaultValue, min) < 0)
    errors.push(
      invalid(defaultErrorPath("min"), quantityText(defaultValue), `default is less than min: ${quantityText(min)}`),
    );
  if (max === undefined) return errors;

  if (compareQuantity(min, max) > 0)
    errors.push(invalid(`${path}.max`, quantityText(min), `min is larger than max: ${quantityText(max)}`));
  if (compareQuantity(max, capacity) > 0)
    errors.push(
      invalid(`${path}.max`, quantityText(max), `max is larger than capacity value: ${quantityText(capacity)}`),
    );
  if (compareQuantity(defaultValue, max) > 0)
    errors.push(
      invalid(defaultErrorPath("max"), quantityText(defaultValue), `default is more than max: ${quantityText(max)}`),
    );
  return errors;
}

/** Checks that the amounts can be represented as integers, and that the default and the maximum lie on a step. */
function validateGranularity(
  { capacity, defaultValue, min, max, step }: CapacityRangeAmounts,
  path: string,
  features: Features,
): FieldError[] {
  const values = Object.entries({ default: defaultValue, min, max, step });
  const validateEach = (rule: typeof validateMilliValue): FieldError[] =>
    values.flatMap(([name, value]) => (value ? rule(value, `${path}.${name}`) : []));

  // Steps are checked with integer arithmetic. If fractions are allowed and used, the unit is one thousandth.
  const usesMilli = features.DRAFractionalCapacityRange && values.some(([, value]) => value && isFractional(value));
  const milliErrors = usesMilli ? validateEach(validateMilliValue) : [];
  if (milliErrors.length > 0 || step === undefined) return milliErrors;
  if (features.RevisedDeviceValidation && signQuantity(step) <= 0)
    return [invalid(`${path}.step`, quantityText(step), "must be greater than zero")];

  const errors: FieldError[] = [];
  const firstStep = addQuantity(min, step);
  if (compareQuantity(firstStep, capacity) > 0)
    errors.push(
      invalid(
        `${path}.step`,
        quantityText(step),
        `one step ${formatQuantity(firstStep)} is larger than capacity value: ${quantityText(capacity)}`,
      ),
    );
  const rangeErrors = features.RevisedDeviceValidation && !usesMilli ? validateEach(validateInt64Range) : [];
  if (rangeErrors.length > 0) return [...errors, ...rangeErrors];

  const scale = usesMilli ? MILLI_SCALE : 0;
  errors.push(...validateStep(defaultValue, min, step, scale, `${path}.step`));
  if (max !== undefined) errors.push(...validateStep(max, min, step, scale, `${path}.step`));
  return errors;
}

function validatePolicy(
  capacity: string,
  policy: CapacityRequestPolicy,
  path: string,
  features: Features,
): FieldError[] {
  const { validValues: options, validRange: range, default: defaultValue } = policy;
  const hasValidValues = (options?.length ?? 0) > 0;
  if (hasValidValues && range)
    return [
      forbidden(
        path,
        'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
      ),
    ];
  if (!hasValidValues && !range) return [];
  if (defaultValue === undefined || defaultValue === null)
    return [required(`${path}.default`, `required when ${hasValidValues ? "validValues" : "validRange"} is defined`)];
  return hasValidValues
    ? validateOptions(defaultValue, capacity, options as string[], `${path}.validValues`, features)
    : validateRange(defaultValue, capacity, range as CapacityRequestPolicyRange, `${path}.validRange`, features);
}

/** Validates a capacity's request policy. A policy is allowed only if several claims can share the device. */
export function validateCapacity(
  { value, requestPolicy }: DeviceCapacity,
  path: string,
  isShareable: boolean,
  features: Features,
): FieldError[] {
  if (!requestPolicy) return [];
  if (!isShareable) return [forbidden(`${path}.requestPolicy`, "allowMultipleAllocations must be true")];
  return validatePolicy(value ?? "0", requestPolicy, `${path}.requestPolicy`, features);
}
