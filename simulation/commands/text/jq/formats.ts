import { singleQuote } from "../../../../api/machinery/single-quote.js";
import { isArray, type JqJson, stringifyJson, typeOf } from "./json.js";
import { describeValue, JqError } from "./operators.js";

const TSV_ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r" };
const HTML_ESCAPES: Readonly<Record<string, string>> = {
  "<": "&lt;",
  ">": "&gt;",
  "&": "&amp;",
  "'": "&#39;",
  '"': "&quot;",
};

export const toJqString = (value: JqJson): string => (typeof value === "string" ? value : stringifyJson(value));

function formatRow(value: JqJson, kind: string, separator: string, escapeString: (text: string) => string): string {
  if (!isArray(value)) throw new JqError(`${describeValue(value)} cannot be ${kind}-formatted, only an array can be`);
  return value
    .map((cell) => {
      if (typeof cell === "string") return escapeString(cell);
      if (cell === null) return "";
      if (typeof cell === "object") throw new JqError(`${describeValue(cell)} is not valid in a ${kind} row`);
      return stringifyJson(cell);
    })
    .join(separator);
}

function shellQuote(value: JqJson): string {
  if (typeof value === "object" && value !== null)
    throw new JqError(`${describeValue(value)} can not be escaped for shell`);
  return typeof value === "string" ? singleQuote(value) : stringifyJson(value);
}

const FORMATS: Readonly<Record<string, (text: string, value: JqJson) => string>> = {
  text: (text) => text,
  json: (_, value) => stringifyJson(value),
  csv: (_, value) => formatRow(value, "csv", ",", (cell) => `"${cell.replaceAll('"', '""')}"`),
  tsv: (_, value) => formatRow(value, "tsv", "\t", (cell) => cell.replace(/[\\\t\n\r]/g, (char) => TSV_ESCAPES[char])),
  html: (text) => text.replace(/[<>&'"]/g, (char) => HTML_ESCAPES[char]),
  uri: (text) =>
    encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`),
  sh: (_, value) => (isArray(value) ? value.map(shellQuote).join(" ") : shellQuote(value)),
  base64: (text) => Buffer.from(text).toString("base64"),
  base64d(text, value) {
    if (!/^[A-Za-z0-9+/\s]*(?:=+\s*)?$/.test(text))
      throw new JqError(`${describeValue(value)} is not valid base64 data`);
    return Buffer.from(text, "base64").toString();
  },
};

/** Applies a jq format such as `@base64`. */
export function format(name: string, value: JqJson): string {
  if (!Object.hasOwn(FORMATS, name)) throw new JqError(`${name} is not a valid format (${typeOf(value)})`);
  return FORMATS[name](toJqString(value), value);
}
