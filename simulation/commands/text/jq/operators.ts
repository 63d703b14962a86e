import { countWork, STEPS_PER_ITEM } from "../../../../api/machinery/work.js";
import { formatJson, isArray, isObject, type JqJson, type JsonObject, stringifyJson, typeOf } from "./json.js";

/** An error of a filter, which `try` can catch. */
export class JqError extends Error {
  constructor(readonly value: JqJson) {
    super(typeof value === "string" ? value : stringifyJson(value));
  }
}

/** The maximum length of a string or array that an operator may create. */
export const MAX_VALUE_LENGTH = 16 * 1024 * 1024;

/** Formats a value's type and truncated JSON for an error message, such as `number (1)`. */
export function describeValue(value: JqJson): string {
  const [text] = formatJson(typeof value === "string" ? value.slice(0, 12) : value, {}, 12);
  return `${typeOf(value)} (${text.length > 11 ? `${text.slice(0, 10)}...` : text})`;
}

const OPERATION_VERBS: Readonly<Record<string, string>> = {
  "+": "added",
  "-": "subtracted",
  "*": "multiplied",
  "/": "divided",
  "%": "divided",
};

function deepMerge(left: JsonObject, right: JsonObject): JsonObject {
  countWork((left.size + right.size) * STEPS_PER_ITEM);
  const result = new Map(left);
  for (const [key, value] of right) {
    const before = result.get(key);
    result.set(key, before !== undefined && isObject(before) && isObject(value) ? deepMerge(before, value) : value);
  }
  return result;
}

function repeatString(text: string, times: number): JqJson {
  if (times <= 0) return null;
  const count = times < 1 ? 1 : Math.floor(times);
  if (text.length * count > MAX_VALUE_LENGTH) throw new JqError("Repeat string result too long");
  return text.repeat(count);
}

function calculateNumbers(operator: string, left: number, right: number): number {
  if (operator === "+") return left + right;
  if (operator === "-") return left - right;
  if (operator === "*") return left * right;
  const divisor = operator === "%" ? Math.trunc(right) : right;
  if (divisor === 0)
    throw new JqError(
      `${describeValue(left)} and ${describeValue(right)} cannot be divided because the divisor is zero`,
    );
  // `|| 0` turns a remainder of -0 or NaN into 0.
  return operator === "/" ? left / divisor : Math.trunc(left) % Math.abs(divisor) || 0;
}

const failOperands = (operator: string, left: JqJson, right: JqJson): never => {
  throw new JqError(`${describeValue(left)} and ${describeValue(right)} cannot be ${OPERATION_VERBS[operator]}`);
};

function addNonNumbers(left: JqJson, right: JqJson): JqJson {
  if (left === null) return right;
  if (right === null) return left;
  if (typeof left === "string" && typeof right === "string" && left.length + right.length <= MAX_VALUE_LENGTH)
    return left + right;
  if (isArray(left) && isArray(right) && left.length + right.length <= MAX_VALUE_LENGTH) return left.concat(right);
  if (isObject(left) && isObject(right)) return new Map([...left, ...right]);
  return failOperands("+", left, right);
}

function multiplyNonNumbers(left: JqJson, right: JqJson): JqJson {
  if (isObject(left) && isObject(right)) return deepMerge(left, right);
  if (typeof left === "string" && typeof right === "number") return repeatString(left, right);
  if (typeof left === "number" && typeof right === "string") return repeatString(right, left);
  return failOperands("*", left, right);
}

function subtract(left: readonly JqJson[], right: readonly JqJson[]): JqJson {
  const identify = (item: JqJson): JqJson => {
    countWork(STEPS_PER_ITEM);
    return typeof item === "number" ? item : stringifyJson(item, { sortsKeys: true });
  };
  const removed = new Set(right.map(identify));
  return left.filter((item) => !removed.has(identify(item)));
}

/** Applies `+`, `-`, `*`, `/` or `%`. Throws JqError if the operator does not accept the operands. */
export function calculate(operator: string, left: JqJson, right: JqJson): JqJson {
  if (typeof left === "number" && typeof right === "number") return calculateNumbers(operator, left, right);
  if (operator === "+") return addNonNumbers(left, right);
  if (operator === "*") return multiplyNonNumbers(left, right);
  if (operator === "-" && isArray(left) && isArray(right)) return subtract(left, right);
  if (operator === "/" && typeof left === "string" && typeof right === "string")
    return left === "" ? [] : left.split(right);
  return failOperands(operator, left, right);
}

export const isTrue = (value: JqJson): boolean => value !== null && value !== false;
