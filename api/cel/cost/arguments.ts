import type { Overload } from "../declarations.js";
import type { CelType } from "../types.js";
import type { CostRange } from "./range.js";

/** A call argument. A method's target counts as its first argument. */
export interface Argument {
  readonly type: CelType;
  readonly size: CostRange;
  /** Whether the estimator found a size. If not, `size` is the unbounded range. */
  readonly isComputed: boolean;
  /** The size of each element, if the argument is a list. */
  readonly element: CostRange;
  /** The argument's value, if it is a literal. */
  readonly literal: unknown;
}

export interface CallEstimate {
  readonly cost: CostRange;
  /** The size of the call's result, if it is known. */
  readonly size?: CostRange;
}

/** Estimates the cost of a function. It is called only when all arguments are present. */
export type CallEstimator = (
  args: readonly [Argument, Argument, Argument],
  overload: Overload | undefined,
) => CallEstimate;
