/**
 * Evaluates JSONPath as client-go does, for printer columns and selectable fields. Each node of a parsed path maps the
 * current matches to the next ones. The `range` keyword is not supported. Source: client-go util/jsonpath/jsonpath.go.
 */

import { formatGoValue, isInt } from "../../go-fmt.js";
import { type FilterNode, type JsonPathNode, parseJsonPath, type SliceNode } from "../../validation/jsonpath.js";
import { hasDefinedKey, isMap } from "./values.js";

/** Thrown when a node does not apply to a value, which makes the path return no results. */
class JsonPathMismatch extends Error {}

/** Finds the values of a path such as `.status.conditions[?(@.type=="Ready")].status`. */
type JsonPath = (object: unknown) => readonly unknown[];

/** Compiles a JSONPath, or returns undefined if client-go would reject it. */
export function compileJsonPath(text: string): JsonPath | undefined {
  const parsed = parseJsonPath(`{${text}}`);
  if ("error" in parsed) return undefined;
  return (object) => {
    try {
      return evaluatePath(parsed.actions[0], [object]);
    } catch (error) {
      if (error instanceof JsonPathMismatch) return [];
      throw error;
    }
  };
}

const evaluatePath = (path: readonly JsonPathNode[], values: readonly unknown[]): readonly unknown[] =>
  path.reduce((found, node) => evaluateNode(node, found), values);

function evaluateNode(node: JsonPathNode, values: readonly unknown[]): unknown[] {
  switch (node.type) {
    case "field":
      return values.flatMap((value) => (isMap(value) && hasDefinedKey(value, node.name) ? [value[node.name]] : []));
    case "constant":
      return values.map(() => node.value);
    case "wildcard":
      return values.flatMap(childValues);
    case "descent":
      return descend(values);
    case "slice":
      return values.flatMap((value) => selectSlice(value, node));
    case "filter":
      return values.flatMap((value) => filterItems(value, node));
    case "union":
      return node.paths.flatMap((path) => evaluatePath(path, values));
    case "keyword":
      throw new JsonPathMismatch();
  }
}

const childValues = (value: unknown): unknown[] => {
  if (Array.isArray(value)) return value;
  if (!isMap(value)) return [];
  const keys = Object.keys(value).sort();
  return keys.map((key) => value[key]);
};

/** Implements recursive descent (`..`): returns all non-empty objects and lists, outermost first. */
const descend = (values: readonly unknown[]): unknown[] =>
  values.flatMap((value) => {
    const parts = childValues(value);
    return parts.length > 0 ? [value, ...descend(parts)] : [];
  });

function selectSlice(value: unknown, { from, to, stride, isIndex }: SliceNode): unknown[] {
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

function filterItems(list: unknown, { left, comparison }: FilterNode): unknown[] {
  if (!Array.isArray(list)) throw new JsonPathMismatch();
  return list.filter((item) => {
    const leftValues = evaluatePath(left, [item]);
    if (!comparison) return leftValues.length > 0;
    const rightValues = evaluatePath(comparison.right, [item]);
    if (leftValues.length === 0 || rightValues.length === 0) return false;
    if (leftValues.length > 1 || rightValues.length > 1) throw new JsonPathMismatch();
    return compare(leftValues[0], comparison.operator, rightValues[0]);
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
