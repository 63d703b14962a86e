/**
 * Validates the names in a LimitRange, and that its bounds agree.
 * Source: pkg/apis/core/validation ValidateLimitRange.
 */

import { byEntryKey } from "../../../machinery/compare.js";
import { type FieldError, printAsJson } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { isQualifiedName } from "../../../machinery/names.js";
import { canonicalQuantity, compareQuantity, quantityMilliValue, quantityValue } from "../../../machinery/quantity.js";
import { sortedQuantities } from "../../resource-list.js";
import type { LimitRange, LimitRangeItem } from "../../schema/api/core.v1.js";
import { errorsOfItems, type FieldReport } from "../../validation/field-report.js";
import { isOvercommitAllowed, validateContainerResourceName, validateResourceName } from "../pod/resources.js";

const STANDARD_TYPES = ["Pod", "Container", "PersistentVolumeClaim"];
const BOUNDS = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const;
type LimitBound = (typeof BOUNDS)[number];
/** The canonical amounts that one item gives for one resource. */
type LimitAmounts = Partial<Record<LimitBound, string>>;

interface LimitOrdering {
  readonly low: LimitBound;
  readonly high: LimitBound;
  /** How the message calls the two. */
  readonly titles: readonly [string, string];
  readonly at: LimitBound;
  /** The amount that the error shows, if not the one of `at`. */
  readonly shows?: LimitBound;
}

const ORDERINGS: readonly LimitOrdering[] = [
  { low: "min", high: "max", titles: ["min", "max"], at: "min" },
  { low: "min", high: "defaultRequest", titles: ["min", "default request"], at: "defaultRequest" },
  { low: "defaultRequest", high: "max", titles: ["default request", "max"], at: "defaultRequest" },
  { low: "defaultRequest", high: "default", titles: ["default request", "default limit"], at: "defaultRequest" },
  { low: "min", high: "default", titles: ["min", "default"], at: "default", shows: "min" },
  { low: "default", high: "max", titles: ["default", "max"], at: "default", shows: "max" },
];

function typeFormat(type: string): string[] {
  const messages = isQualifiedName(type);
  const isUnknown = messages.length === 0 && !type.includes("/") && !STANDARD_TYPES.includes(type);
  return isUnknown ? ["must be a standard limit type or fully qualified"] : messages;
}

function checkRatio({ maxLimitRequestRatio: ratio, min, max }: LimitAmounts, report: FieldReport): void {
  if (!ratio) return;
  if (compareQuantity(ratio, "1") < 0) report.invalid("", ratio, `ratio ${ratio} is less than 1`);
  if (!min || !max) return;
  // Upstream rounds to whole units if thousandths would overflow an int64.
  const fitsMilli = [ratio, min, max].every((amount) => quantityValue(amount) < 2 ** 63 / 1000);
  const read = fitsMilli ? quantityMilliValue : quantityValue;
  const widest = read(max) / read(min);
  if (read(ratio) / read("1") > widest)
    report.invalid("", ratio, `ratio ${ratio} is greater than max/min = ${widest.toFixed(6)}`);
}

function checkAmounts(name: string, amounts: LimitAmounts, report: FieldReport): void {
  for (const { low, high, titles, at, shows = at } of ORDERINGS) {
    const lower = amounts[low];
    const upper = amounts[high];
    if (lower && upper && compareQuantity(lower, upper) > 0)
      report.invalid(
        `${at}[${name}]`,
        amounts[shows],
        `${titles[0]} value ${lower} is greater than ${titles[1]} value ${upper}`,
      );
  }
  checkRatio(amounts, report.at("maxLimitRequestRatio", name));
  const { default: limit, defaultRequest: request } = amounts;
  if (limit && request && !isOvercommitAllowed(name) && compareQuantity(limit, request) !== 0)
    report.invalid(
      `defaultRequest[${name}]`,
      request,
      `default value ${limit} must equal to defaultRequest value ${request} in ${name}`,
    );
}

/** Checks which resources an item names, and returns its amounts by resource. */
function readBounds(item: LimitRangeItem, report: FieldReport): Map<string, LimitAmounts> {
  const validateName =
    item.type === "Pod" || item.type === "Container" ? validateContainerResourceName : validateResourceName;
  const lacksStorage = item.type === "PersistentVolumeClaim" && (item.min?.storage ?? item.max?.storage) === undefined;
  const byResource = new Map<string, LimitAmounts>();
  for (const bound of BOUNDS) {
    if (bound === "maxLimitRequestRatio" && lacksStorage)
      report.required("limits", "either minimum or maximum storage value is required, but neither was provided");
    const entries = sortedQuantities(item[bound]);
    if (item.type === "Pod" && bound.startsWith("default") && entries.length > 0) {
      report.forbidden(bound, "may not be specified when `type` is 'Pod'");
      continue;
    }
    for (const [name, amount] of entries) {
      report.add(validateName(name, report.path(`${bound}[${name}]`)));
      byResource.set(name, { ...byResource.get(name), [bound]: canonicalQuantity(amount) });
    }
  }
  return byResource;
}

export function validateLimitRange(object: LimitRange): FieldError[] {
  const items = object.spec?.limits ?? [];
  const isRepeated = flagDuplicates(items.map(({ type }) => type));
  return errorsOfItems("spec.limits", items, (item, report, i) => {
    report.checkFormat("type", item.type ?? "", typeFormat, printAsJson);
    if (isRepeated[i]) report.duplicate("type", printAsJson(item.type));
    for (const [name, amounts] of [...readBounds(item, report)].sort(byEntryKey)) checkAmounts(name, amounts, report);
  });
}
