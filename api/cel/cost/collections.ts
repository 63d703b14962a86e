/**
 * The estimated cost of functions on lists and sets. Source: cel-go ext/lists.go estimateAllocatingListCall,
 * ext/sets.go estimateSetsCost.
 */
import type { Argument, CallEstimator } from "./arguments.js";
import { add, type CostRange, fixed, MAX_COST, multiply, ONE, scale } from "./range.js";
import { LIST_COST, STRING_COST_FACTOR } from "./runtime.js";

/** Returns the cost of building a list, where each element costs `work`. */
const estimateNewList = (size: CostRange, work = 1): { cost: CostRange; size: CostRange } => ({
  cost: add(scale(size, work), ONE, fixed(LIST_COST)),
  size,
});

/** Returns the value of an int literal, clamped at zero, or `otherwise` for any other argument. */
const literalOr = (arg: Argument | undefined, otherwise: number): number =>
  typeof arg?.literal === "bigint" && arg.type.kind === "int" ? Math.max(0, Number(arg.literal)) : otherwise;

/** Estimates the cost of comparing every pair of elements. Strings and bytes cost more to compare. */
function selfCompareCost(list: Argument, elementKind: string | undefined): ReturnType<typeof estimateNewList> {
  const costPerComparison = elementKind === "string" || elementKind === "bytes" ? 2 + STRING_COST_FACTOR : 2;
  return estimateNewList(multiply(list.size, list.size), costPerComparison);
}

const estimateSetOperation =
  (work: number): CallEstimator =>
  ([a, b]) => ({ cost: add(scale(multiply(a.size, b.size), work), ONE) });

export const COLLECTION_ESTIMATORS: readonly (readonly [name: string, estimate: CallEstimator])[] = [
  [
    "slice",
    ([list, from, to]) => {
      const length = literalOr(to, list.size.max) - literalOr(from, 0);
      // Upstream converts a negative length to a very large unsigned number.
      return estimateNewList(fixed(length < 0 ? MAX_COST + length : length));
    },
  ],
  ["lists.range", ([count]) => estimateNewList(fixed(literalOr(count, MAX_COST)))],
  ["reverse", ([list]) => estimateNewList(list.size)],
  ["flatten", ([list, depth]) => estimateNewList(list.size, depth ? literalOr(depth, MAX_COST) : 1)],
  ["distinct", ([list]) => selfCompareCost(list, undefined)],
  ["sort", ([list], overload) => selfCompareCost(list, overload?.args[0]?.params[0]?.kind)],
  ["@sortByAssociatedKeys", ([, keys], overload) => selfCompareCost(keys, overload?.args[1]?.params[0]?.kind)],
  ["sets.contains", estimateSetOperation(1)],
  ["sets.intersects", estimateSetOperation(1)],
  ["sets.equivalent", estimateSetOperation(2)],
];
