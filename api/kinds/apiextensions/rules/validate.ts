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
import { has, isMap } from "../objects/values.js";
import type { Structural } from "../structural.js";
import { getRuleChecks, type RuleChecks } from "./checks.js";
import type { CompiledRule } from "./compile.js";

/** The cost budget of all rules for one object. Source: apiserver pkg/apis/cel/config.go RuntimeCELCostBudget. */
const OBJECT_BUDGET = 10_000_000;
const MAX_MESSAGE_BYTES = 5 * 1024;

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

class Evaluation {
  readonly errors: FieldError[] = [];
  readonly warnings: string[] = [];

  constructor(public budget: number) {}

  private stop(): never {
    this.budget = -1;
    throw STOP_VALIDATION;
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
    { additional, properties }: RuleChecks,
    path: string,
    value: Readonly<Record<string, unknown>>,
    old: unknown,
    history: ValueHistory,
  ): void {
    const oldField = (key: string): unknown => (isMap(old) && has(old, key) ? old[key] : undefined);
    const fieldHistory = (key: string): ValueHistory => {
      // The root's apiVersion and kind never count as unchanged. Both objects have been converted to the same version,
      // so comparing them would prove nothing.
      if (history.own && !history.around && (key === "apiVersion" || key === "kind")) return NO_HISTORY;
      return childHistory(history, value, (own) => own.field(value, key));
    };
    if (additional)
      for (const key in value) this.walk(additional, `${path}[${key}]`, value[key], oldField(key), fieldHistory(key));
    for (const [key, checks] of properties)
      if (has(value, key))
        this.walk(checks, path ? `${path}.${key}` : key, value[key], oldField(key), fieldHistory(key));
  }

  private evaluateRules(
    { node, rules }: RuleChecks,
    path: string,
    value: unknown,
    old: unknown,
    history: ValueHistory,
  ): void {
    if (!rules) return;
    const { list, usesOld, read } = rules;
    const field = path || "<nil>";
    const fail = (detail: string): number => this.errors.push(invalid(field, node.props.type ?? "", detail));
    if (this.budget <= 0) {
      fail("validation failed due to running out of cost budget, no further validation rules will be run");
      this.stop();
    }
    const self = read(value);
    const oldSelf = usesOld && old !== undefined ? read(old) : undefined;
    const variables: Readonly<Record<string, CelValue>> = oldSelf === undefined ? { self } : { self, oldSelf };
    for (const compiled of list) {
      const { rule, source } = compiled;
      if (!rule) continue;
      if ("error" in rule) {
        fail(`rule compile error: ${rule.error}`);
        continue;
      }
      const { optionalOldSelf = false } = source;
      if (compiled.usesOld && old === undefined && !optionalOldSelf) continue;
      const result = rule.program.run(
        optionalOldSelf ? { self, oldSelf: oldSelf === undefined ? Optional.none : Optional.of(oldSelf) } : variables,
      );
      if (!this.charge(result)) {
        fail("validation failed due to running out of cost budget, no further validation rules will be run");
        this.stop();
      }
      if ("error" in result) {
        const { error, exceeded } = result;
        if (error.startsWith("no such overload"))
          fail(
            `'${error}': call arguments did not match a supported operator, function or macro signature for rule: ${ruleErrorText(source)}`,
          );
        else if (exceeded) {
          fail(
            `'${error}': no further validation rules will be run due to call cost exceeds limit for rule: ${ruleErrorText(source)}`,
          );
          this.stop();
        } else fail(`${error} evaluating rule: ${ruleErrorText(source)}`);
      } else if (result.value !== true)
        this.reportFailedRule(
          compiled,
          { node, path, value },
          variables,
          !compiled.usesOld && isUnchanged(history, value),
        );
    }
  }

  /** Reports a failed rule: as a warning if `isRatcheted` (the value is unchanged), otherwise as an error. */
  private reportFailedRule(
    compiled: CompiledRule,
    { node, path, value }: ValidatedValue,
    variables: Readonly<Record<string, CelValue>>,
    isRatcheted: boolean,
  ): void {
    const { source, field } = compiled;
    const fieldPath = [path, field].filter(Boolean).join(".") || "<nil>";
    const add = (error: FieldError): void => {
      if (isRatcheted) this.warnings.push(`${error.field}: ${error.message}`);
      else this.errors.push(error);
    };
    const message = this.message(compiled, variables);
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
  private message(
    { message, source }: CompiledRule,
    variables: Readonly<Record<string, CelValue>>,
  ): string | undefined | { readonly error: string } {
    if (!message || "error" in message) return undefined;
    const result = message.program.run(variables);
    if (!this.charge(result))
      return {
        error:
          "messageExpression evaluation failed due to running out of cost budget, no further validation rules will be run",
      };
    if ("error" in result) {
      const expression = quote(source.messageExpression ?? "");
      return result.exceeded
        ? {
            error: `no further validation rules will be run due to call cost exceeds limit for messageExpression: ${expression}`,
          }
        : undefined;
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
