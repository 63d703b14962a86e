import type { Overload } from "../declarations.js";
import type { CelType } from "../types.js";
import type { CostRange } from "./range.js";

/** An argument; for a method the target comes first. */
export interface Argument {
  readonly type: CelType;
  readonly size: CostRange;
  /** Whether the size follows from the expression, not from a schema. */
  readonly isComputed: boolean;
  /** Only for lists: the size of the elements. */
  readonly element: CostRange;
  /** Only for literals. */
  readonly literal: unknown;
}

export interface CallEstimate {
  readonly cost: CostRange;
  readonly size?: CostRange;
}

/** Estimates the cost of a function. It is called only when all arguments are present. */
export type Estimate = (args: readonly [Argument, Argument, Argument], overload: Overload | undefined) => CallEstimate;
