/** Source: pkg/apis/core/validation ValidateLimitRange. */
import { duplicate, type FieldError, forbidden, invalid, printAsJson, required } from "../../../machinery/field.js";
import { isQualifiedName } from "../../../machinery/names.js";
import { canonicalQuantity, compareQuantity, quantityMilliValue, quantityValue } from "../../../machinery/quantity.js";
import { sortedQuantities, type WritableResourceList } from "../../resource-list.js";
import type { LimitRange, LimitRangeItem } from "../../schema/api/core.v1.js";
import { isOvercommitAllowed, validateContainerResourceName, validateResourceName } from "../pod/resources.js";

const TYPES = ["Pod", "Container", "PersistentVolumeClaim"];
/** Go's MaxInt64 / 1000. A smaller quantity can be converted to thousandths without overflowing. */
const MAX_MILLI = Number((1n << 63n) / 1000n);

function validateType(type: string, path: string): FieldError[] {
  const errors = isQualifiedName(type).map((text) => invalid(path, printAsJson(type), text));
  if (errors.length === 0 && !type.includes("/") && !TYPES.includes(type))
    errors.push(invalid(path, printAsJson(type), "must be a standard limit type or fully qualified"));
  return errors;
}

const show = canonicalQuantity;

/** Checks that a `maxLimitRequestRatio` is at least 1, and at most max/min. Returns the error messages. */
function ratioErrors(ratio: string | undefined, min: string | undefined, max: string | undefined): string[] {
  if (ratio === undefined) return [];
  const messages: string[] = [];
  if (compareQuantity(ratio, "1") < 0) messages.push(`ratio ${show(ratio)} is less than 1`);
  if (min === undefined || max === undefined) return messages;

  const fitsMilli = [ratio, min, max].every((quantity) => quantityValue(quantity) < MAX_MILLI);
  const toNumber = fitsMilli ? quantityMilliValue : quantityValue;
  const maxRatio = toNumber(max) / toNumber(min);
  const ratioValue = fitsMilli ? quantityMilliValue(ratio) / 1000 : quantityValue(ratio);
  if (ratioValue > maxRatio) messages.push(`ratio ${show(ratio)} is greater than max/min = ${maxRatio.toFixed(6)}`);
  return messages;
}

/** Checks that an item's min, max, defaults and ratio are consistent for one resource. */
function validateResource(
  name: string,
  lists: Readonly<Record<"min" | "max" | "default" | "defaultRequest" | "maxLimitRequestRatio", WritableResourceList>>,
  path: string,
): FieldError[] {
  const min = lists.min[name];
  const max = lists.max[name];
  const limit = lists.default[name];
  const request = lists.defaultRequest[name];
  const ratio = lists.maxLimitRequestRatio[name];
  const errors: FieldError[] = [];
  const exceeds = (a: string | undefined, b: string | undefined): boolean =>
    a !== undefined && b !== undefined && compareQuantity(a, b) > 0;
  const addError = (list: string, value: string, detail: string): void => {
    errors.push(invalid(`${path}.${list}[${name}]`, show(value), detail));
  };

  if (exceeds(min, max)) addError("min", min, `min value ${show(min)} is greater than max value ${show(max)}`);
  if (exceeds(min, request))
    addError(
      "defaultRequest",
      request,
      `min value ${show(min)} is greater than default request value ${show(request)}`,
    );
  if (exceeds(request, max))
    addError(
      "defaultRequest",
      request,
      `default request value ${show(request)} is greater than max value ${show(max)}`,
    );
  if (exceeds(request, limit))
    addError(
      "defaultRequest",
      request,
      `default request value ${show(request)} is greater than default limit value ${show(limit)}`,
    );
  // As upstream, the error reports the violated bound as the invalid value, rather than the default.
  if (exceeds(min, limit))
    addError("default", min, `min value ${show(min)} is greater than default value ${show(limit)}`);
  if (exceeds(limit, max))
    addError("default", max, `default value ${show(limit)} is greater than max value ${show(max)}`);

  for (const message of ratioErrors(ratio, min, max)) addError("maxLimitRequestRatio", ratio, message);

  const hasBothDefaults = limit !== undefined && request !== undefined;
  if (!isOvercommitAllowed(name) && hasBothDefaults && compareQuantity(limit, request) !== 0)
    addError(
      "defaultRequest",
      request,
      `default value ${show(limit)} must equal to defaultRequest value ${show(request)} in ${name}`,
    );
  return errors;
}

function validateItem(item: LimitRangeItem, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const validateName =
    item.type === "Pod" || item.type === "Container" ? validateContainerResourceName : validateResourceName;
  const names = new Set<string>();
  const readAndValidateList = (
    field: "min" | "max" | "default" | "defaultRequest" | "maxLimitRequestRatio",
  ): WritableResourceList => {
    const list = Object.create(null) as WritableResourceList;
    for (const [name, quantity] of sortedQuantities(item[field])) {
      errors.push(...validateName(name, `${path}.${field}[${name}]`));
      names.add(name);
      list[name] = quantity;
    }
    return list;
  };
  const forbidForPods = (field: "default" | "defaultRequest"): WritableResourceList => {
    if (Object.keys(item[field] ?? {}).length > 0)
      errors.push(forbidden(`${path}.${field}`, "may not be specified when `type` is 'Pod'"));
    return {};
  };

  const max = readAndValidateList("max");
  const min = readAndValidateList("min");
  const limits = item.type === "Pod" ? forbidForPods("default") : readAndValidateList("default");
  const requests = item.type === "Pod" ? forbidForPods("defaultRequest") : readAndValidateList("defaultRequest");
  if (item.type === "PersistentVolumeClaim" && min.storage === undefined && max.storage === undefined)
    errors.push(
      required(`${path}.limits`, "either minimum or maximum storage value is required, but neither was provided"),
    );
  const ratios = readAndValidateList("maxLimitRequestRatio");

  const lists = { min, max, default: limits, defaultRequest: requests, maxLimitRequestRatio: ratios };
  return [...errors, ...[...names].sort().flatMap((name) => validateResource(name, lists, path))];
}

export function validateLimitRange(object: LimitRange): FieldError[] {
  const seen = new Set<string>();
  return (object.spec?.limits ?? []).flatMap((item, i) => {
    const path = `spec.limits[${i}]`;
    const errors = validateType(item.type ?? "", `${path}.type`);
    if (seen.has(item.type)) errors.push(duplicate(`${path}.type`, printAsJson(item.type)));
    seen.add(item.type);
    return [...errors, ...validateItem(item, path)];
  });
}
