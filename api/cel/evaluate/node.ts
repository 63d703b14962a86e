/** A node of the compiled plan for an expression. Source: cel-go interpreter/interpretable.go. */
import type { CelResult, CelStep, EvaluationFrame } from "./step.js";
import type { CelValue } from "./values.js";

/**
 * A compiled node. cel-go treats a variable and its field selections as one "attribute", which costs 1 for the variable
 * and 1 per selection. The variable is free when used as an index or as a branch of `?:`, so callers pass its cost as
 * `baseCost`.
 */
export class PlanNode {
  private constructor(
    readonly constant: CelValue | undefined,
    private readonly createStep: (baseCost: 0 | 1) => CelStep,
    readonly isAttribute: boolean,
  ) {}
  static constant(value: CelValue): PlanNode {
    const step = (): CelValue => value;
    return new PlanNode(value, () => step, false);
  }
  static step(step: CelStep): PlanNode {
    return new PlanNode(undefined, () => step, false);
  }
  static attribute(createStep: (baseCost: 0 | 1) => CelStep): PlanNode {
    return new PlanNode(undefined, createStep, true);
  }
  get run(): CelStep {
    return this.createStep(1);
  }
  /** The closure for use as an index or a branch. */
  get asIndexOrBranch(): CelStep {
    return this.createStep(0);
  }
  /**
   * Returns the closure for use as the target of a selection. cel-go wraps a non-attribute target in an attribute,
   * which adds `baseCost`.
   */
  asSelectionTarget(baseCost: 0 | 1): CelStep {
    const step = this.createStep(baseCost);
    if (this.isAttribute || baseCost === 0) return step;
    return (frame: EvaluationFrame): CelResult => {
      const value = step(frame);
      frame.cost++;
      return value;
    };
  }
}
