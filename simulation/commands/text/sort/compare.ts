/** How `sort` compares lines. */

import { refuse, UsageError } from "../../../lib/command-line/options.js";
import { MONTHS } from "../../../lib/text/dates.js";

export type SortValue = string | number;

/** The start or end of a sort key. Fields and characters are numbered from 1. */
interface SortKeyPosition {
  readonly field: number;
  readonly char: number;
  /** Ignores the spaces before the field. */
  readonly skipsBlanks: boolean;
}
export interface SortKey {
  readonly from: SortKeyPosition;
  readonly to: SortKeyPosition | undefined;
  /** The comparison options for this key. If empty, the global options apply. */
  readonly flags: string;
}

const KEY = /^(\d+)(?:\.(\d+))?([bdfghiMnrV]*)(?:,(\d+)(?:\.(\d+))?([bdfghiMnrV]*))?$/;

/** Parses a `-k` key, such as `2,2n` or `1.3,1.5r`. Throws UsageError. */
export function readKey(text: string): SortKey {
  const [, field, char, flags, lastField, lastChar, lastFlags = ""] = KEY.exec(text) ?? [];
  if (field === undefined || field === "0") throw new UsageError("bad field specification");
  return {
    from: { field: Number(field), char: Number(char ?? 1), skipsBlanks: flags.includes("b") },
    to:
      lastField === undefined
        ? undefined
        : { field: Number(lastField), char: Number(lastChar ?? 0), skipsBlanks: lastFlags.includes("b") },
    flags: (flags + lastFlags).replaceAll("b", ""),
  };
}

function findFieldEnd(line: string, start: number, separator: string | undefined): number {
  if (separator !== undefined) {
    const separatorIndex = line.indexOf(separator, start);
    return separatorIndex < 0 ? line.length : separatorIndex;
  }
  let end = start;
  while (end < line.length && /[ \t]/.test(line[end])) end++;
  while (end < line.length && !/[ \t]/.test(line[end])) end++;
  return end;
}

/** Returns the start and end offsets of each field. If no separator is given, a field includes the blanks before it. */
function findFieldBounds(line: string, separator: string | undefined): readonly (readonly [number, number])[] {
  const fields: [number, number][] = [];
  let index = 0;
  while (index <= line.length) {
    const end = findFieldEnd(line, index, separator);
    fields.push([index, end]);
    if (end >= line.length) break;
    index = separator === undefined ? end : end + separator.length;
  }
  return fields;
}

/** Extracts a sort key from a line. */
export function extractKey(line: string, { from, to }: SortKey, separator: string | undefined): string {
  const fields = findFieldBounds(line, separator);
  const toOffset = ({ field, char, skipsBlanks }: SortKeyPosition): number => {
    const [begin, end] = fields[field - 1] ?? [line.length, line.length];
    let start = begin;
    if (skipsBlanks) while (start < end && /[ \t]/.test(line[start])) start++;
    return start + char;
  };
  const begin = toOffset(from) - 1;
  if (to === undefined) return line.slice(begin);
  // An end position without a character number (0) means the end of that field.
  const end = to.char === 0 ? (fields[to.field - 1]?.[1] ?? line.length) : toOffset(to);
  return line.slice(begin, Math.max(begin, end));
}

const numericValue = (text: string): number => Number(/^\s*(-?\d*(?:\.\d*)?)/.exec(text)?.[1] || 0) || 0;
const UNITS = "KMGTPEZY";
/** Returns the sort value for `-h`. Each unit weighs 1e15 times the previous one, so `2000K` sorts before `1M`. */
function humanSizeValue(text: string): number {
  const [, sign, digits, unit = ""] = /^\s*(-?)(\d*(?:\.\d*)?)([kKMGTPEZY]?)/.exec(text) ?? [];
  const unitRank = unit === "" ? 0 : UNITS.indexOf(unit.toUpperCase()) + 1;
  return (sign === "-" ? -1 : 1) * (Number(digits) || 0) * 1e15 ** unitRank;
}
/** Returns the sort value for `-g`. Non-numeric strings sort first. */
function floatValue(text: string): number {
  if (/^\s*[-+]?(?:inf|nan|0x)/i.test(text)) refuse("sorting infinite, undefined or hexadecimal numbers");
  const found = Number.parseFloat(text);
  return Number.isNaN(found) ? Number.NEGATIVE_INFINITY : found;
}

/**
 * Returns a function that maps a string to a directly comparable value, according to the comparison options in `flags`.
 */
export function createSortValueGetter(flags: string): (text: string) => SortValue {
  const has = (flag: string): boolean => flags.includes(flag);
  if (has("n")) return numericValue;
  if (has("g")) return floatValue;
  if (has("h")) return humanSizeValue;
  if (has("M"))
    return (text) =>
      MONTHS.findIndex((month) => month.slice(0, 3).toLowerCase() === text.trimStart().slice(0, 3).toLowerCase());
  // Zero-pad runs of digits, so that they compare numerically.
  if (has("V")) return (text) => text.replace(/0*(\d+)/g, (_, digits: string) => digits.padStart(20, "0"));
  if (!/[bdfi]/.test(flags)) return (text) => text;
  return (text) => {
    let changed = has("b") ? text.replace(/^[ \t]+/, "") : text;
    if (has("d")) changed = changed.replace(/[^ \ta-zA-Z0-9]/g, "");
    if (has("i")) changed = changed.replace(/[^ -~]/g, "");
    return has("f") ? changed.toUpperCase() : changed;
  };
}
