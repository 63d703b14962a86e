/**
 * Evaluates JSONPath as client-go does, for printer columns and selectable fields. Each node of a parsed path maps the
 * current matches to the next ones. The `range` keyword is not supported. Source: client-go util/jsonpath/jsonpath.go.
 */

import { formatGoValue, isInt } from "../../go-fmt.js";
import { type FilterNode, type JsonPathNode, parseJsonPath, type SliceNode } from "../../validation/jsonpath.js";
import { hasDefinedKey, isMap } from "./values.js";

/** Finds the values of a path such as `.status.conditions[?(@.type=="Ready")].status`. */
type JsonPath = (object: unknown) => readonly unknown[];

/** Thrown when a path does not suit a value, which empties the whole result. It is shared to avoid stack traces. */
const MISMATCH = new Error("the JSONPath does not apply to the value");

/** Returns undefined if the path has a syntax error. */
export function compileJsonPath(text: string): JsonPath | undefined {
  const parsed = parseJsonPath(`{${text}}`);
  if ("error" in parsed) return undefined;
  const select = compilePath(parsed.actions[0]);
  return (object) => {
    try {
      return select([object]);
    } catch (error) {
      if (error === MISMATCH) return [];
      throw error;
    }
  };
}

type MatchTransform = (matches: readonly unknown[]) => readonly unknown[];

function compilePath(nodes: readonly JsonPathNode[]): MatchTransform {
  const transforms = nodes.map(compileNode);
  return (start) => transforms.reduce((matches, transform) => transform(matches), start);
}

const perMatch =
  (select: JsonPath): MatchTransform =>
  (matches) =>
    matches.length === 1 ? select(matches[0]) : matches.flatMap((match) => select(match));

function compileNode(node: JsonPathNode): MatchTransform {
  switch (node.type) {
    case "field":
      return perMatch((value) => (isMap(value) && hasDefinedKey(value, node.name) ? [value[node.name]] : []));
    case "constant":
      return perMatch(() => [node.value]);
    case "wildcard":
      return perMatch(childValues);
    case "descent":
      return perMatch(nonEmptyCollectionsIn);
    case "slice":
      return perMatch((value) => (value === null || value === undefined ? [] : sliceOf(asList(value), node)));
    case "filter": {
      const test = compileFilter(node);
      return perMatch((value) => asList(value).filter(test));
    }
    case "union": {
      const paths = node.paths.map(compilePath);
      return (matches) => paths.flatMap((select) => select(matches));
    }
    case "keyword":
      return () => {
        throw MISMATCH;
      };
  }
}

function asList(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw MISMATCH;
  return value;
}

function nonEmptyCollectionsIn(value: unknown, found: unknown[] = []): unknown[] {
  const children = childValues(value);
  if (children.length > 0) found.push(value);
  for (const child of children) nonEmptyCollectionsIn(child, found);
  return found;
}

function sliceOf(list: readonly unknown[], { from, to = list.length, stride, isIndex }: SliceNode): unknown[] {
  const resolve = (bound: number): number => (bound < 0 ? list.length + bound : bound);
  const start = resolve(from);
  const end = isIndex ? start + 1 : resolve(to);
  if (start === end) return [];
  const isValid = start >= 0 && start < end && end <= list.length && stride > 0;
  if (!isValid) throw MISMATCH;
  return list.slice(start, end).filter((_, i) => i % stride === 0);
}

type FilterOperand = string | number | bigint | boolean;

const COMPARISONS = new Map<string, (a: FilterOperand, b: FilterOperand) => boolean>([
  ["==", (a, b) => a === b],
  ["!=", (a, b) => a !== b],
  ["<", (a, b) => a < b],
  ["<=", (a, b) => a <= b],
  [">", (a, b) => a > b],
  [">=", (a, b) => a >= b],
]);

/** Classifies one side of a comparison, which must be a single scalar. */
function operandSort(values: readonly unknown[]): string {
  const [value] = values;
  if (values.length > 1 || value === undefined || typeof value === "object") throw MISMATCH;
  const isInteger = typeof value === "bigint" || (typeof value === "number" && isInt(value));
  return isInteger ? "integer" : typeof value;
}

function compileFilter({ left, comparison }: FilterNode): (item: unknown) => boolean {
  const selectLeft = compilePath(left);
  if (!comparison) return (item) => selectLeft([item]).length > 0;
  const selectRight = compilePath(comparison.right);
  const compare = COMPARISONS.get(comparison.operator);
  const isOrdering = /[<>]/.test(comparison.operator);
  return (item) => {
    const a = selectLeft([item]);
    const b = selectRight([item]);
    if (a.length === 0 || b.length === 0) return false;
    const sort = operandSort(a);
    if (!compare || sort !== operandSort(b) || (isOrdering && sort === "boolean")) throw MISMATCH;
    return compare(a[0] as FilterOperand, b[0] as FilterOperand);
  };
}

const childValues = (value: unknown): unknown[] => {
  if (Array.isArray(value)) return value;
  if (!isMap(value)) return [];
  const keys = Object.keys(value).sort();
  return keys.map((key) => value[key]);
};

/** Formats a scalar as client-go does. */
export const formatScalar = (value: unknown): string => (value === null ? "<no value>" : formatGoValue(value));
