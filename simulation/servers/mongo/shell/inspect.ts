/**
 * Shows values as mongosh does, which uses Node's `util.inspect`. Source: reduceToSingleString in Node's
 * lib/internal/util/inspect.js.
 */

import { countWork, STEPS_PER_ITEM, withWorkLimit } from "../../../../api/machinery/work.js";
import { extendedJsonType, isDocument } from "../values.js";
import { ScriptObject, type ScriptValue } from "./values.js";

const ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", "\\": "\\\\" };
const SPECIAL_TYPE_FORMATTERS: Readonly<Record<string, (inner: ScriptValue) => string>> = {
  $oid: (inner) => `ObjectId('${String(inner)}')`,
  $date: (inner) => `ISODate('${String(inner)}')`,
  $numberInt: (inner) => `Int32(${String(inner)})`,
  $numberLong: (inner) => `Long('${String(inner)}')`,
  $timestamp: (inner) => `Timestamp(${formatValue(inner)})`,
};

/** Quotes a string with the first of ', " and ` that it does not contain. */
function quoted(text: string): string {
  const quote = ["'", '"'].find((mark) => !text.includes(mark)) ?? "`";
  return quote + text.replace(/[\n\r\t\\]/g, (letter) => ESCAPES[letter]) + quote;
}

const formatKey = (key: string): string => (/^[a-zA-Z_]\w*$/.test(key) ? key : quoted(key));

const MAX_DEPTH = 6;
const INDENT = "  ";
/** The limits for a collection on one line: its width with indentation, and its `tailDepth`. */
const MAX_INLINE_WIDTH = 71;
const MAX_INLINE_TAIL_DEPTH = 3;

interface LaidOutValue {
  readonly text: string;
  /** 0 for an atom. For a collection, one more than for its last member that is a collection. */
  readonly tailDepth: number;
}

const atom = (text: string): LaidOutValue => ({ text, tailDepth: 0 });

function layOut(value: ScriptValue, depth: number): LaidOutValue {
  countWork(STEPS_PER_ITEM + (typeof value === "string" ? value.length : 0));
  if (typeof value === "string") return atom(quoted(value));
  if (typeof value === "function") return atom("[Function]");
  if (value instanceof ScriptObject) return atom(value.text());
  if (Object.is(value, -0)) return atom("-0");
  if (typeof value !== "object" || value === null) return atom(String(value));
  const specialType = isDocument(value) && extendedJsonType(value);
  if (specialType) return atom(SPECIAL_TYPE_FORMATTERS[specialType](Object.values(value)[0]));
  if (depth > MAX_DEPTH) return atom(Array.isArray(value) ? "[Array]" : "[Object]");
  return layOutCollection(value, depth);
}

function layOutCollection(collection: object, depth: number): LaidOutValue {
  const isArray = Array.isArray(collection);
  const [open, close] = isArray ? "[]" : "{}";
  const members = Object.entries(collection).map(([key, member]) => ({ key, ...layOut(member, depth + 1) }));
  if (members.length === 0) return atom(open + close);

  const tailDepth = 1 + (members.findLast((member) => member.tailDepth > 0)?.tailDepth ?? 0);
  const texts = members.map(({ key, text }) => (isArray ? text : `${formatKey(key)}: ${text}`));
  const margin = INDENT.repeat(depth);
  const inline = `${open} ${texts.join(", ")} ${close}`;
  const fits = margin.length + inline.length <= MAX_INLINE_WIDTH && !inline.includes("\n");
  if (fits && tailDepth <= MAX_INLINE_TAIL_DEPTH) return { text: inline, tailDepth };
  const lines = texts.map((text) => margin + INDENT + text);
  return { text: `${open}\n${lines.join(",\n")}\n${margin}${close}`, tailDepth };
}

function formatValue(value: ScriptValue): string {
  return withWorkLimit("expression", () => layOut(value, 0).text);
}

/** Formats a value for printing. A top-level string is not quoted. */
export const inspectValue = (value: ScriptValue): string => (typeof value === "string" ? value : formatValue(value));
