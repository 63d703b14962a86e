/** The values of mongosh scripts and their methods. Scripts have no access to Node's objects. */
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { extendedJsonType, isDocument, type MongoDocument, stringifyWithLimit } from "../values.js";

export type MongoshFunction = (...args: readonly ScriptValue[]) => ScriptValue | Promise<ScriptValue>;
/** An object whose properties are created on access, such as the collections of `db`. */
export abstract class ScriptObject {
  abstract get(name: string): ScriptValue;
  /** Returns the value to print when this object is a script's result. */
  abstract displayValue(): ScriptValue | Promise<ScriptValue>;
  /** Converts the object to a string. */
  text(): string {
    return "[object Object]";
  }
  /** Makes JSON.stringify omit the object. */
  toJSON(): undefined {}
}
export type ScriptValue =
  | string
  | number
  | boolean
  | null
  | undefined
  | readonly ScriptValue[]
  | { readonly [name: string]: ScriptValue }
  | MongoshFunction
  | ScriptObject;

export class ScriptError extends Error {
  constructor(
    /** The error's name, such as `TypeError`. */
    readonly errorName: string,
    message: string,
    /** Properties of the error object that a script catches. */
    readonly properties: MongoDocument = {},
  ) {
    super(message);
  }
}

/** The maximum length of an array or string. */
export const MAX_LENGTH = 1_000_000;

export const isTruthy = (value: ScriptValue): boolean => Boolean(value);
export const valueToString = (value: ScriptValue): string => {
  if (value instanceof ScriptObject) return value.text();
  if (typeof value !== "object" || value === null) return String(value);
  // A special type, such as a date or an object ID, keeps its text in its only field.
  return extendedJsonType(value as MongoDocument) ? String(Object.values(value)[0]) : stringifyWithLimit(value);
};

export const requireFunction = (value: ScriptValue, name: string): MongoshFunction => {
  if (typeof value !== "function") throw new ScriptError("TypeError", unsimulatedOrUnknown(`${name}()`));
  return value;
};

type MongoshMethods = Readonly<Record<string, MongoshFunction>>;

/**
 * Calls a script's callback for each item, and returns the items for which it is truthy. Stops after `limit` matches.
 */
async function collectMatches(
  list: readonly ScriptValue[],
  callback: ScriptValue,
  { limit = Number.POSITIVE_INFINITY } = {},
): Promise<readonly ScriptValue[]> {
  const found: ScriptValue[] = [];
  for (const [i, item] of list.entries()) {
    const result = await requireFunction(callback, "callback")(item, i);
    if (isTruthy(result)) found.push(item);
    if (found.length === limit) break;
  }
  return found;
}

/** Array methods. They are asynchronous, because a callback may query the server. */
function listMethods(list: readonly ScriptValue[]): MongoshMethods {
  return {
    async map(callback) {
      const results: ScriptValue[] = [];
      for (const [i, item] of list.entries()) results.push(await requireFunction(callback, "callback")(item, i));
      return results;
    },
    async forEach(callback): Promise<undefined> {
      for (const [i, item] of list.entries()) await requireFunction(callback, "callback")(item, i);
    },
    filter: (callback) => collectMatches(list, callback),
    find: async (callback) => (await collectMatches(list, callback, { limit: 1 }))[0],
    some: async (callback) => (await collectMatches(list, callback, { limit: 1 })).length > 0,
    async every(callback) {
      for (const [i, item] of list.entries()) {
        if (!(await requireFunction(callback, "callback")(item, i))) return false;
      }
      return true;
    },
    includes: (item) => list.includes(item),
    indexOf: (item) => list.indexOf(item),
    join: (separator = ",") => list.map(valueToString).join(valueToString(separator)),
    slice: (from, to) => list.slice(Number(from ?? 0), to === undefined ? undefined : Number(to)),
    concat: (...items) => list.concat(...(items as readonly ScriptValue[])),
    push: (...items) => {
      if (list.length + items.length > MAX_LENGTH) throw new ScriptError("RangeError", "Invalid length");
      return (list as ScriptValue[]).push(...items);
    },
  };
}

const textMethods = (text: string): MongoshMethods => ({
  split: (separator) => text.split(valueToString(separator)),
  includes: (part) => text.includes(valueToString(part)),
  startsWith: (part) => text.startsWith(valueToString(part)),
  endsWith: (part) => text.endsWith(valueToString(part)),
  indexOf: (part) => text.indexOf(valueToString(part)),
  replace: (part, other) => text.replace(valueToString(part), () => valueToString(other)),
  slice: (from, to) => text.slice(Number(from ?? 0), to === undefined ? undefined : Number(to)),
  trim: () => text.trim(),
  toLowerCase: () => text.toLowerCase(),
  toUpperCase: () => text.toUpperCase(),
});

/** Evaluates `object.name` in a script. */
export function getMember(object: ScriptValue, name: string): ScriptValue {
  if (object === null || object === undefined)
    throw new ScriptError("TypeError", `Cannot read properties of ${String(object)} (reading '${name}')`);
  if (object instanceof ScriptObject) return object.get(name);
  if (name === "length" && (typeof object === "string" || Array.isArray(object))) return object.length;
  if (typeof object === "object" && Object.hasOwn(object, name))
    return (object as Readonly<Record<string, ScriptValue>>)[name];

  let methods: MongoshMethods = {};
  if (typeof object === "string") methods = textMethods(object);
  else if (Array.isArray(object)) methods = listMethods(object as readonly ScriptValue[]);
  if (Object.hasOwn(methods, name)) return methods[name];
  if (name === "toString" || name === "toISOString") return () => valueToString(object);
  if (name === "getTime" && isDocument(object)) return () => Date.parse(valueToString(object));
  return undefined;
}

export const numberOf = (value: ScriptValue): number =>
  Number(typeof value === "object" ? valueToString(value) : value);

/** Approximates JavaScript's `==`: null equals undefined, and other values of different types are compared as text. */
function isLooselyEqual(left: ScriptValue, right: ScriptValue): boolean {
  if (left === right) return true;
  if (left == null || right == null) return left == null && right == null;
  return typeof left !== typeof right && valueToString(left) === valueToString(right);
}

export const OPERATORS: Readonly<Record<string, (left: ScriptValue, right: ScriptValue) => ScriptValue>> = {
  "==": isLooselyEqual,
  "!=": (left, right) => !isLooselyEqual(left, right),
  "===": (left, right) => left === right,
  "!==": (left, right) => left !== right,
  "<": (left, right) =>
    typeof left === "string" && typeof right === "string" ? left < right : numberOf(left) < numberOf(right),
  ">": (left, right) => OPERATORS["<"](right, left),
  "<=": (left, right) => !OPERATORS["<"](right, left),
  ">=": (left, right) => !OPERATORS["<"](left, right),
  "+": (left, right) =>
    typeof left === "number" && typeof right === "number" ? left + right : valueToString(left) + valueToString(right),
  "-": (left, right) => numberOf(left) - numberOf(right),
  "*": (left, right) => numberOf(left) * numberOf(right),
  "/": (left, right) => numberOf(left) / numberOf(right),
  "%": (left, right) => numberOf(left) % numberOf(right),
};
