/** Ranges of costs and sizes. Source: cel-go checker/cost.go SizeEstimate, CostEstimate. */

export interface CostRange {
  readonly min: number;
  readonly max: number;
}

/** Upstream's uint64 counters saturate at this value. */
export const MAX_COST = 2 ** 64;
const saturate = (n: number): number => Math.min(n, MAX_COST);

export const fixed = (n: number): CostRange => ({ min: n, max: n });
export const ZERO = fixed(0);
export const ONE = fixed(1);
export const UNKNOWN: CostRange = { min: 0, max: MAX_COST };

export const add = (...ranges: readonly CostRange[]): CostRange => ({
  min: saturate(ranges.reduce((sum, range) => sum + range.min, 0)),
  max: saturate(ranges.reduce((sum, range) => sum + range.max, 0)),
});
export const multiply = (a: CostRange, b: CostRange): CostRange => ({
  min: saturate(a.min * b.min),
  max: saturate(a.max * b.max),
});
/** Multiplies both bounds by `factor`, and rounds them up. */
export const scale = ({ min, max }: CostRange, factor: number): CostRange => ({
  min: saturate(Math.ceil(min * factor)),
  max: saturate(Math.ceil(max * factor)),
});
export const union = (a: CostRange, b: CostRange): CostRange => ({
  min: Math.min(a.min, b.min),
  max: Math.max(a.max, b.max),
});
