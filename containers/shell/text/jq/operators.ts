import { compare, isArray, isObject, type JqJson, type JsonObject, typeOf, write } from "./json.js";

/** An error of a filter, which `try` can catch. */
export class JqError extends Error {
  constructor(readonly value: JqJson) {
    super(typeof value === "string" ? value : write(value));
  }
}

/** The largest value that a filter may make. */
const LARGEST = 16 * 1024 * 1024;

/** A value with its type, for messages. */
export function shown(value: JqJson): string {
  const text = write(value);
  return `${typeOf(value)} (${text.length > 11 ? `${text.slice(0, 10)}...` : text})`;
}

const REFUSED: Readonly<Record<string, string>> = {
  "+": "added",
  "-": "subtracted",
  "*": "multiplied",
  "/": "divided",
  "%": "divided",
};

function merged(one: JsonObject, other: JsonObject): JsonObject {
  const result = new Map(one);
  for (const [key, value] of other) {
    const before = result.get(key);
    result.set(key, before !== undefined && isObject(before) && isObject(value) ? merged(before, value) : value);
  }
  return result;
}

function repeated(text: string, times: number): JqJson {
  if (times <= 0) return null;
  const count = times < 1 ? 1 : Math.floor(times);
  if (text.length * count > LARGEST) throw new JqError("Repeat string result too long");
  return text.repeat(count);
}

export function calculate(operator: string, one: JqJson, other: JqJson): JqJson {
  if (typeof one === "number" && typeof other === "number") {
    if (operator === "+") return one + other;
    if (operator === "-") return one - other;
    if (operator === "*") return one * other;
    const divisor = operator === "%" ? Math.trunc(other) : other;
    if (divisor === 0)
      throw new JqError(`${shown(one)} and ${shown(other)} cannot be divided because the divisor is zero`);
    return operator === "/" ? one / divisor : Math.trunc(one) % Math.abs(divisor) || 0;
  }
  if (operator === "+") {
    if (one === null) return other;
    if (other === null) return one;
    if (typeof one === "string" && typeof other === "string" && one.length + other.length <= LARGEST)
      return one + other;
    if (isArray(one) && isArray(other) && one.length + other.length <= LARGEST) return [...one, ...other];
    if (isObject(one) && isObject(other)) return new Map([...one, ...other]);
  }
  if (operator === "-" && isArray(one) && isArray(other))
    return one.filter((item) => !other.some((gone) => compare(item, gone) === 0));
  if (operator === "*") {
    if (isObject(one) && isObject(other)) return merged(one, other);
    if (typeof one === "string" && typeof other === "number") return repeated(one, other);
    if (typeof one === "number" && typeof other === "string") return repeated(other, one);
  }
  if (operator === "/" && typeof one === "string" && typeof other === "string")
    return one === "" ? [] : one.split(other);
  throw new JqError(`${shown(one)} and ${shown(other)} cannot be ${REFUSED[operator]}`);
}

export const isTrue = (value: JqJson): boolean => value !== null && value !== false;
