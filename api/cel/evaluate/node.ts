/** A node of the compiled plan for an expression. Source: cel-go interpreter/interpretable.go. */
import type { CelResult, CelStep, EvaluationFrame } from "./step.js";
import type { CelValue } from "./values.js";

/**
 * In cel-go, a variable with its selections is one attribute: it costs 1 for the variable and 1 for each selection. As
 * an index or a branch of `?:`, the variable is free, so the caller says whether to charge for it.
 */
export class PlanNode {
  private constructor(
    readonly constant: CelValue | undefined,
    private readonly make: (baseCost: 0 | 1) => CelStep,
    readonly isAttribute: boolean,
  ) {}
  static constant(value: CelValue): PlanNode {
    const step = (): CelValue => value;
    return new PlanNode(value, () => step, false);
  }
  static step(step: CelStep): PlanNode {
    return new PlanNode(undefined, () => step, false);
  }
  static attribute(make: (baseCost: 0 | 1) => CelStep): PlanNode {
    return new PlanNode(undefined, make, true);
  }
  get run(): CelStep {
    return this.make(1);
  }
  /** The closure for use as an index or a branch. */
  get inner(): CelStep {
    return this.make(0);
  }
  /**
   * The closure for use as the target of a selection. A value that is not an attribute becomes one, and costs 1 more.
   */
  root(baseCost: 0 | 1): CelStep {
    const step = this.make(baseCost);
    if (this.isAttribute || baseCost === 0) return step;
    return (frame: EvaluationFrame): CelResult => {
      const value = step(frame);
      frame.cost++;
      return value;
    };
  }
}
