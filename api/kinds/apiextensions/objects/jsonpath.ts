/**
 * Evaluates JSONPath as client-go does, for printer columns and selectable fields. A path is parsed into steps, each of
 * which maps the current matches to the next ones. The `range` keyword is not supported.
 * `api/kinds/validation/jsonpath.ts` finds malformed paths. Source: client-go util/jsonpath/{parser,jsonpath}.go.
 */

import { goPlain, isInt } from "../../go-fmt.js";
import { jsonPathError } from "../../validation/jsonpath.js";
import { has, isMap } from "./values.js";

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

/** Parses a path whose syntax has already been validated. */
function parseSteps(text: string): JsonPathStep[] {
  const steps: JsonPathStep[] = [];
  let rest = text;
  const consumeField = (from: number): void => {
    let end = from;
    while (end < rest.length && !TERMINATOR.test(rest[end])) end += rest[end] === "\\" ? 2 : 1;
    const name = rest.slice(from, end);
    steps.push(name === "*" ? wildcard : memberStep(name.replaceAll("\\", "")));
    rest = rest.slice(end);
  };
  while (rest && rest[0] !== "}") {
    const char = rest[0];
    if (rest.startsWith("[?(")) {
      const end = filterEnd(rest);
      steps.push(parseFilter(rest.slice("[?(".length, end)));
      rest = rest.slice(end + ")]".length);
    } else if (rest.startsWith("..")) {
      steps.push(descend);
      rest = rest.slice(2);
      if (/^[\p{L}\p{Nd}_]/u.test(rest)) consumeField(0);
    } else if (char === " " || char === "@" || char === "$") rest = rest.slice(1);
    else if (char === "[") {
      const end = rest.indexOf("]");
      steps.push(...parseSubscript(rest.slice(1, end)));
      rest = rest.slice(end + 1);
    } else if (char === '"' || char === "'") {
      let end = 1;
      while (rest[end] !== char || rest[end - 1] === "\\") end++;
      steps.push(constantStep(unquoted(rest.slice(1, end))));
      rest = rest.slice(end + 1);
    } else if (char === ".") consumeField(1);
    else {
      // A bare word: a number, a boolean or a template keyword.
      const word = /^(?:[+-]?[\d.]+|[^ \t\r\n.,[\]$@{}]+)/.exec(rest)?.[0] ?? char;
      if (/^[+-]?[\d.]/.test(word)) steps.push(constantStep(Number(word)));
      else if (word === "true" || word === "false") steps.push(constantStep(word === "true"));
      else steps.push(alwaysFail);
      rest = rest.slice(word.length);
    }
  }
  return steps;
}

const unquoted = (text: string): string =>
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
    values.flatMap((value) => (isMap(value) && has(value, name) ? [value[name]] : []));

const childValues = (value: unknown): unknown[] => {
  if (Array.isArray(value)) return value;
  return isMap(value)
    ? Object.keys(value)
        .sort()
        .map((key) => value[key])
    : [];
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
  // `to` and `stride` are captured with their leading colon.
  const [, from = "", to, stride] = /^(-?\d*)(:-?\d*)?(:-?\d*)?$/.exec(text === "*" ? ":" : text) ?? [];
  const parseBound = (part: string | undefined): number | undefined =>
    part === undefined || part === ":" ? undefined : Number(part.slice(1));
  const start = from === "" ? undefined : Number(from);
  const isIndex = to === undefined;
  const end = isIndex ? (start ?? 0) + 1 : parseBound(to);
  return [sliceStep(start, end, isIndex, parseBound(stride))];
}

/** Selects a slice of a list. `single` is true for an index rather than a range. */
const sliceStep =
  (from: number | undefined, to: number | undefined, single: boolean, stride: number | undefined): JsonPathStep =>
  (values) =>
    values.flatMap((value) => {
      if (value === null || value === undefined) return [];
      if (!Array.isArray(value)) throw new JsonPathMismatch();
      const { length } = value;
      const start = (from ?? 0) < 0 ? (from as number) + length : (from ?? 0);
      let end = to ?? length;
      // Negative bounds count from the end. The index -1 arrives here as the range -1:0.
      if (end < 0 || (to === 0 && single)) end += length;
      if (start === end) return [];
      if (
        start < 0 ||
        start >= length ||
        end < 0 ||
        end > length ||
        start > end ||
        (stride !== undefined && stride <= 0)
      )
        throw new JsonPathMismatch();
      return value.slice(start, end).filter((_, i) => i % (stride ?? 1) === 0);
    });

/** Returns the index of the `)` that closes a `[?(` filter. Parentheses inside quotes are skipped. */
function filterEnd(text: string): number {
  let openQuote = "";
  for (let i = "[?(".length; ; i++) {
    const char = text[i];
    if (openQuote) {
      if (char === openQuote && text[i - 1] !== "\\") openQuote = "";
    } else if (char === '"' || char === "'") openQuote = char;
    else if (char === ")") return i;
  }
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

const scalarKind = (value: unknown): string =>
  typeof value === "number" || typeof value === "bigint" ? (isInt(value) ? "int" : "float") : typeof value;

/**
 * Applies a filter's comparison operator. Throws JsonPathMismatch unless both values are scalars of the same type.
 * Source: client-go third_party/forked/golang/template/funcs.go.
 */
function compare(left: unknown, operator: string, right: unknown): boolean {
  const kind = scalarKind(left);
  if (kind !== scalarKind(right) || kind === "object" || kind === "undefined") throw new JsonPathMismatch();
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
export const formatScalar = (value: unknown): string => (value === null ? "<no value>" : goPlain(value));
