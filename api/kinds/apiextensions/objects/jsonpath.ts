/**
 * Evaluates JSONPath as client-go does, for printer columns and selectable fields. A path is parsed into steps, each of
 * which maps the current matches to the next ones. The `range` keyword is not supported.
 * `api/kinds/validation/jsonpath.ts` finds malformed paths. Source: client-go util/jsonpath/{parser,jsonpath}.go.
 */

import { formatGoValue, isInt } from "../../go-fmt.js";
import { findFilterEnd, jsonPathError } from "../../validation/jsonpath.js";
import { hasDefinedKey, isMap } from "./values.js";

/** Applies one path segment to the current matches, and returns the new matches. */
type JsonPathStep = (values: readonly unknown[]) => unknown[];

/** Thrown when a step does not apply to a value, which makes the path return no results. */
class JsonPathMismatch extends Error {}

/** Finds the values of a path such as `.status.conditions[?(@.type=="Ready")].status`. */
type JsonPath = (object: unknown) => readonly unknown[];

/** Compiles a JSONPath, or returns undefined if client-go would reject it. */
export function compileJsonPath(text: string): JsonPath | undefined {
  if (jsonPathError(`{${text}}`) !== undefined) return undefined;
  const run = chainSteps(parseSteps(text));
  return (object) => {
    try {
      return run([object]);
    } catch (error) {
      if (error instanceof JsonPathMismatch) return [];
      throw error;
    }
  };
}

const chainSteps =
  (steps: readonly JsonPathStep[]): JsonPathStep =>
  (values) =>
    steps.reduce<unknown[]>((found, step) => step(found), [...values]);

/** The characters that end a field name, unless a backslash escapes them. */
const TERMINATOR = /[ \t\r\n.,[\]$@{}]/;

/** Matches a number, or else the text up to the next unescaped terminator. */
const BARE_WORD = /^(?:[+-]?[\d.]+|(?:\\.|[^ \t\r\n.,[\]$@{}])+)/s;

/** The steps for the beginning of a path, and the text that follows them. */
interface ParsedJsonPathSegment {
  readonly steps: readonly JsonPathStep[];
  readonly rest: string;
}

/** Parses a validated path. It must split the text exactly as the validator does, because it checks no bounds. */
function parseSteps(text: string): JsonPathStep[] {
  const steps: JsonPathStep[] = [];
  let rest = text;
  while (rest && rest[0] !== "}") {
    const segment = parseSegment(rest);
    for (const step of segment.steps) steps.push(step);
    rest = segment.rest;
  }
  return steps;
}

function parseSegment(text: string): ParsedJsonPathSegment {
  if (text.startsWith("[?(")) {
    const filter = text.slice("[?(".length);
    const end = findFilterEnd(filter);
    return { steps: [parseFilter(filter.slice(0, end))], rest: filter.slice(end + ")]".length) };
  }
  if (text.startsWith("..")) return parseDescent(text.slice("..".length));

  switch (text[0]) {
    case " ":
    case "@":
    case "$":
      return { steps: [], rest: text.slice(1) };
    case "[": {
      const end = text.indexOf("]");
      return { steps: parseSubscript(text.slice(1, end)), rest: text.slice(end + 1) };
    }
    case '"':
    case "'":
      return parseQuotedString(text);
    case ".":
      return parseFieldName(text.slice(1));
    default: {
      const word = BARE_WORD.exec(text)?.[0] ?? text[0];
      return { steps: [bareWordStep(word)], rest: text.slice(word.length) };
    }
  }
}

/** Parses the text after `..`, where a field name may follow without another dot. */
function parseDescent(text: string): ParsedJsonPathSegment {
  const startsWithName = /^[\p{L}\p{Nd}_]/u.test(text);
  if (!startsWithName) return { steps: [descend], rest: text };
  const { steps, rest } = parseFieldName(text);
  return { steps: [descend, ...steps], rest };
}

function parseFieldName(text: string): ParsedJsonPathSegment {
  let end = 0;
  while (end < text.length && !TERMINATOR.test(text[end])) end += text[end] === "\\" ? 2 : 1;
  const name = text.slice(0, end);
  const step = name === "*" ? wildcard : memberStep(name.replaceAll("\\", ""));
  return { steps: [step], rest: text.slice(end) };
}

function parseQuotedString(text: string): ParsedJsonPathSegment {
  const quote = text[0];
  let end = 1;
  while (text[end] !== quote || text[end - 1] === "\\") end++;
  return { steps: [constantStep(resolveEscapes(text.slice(1, end)))], rest: text.slice(end + 1) };
}

/** Returns the step for a number, a boolean or a template keyword. */
function bareWordStep(word: string): JsonPathStep {
  const isNumber = /^[+-]?[\d.]/.test(word);
  if (isNumber) return constantStep(Number(word));
  if (word === "true" || word === "false") return constantStep(word === "true");
  return alwaysFail;
}

const resolveEscapes = (text: string): string =>
  text.replace(/\\(.)/gs, (_, char: string) => ({ n: "\n", t: "\t", r: "\r" })[char] ?? char);

/** A step that always fails. Used for template keywords such as `range`, which a plain path cannot contain. */
const alwaysFail: JsonPathStep = () => {
  throw new JsonPathMismatch();
};

const constantStep =
  (value: unknown): JsonPathStep =>
  (values) =>
    values.map(() => value);

const memberStep =
  (name: string): JsonPathStep =>
  (values) =>
    values.flatMap((value) => (isMap(value) && hasDefinedKey(value, name) ? [value[name]] : []));

const childValues = (value: unknown): unknown[] => {
  if (Array.isArray(value)) return value;
  if (!isMap(value)) return [];
  const keys = Object.keys(value).sort();
  return keys.map((key) => value[key]);
};

const wildcard: JsonPathStep = (values) => values.flatMap(childValues);

/** Implements recursive descent (`..`): returns all non-empty objects and lists, outermost first. */
const descend: JsonPathStep = (values) =>
  values.flatMap((value) => {
    const parts = childValues(value);
    return parts.length > 0 ? [value, ...descend(parts)] : [];
  });

/**
 * Parses the text between square brackets: a union (`0,2`), a quoted key, `*`, an index, or a slice (`from:to:stride`).
 */
function parseSubscript(text: string): JsonPathStep[] {
  const parts = text.split(",");
  if (parts.length > 1) {
    const steps = parts.map((part) => chainSteps(parseSubscript(part.replace(/^ +| +$/g, ""))));
    return [(values) => steps.flatMap((step) => step(values))];
  }
  const key = /^'([^']*)'$/.exec(text);
  if (key) return parseSteps(`.${key[1]}`);
  const slice = parseSlice(text === "*" ? ":" : text);
  return [(values) => values.flatMap((value) => selectSlice(value, slice))];
}

interface JsonPathSlice {
  readonly from: number;
  /** The exclusive end. Default: the end of the list. */
  readonly to: number | undefined;
  readonly stride: number;
  /** Whether the subscript was a single index rather than a range. */
  readonly isIndex: boolean;
}

function parseSlice(text: string): JsonPathSlice {
  // `toText` and `strideText` are captured with their leading colon.
  const [, fromText = "", toText, strideText] = /^(-?\d*)(:-?\d*)?(:-?\d*)?$/.exec(text) ?? [];
  const parseBound = (part: string | undefined): number | undefined =>
    part === undefined || part === ":" ? undefined : Number(part.slice(1));
  const from = fromText === "" ? 0 : Number(fromText);
  const isIndex = toText === undefined;
  return { from, to: isIndex ? from + 1 : parseBound(toText), stride: parseBound(strideText) ?? 1, isIndex };
}

function selectSlice(value: unknown, { from, to, stride, isIndex }: JsonPathSlice): unknown[] {
  if (value === null || value === undefined) return [];
  if (!Array.isArray(value)) throw new JsonPathMismatch();

  // Negative bounds count from the end. The index -1 arrives here as the range -1:0.
  const { length } = value;
  const start = from < 0 ? from + length : from;
  let end = to ?? length;
  if (end < 0 || (to === 0 && isIndex)) end += length;
  if (start === end) return [];

  const isOutOfBounds = start < 0 || start >= length || end < 0 || end > length;
  if (isOutOfBounds || start > end || stride <= 0) throw new JsonPathMismatch();
  return value.slice(start, end).filter((_, i) => i % stride === 0);
}

/** Parses the inside of `[?(…)]`: either `left operator right`, or a single path that must exist. */
function parseFilter(text: string): JsonPathStep {
  const [, leftText = text, operator, rightText] = /^([^!<>=]+)([!<>=]+)(.+?)$/s.exec(text) ?? [];
  const left = chainSteps(parseSteps(leftText));
  const right = rightText === undefined ? undefined : chainSteps(parseSteps(rightText));
  const passes = (item: unknown): boolean => {
    const leftValues = left([item]);
    if (!right) return leftValues.length > 0;
    const rightValues = right([item]);
    if (leftValues.length === 0 || rightValues.length === 0) return false;
    if (leftValues.length > 1 || rightValues.length > 1) throw new JsonPathMismatch();
    return compare(leftValues[0], operator, rightValues[0]);
  };
  return (values) =>
    values.flatMap((value) => {
      if (!Array.isArray(value)) throw new JsonPathMismatch();
      return value.filter(passes);
    });
}

function scalarKind(value: unknown): string {
  if (typeof value !== "number" && typeof value !== "bigint") return typeof value;
  return isInt(value) ? "int" : "float";
}

/**
 * Applies a filter's comparison operator. Throws JsonPathMismatch unless both values are scalars of the same type.
 * Source: client-go third_party/forked/golang/template/funcs.go.
 */
function compare(left: unknown, operator: string, right: unknown): boolean {
  const kind = scalarKind(left);
  if (kind !== scalarKind(right) || kind === "object" || kind === "undefined") throw new JsonPathMismatch();
  // The casts only satisfy TypeScript. Numbers are still compared as numbers.
  const a = left as string;
  const b = right as string;
  if (operator === "==") return a === b;
  if (operator === "!=") return a !== b;
  if (kind === "boolean") throw new JsonPathMismatch();
  if (operator === "<") return a < b;
  if (operator === "<=") return a <= b;
  if (operator === ">") return a > b;
  if (operator === ">=") return a >= b;
  throw new JsonPathMismatch();
}

/** Formats a scalar as client-go does. */
export const formatScalar = (value: unknown): string => (value === null ? "<no value>" : formatGoValue(value));
