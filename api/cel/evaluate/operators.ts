/** Operators with one or two operands. Source: cel-go common/types: Add, Subtract … of each type, overflow.go. */
import type { Int64 } from "../../machinery/int64.js";
import { compare, equals } from "./equality.js";
import { UnorderedList } from "./lists.js";
import { isMap, mapHas } from "./maps.js";
import { durationOf, timestampOf } from "./time.js";
import { CelDuration, type CelValue, Double, fail, intOf, Timestamp, Uint } from "./values.js";

type BinaryOperator = (a: CelValue, b: CelValue) => CelValue;

const UINT_MAX = 2n ** 64n - 1n;
const uintOf = (value: bigint): Uint =>
  value < 0n || value > UINT_MAX ? fail("unsigned integer overflow") : new Uint(value);

const isInt = (value: CelValue): value is Int64 => typeof value === "number" || typeof value === "bigint";

/** An operator's implementations for two integers and for two doubles. */
interface Arithmetic {
  readonly onIntegers: (a: bigint, b: bigint) => bigint;
  /** Absent for `%`, which does not accept doubles. */
  readonly onDoubles?: (a: number, b: number) => number;
}

const nonZero = (b: bigint, what: string): bigint => (b === 0n ? fail(`${what} by zero`) : b);

const ARITHMETIC: Readonly<Record<string, Arithmetic>> = {
  "_+_": { onIntegers: (a, b) => a + b, onDoubles: (a, b) => a + b },
  "_-_": { onIntegers: (a, b) => a - b, onDoubles: (a, b) => a - b },
  "_*_": { onIntegers: (a, b) => a * b, onDoubles: (a, b) => a * b },
  "_/_": { onIntegers: (a, b) => a / nonZero(b, "division"), onDoubles: (a, b) => a / b },
  "_%_": { onIntegers: (a, b) => a % nonZero(b, "modulus") },
};

/**
 * Whether cel-go omits the operator's name from the overload error for this left operand. It does so for strings,
 * timestamps and durations, and for `+` on lists and bytes. Source: traits of each type.
 */
const omitsOperatorName = (name: string, value: CelValue): boolean =>
  typeof value === "string" ||
  value instanceof Timestamp ||
  value instanceof CelDuration ||
  (name === "_+_" && (Array.isArray(value) || value instanceof Uint8Array));

function arithmeticOperator(name: string): BinaryOperator {
  const { onIntegers, onDoubles } = ARITHMETIC[name];
  return (a, b) => {
    if (isInt(a) && isInt(b)) return intOf(onIntegers(BigInt(a), BigInt(b)));
    if (a instanceof Uint && b instanceof Uint) return uintOf(onIntegers(a.value, b.value));
    if (onDoubles && a instanceof Double && b instanceof Double) return new Double(onDoubles(a.value, b.value));

    const acceptsLeftOperand = isInt(a) || a instanceof Uint || (a instanceof Double && onDoubles !== undefined);
    return fail(acceptsLeftOperand || omitsOperatorName(name, a) ? "no such overload" : `no such overload: ${name}`);
  };
}

const addNumbers = arithmeticOperator("_+_");

function add(a: CelValue, b: CelValue): CelValue {
  if (typeof a === "string" && typeof b === "string") return a + b;
  if (Array.isArray(a) && Array.isArray(b)) return a instanceof UnorderedList ? a.merge(b) : a.concat(b);
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.concat([a, b]);
  if (a instanceof CelDuration && b instanceof CelDuration) return durationOf(a.ns + b.ns);
  if (a instanceof Timestamp && b instanceof CelDuration) return timestampOf(a.ns + b.ns, a.utcOffsetSeconds);
  if (a instanceof CelDuration && b instanceof Timestamp) return timestampOf(a.ns + b.ns, b.utcOffsetSeconds);
  return addNumbers(a, b);
}

const subtractNumbers = arithmeticOperator("_-_");

function subtract(a: CelValue, b: CelValue): CelValue {
  if (a instanceof CelDuration && b instanceof CelDuration) return durationOf(a.ns - b.ns);
  if (a instanceof Timestamp && b instanceof CelDuration) return timestampOf(a.ns - b.ns, a.utcOffsetSeconds);
  if (a instanceof Timestamp && b instanceof Timestamp) return durationOf(a.ns - b.ns);
  return subtractNumbers(a, b);
}

/** Whether a list contains an element, or a map a key. */
function isIn(a: CelValue, b: CelValue): boolean {
  if (Array.isArray(b)) return typeof a === "string" ? b.includes(a) : b.some((item) => equals(a, item));
  return isMap(b) ? mapHas(b, a) : fail("no such overload");
}

/** Whether a value supports ordering. Errors for unordered values include the operator's name. */
const isOrdered = (value: CelValue): boolean =>
  typeof value !== "object" ||
  value instanceof Double ||
  value instanceof Uint ||
  value instanceof Timestamp ||
  value instanceof CelDuration ||
  value instanceof Uint8Array;

const comparisonOperator =
  (name: string, test: (order: number) => boolean): BinaryOperator =>
  (a, b) =>
    isOrdered(a) ? test(compare(a, b)) : fail(`no such overload: ${name}`);

export const BINARY_OPERATORS: Readonly<Record<string, BinaryOperator>> = {
  "_+_": add,
  "_-_": subtract,
  "_*_": arithmeticOperator("_*_"),
  "_/_": arithmeticOperator("_/_"),
  "_%_": arithmeticOperator("_%_"),
  "_==_": equals,
  "_!=_": (a, b) => !equals(a, b),
  "_<_": comparisonOperator("_<_", (order) => order < 0),
  "_<=_": comparisonOperator("_<=_", (order) => order <= 0),
  "_>_": comparisonOperator("_>_", (order) => order > 0),
  "_>=_": comparisonOperator("_>=_", (order) => order >= 0),
  "@in": isIn,
};

export const UNARY_OPERATORS: Readonly<Record<string, (value: CelValue) => CelValue>> = {
  "!_": (a) => (typeof a === "boolean" ? !a : fail("no such overload")),
  "-_": (a) => {
    if (isInt(a)) return a === 0 ? 0 : intOf(-BigInt(a));
    if (a instanceof Double) return new Double(-a.value);
    if (a instanceof CelDuration) return durationOf(-a.ns);
    return fail("no such overload");
  },
};

/** Fast paths for two safe integers. Each returns undefined if the result needs the general operator. */
export const FAST_OPERATORS: Readonly<Record<string, (a: number, b: number) => CelValue | undefined>> = {
  "_+_": (a, b) => toSafeInteger(a + b),
  "_-_": (a, b) => toSafeInteger(a - b),
  "_*_": (a, b) => toSafeInteger(a * b),
  "_<_": (a, b) => a < b,
  "_<=_": (a, b) => a <= b,
  "_>_": (a, b) => a > b,
  "_>=_": (a, b) => a >= b,
};

/** Returns the value if it is a safe integer. Adding 0 converts -0 to 0. */
const toSafeInteger = (value: number): number | undefined => (Number.isSafeInteger(value) ? value + 0 : undefined);
