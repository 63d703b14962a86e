/**
 * Compiles and evaluates the expressions of admission policies and match conditions. Sources: apiserver
 * pkg/admission/plugin/cel/{condition,composition,activation}.go.
 */
import { type AdmissionVariables, admissionEnvironment } from "../../cel/admission.js";
import { CelMap } from "../../cel/evaluate/maps.js";
import { type CelProgram, compileProgram } from "../../cel/evaluate/program.js";
import type { CelResult } from "../../cel/evaluate/step.js";
import { CelError, type CelValue } from "../../cel/evaluate/values.js";
import { type CelEnvironment, type Type, typeError } from "../../cel/index.js";
import { DYN } from "../../cel/types.js";
import { type FieldError, internal, invalid } from "../../machinery/field.js";
import { withFeatureRevision } from "../releases/revised-errors.js";
import { variableType } from "./variables.js";

/**
 * The variables available to an expression: `object`, `oldObject`, `request`, `namespaceObject`, `params`,
 * `authorizer`, `authorizer.requestResource`.
 */
export interface ExpressionScope {
  readonly [name: string]: CelValue;
  /** The policy's `variables`, which are recomputed in each round of evaluation. */
  variables: CelValue;
}

/** A compiled policy expression or its compilation error. */
export interface PolicyExpression {
  readonly text: string;
  readonly program: CelProgram | { readonly error: string };
}

/**
 * Compiles an expression and returns its errors. Its type must be one of `expectedTypes`, or any type if that list is
 * empty. Errors show `badValue` as the invalid value. Source: pkg/apis/admissionregistration/validation
 * validateCELCondition.
 */
export function expressionErrors(
  environment: CelEnvironment,
  text: string,
  expectedTypes: readonly string[],
  path: string,
  badValue = text,
): FieldError[] {
  const validate = (isCelRevised: boolean): FieldError[] => {
    const checked = environment.compile(text, isCelRevised);
    if ("error" in checked) return [invalid(path, badValue, `compilation failed: ${checked.error}`)];
    const error = typeError(checked.type, expectedTypes);
    if (error !== undefined) return [invalid(path, badValue, error)];
    const program = compileProgram(checked);
    return "error" in program ? [internal(path, `program instantiation failed: ${program.error}`)] : [];
  };
  return validate(false).map((error) => withFeatureRevision("RevisedCEL", error, () => validate(true)));
}

/** Compiles a group of expressions that share variables. */
export class ExpressionGroup {
  readonly #types = new Map<string, Type>();
  readonly #variables = new Map<string, PolicyExpression>();

  constructor(private readonly available: AdmissionVariables) {}

  /** Adds a variable for the expressions that are compiled after it. */
  addVariable(name: string, text: string): void {
    const { expression, type } = this.#compileWithType(text, {});
    this.#types.set(name, type);
    this.#variables.set(name, expression);
  }

  /** Compiles an expression. `overrides` changes which variables it may use. */
  compile(text: string, overrides: AdmissionVariables = {}): PolicyExpression {
    return this.#compileWithType(text, overrides).expression;
  }

  #compileWithType(text: string, overrides: AdmissionVariables): { expression: PolicyExpression; type: Type } {
    const failed = (error: string): PolicyExpression => ({ text, program: { error } });
    const environment = admissionEnvironment({
      hasAuthorizer: true,
      ...this.available,
      ...overrides,
      variables: this.#types,
    });
    const checked = environment.compile(text);
    if ("error" in checked) return { expression: failed(`compilation failed: ${checked.error}`), type: DYN };

    const program = compileProgram(checked);
    const expression =
      "error" in program ? failed(`program instantiation failed: ${program.error}`) : { text, program };
    return { expression, type: variableType(checked.type) };
  }

  /** Begins a round of evaluations that share one cost budget. Variable values from earlier rounds are not reused. */
  startRound(scope: ExpressionScope, budget: number): Round {
    return new Round(scope, this.#variables, budget);
  }
}

export class OutOfBudget extends Error {
  constructor() {
    super("validation failed due to running out of cost budget, no further validation rules will be run");
  }
}

export type Evaluated = { readonly value: CelValue } | { readonly error: string };

/** A map that computes an entry when it is first read. */
class OnDemandMap extends CelMap {
  constructor(private readonly compute: (key: CelValue) => CelResult | undefined) {
    super();
  }

  override get(key: CelValue): CelValue | undefined {
    if (this.has(key)) return super.get(key);
    // A CelError is stored like a value, so that it fails only the expressions that depend on it.
    const value = this.compute(key) as CelValue | undefined;
    if (value !== undefined) this.set(key, value);
    return value;
  }
}

/** Evaluations that share a cost budget and the values of the policy's variables. */
export class Round {
  constructor(
    private readonly scope: ExpressionScope,
    private readonly variables: ReadonlyMap<CelValue, PolicyExpression>,
    public remainingBudget: number,
  ) {
    if (variables.size > 0) scope.variables = new OnDemandMap((name) => this.#computeVariable(name));
  }

  /** Throws OutOfBudget if the expression and the variables that it needs cost more than is left. */
  evaluate({ text, program }: PolicyExpression): Evaluated {
    if ("error" in program) return { error: `compilation error: ${program.error}` };
    const result = this.#runAndCharge(program);
    if (this.remainingBudget < 0) throw new OutOfBudget();
    return "error" in result ? { error: `expression '${text}' resulted in error: ${result.error}` } : result;
  }

  #computeVariable(name: CelValue): CelResult | undefined {
    const program = this.variables.get(name)?.program;
    if (!program) return undefined;
    const result = "error" in program ? program : this.#runAndCharge(program);
    if ("value" in result) return result.value;
    const stage = "error" in program ? "compile" : "evaluate";
    return new CelError(`composited variable "${name}" fails to ${stage}: ${result.error}`);
  }

  #runAndCharge(program: CelProgram): Evaluated {
    const result = program.run(this.scope);
    this.remainingBudget -= result.cost;
    return result;
  }
}
