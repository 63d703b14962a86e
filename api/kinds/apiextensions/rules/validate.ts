/**
 * Evaluates a CRD's CEL rules on an object, walking it together with its old version. A value is "correlated" if its
 * counterpart in the old object can be found. "Ratcheting" turns a failure on an unchanged value into a warning.
 * Source: apiextensions-apiserver pkg/apiserver/schema/cel/validation.go.
 */

import { Optional } from "../../../cel/evaluate/optional.js";
import type { CelProgram, EvaluationResult } from "../../../cel/evaluate/program.js";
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
import { withWorkLimit } from "../../../machinery/work.js";
import type { ValidationRule } from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../../schema/schema.js";
import { isPresent } from "../../validation/each.js";
import { printValue } from "../objects/go-text.js";
import { CorrelatedValue } from "../objects/openapi/correlation.js";
import { rulePlanOf, type SchemaRules } from "./checks.js";
import type { CompiledRule } from "./compile.js";
import { isUnchanged, joinPath, pathOf, type RuleTarget, visitTargets } from "./targets.js";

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

type RuleBindings = Readonly<Record<string, CelValue>>;

/** Why a rule did not pass. */
interface RuleFailure {
  readonly text: string;
  /** The rule, if it ran and rejected the value. Absent if it could not be evaluated. */
  readonly rejectedBy?: CompiledRule;
  /** Whether a cost limit was exceeded, which ends the validation. */
  readonly isFatal?: boolean;
}

const STOPPED = "no further validation rules will be run";
const EXHAUSTED: RuleFailure = { text: OUT_OF_BUDGET, isFatal: true };

const nameOf = ({ message, rule }: ValidationRule): string => trimSpace(message || rule);

function describeRuntimeError(
  { error, isOverCostLimit }: Extract<EvaluationResult, { error: string }>,
  name: string,
): RuleFailure {
  if (error.startsWith("no such overload"))
    return {
      text: `'${error}': call arguments did not match a supported operator, function or macro signature for rule: ${name}`,
    };
  if (!isOverCostLimit) return { text: `${error} evaluating rule: ${name}` };
  return { text: `'${error}': ${STOPPED} due to call cost exceeds limit for rule: ${name}`, isFatal: true };
}

/** Chooses the text of a rejection. `computed` is the result of the rule's messageExpression. */
function describeRejection(source: ValidationRule, computed: EvaluationResult | undefined): RuleFailure {
  if (computed && "error" in computed && computed.isOverCostLimit) {
    const expression = quote(source.messageExpression ?? "");
    return { text: `${STOPPED} due to call cost exceeds limit for messageExpression: ${expression}`, isFatal: true };
  }
  const text = computed && "value" in computed && typeof computed.value === "string" ? trimSpace(computed.value) : "";
  if (text && !text.includes("\n") && byteLength(text) <= MAX_MESSAGE_BYTES) return { text };
  return { text: source.message ? nameOf(source) : `failed rule: ${nameOf(source)}` };
}

function toFieldError({ text, rejectedBy, isFatal }: RuleFailure, target: RuleTarget, type: string): FieldError {
  const field = joinPath(pathOf(target), rejectedBy?.field ?? "") || "<nil>";
  if (!rejectedBy || isFatal) return invalid(field, type, text);
  const showsValue = type !== "object" && type !== "array";
  switch (rejectedBy.source.reason) {
    case "FieldValueForbidden":
      return forbidden(field, text);
    case "FieldValueRequired":
      return required(field, text);
    case "FieldValueDuplicate":
      return showsValue
        ? duplicate(field, printValue(target.value))
        : { type: "FieldValueDuplicate", field, message: "Duplicate value" };
    default:
      return showsValue ? invalid(field, printValue(target.value), text) : invalidWithoutValue(field, text);
  }
}

/** Returns a rule's variables, or undefined if it needs an old value and there is none. */
function bindingsFor({ source, usesOldSelf }: CompiledRule, plain: RuleBindings): RuleBindings | undefined {
  const hasOld = "oldSelf" in plain;
  if (source.optionalOldSelf) return { self: plain.self, oldSelf: hasOld ? Optional.of(plain.oldSelf) : Optional.none };
  return hasOld || !usesOldSelf ? plain : undefined;
}

/** The validation of one object. */
class RuleRun {
  private readonly errors: FieldError[] = [];
  private readonly warnings: string[] = [];

  /** Without `ratchetBase`, the old object, no failure is forgiven. */
  constructor(
    private budget: number,
    private readonly ratchetBase?: CorrelatedValue,
  ) {}

  validate(schema: Structural, value: unknown, old: unknown): RuleValidationResult {
    const root: RuleTarget = { value, old, parent: undefined, via: "self", key: "" };
    const isComplete = withWorkLimit("expression", () =>
      visitTargets(rulePlanOf(schema), root, (target, { node, rules }) => this.checkValue(target, node, rules())),
    );
    return { errors: this.errors, warnings: this.warnings, budget: isComplete ? this.budget : -1 };
  }

  /** Returns false after a fatal failure. */
  private checkValue(target: RuleTarget, node: Structural, { list, usesOldSelf, toCelValue }: SchemaRules): boolean {
    if (this.budget <= 0) {
      this.record(EXHAUSTED, target, node);
      return false;
    }
    const self = toCelValue(target.value);
    const bindings: RuleBindings =
      usesOldSelf && isPresent(target.old) ? { self, oldSelf: toCelValue(target.old) } : { self };
    for (const rule of list) {
      const failure = this.judge(rule, bindings);
      if (failure) this.record(failure, target, node);
      if (failure?.isFatal) return false;
    }
    return true;
  }

  private judge(compiled: CompiledRule, plain: RuleBindings): RuleFailure | undefined {
    const { rule, source } = compiled;
    const bindings = bindingsFor(compiled, plain);
    if (!rule || !bindings) return undefined;
    if ("error" in rule) return { text: `rule compile error: ${rule.error}` };
    const result = this.runAndCharge(rule.program, bindings);
    if (this.budget < 0) return EXHAUSTED;
    if ("error" in result) return describeRuntimeError(result, nameOf(source));
    return result.value === true ? undefined : { ...this.explain(compiled, plain), rejectedBy: compiled };
  }

  private explain({ source, message }: CompiledRule, bindings: RuleBindings): RuleFailure {
    const computed = message && "program" in message ? this.runAndCharge(message.program, bindings) : undefined;
    if (this.budget >= 0) return describeRejection(source, computed);
    return { text: `messageExpression evaluation failed due to running out of cost budget, ${STOPPED}`, isFatal: true };
  }

  private runAndCharge(program: CelProgram, bindings: RuleBindings): EvaluationResult {
    const result = program.run(bindings);
    this.budget -= result.cost;
    return result;
  }

  private record(failure: RuleFailure, target: RuleTarget, node: Structural): void {
    const error = toFieldError(failure, target, node.props.type ?? "");
    const isForgivable = failure.rejectedBy && !failure.rejectedBy.usesOldSelf;
    if (isForgivable && this.ratchetBase && isUnchanged(target, this.ratchetBase))
      this.warnings.push(`${error.field}: ${error.message}`);
    else this.errors.push(error);
  }
}

export function validateRules(
  schema: Structural,
  object: unknown,
  old?: unknown,
  budget = OBJECT_BUDGET,
): RuleValidationResult {
  const ratchetBase = isPresent(old) ? new CorrelatedValue(old, schema.props) : undefined;
  return new RuleRun(budget, ratchetBase).validate(schema, object, old);
}

/** A default must pass the rules both when an update keeps it and when it is first set. */
export function validateDefault(schema: Structural, value: unknown): readonly FieldError[] {
  const { errors } = new RuleRun(OBJECT_BUDGET).validate(schema, value, value);
  return errors.length > 0 ? errors : validateRules(schema, value).errors;
}
