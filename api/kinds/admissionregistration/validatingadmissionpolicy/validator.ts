/**
 * How a ValidatingAdmissionPolicy judges an object. Source: apiserver pkg/admission/plugin/policy/validating: plugin.go
 * compilePolicy, validator.go.
 */
import { CALL_LIMIT } from "../../../cel/evaluate/program.js";
import { byteLength } from "../../../machinery/names.js";
import type { ValidatingAdmissionPolicySpec, Validation } from "../../schema/api/admissionregistration.v1.js";
import { MatchConditions } from "../conditions.js";
import {
  type Evaluated,
  type ExpressionScope,
  Expressions,
  OutOfBudget,
  type PolicyExpression,
  type Round,
} from "../expressions.js";

/** The cost budget of each sort of expressions. Source: pkg/apis/cel/config.go RuntimeCELCostBudget. */
export const BUDGET = 10_000_000;
const MAX_MESSAGE = 5 * 1024;
/** The highest possible cost of one expression: the step that exceeds the limit ends it. */
const MOST = 1.5 * CALL_LIMIT;

/** Why an object is refused, and by which validation. */
export interface PolicyViolation {
  readonly index: number;
  readonly message: string;
  /** "" where an error prevented the decision. */
  readonly reason: string;
}

export interface PolicyResult {
  readonly refusals: readonly PolicyViolation[];
  /** Values for the audit log, by key. */
  readonly annotations: readonly (readonly [key: string, value: string])[];
  /** Errors in annotations: the request is refused for them, whatever the binding's actions are. */
  readonly faults: readonly string[];
}

const SILENT: PolicyResult = { refusals: [], annotations: [], faults: [] };

interface PolicyValidation {
  readonly validation: Validation;
  readonly expression: PolicyExpression;
  readonly message: PolicyExpression | undefined;
}

export class PolicyValidator {
  readonly #isStrict: boolean;
  readonly #expressions: Expressions;
  readonly #conditions: MatchConditions | undefined;
  readonly #rules: readonly PolicyValidation[];
  readonly #mostForMessages: number;
  readonly #annotations: readonly (readonly [key: string, value: PolicyExpression])[];

  constructor({
    paramKind,
    failurePolicy,
    variables,
    matchConditions,
    validations,
    auditAnnotations,
  }: ValidatingAdmissionPolicySpec) {
    this.#isStrict = failurePolicy !== "Ignore";
    const expressions = new Expressions({ params: Boolean(paramKind) });
    for (const { name, expression } of variables ?? []) expressions.define(name, expression);
    this.#expressions = expressions;
    this.#conditions = matchConditions?.length ? new MatchConditions(matchConditions, expressions) : undefined;
    this.#rules = (validations ?? []).map((validation) => ({
      validation,
      expression: expressions.compile(validation.expression),
      message: validation.messageExpression
        ? expressions.compile(validation.messageExpression, { authorizer: false })
        : undefined,
    }));
    const messages = this.#rules.filter(({ message }) => message).length;
    this.#mostForMessages = messages && (messages + (variables?.length ?? 0)) * MOST;
    this.#annotations = (auditAnnotations ?? []).map(({ key, valueExpression }) => [
      key,
      expressions.compile(valueExpression),
    ]);
  }

  /** The failurePolicy decides what an error means. */
  #failed(message: string, index = 0): readonly PolicyViolation[] {
    return this.#isStrict ? [{ index, message, reason: "" }] : [];
  }

  /**
   * `early`: the scope of the match conditions, which have fewer variables. Expressions for messages and annotations
   * have no authorizer.
   */
  judge(scope: ExpressionScope, early: ExpressionScope): PolicyResult {
    const wanted = this.#conditions?.judge(early) ?? true;
    if (wanted === false) return SILENT;
    if (wanted !== true) return { ...SILENT, refusals: this.#failed(wanted) };
    try {
      const refusals = this.#validate(scope);
      return { ...this.#annotate(scope), refusals };
    } catch (error) {
      if (error instanceof OutOfBudget) return { ...SILENT, refusals: this.#failed(error.message) };
      throw error;
    }
  }

  #validate(scope: ExpressionScope): readonly PolicyViolation[] {
    const round = this.#expressions.round(scope, BUDGET);
    const outcomes = this.#rules.map(({ expression }) => round.evaluate(expression));
    const messages = this.#messages(scope, round, (i) => (outcomes[i] as { value?: unknown }).value === false);
    return outcomes.flatMap((outcome, index) => {
      if ("error" in outcome) return this.#failed(outcome.error, index);
      if (messages instanceof OutOfBudget) return this.#failed(`failed messageExpression: ${messages.message}`, index);
      if (outcome.value === true) return [];
      const { validation } = this.#rules[index];
      return [{ index, message: messageOf(validation, messages[index]), reason: validation.reason ?? "Invalid" }];
    });
  }

  /**
   * Upstream evaluates every message expression, with the budget that the validations left. Where this budget is enough
   * for all of them, mockube evaluates only the messages that it needs.
   */
  #messages(
    scope: ExpressionScope,
    { left }: Round,
    isWanted: (index: number) => boolean,
  ): readonly (Evaluated | undefined)[] | OutOfBudget {
    const isAmple = this.#mostForMessages <= left;
    if (this.#mostForMessages === 0 || (isAmple && !this.#rules.some((_, i) => isWanted(i)))) return [];
    const round = this.#expressions.round(scope, left);
    try {
      return this.#rules.map(({ message }, i) =>
        message && (!isAmple || isWanted(i)) ? round.evaluate(message) : undefined,
      );
    } catch (error) {
      if (error instanceof OutOfBudget) return error;
      throw error;
    }
  }

  #annotate(scope: ExpressionScope): PolicyResult {
    if (this.#annotations.length === 0) return SILENT;
    const round = this.#expressions.round(scope, BUDGET);
    const outcomes = this.#annotations.map(([key, expression]) => [key, round.evaluate(expression)] as const);
    return {
      refusals: [],
      annotations: outcomes.flatMap(([key, outcome]) => {
        const value = "value" in outcome && typeof outcome.value === "string" ? outcome.value.trim() : "";
        return value === "" ? [] : [[key, value] as const];
      }),
      faults: this.#isStrict ? outcomes.flatMap(([, outcome]) => ("error" in outcome ? [outcome.error] : [])) : [],
    };
  }
}

function messageOf({ message = "", expression }: Validation, computed: Evaluated | undefined): string {
  const value = computed && "value" in computed && typeof computed.value === "string" ? computed.value.trim() : "";
  const usable = byteLength(value) <= MAX_MESSAGE && !value.includes("\n") ? value : "";
  return usable || message.trim() || `failed expression: ${expression.trim()}`;
}
