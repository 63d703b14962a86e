/**
 * Evaluates a ValidatingAdmissionPolicy against a request. Source: apiserver pkg/admission/plugin/policy/validating:
 * plugin.go compilePolicy, validator.go.
 */
import { PER_CALL_COST_LIMIT } from "../../../cel/evaluate/program.js";
import { byteLength } from "../../../machinery/names.js";
import { resultOrError } from "../../../machinery/unless-throws.js";
import { withWorkLimit } from "../../../machinery/work.js";
import type { ValidatingAdmissionPolicySpec, Validation } from "../../schema/api/admissionregistration.v1.js";
import { MatchConditions } from "../conditions.js";
import {
  type Evaluated,
  ExpressionGroup,
  type ExpressionScope,
  OutOfBudget,
  type PolicyExpression,
} from "../expressions.js";

/**
 * The cost budget of the validations, and separately of the audit annotations. Source: pkg/apis/cel/config.go
 * RuntimeCELCostBudget.
 */
const BUDGET = 10_000_000;
const MAX_MESSAGE_BYTES = 5 * 1024;
/**
 * An upper bound on one expression's cost. It is higher than `PER_CALL_COST_LIMIT`, because evaluation stops only after
 * a step has already exceeded that limit.
 */
const MAX_EXPRESSION_COST = 1.5 * PER_CALL_COST_LIMIT;

/** A failed validation. `index` is its position in `spec.validations`. */
export interface PolicyViolation {
  readonly index: number;
  readonly message: string;
  /** The status reason, or "" if the violation stems from an evaluation error. */
  readonly reason: string;
}

export interface PolicyResult {
  readonly violations: readonly PolicyViolation[];
  /** Values for the audit log, by key. */
  readonly auditAnnotations: readonly (readonly [key: string, value: string])[];
  /** Errors from audit annotations. They reject the request regardless of the binding's actions. */
  readonly annotationErrors: readonly string[];
}

const EMPTY_RESULT: PolicyResult = { violations: [], auditAnnotations: [], annotationErrors: [] };

interface PolicyValidation {
  readonly validation: Validation;
  readonly expression: PolicyExpression;
  readonly message: PolicyExpression | undefined;
}

export class PolicyValidator {
  readonly #failsClosed: boolean;
  readonly #expressions: ExpressionGroup;
  readonly #conditions: MatchConditions | undefined;
  readonly #rules: readonly PolicyValidation[];
  /**
   * An upper bound on the total cost of the message expressions and the variables that they may use. It is 0 if there
   * are no message expressions.
   */
  readonly #maxMessageCost: number;
  readonly #annotations: readonly (readonly [key: string, value: PolicyExpression])[];

  constructor({
    paramKind,
    failurePolicy,
    variables,
    matchConditions,
    validations,
    auditAnnotations,
  }: ValidatingAdmissionPolicySpec) {
    this.#failsClosed = failurePolicy !== "Ignore";
    const expressions = new ExpressionGroup({ hasParams: Boolean(paramKind) });
    for (const { name, expression } of variables ?? []) expressions.addVariable(name, expression);
    this.#expressions = expressions;
    this.#conditions = matchConditions?.length ? new MatchConditions(matchConditions, expressions) : undefined;

    this.#rules = (validations ?? []).map((validation) => ({
      validation,
      expression: expressions.compile(validation.expression),
      message: validation.messageExpression
        ? expressions.compile(validation.messageExpression, { hasAuthorizer: false })
        : undefined,
    }));
    const messageCount = this.#rules.filter(({ message }) => message).length;
    this.#maxMessageCost = messageCount === 0 ? 0 : (messageCount + (variables?.length ?? 0)) * MAX_EXPRESSION_COST;

    this.#annotations = (auditAnnotations ?? []).map(({ key, valueExpression }) => [
      key,
      expressions.compile(valueExpression),
    ]);
  }

  /** Converts an evaluation error to a violation, unless the failurePolicy is Ignore. */
  #violationsForError(message: string, index = 0): readonly PolicyViolation[] {
    return this.#failsClosed ? [{ index, message, reason: "" }] : [];
  }

  /**
   * Evaluates the policy for a request. Match conditions use `conditionScope`, which has fewer variables. Message and
   * annotation expressions cannot use the authorizer.
   */
  evaluate(scope: ExpressionScope, conditionScope: ExpressionScope): PolicyResult {
    const matchOrError = this.#conditions?.evaluate(conditionScope) ?? true;
    if (matchOrError === false) return EMPTY_RESULT;
    if (typeof matchOrError === "string")
      return { ...EMPTY_RESULT, violations: this.#violationsForError(matchOrError) };
    try {
      return withWorkLimit("expression", () => {
        const violations = this.#validate(scope);
        return { ...this.#annotate(scope), violations };
      });
    } catch (error) {
      if (error instanceof OutOfBudget) return { ...EMPTY_RESULT, violations: this.#violationsForError(error.message) };
      throw error;
    }
  }

  #validate(scope: ExpressionScope): readonly PolicyViolation[] {
    const round = this.#expressions.startRound(scope, BUDGET);
    const results = this.#rules.map(({ expression }) => round.evaluate(expression));
    const hasFailed = (i: number): boolean => (results[i] as { value?: unknown }).value === false;
    const messages = this.#evaluateMessages(scope, round.remainingBudget, hasFailed);
    return results.flatMap((result, index) => {
      if ("error" in result) return this.#violationsForError(result.error, index);
      if (messages instanceof OutOfBudget)
        return this.#violationsForError(`failed messageExpression: ${messages.message}`, index);
      if (result.value === true) return [];
      const { validation } = this.#rules[index];
      return [
        { index, message: violationMessage(validation, messages[index]), reason: validation.reason ?? "Invalid" },
      ];
    });
  }

  /**
   * Evaluates the message expressions with the remaining budget. Upstream evaluates all of them, even for validations
   * that passed, and so may run out of budget. If the budget is certain to suffice, only the needed messages are
   * evaluated, which gives the same result.
   */
  #evaluateMessages(
    scope: ExpressionScope,
    budget: number,
    isNeeded: (index: number) => boolean,
  ): readonly (Evaluated | undefined)[] | OutOfBudget {
    if (this.#maxMessageCost === 0) return [];
    const mayRunOutOfBudget = this.#maxMessageCost > budget;
    const mustEvaluate = (index: number): boolean => mayRunOutOfBudget || isNeeded(index);
    if (!this.#rules.some((_, i) => mustEvaluate(i))) return [];

    const round = this.#expressions.startRound(scope, budget);
    return resultOrError(OutOfBudget, () =>
      this.#rules.map(({ message }, i) => (message && mustEvaluate(i) ? round.evaluate(message) : undefined)),
    );
  }

  #annotate(scope: ExpressionScope): PolicyResult {
    if (this.#annotations.length === 0) return EMPTY_RESULT;
    const round = this.#expressions.startRound(scope, BUDGET);
    const auditAnnotations: [key: string, value: string][] = [];
    const annotationErrors: string[] = [];
    for (const [key, expression] of this.#annotations) {
      const result = round.evaluate(expression);
      const value = trimmedString(result);
      if (value !== "") auditAnnotations.push([key, value]);
      if ("error" in result && this.#failsClosed) annotationErrors.push(result.error);
    }
    return { violations: [], auditAnnotations, annotationErrors };
  }
}

/** Returns an expression's result without surrounding whitespace, or "" if it is not a string. */
const trimmedString = (result: Evaluated): string =>
  "value" in result && typeof result.value === "string" ? result.value.trim() : "";

/**
 * Chooses a violation's message: the result of `messageExpression` if it is one short line, or else the static
 * `message`, or else the expression's text.
 */
function violationMessage({ message = "", expression }: Validation, computed: Evaluated | undefined): string {
  const value = computed ? trimmedString(computed) : "";
  if (value !== "" && byteLength(value) <= MAX_MESSAGE_BYTES && !value.includes("\n")) return value;
  return message.trim() || `failed expression: ${expression.trim()}`;
}
