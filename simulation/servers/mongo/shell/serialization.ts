/** Converts a script's values for the server, and to JSON. */
import { countWork, STEPS_PER_ITEM, withWorkLimit } from "../../../../api/machinery/work.js";
import { type MongoDocument, type MongoValue, specialText, stringifyWithLimit } from "../values.js";
import {
  limitArguments,
  type MongoshFunction,
  notSimulated,
  numberOf,
  ScriptErrorObject,
  ScriptObject,
  type ScriptValue,
  specialTypeOf,
} from "./values.js";

const MAX_NESTING = 100;

function toBsonValue(value: ScriptValue, depth: number): MongoValue {
  countWork(STEPS_PER_ITEM);
  if (depth > MAX_NESTING) throw notSimulated(`a document with more than ${MAX_NESTING} levels`);
  if (typeof value === "function" || value instanceof ScriptObject)
    throw notSimulated("a function or a shell object in a document");
  if (typeof value === "number" && !Number.isFinite(value)) throw notSimulated(`${value} in a document`);
  // The driver sends undefined as null. Dropping the field would make a filter match every document.
  if (typeof value !== "object" || value === null) return value ?? null;
  if (Array.isArray(value)) return value.map((item) => toBsonValue(item, depth + 1));
  if (specialTypeOf(value) === "$numberInt") return numberOf(value);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, toBsonValue(field, depth + 1)]));
}

/** Throws ScriptError for a value that the protocol's JSON would drop or change. */
export const toBson = (command: MongoDocument): MongoDocument =>
  withWorkLimit("expression", () => toBsonValue(command, 0) as MongoDocument);

type JsonConversions = Readonly<Record<string, (text: string) => ScriptValue>>;

const LEGACY_JSON: JsonConversions = { $date: String, $numberInt: Number };
const PLAIN_JSON: JsonConversions = {
  ...LEGACY_JSON,
  $oid: String,
  $numberLong: (text) => ({
    high: Number(BigInt(text) >> 32n),
    low: Number(BigInt.asIntN(32, BigInt(text))),
    unsigned: false,
  }),
};
const RELAXED_EXTENDED_JSON: JsonConversions = {
  $numberInt: Number,
  $numberLong: Number,
  $date(text) {
    if (text < "1970") throw notSimulated(`the date ${text} in Extended JSON`);
    return { $date: text.replace(".000Z", "Z") };
  },
};

const createStringify =
  (conversions: JsonConversions): MongoshFunction =>
  (value, replacer, indent) => {
    if (replacer) throw notSimulated("argument 2 of stringify()");
    return stringifyWithLimit(value, typeof indent === "string" ? indent : numberOf(indent ?? 0), (part) => {
      if (part instanceof ScriptErrorObject) return part.error.properties;
      if (part instanceof ScriptObject) throw notSimulated("converting this object to JSON");
      const convert = conversions[specialTypeOf(part) ?? ""];
      return convert ? convert(specialText(part)) : part;
    });
  };

const stringifyExtendedJson: MongoshFunction = (value, replacer, indent) =>
  createStringify(RELAXED_EXTENDED_JSON)(
    withWorkLimit("expression", () => toBsonValue(value, 0)),
    replacer,
    indent,
  );

export const createJsonGlobals = (isLegacy: boolean): Readonly<Record<string, ScriptValue>> => ({
  EJSON: { stringify: limitArguments("EJSON.stringify", stringifyExtendedJson) },
  JSON: { stringify: createStringify(isLegacy ? LEGACY_JSON : PLAIN_JSON) },
});
