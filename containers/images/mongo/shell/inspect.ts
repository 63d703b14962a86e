/**
 * Shows values as mongosh does, which uses Node's `util.inspect`. Source: reduceToSingleString in Node's
 * lib/internal/util/inspect.js.
 */
import { extendedJsonType, isDocument } from "../values.js";
import { ScriptObject, type ScriptValue } from "./values.js";

const MAX_LINE_WIDTH = 80;
const LINE_MARGIN = 10;
/** An object nested deeper than this is printed on several lines. */
const MAX_INLINE_LEVELS = 3;
const MAX_DEPTH = 6;
const ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", "\\": "\\\\" };
const SPECIAL_TYPE_FORMATTERS: Readonly<Record<string, (inner: ScriptValue) => string>> = {
  $oid: (inner) => `ObjectId('${String(inner)}')`,
  $date: (inner) => `ISODate('${String(inner)}')`,
  $numberLong: (inner) => `Long('${String(inner)}')`,
  $timestamp: (inner) => `Timestamp(${format(inner, 0, 0).text})`,
};

interface FormattedValue {
  readonly text: string;
  /**
   * How many levels of objects or arrays the value contains. As in Node, only the last nested property at each level is
   * counted.
   */
  readonly levels: number;
}

/** Quotes a string with the first of ', " and ` that it does not contain. */
function quoted(text: string): string {
  const quote = ["'", '"'].find((mark) => !text.includes(mark)) ?? "`";
  return quote + text.replace(/[\n\r\t\\]/g, (letter) => ESCAPES[letter]) + quote;
}

const formatKey = (key: string): string => (/^[a-zA-Z_]\w*$/.test(key) ? key : quoted(key));

function fitsOnOneLine(entries: readonly string[], indent: number): boolean {
  // Node estimates the width from the indent, the opening bracket, the entries with their separators, and a margin.
  const entriesWidth = entries.reduce((sum, entry) => sum + entry.length + ", ".length, 0);
  const width = indent + "{".length + entriesWidth + LINE_MARGIN;
  return width <= MAX_LINE_WIDTH && !entries.some((entry) => entry.includes("\n"));
}

function format(value: ScriptValue, depth: number, indent: number): FormattedValue {
  if (typeof value === "string") return { text: quoted(value), levels: 0 };
  if (typeof value === "function" || value instanceof ScriptObject) return { text: "[Function]", levels: 0 };
  if (typeof value !== "object" || value === null) return { text: String(value), levels: 0 };
  const type = isDocument(value) ? extendedJsonType(value) : undefined;
  if (type) return { text: SPECIAL_TYPE_FORMATTERS[type](Object.values(value)[0]), levels: 0 };

  const isList = Array.isArray(value);
  const [open, close] = isList ? "[]" : "{}";
  if (depth > MAX_DEPTH) return { text: isList ? "[Array]" : "[Object]", levels: 0 };
  const inner = Object.entries(value).map(([key, item]) => {
    const { text, levels } = format(item as ScriptValue, depth + 1, indent + 2);
    return { text: isList ? text : `${formatKey(key)}: ${text}`, levels };
  });
  if (inner.length === 0) return { text: open + close, levels: 0 };

  const childLevels = inner.filter((item) => item.levels > 0).at(-1)?.levels ?? 0;
  const levels = childLevels + 1;
  const texts = inner.map(({ text }) => text);
  if (childLevels < MAX_INLINE_LEVELS && fitsOnOneLine(texts, indent))
    return { text: `${open} ${texts.join(", ")} ${close}`, levels };
  const newline = `\n${" ".repeat(indent)}`;
  return { text: `${open}${newline}  ${texts.join(`,${newline}  `)}${newline}${close}`, levels };
}

/** Formats a value for printing. A top-level string is not quoted. */
export const inspectValue = (value: ScriptValue): string =>
  typeof value === "string" ? value : format(value, 0, 0).text;
