/** Ranges of costs and sizes. Source: cel-go checker/cost.go SizeEstimate, CostEstimate. */

export interface CostRange {
  readonly min: number;
  readonly max: number;
}

/** The maximum of upstream's counters. Larger values stay at it. */
export const MOST = 2 ** 64;
const upTo = (n: number): number => Math.min(n, MOST);

export const fixed = (n: number): CostRange => ({ min: n, max: n });
export const NOTHING = fixed(0);
export const ONE = fixed(1);
export const UNKNOWN: CostRange = { min: 0, max: MOST };

export const add = (...ranges: readonly CostRange[]): CostRange => ({
  min: upTo(ranges.reduce((sum, range) => sum + range.min, 0)),
  max: upTo(ranges.reduce((sum, range) => sum + range.max, 0)),
});
export const multiply = (a: CostRange, b: CostRange): CostRange => ({
  min: upTo(a.min * b.min),
  max: upTo(a.max * b.max),
});
/** Multiplies a range with the cost of one unit, rounded up. */
export const scale = ({ min, max }: CostRange, factor: number): CostRange => ({
  min: upTo(Math.ceil(min * factor)),
  max: upTo(Math.ceil(max * factor)),
});
export const union = (a: CostRange, b: CostRange): CostRange => ({
  min: Math.min(a.min, b.min),
  max: Math.max(a.max, b.max),
});
