/**
 * Evaluates a CRD's CEL rules on an object, walking it together with its old version. A value is "correlated" if its
 * counterpart in the old object can be found. "Ratcheting" turns a failure on an unchanged value into a warning.
 * Source: apiextensions-apiserver pkg/apiserver/schema/cel/validation.go.
 */

import { Optional } from "../../../cel/evaluate/optional.js";
import type { EvaluationResult } from "../../../cel/evaluate/program.js";
import type { CelValue } from "../../../cel/evaluate/values.js";
import { trimSpace } from "../../../cel/library/strings.js";
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  invalidWithoutValue,
  quote,
  required,
} from "../../../machinery/field.js";
import { byteLength } from "../../../machinery/names.js";
import type { ValidationRule } from "../../schema/api/apiextensions.v1.js";
import { printValue } from "../objects/go-text.js";
import { CorrelatedValue } from "../objects/openapi/correlation.js";
import { hasDefinedKey, isMap } from "../objects/values.js";
import type { Structural } from "../structural.js";
import { getRuleChecks, type RuleChecks } from "./checks.js";
import type { CompiledRule } from "./compile.js";

/** The cost budget of all rules for one object. Source: apiserver pkg/apis/cel/config.go RuntimeCELCostBudget. */
const OBJECT_BUDGET = 10_000_000;
const MAX_MESSAGE_BYTES = 5 * 1024;
const OUT_OF_BUDGET = "validation failed due to running out of cost budget, no further validation rules will be run";

export interface RuleValidationResult {
  readonly errors: readonly FieldError[];
  /** Errors in unchanged values, which ratcheting turns into warnings. */
  readonly warnings: readonly string[];
  /** The remaining budget; negative when it was exceeded. */
  readonly budget: number;
}

/** Thrown to end the validation early. */
const STOP_VALIDATION = Symbol();

/** The old values that tell whether a node has changed. */
interface ValueHistory {
  /** The node's old value, if the old object has a counterpart for it. */
  readonly own?: CorrelatedValue;
  /**
   * The old and new values of the nearest ancestor that exists in both objects. If the node has no old value of its
   * own, these decide whether it has changed. Unset at the root.
   */
  readonly around?: { readonly oldValue: CorrelatedValue; readonly newValue: unknown };
}

const NO_HISTORY: ValueHistory = {};

function childHistory(
  { own, around }: ValueHistory,
  newValue: unknown,
  find: (correlated: CorrelatedValue) => CorrelatedValue | undefined,
): ValueHistory {
  return own ? { own: find(own), around: { oldValue: own, newValue } } : { around };
}

const isUnchanged = ({ own, around }: ValueHistory, newValue: unknown): boolean =>
  own ? own.equals(newValue) : (around?.oldValue.equals(around.newValue) ?? false);

const ruleErrorText = ({ rule, message }: ValidationRule): string => trimSpace(message || rule);
const defaultMessage = (rule: ValidationRule): string =>
  rule.message ? trimSpace(rule.message) : `failed rule: ${ruleErrorText(rule)}`;

function ruleError(
  path: string,
  node: Structural,
  value: unknown,
  detail: string,
  reason: string | undefined,
): FieldError {
  const { type } = node.props;
  const isComposite = type === "object" || type === "array";
  switch (reason) {
    case "FieldValueForbidden":
      return forbidden(path, detail);
    case "FieldValueRequired":
      return required(path, detail);
    case "FieldValueDuplicate":
      return isComposite
        ? { type: "FieldValueDuplicate", field: path, message: "Duplicate value" }
        : duplicate(path, printValue(value));
    default:
      return isComposite ? invalidWithoutValue(path, detail) : invalid(path, printValue(value), detail);
  }
}

interface ValidatedValue {
  readonly node: Structural;
  readonly path: string;
  readonly value: unknown;
}

/** The variables of a rule. `oldSelf` is present only if there is an old value and one of the node's rules uses it. */
type RuleVariables = Readonly<Record<string, CelValue>>;

/** Wraps `oldSelf` in an optional, for a rule that sets `optionalOldSelf`. */
const withOptionalOldSelf = ({ self, oldSelf }: RuleVariables): RuleVariables => ({
  self,
  oldSelf: oldSelf === undefined ? Optional.none : Optional.of(oldSelf),
});

class Evaluation {
  readonly errors: FieldError[] = [];
  readonly warnings: string[] = [];

  constructor(public budget: number) {}

  private stop(): never {
    this.budget = -1;
    throw STOP_VALIDATION;
  }

  /** Reports that a rule could not be evaluated. Such an error is never turned into a warning. */
  private reportError({ node, path }: ValidatedValue, detail: string): void {
    this.errors.push(invalid(path || "<nil>", node.props.type ?? "", detail));
  }

  private stopWithError(target: ValidatedValue, detail: string): never {
    this.reportError(target, detail);
    this.stop();
  }

  /** Subtracts an evaluation's cost from the budget. Returns false if the remaining budget does not cover it. */
  private charge({ cost }: EvaluationResult): boolean {
    if (cost > this.budget) return false;
    this.budget -= cost;
    return true;
  }

  walk(checks: RuleChecks, path: string, value: unknown, old: unknown, history: ValueHistory): void {
    if (value === null || value === undefined) return;
    this.evaluateRules(checks, path, value, old ?? undefined, history);
    // A failed rule in an `allOf` becomes a warning only if the enclosing value is unchanged, so omit the node's own
    // old value.
    for (const item of checks.allOf) this.walk(item, path, value, old, { around: history.around });
    if (Array.isArray(value)) this.walkList(checks, path, value, old, history);
    else if (isMap(value)) this.walkMap(checks, path, value, old, history);
  }

  private walkList(
    { items, node }: RuleChecks,
    path: string,
    value: readonly unknown[],
    old: unknown,
    history: ValueHistory,
  ): void {
    if (!items) return;
    const oldList = Array.isArray(old) ? new CorrelatedValue(old, node.props) : undefined;
    value.forEach((item, i) => {
      const itemHistory = childHistory(history, value, (own) => own.item(item));
      this.walk(items, `${path}[${i}]`, item, oldList?.item(item)?.value, itemHistory);
    });
  }

  private walkMap(
    { additionalProperties, properties }: RuleChecks,
    path: string,
    value: Readonly<Record<string, unknown>>,
    old: unknown,
    history: ValueHistory,
  ): void {
    const oldField = (key: string): unknown => (isMap(old) && hasDefinedKey(old, key) ? old[key] : undefined);
    const fieldHistory = (key: string): ValueHistory => {
      // The root's apiVersion and kind never count as unchanged. Both objects have been converted to the same version,
      // so comparing them would prove nothing.
      const isRoot = history.own && !history.around;
      if (isRoot && (key === "apiVersion" || key === "kind")) return NO_HISTORY;
      return childHistory(history, value, (own) => own.field(value, key));
    };

    if (additionalProperties) {
      for (const key in value)
        this.walk(additionalProperties, `${path}[${key}]`, value[key], oldField(key), fieldHistory(key));
    }
    for (const [key, checks] of properties) {
      if (!hasDefinedKey(value, key)) continue;
      this.walk(checks, path ? `${path}.${key}` : key, value[key], oldField(key), fieldHistory(key));
    }
  }

  private evaluateRules(
    { node, rules }: RuleChecks,
    path: string,
    value: unknown,
    old: unknown,
    history: ValueHistory,
  ): void {
    if (!rules) return;
    const { list, usesOldSelf, toCelValue } = rules;
    const target: ValidatedValue = { node, path, value };
    if (this.budget <= 0) this.stopWithError(target, OUT_OF_BUDGET);

    const self = toCelValue(value);
    const oldSelf = usesOldSelf && old !== undefined ? toCelValue(old) : undefined;
    const variables: RuleVariables = oldSelf === undefined ? { self } : { self, oldSelf };
    const hasOldValue = old !== undefined;
    for (const compiled of list) {
      const outcome = this.runRule(compiled, target, variables, hasOldValue);
      if (outcome !== "failed") continue;
      const isRatcheted = !compiled.usesOldSelf && isUnchanged(history, value);
      this.reportFailedRule(compiled, target, variables, isRatcheted);
    }
  }

  /** Runs one rule and charges its cost. Reports an "error" outcome itself, and leaves "failed" to the caller. */
  private runRule(
    { rule, source, usesOldSelf }: CompiledRule,
    target: ValidatedValue,
    variables: RuleVariables,
    hasOldValue: boolean,
  ): "passed" | "failed" | "skipped" | "error" {
    if (!rule) return "skipped";
    if ("error" in rule) {
      this.reportError(target, `rule compile error: ${rule.error}`);
      return "error";
    }
    const { optionalOldSelf = false } = source;
    if (usesOldSelf && !hasOldValue && !optionalOldSelf) return "skipped";

    const result = rule.program.run(optionalOldSelf ? withOptionalOldSelf(variables) : variables);
    if (!this.charge(result)) this.stopWithError(target, OUT_OF_BUDGET);
    if ("error" in result) {
      this.reportEvaluationError(target, source, result);
      return "error";
    }
    return result.value === true ? "passed" : "failed";
  }

  /** Reports a rule's runtime error. Ends the validation if the rule exceeded its cost limit. */
  private reportEvaluationError(
    target: ValidatedValue,
    source: ValidationRule,
    { error, isOverCostLimit }: Extract<EvaluationResult, { error: string }>,
  ): void {
    if (error.startsWith("no such overload")) {
      this.reportError(
        target,
        `'${error}': call arguments did not match a supported operator, function or macro signature for rule: ${ruleErrorText(source)}`,
      );
    } else if (isOverCostLimit) {
      this.stopWithError(
        target,
        `'${error}': no further validation rules will be run due to call cost exceeds limit for rule: ${ruleErrorText(source)}`,
      );
    } else {
      this.reportError(target, `${error} evaluating rule: ${ruleErrorText(source)}`);
    }
  }

  /** Reports a failed rule: as a warning if `isRatcheted` (the value is unchanged), otherwise as an error. */
  private reportFailedRule(
    compiled: CompiledRule,
    { node, path, value }: ValidatedValue,
    variables: RuleVariables,
    isRatcheted: boolean,
  ): void {
    const { source, field } = compiled;
    const fieldPath = [path, field].filter(Boolean).join(".") || "<nil>";
    const add = (error: FieldError): void => {
      if (isRatcheted) this.warnings.push(`${error.field}: ${error.message}`);
      else this.errors.push(error);
    };
    const message = this.evaluateMessage(compiled, variables);
    if (typeof message === "object") {
      add(invalid(fieldPath, node.props.type ?? "", message.error));
      this.stop();
    }
    add(ruleError(fieldPath, node, value, message ?? defaultMessage(source), source.reason));
  }

  /**
   * Evaluates a rule's messageExpression. Returns undefined if it is absent or gives no usable message. Returns an
   * `error` if it exceeds a cost limit, in which case the caller must stop validating.
   */
  private evaluateMessage(
    { message, source }: CompiledRule,
    variables: RuleVariables,
  ): string | undefined | { readonly error: string } {
    if (!message || "error" in message) return undefined;
    const result = message.program.run(variables);
    if (!this.charge(result))
      return {
        error:
          "messageExpression evaluation failed due to running out of cost budget, no further validation rules will be run",
      };
    if ("error" in result) {
      if (!result.isOverCostLimit) return undefined;
      const expression = quote(source.messageExpression ?? "");
      return {
        error: `no further validation rules will be run due to call cost exceeds limit for messageExpression: ${expression}`,
      };
    }
    const text = typeof result.value === "string" ? trimSpace(result.value) : "";
    return text === "" || text.includes("\n") || byteLength(text) > MAX_MESSAGE_BYTES ? undefined : text;
  }
}

function evaluate(
  schema: Structural,
  object: unknown,
  old: unknown,
  history: ValueHistory,
  budget: number,
): RuleValidationResult {
  const checks = getRuleChecks(schema);
  const evaluation = new Evaluation(budget);
  if (checks) {
    try {
      evaluation.walk(checks, "", object, old, history);
    } catch (e) {
      if (e !== STOP_VALIDATION) throw e;
    }
  }
  return evaluation;
}

/**
 * Validates an object with the rules of its schema. With `old`, transition rules apply, and errors in unchanged values
 * are tolerated.
 */
export const validateRules = (
  schema: Structural,
  object: unknown,
  old?: unknown,
  budget = OBJECT_BUDGET,
): RuleValidationResult =>
  evaluate(
    schema,
    object,
    old,
    old === undefined ? NO_HISTORY : { own: new CorrelatedValue(old, schema.props) },
    budget,
  );

/**
 * Validates a default value against the rules twice: as an update that leaves it unchanged, and as a newly created
 * value. Source: apiextensions-apiserver pkg/apiserver/schema/defaulting.
 */
export function validateDefault(schema: Structural, value: unknown): readonly FieldError[] {
  const { errors } = evaluate(schema, value, value, NO_HISTORY, OBJECT_BUDGET);
  return errors.length > 0 ? errors : evaluate(schema, value, undefined, NO_HISTORY, OBJECT_BUDGET).errors;
}
