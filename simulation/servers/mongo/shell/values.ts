/** The values of mongosh scripts and their conversions. Scripts have no access to Node's objects. */
import { countWork, STEPS_PER_ITEM, withWorkLimit } from "../../../../api/machinery/work.js";
import { notSimulatedMessage, REAL_SERVER_ADVICE, unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { extendedJsonType, isDocument, specialText } from "../values.js";

export type MongoshFunction = (...args: readonly ScriptValue[]) => ScriptValue | Promise<ScriptValue>;
/** An object whose properties are created on access, such as the collections of `db`. */
export abstract class ScriptObject {
  abstract get(name: string): ScriptValue;
  /** Returns the value to print when this object is a script's result. */
  abstract displayValue(): ScriptValue | Promise<ScriptValue>;
  /** Converts the object to a string. */
  text(): string {
    throw notSimulated("converting this object to a string");
  }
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
    readonly properties: Readonly<Record<string, ScriptValue>> = {},
  ) {
    super(message);
  }
}

/** An error as a script sees it. */
export class ScriptErrorObject extends ScriptObject {
  constructor(readonly error: ScriptError) {
    super();
  }

  get(name: string): ScriptValue {
    const { errorName, message, properties } = this.error;
    if (name === "name") return errorName.split("[")[0];
    if (name === "message") return message;
    if (name === "toString") return this.text;
    if (Object.hasOwn(properties, name)) return properties[name];
    if (["code", "codeName", "errmsg"].includes(name)) return undefined;
    throw notSimulated(`the property '${name}' of an error`);
  }

  override text = (): string => `${this.get("name")}: ${this.error.message}`;
  displayValue = this.text;
}

export const notSimulated = (what: string): ScriptError =>
  new ScriptError("MongoshUnimplementedError", `${notSimulatedMessage(what)}: ${REAL_SERVER_ADVICE}`);

/** Refuses the arguments that a function does not declare, so that none is ignored. */
export const limitArguments =
  (name: string, call: MongoshFunction): MongoshFunction =>
  (...args) => {
    if (args.slice(call.length).some((arg) => arg !== undefined))
      throw notSimulated(`argument ${call.length + 1} of ${name}()`);
    return call(...args);
  };

/** The maximum length of an array or string. */
export const MAX_LENGTH = 1_000_000;

export const isTruthy = (value: ScriptValue): boolean => Boolean(value);

export const specialTypeOf = (value: unknown): string | undefined =>
  isDocument(value) ? extendedJsonType(value) : undefined;

/** Formats a date as JavaScript does in UTC, the time zone of the image. */
function formatDate(iso: string): string {
  const [weekday, day, month, year, time] = new Date(iso).toUTCString().split(/,? /);
  return `${weekday} ${month} ${day} ${year} ${time} GMT+0000 (Coordinated Universal Time)`;
}

export const joinValues = (list: readonly ScriptValue[], separator: string): string =>
  withWorkLimit("expression", () =>
    list
      .map((item) => {
        const text = valueToString(item ?? "");
        countWork(STEPS_PER_ITEM + text.length + separator.length);
        return text;
      })
      .join(separator),
  );

export function valueToString(value: ScriptValue): string {
  if (value instanceof ScriptObject) return value.text();
  if (typeof value === "function") throw notSimulated("converting a function to a string");
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return joinValues(value, ",");
  const type = specialTypeOf(value);
  if (type === "$timestamp" || Object.hasOwn(value, "toString"))
    throw notSimulated("converting this object to a string");
  if (type === "$date") return formatDate(specialText(value));
  return type ? specialText(value) : "[object Object]";
}

export const requireFunction = (value: ScriptValue, name: string): MongoshFunction => {
  if (typeof value !== "function") throw new ScriptError("TypeError", unsimulatedOrUnknown(`${name}()`));
  return value;
};

const isObject = (value: ScriptValue): boolean => Object(value) === value;

/** ECMAScript's ToPrimitive. Only a date depends on the hint. */
function toPrimitive(value: ScriptValue, hint?: "number"): ScriptValue {
  const type = specialTypeOf(value);
  if (type === "$numberInt") return Number(specialText(value));
  if (type === "$date" && hint) return Date.parse(specialText(value));
  return isObject(value) ? valueToString(value) : value;
}

export const numberOf = (value: ScriptValue): number => Number(toPrimitive(value, "number"));

function isLooselyEqual(left: ScriptValue, right: ScriptValue): boolean {
  if (left == null || right == null) return left == null && right == null;
  if (isObject(left) && isObject(right)) return left === right;
  const [a, b] = [toPrimitive(left), toPrimitive(right)];
  return typeof a === typeof b ? a === b : Number(a) === Number(b);
}

const relationalOperator =
  (test: (a: string | number, b: string | number) => boolean) =>
  (left: ScriptValue, right: ScriptValue): boolean => {
    const [a, b] = [toPrimitive(left, "number"), toPrimitive(right, "number")];
    return typeof a === "string" && typeof b === "string" ? test(a, b) : test(Number(a), Number(b));
  };

function add(left: ScriptValue, right: ScriptValue): ScriptValue {
  const [a, b] = [toPrimitive(left), toPrimitive(right)];
  return typeof a === "string" || typeof b === "string" ? `${a}${b}` : Number(a) + Number(b);
}

export const OPERATORS: Readonly<Record<string, (left: ScriptValue, right: ScriptValue) => ScriptValue>> = {
  "==": isLooselyEqual,
  "!=": (left, right) => !isLooselyEqual(left, right),
  "===": (left, right) => left === right,
  "!==": (left, right) => left !== right,
  "<": relationalOperator((a, b) => a < b),
  ">": relationalOperator((a, b) => a > b),
  "<=": relationalOperator((a, b) => a <= b),
  ">=": relationalOperator((a, b) => a >= b),
  "+": add,
  "-": (left, right) => numberOf(left) - numberOf(right),
  "*": (left, right) => numberOf(left) * numberOf(right),
  "/": (left, right) => numberOf(left) / numberOf(right),
  "%": (left, right) => numberOf(left) % numberOf(right),
};
