/** The values of mongosh scripts and their methods. Scripts have no access to Node's objects. */
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { isDocument, type MongoDocument, specialType } from "../values.js";

export type MongoshFunction = (...args: readonly ScriptValue[]) => ScriptValue | Promise<ScriptValue>;
/** An object whose properties are created on access, such as the collections of `db`. */
export abstract class ScriptObject {
  abstract get(name: string): ScriptValue;
  /** Returns the value to print when this object is a script's result. */
  abstract value(): ScriptValue | Promise<ScriptValue>;
  /** Converts the object to a string. */
  text(): string {
    return "[object Object]";
  }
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
    readonly title: string,
    message: string,
    /** Properties of the error object that a script catches. */
    readonly properties: MongoDocument = {},
  ) {
    super(message);
  }
}

export const isTruthy = (value: ScriptValue): boolean => Boolean(value);
export const valueToString = (value: ScriptValue): string => {
  if (value instanceof ScriptObject) return value.text();
  if (typeof value === "object" && value !== null)
    return specialType(value as MongoDocument) ? String(Object.values(value)[0]) : JSON.stringify(value);
  return String(value);
};

export const requireFunction = (value: ScriptValue, name: string): MongoshFunction => {
  if (typeof value !== "function") throw new ScriptError("TypeError", unsimulatedOrUnknown(`${name}()`));
  return value;
};

type Method = (...args: readonly ScriptValue[]) => ScriptValue | Promise<ScriptValue>;

/** Array methods. They are asynchronous, because a callback may query the server. */
function listMethods(list: readonly ScriptValue[]): Readonly<Record<string, Method>> {
  const iterate = async (
    callback: ScriptValue,
    shouldContinue: (result: ScriptValue, item: ScriptValue) => boolean = () => true,
  ): Promise<undefined> => {
    for (const [i, item] of list.entries())
      if (!shouldContinue(await requireFunction(callback, "callback")(item, i), item)) return undefined;
    return undefined;
  };
  const collectMatches = async (callback: ScriptValue, stopsAtFirst: boolean): Promise<readonly ScriptValue[]> => {
    const found: ScriptValue[] = [];
    await iterate(callback, (result, item) => {
      if (isTruthy(result)) found.push(item);
      return !(stopsAtFirst && found.length > 0);
    });
    return found;
  };
  return {
    async map(callback) {
      const results: ScriptValue[] = [];
      await iterate(callback, (result) => {
        results.push(result);
        return true;
      });
      return results;
    },
    forEach: (callback) => iterate(callback),
    filter: (callback) => collectMatches(callback, false),
    find: async (callback) => (await collectMatches(callback, true))[0],
    some: async (callback) => (await collectMatches(callback, true)).length > 0,
    every: async (callback) => (await collectMatches(callback, false)).length === list.length,
    includes: (item) => list.includes(item),
    indexOf: (item) => list.indexOf(item),
    join: (separator = ",") => list.map(valueToString).join(valueToString(separator)),
    slice: (from, to) => list.slice(Number(from ?? 0), to === undefined ? undefined : Number(to)),
    concat: (...items) => list.concat(...(items as readonly ScriptValue[])),
    push: (...items) => (list as ScriptValue[]).push(...items),
  };
}

const textMethods = (text: string): Readonly<Record<string, Method>> => ({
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

export function getMember(object: ScriptValue, name: string): ScriptValue {
  if (object === null || object === undefined)
    throw new ScriptError("TypeError", `Cannot read properties of ${String(object)} (reading '${name}')`);
  if (object instanceof ScriptObject) return object.get(name);
  if (name === "length" && (typeof object === "string" || Array.isArray(object))) return object.length;
  if (typeof object === "object" && Object.hasOwn(object, name))
    return (object as Readonly<Record<string, ScriptValue>>)[name];
  let methods: Readonly<Record<string, Method>> = {};
  if (typeof object === "string") methods = textMethods(object);
  else if (Array.isArray(object)) methods = listMethods(object as readonly ScriptValue[]);
  if (Object.hasOwn(methods, name)) return methods[name];
  if (name === "toString" || name === "toISOString") return () => valueToString(object);
  if (name === "getTime" && isDocument(object)) return () => Date.parse(valueToString(object));
  return undefined;
}

export const numberOf = (value: ScriptValue): number =>
  Number(typeof value === "object" ? valueToString(value) : value);
export const OPERATORS: Readonly<Record<string, (left: ScriptValue, right: ScriptValue) => ScriptValue>> = {
  "==": (left, right) =>
    left === right ||
    (left ?? null) === (right ?? null) ||
    (typeof left !== typeof right && left != null && right != null && valueToString(left) === valueToString(right)),
  "!=": (left, right) => !OPERATORS["=="](left, right),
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
