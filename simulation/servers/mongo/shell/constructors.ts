/** The global functions of mongosh that create and convert values. */
import type { Process } from "../../../kernel/program.js";
import { date, long, objectId } from "../values.js";
import {
  limitArguments,
  notSimulated,
  numberOf,
  ScriptError,
  ScriptErrorObject,
  ScriptObject,
  type ScriptValue,
  specialTypeOf,
  valueToString,
} from "./values.js";

const ISO_DATE = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)?)?$/;
const TIME_ZONE = /\dZ$|\b(?:GMT|UTC|[ECMP][SD]T)\b|:[\d.]+ ?[+-]\d\d:?\d\d$/i;

/** A time without a zone is in UTC, as in the image, whatever the host's time zone is. */
function parseDate(text: string): number {
  if (TIME_ZONE.test(text) || /^\d{4}(?:-\d\d){0,2}$/.test(text)) return Date.parse(text);
  return Date.parse(ISO_DATE.test(text) ? `${text}Z` : `${text} UTC`);
}

function createDate([first, ...rest]: readonly ScriptValue[]): ScriptValue {
  let ms = typeof first === "string" ? parseDate(first) : numberOf(first);
  if (rest.length > 0) ms = Date.UTC(numberOf(first), ...rest.map(numberOf));
  if (Number.isNaN(new Date(ms).getTime())) throw notSimulated("an invalid date");
  return date(ms);
}

function createIsoDate(value: ScriptValue): ScriptValue {
  if (typeof value === "string" && !ISO_DATE.test(value)) throw notSimulated(`the date format of '${value}'`);
  return createDate([value]);
}

function createLong(value: ScriptValue = 0): ScriptValue {
  const text = valueToString(value);
  const isValid = /^-?\d{1,19}$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
  if (!isValid) throw notSimulated(`NumberLong(${text})`);
  return long(BigInt(typeof value === "number" ? value : text));
}

function createObjectId(value: ScriptValue): ScriptValue {
  if (typeof value !== "string" && specialTypeOf(value) !== "$oid") throw notSimulated("this argument of ObjectId()");
  const text = valueToString(value).toLowerCase();
  if (/^[\da-f]{24}$/.test(text)) return { $oid: text };
  throw new ScriptError("BSONError", "input must be a 24 character hex string, 12 byte Uint8Array, or an integer");
}

function listKeys(value: ScriptValue): ScriptValue {
  if (value === null || value === undefined)
    throw new ScriptError("TypeError", "Cannot convert undefined or null to object");
  if (value instanceof ScriptObject || specialTypeOf(value)) throw notSimulated("listing the keys of this object");
  return Object.keys(value);
}

export const createConstructors = (process: Process): Readonly<Record<string, ScriptValue>> => ({
  Date: (...args) => createDate(args.length === 0 ? [process.now()] : args),
  Error: limitArguments(
    "Error",
    (message) => new ScriptErrorObject(new ScriptError("Error", valueToString(message ?? ""))),
  ),
  ISODate: (value = process.now()) => createIsoDate(value),
  Number: (...args) => (args.length === 0 ? 0 : numberOf(args[0])),
  NumberInt: (value) => ({ $numberInt: String(Number.parseInt(valueToString(value), 10) | 0) }),
  NumberLong: createLong,
  Object: { keys: listKeys },
  ObjectId: (value) => (value === undefined ? objectId(process) : createObjectId(value)),
  String: (...args) => (args.length === 0 ? "" : valueToString(args[0])),
});
