/**
 * Writes JSON values as YAML text, as sigs.k8s.io/yaml does: block style, keys in natural order, lists at their key's
 * indentation, lines folded after column 80. Source: go.yaml.in/yaml/v2 encode.go, sorter.go, emitterc.go.
 */

import { compareValues } from "../../api/machinery/compare.js";
import { ExactEntries, NumberText } from "../../api/machinery/exact.js";
import { goFloat } from "../../api/machinery/go-json.js";
import { parseYamlInteger } from "./yaml-scalar.js";
import { endsInBreak, formatYamlString } from "./yaml-string.js";

const entriesOf = (object: object): ReadonlyMap<string, unknown> =>
  new Map(object instanceof ExactEntries ? object.list : Object.entries(object));

function plainText(value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (typeof value !== "number" && !(value instanceof NumberText)) return String(value);
  // Upstream converts JSON by first parsing it as YAML. So a number is an integer only if it is written as one.
  const integer = parseYamlInteger(value instanceof NumberText ? value.text : String(value));
  return integer === undefined ? goFloat(Number(value instanceof NumberText ? value.text : value)) : String(integer);
}

const LETTER = /^\p{L}/u;
const LEADING_DIGITS = /^\p{Nd}*/u;
/** Matches after digits that are not all zeros. */
const INSIDE_NUMBER = /(?<=[^\P{Nd}0]0*)/uy;

/** Evaluates decimal digits by halves, which keeps long runs fast. As upstream, any digit counts from ASCII's zero. */
function digitsValue(digits: readonly string[]): bigint {
  if (digits.length <= 1) return BigInt((digits[0] ?? "0").charCodeAt(0) - "0".charCodeAt(0));
  const half = digits.length >> 1;
  return digitsValue(digits.slice(0, -half)) * 10n ** BigInt(half) + digitsValue(digits.slice(-half));
}

/** Compares the runs of digits that start at `offset`, where two keys first differ. */
function compareDigitRuns(a: string, b: string, offset: number): number {
  INSIDE_NUMBER.lastIndex = offset;
  const hasSignificantZero = (a[offset] === "0" || b[offset] === "0") && INSIDE_NUMBER.test(a);
  const lead = hasSignificantZero ? "1" : "";
  const [left, right] = [a, b].map((key) => [...lead, ...(LEADING_DIGITS.exec(key.slice(offset))?.[0] ?? "")]);
  return compareValues(digitsValue(left), digitsValue(right)) || left.length - right.length;
}

/** Compares keys in natural order: digit runs compare numerically, and letters sort after other characters. */
export function compareNaturally(a: string, b: string): number {
  let offset = 0;
  while (offset < a.length && a.codePointAt(offset) === b.codePointAt(offset)) offset++;
  const left = a.codePointAt(offset);
  const right = b.codePointAt(offset);
  if (left === undefined || right === undefined) return a.length - b.length;

  const isLetter = LETTER.test(a.slice(offset));
  if (isLetter !== LETTER.test(b.slice(offset))) return isLetter ? 1 : -1;
  return (isLetter ? 0 : compareDigitRuns(a, b, offset)) || left - right;
}

const INDENT = 2;
const MAX_SHORT_KEY_BYTES = 128;

const isShortKey = (key: string): boolean =>
  !/[\n\r\x85\u2028\u2029]/.test(key) && Buffer.byteLength(key) <= MAX_SHORT_KEY_BYTES;

/**
 * Appends the lines of a value. `lead` is what precedes it on its first line: indentation and indicators, which take
 * `indent` columns, or else a short key with its colon and space.
 */
function appendValue(lines: string[], value: unknown, lead: string, indent: number): void {
  if (typeof value === "string") {
    const text = formatYamlString(value, { column: lead.length, indent });
    lines.push(endsInBreak(text) ? lead + text : `${lead}${text}\n`);
  } else if (typeof value !== "object" || value === null || value instanceof NumberText) {
    lines.push(`${lead}${plainText(value)}\n`);
  } else if (Array.isArray(value)) appendList(lines, value, lead, indent);
  else appendMapping(lines, entriesOf(value), lead, indent);
}

function appendList(lines: string[], items: readonly unknown[], lead: string, indent: number): void {
  const followsKey = lead.length > indent;
  if (items.length === 0) lines.push(`${lead}[]\n`);
  else if (followsKey) lines.push(`${lead.trimEnd()}\n`);
  const margin = " ".repeat(followsKey ? indent - INDENT : indent);
  let start = followsKey ? margin : lead;
  for (const item of items) {
    appendValue(lines, item, `${start}- `, margin.length + INDENT);
    start = margin;
  }
}

function appendMapping(lines: string[], entries: ReadonlyMap<string, unknown>, lead: string, indent: number): void {
  const followsKey = lead.length > indent;
  if (entries.size === 0) lines.push(`${lead}{}\n`);
  else if (followsKey) lines.push(`${lead.trimEnd()}\n`);
  const margin = " ".repeat(indent);
  let start = followsKey ? margin : lead;
  for (const key of [...entries.keys()].sort(compareNaturally)) {
    const isShort = isShortKey(key);
    if (!isShort) appendValue(lines, key, `${start}? `, indent + INDENT);
    const label = isShort ? start + formatYamlString(key) : margin;
    appendValue(lines, entries.get(key), `${label}: `, indent + INDENT);
    start = margin;
  }
}

/** Serializes a parsed JSON value as a YAML document. */
export function emitYaml(value: unknown): string {
  const lines: string[] = [];
  appendValue(lines, value, "", 0);
  const text = lines.join("");
  return text.endsWith("\n") ? text : `${text}\n`;
}
