/** Validation rules for the options of library methods. */
import { MAX_TIMER_MS } from "../../client/helpers/time.js";
import type { NamespacedOptions } from "./object-types.js";
import { flag, isNonEmptyString, isObject, type OptionRule, text } from "./rules.js";

export const NAMESPACE_RULES: Readonly<Record<keyof NamespacedOptions, OptionRule>> = {
  namespace: { ...text, expected: "a namespace name" },
};

/** Accepts any value as a boolean, except a non-empty string. */
export const BOOLEAN_RULE: OptionRule = { ...flag, isValid: (value) => typeof value !== "string" || value === "" };
export const LINE_COUNT_RULE: OptionRule = {
  expected: "a number of lines",
  isValid: (value) => Number.isInteger(Number(value)) && typeof value !== "boolean",
};
export const CONTAINER_RULE: OptionRule = { ...text, expected: "a container name" };

export const TIMEOUT_RULE: OptionRule = {
  expected: "a number of milliseconds, 24 days at most",
  isValid: (value) => (typeof value === "number" || isNonEmptyString(value)) && Number(value) <= MAX_TIMER_MS,
};

/** Accepts a selector string, or a map such as `{ app: "web" }`. */
export const SELECTOR_RULE: OptionRule = {
  expected: 'a selector: { app: "web" }, or "app=web"',
  isValid(value) {
    if (typeof value === "string") return true;
    if (!isObject(value)) return false;
    return Object.values(value as object).every((item) => ["string", "number", "boolean"].includes(typeof item));
  },
};
