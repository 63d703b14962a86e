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
import type { DeviceCapacity } from "../../schema/api/resource.v1.js";
import { isPresent, validateEach } from "../../validation/each.js";
import { validateList } from "../lists.js";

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
  const validateAmounts = (rule: typeof validateMilliValue): FieldError[] =>
    values.flatMap(([name, value]) => (value ? rule(value, `${path}.${name}`) : []));

  // Steps are checked with integer arithmetic. If fractions are allowed and used, the unit is one thousandth.
  const usesMilli = features.DRAFractionalCapacityRange && values.some(([, value]) => value && isFractional(value));
  const milliErrors = usesMilli ? validateAmounts(validateMilliValue) : [];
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
  const rangeErrors = features.RevisedDeviceValidation && !usesMilli ? validateAmounts(validateInt64Range) : [];
  if (rangeErrors.length > 0) return [...errors, ...rangeErrors];

  const scale = usesMilli ? MILLI_SCALE : 0;
  errors.push(...validateStep(defaultValue, min, step, scale, `${path}.step`));
  if (max !== undefined) errors.push(...validateStep(max, min, step, scale, `${path}.step`));
  return errors;
}

function validateOptions(
  options: readonly string[],
  { capacity, defaultValue }: Pick<CapacityRangeAmounts, "capacity" | "defaultValue">,
  path: string,
  features: Features,
): FieldError[] {
  const uniqueBy = features.DRAFractionalCapacityRange ? toDecimal : (option: string) => String(quantityValue(option));
  const offersDefault =
    options.length <= MAX_OPTIONS && options.some((option) => compareQuantity(option, defaultValue) === 0);
  return [
    ...validateEach(options, path, (option, at, i) =>
      i > 0 && compareQuantity(option, options[i - 1]) < 0
        ? [invalid(at, quantityText(option), "values must be sorted in ascending order")]
        : [],
    ),
    ...validateList(options, path, { max: MAX_OPTIONS, uniqueBy }, (option, at) =>
      compareQuantity(option, capacity) > 0
        ? [invalid(at, quantityText(option), `option is larger than capacity value: ${quantityText(capacity)}`)]
        : [],
    ),
    ...(offersDefault
      ? []
      : [invalid(path, quantityText(defaultValue), "default value is not valid according to the requestPolicy")]),
  ];
}

const TWO_POLICIES =
  'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time';

/** `isShareable` says whether the device allows multiple allocations. */
export function validateCapacity(
  { value, requestPolicy }: DeviceCapacity,
  isShareable: boolean,
  capacityPath: string,
  features: Features,
): FieldError[] {
  if (!requestPolicy) return [];
  const path = `${capacityPath}.requestPolicy`;
  if (!isShareable) return [forbidden(path, "allowMultipleAllocations must be true")];
  const { default: defaultValue, validValues, validRange } = requestPolicy;
  if (!validValues?.length && !validRange) return [];
  if (validValues?.length && validRange) return [forbidden(path, TWO_POLICIES)];

  const form = validRange ? "validRange" : "validValues";
  if (!isPresent(defaultValue)) return [required(`${path}.default`, `required when ${form} is defined`)];
  const at = `${path}.${form}`;
  const amounts = { capacity: value ?? "0", defaultValue };
  if (!validRange) return validateOptions(validValues ?? [], amounts, at, features);
  if (!isPresent(validRange.min)) return [required(`${at}.min`, `required when ${form} is defined`)];
  const range = {
    ...amounts,
    min: validRange.min,
    max: validRange.max ?? undefined,
    step: validRange.step ?? undefined,
  };
  return [...validateBounds(range, at, features), ...validateGranularity(range, at, features)];
}
