/**
 * Shows values as mongosh does, which uses Node's `util.inspect`. Source: reduceToSingleString in Node's
 * lib/internal/util/inspect.js.
 */
import { isDocument, specialType } from "../values.js";
import { ScriptObject, type ScriptValue } from "./values.js";

const MAX_LINE_WIDTH = 80;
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
  const quote = !text.includes("'") ? "'" : !text.includes('"') ? '"' : "`";
  return quote + text.replace(/[\n\r\t\\]/g, (letter) => ESCAPES[letter]) + quote;
}

const formatKey = (key: string): string => (/^[a-zA-Z_]\w*$/.test(key) ? key : quoted(key));

function format(value: ScriptValue, depth: number, indent: number): FormattedValue {
  if (typeof value === "string") return { text: quoted(value), levels: 0 };
  if (typeof value === "function" || value instanceof ScriptObject) return { text: "[Function]", levels: 0 };
  if (typeof value !== "object" || value === null) return { text: String(value), levels: 0 };
  const type = isDocument(value) ? specialType(value) : undefined;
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
  // Node's estimate of the single-line width: the entries, two characters to separate each, the indent, and a margin of
  // 10.
  const width = texts.reduce((sum, { length }) => sum + length + 1, texts.length + indent + open.length + 10);
  if (childLevels < MAX_INLINE_LEVELS && width <= MAX_LINE_WIDTH && !texts.some((text) => text.includes("\n")))
    return { text: `${open} ${texts.join(", ")} ${close}`, levels };
  const newline = `\n${" ".repeat(indent)}`;
  return { text: `${open}${newline}  ${texts.join(`,${newline}  `)}${newline}${close}`, levels };
}

/** Formats a value for printing. A top-level string is not quoted. */
export const inspectValue = (value: ScriptValue): string =>
  typeof value === "string" ? value : format(value, 0, 0).text;
