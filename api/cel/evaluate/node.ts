/** A node of the compiled plan for an expression. Source: cel-go interpreter/interpretable.go. */
import type { CelResult, CelStep, EvaluationFrame } from "./step.js";
import type { CelValue } from "./values.js";

/**
 * A compiled node. cel-go treats a variable together with its field selections as one "attribute". An attribute costs 1
 * for the variable, plus 1 per selection. The variable is free if the attribute is an index or a branch of `?:`.
 * Callers therefore pass the variable's cost, 0 or 1, as `baseCost`.
 */
export class PlanNode {
  private constructor(
    /** The node's value, if it is known at compile time. */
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

  /** The step that evaluates this node at its normal cost. */
  get run(): CelStep {
    return this.createStep(1);
  }

  /** The step to run if this node is an index or a branch of `?:`, where reading a variable is free. */
  get asIndexOrBranch(): CelStep {
    return this.createStep(0);
  }

  /**
   * Returns the step to run if this node is the `x` in `x.field` or `x[i]`. If the node is not an attribute, cel-go
   * wraps it in one, which adds `baseCost`.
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
