/**
 * Compiles a checked syntax tree to closures, called steps. A step takes a frame, which holds the variables in numbered
 * slots and the cost so far, and returns a value or an error. Operators have cel-go's names, such as `_?_:_`. node.ts
 * explains "attribute" and `baseCost`. Source: cel-go interpreter/planner.go, decorators.go.
 */

import { regExpError } from "../../regexp/index.js";
import type { Comprehension, Expr } from "../ast.js";
import { LIST_COST, MAP_COST, STRUCT_COST } from "../cost/runtime.js";
import { TYPE_NAMES } from "../declarations.js";
import type { CheckedExpression } from "../index.js";
import type { CelType } from "../types.js";
import { fieldStep, indexStep, keyTypeError, presenceTestStep } from "./attributes.js";
import { callStep, optionalOrStep } from "./calls.js";
import { literalValue } from "./literal.js";
import { appendStep, type CelQuantifier, loopStep } from "./loops.js";
import { CelMap, normalizeMapKey } from "./maps.js";
import { setMessageType } from "./messages.js";
import { PlanNode } from "./node.js";
import { Optional } from "./optional.js";
import { type CelResult, type CelStep, EvaluationFrame, isCelError, NO_SUCH_OVERLOAD } from "./step.js";
import { goText } from "./text.js";
import { CelError, type CelValue, Double, TypeValue, Uint } from "./values.js";

/** Thrown when a checked expression cannot be compiled to a program. */
export class ProgramError {
  constructor(readonly message: string) {}
}

const CONVERSIONS = new Set([
  "bool",
  "bytes",
  "double",
  "duration",
  "dyn",
  "int",
  "string",
  "timestamp",
  "type",
  "uint",
]);

/**
 * Whether a type name resolves at run time. Types that an environment declares, and the names `duration` and
 * `timestamp`, exist only during type checking.
 */
const isRuntimeTypeName = (type: string): boolean =>
  Object.hasOwn(TYPE_NAMES, type) && type !== "duration" && type !== "timestamp";

/** Operators that are not compiled as functions. */
const OPERATORS = new Set(["_&&_", "_||_", "_?_:_", "_?._", "_[_]", "_[?_]"]);

/**
 * Functions whose second argument is a regular expression. Upstream compiles a constant pattern in advance, so an
 * invalid one is an error before evaluation. Source: regex.go FindRegexOptimization.
 */
const REGEX_FUNCTIONS = new Set(["matches", "find", "findAll"]);

/** A variable in scope, and the index of its slot in the frame. */
interface CelVariable {
  readonly slot: number;
  /** Computes the value when it is first used. */
  readonly init?: CelStep;
}
type CelScope = ReadonlyMap<string, CelVariable>;

type CallExpr = Expr & { kind: "call" };

const isOptional = (value: CelResult): value is Optional => value instanceof Optional;

export class Planner {
  /** The variables that the expression reads, with their slots in the frame. */
  readonly variableSlots = new Map<string, number>();
  private slotCount = 0;
  private readonly cache = new Map<Expr, PlanNode>();

  constructor(private readonly facts: CheckedExpression["typeInfo"]) {}

  /** The number of slots that a frame needs. */
  get frameSize(): number {
    return this.slotCount;
  }

  /** Compiles a node. The result is cached, because a macro can use the same node twice. */
  plan(expr: Expr, scope: CelScope): PlanNode {
    let planned = this.cache.get(expr);
    if (!planned) {
      planned = this.planNode(expr, scope);
      this.cache.set(expr, planned);
    }
    return planned;
  }

  private planNode(expr: Expr, scope: CelScope): PlanNode {
    const name = this.facts.resolvedNames.get(expr);
    if (name !== undefined) return this.planIdentifier(expr, name, scope);
    switch (expr.kind) {
      case "literal":
        return PlanNode.constant(literalValue(expr));
      case "select": {
        const operand = this.plan(expr.operand, scope);
        return PlanNode.attribute((baseCost) =>
          expr.testOnly
            ? presenceTestStep(operand.asSelectionTarget(0), expr.field)
            : fieldStep(operand.asSelectionTarget(baseCost), expr.field, false, expr.sourceName),
        );
      }
      case "call":
        return this.planCall(expr, scope);
      case "list":
        return this.planList(expr, scope);
      case "map":
        return this.planMap(expr, scope);
      case "struct":
        return this.planStruct(expr, scope);
      case "comprehension":
        return this.planLoop(expr, scope);
      default:
        throw new ProgramError("unsupported expression");
    }
  }

  /** Compiles an identifier: a type name, a loop variable, or an input variable, which gets a slot on first use. */
  private planIdentifier(expr: Expr, name: string, scope: CelScope): PlanNode {
    const local = scope.get(name);
    const type = this.facts.typeOf(expr);
    if (!local && type.kind === "type") {
      if (!isRuntimeTypeName(name)) throw new ProgramError(`reference to undefined type: ${name}`);
      return PlanNode.constant(new TypeValue((type.params[0] as CelType | undefined)?.name ?? "type"));
    }

    const slot = local?.slot ?? this.variableSlots.get(name) ?? this.slotCount++;
    if (!local) this.variableSlots.set(name, slot);
    const unboundError = new CelError(`no such attribute(s): ${name}`);
    const init = local?.init ?? ((): CelResult => unboundError);
    return PlanNode.attribute((baseCost) => (frame) => {
      frame.cost += baseCost;
      const value = frame.slots[slot];
      if (value !== undefined) return value;
      const initialValue = init(frame);
      frame.slots[slot] = initialValue;
      return initialValue;
    });
  }

  private planCall(expr: CallExpr, scope: CelScope): PlanNode {
    if (!OPERATORS.has(expr.name)) return this.planFunctionCall(expr, scope);
    const [first, second, third] = expr.args.map((arg) => this.plan(arg, scope)) as [PlanNode, PlanNode, PlanNode];
    switch (expr.name) {
      case "_&&_":
        return PlanNode.step(logicStep(first.run, second.run, { shortCircuitOn: false }));
      case "_||_":
        return PlanNode.step(logicStep(first.run, second.run, { shortCircuitOn: true }));
      case "_?_:_":
        return planConditional(first.run, second, third);
      default:
        return planAccess(first, second, { optional: expr.name !== "_[_]" });
    }
  }

  private planFunctionCall(expr: CallExpr, scope: CelScope): PlanNode {
    const callee = this.facts.calls.get(expr);
    if (!callee) throw new ProgramError(`no such overload: ${expr.name}`);
    const nodes = expr.target && callee.isMethod ? [expr.target, ...expr.args] : expr.args;
    const args = nodes.map((node) => this.plan(node, scope));
    const [first, second] = args as [PlanNode, PlanNode];
    const { name } = callee;

    if (callee.isMethod && (name === "or" || name === "orValue"))
      return PlanNode.step(optionalOrStep(name === "orValue", first.run, second.run, isOptional));
    if (name === "@in" && callee.overloads.length === 1) {
      const membershipTest = planMembership(first.run, second.constant);
      if (membershipTest) return membershipTest;
    }

    const constantPattern = REGEX_FUNCTIONS.has(name) ? second?.constant : undefined;
    if (typeof constantPattern === "string") checkPattern(constantPattern);
    const step = callStep(
      callee,
      args.map((arg) => arg.run),
      nodes.map((node) => this.facts.typeOf(node)),
      constantPattern !== undefined,
    );

    // Constant folding: a type conversion of a constant is evaluated now. Every other call is left for run time.
    const isConstantConversion = CONVERSIONS.has(name) && args.length === 1 && first.constant !== undefined;
    return isConstantConversion ? foldToConstant(step) : PlanNode.step(step);
  }

  private planList(expr: Expr & { kind: "list" }, scope: CelScope): PlanNode {
    const elements = expr.elements.map((element) => this.plan(element, scope));
    const steps = elements.map((element) => element.run);
    const build = (frame: EvaluationFrame): CelResult => {
      const list: CelValue[] = [];
      for (let i = 0; i < steps.length; i++) {
        const value = steps[i](frame);
        if (isCelError(value)) return value;
        if (!expr.optionalIndices.has(i)) list.push(value);
        else if (!isOptional(value))
          return new CelError(`cannot initialize optional list element from non-optional value ${goText(value)}`);
        else if (value.content !== undefined) list.push(value.content);
      }
      return list;
    };
    return planCollection(elements, build, LIST_COST);
  }

  private planMap(expr: Expr & { kind: "map" }, scope: CelScope): PlanNode {
    const entries = expr.entries.map(({ key, value, optional }) => ({
      key: this.plan(key, scope),
      value: this.plan(value, scope),
      optional,
    }));
    const steps = entries.map(({ key, value, optional }) => ({ keyStep: key.run, valueStep: value.run, optional }));
    const parts = entries.flatMap(({ key, value }) => [key, value]);
    return planCollection(parts, (frame) => buildMap(steps, frame), MAP_COST);
  }

  private planStruct(expr: Expr & { kind: "struct" }, scope: CelScope): PlanNode {
    const fields = expr.fields.map((field) => [field, this.plan(field.value, scope).run] as const);
    return PlanNode.step((frame) => {
      const message: [string, CelValue][] = [];
      frame.cost += STRUCT_COST;
      for (const [{ name, optional }, step] of fields) {
        const value = step(frame);
        if (isCelError(value)) return value;
        if (!optional) message.push([name, value]);
        else if (!isOptional(value))
          return new CelError(`cannot initialize optional entry '${name}' from non-optional value ${goText(value)}`);
        else if (value.content !== undefined) message.push([name, value.content]);
      }
      return setMessageType(Object.fromEntries(message), expr.name);
    });
  }

  private planLoop(comprehension: Comprehension, scope: CelScope): PlanNode {
    const range = this.plan(comprehension.range, scope).run;
    const init = this.plan(comprehension.init, scope);
    const accumulatorSlot = this.slotCount++;
    const variableSlot = this.slotCount++;
    const secondVariableSlot = comprehension.iterVar2 === undefined ? undefined : this.slotCount++;

    const resultScope = new Map([...scope, [comprehension.accumulator, { slot: accumulatorSlot, init: init.run }]]);
    const bodyScope = new Map([...resultScope, [comprehension.iterVar, { slot: variableSlot }]]);
    if (comprehension.iterVar2 !== undefined && secondVariableSlot !== undefined)
      bodyScope.set(comprehension.iterVar2, { slot: secondVariableSlot });

    const condition = this.plan(comprehension.condition, bodyScope).run;
    const step =
      this.planAppend(comprehension, accumulatorSlot, bodyScope) ?? this.plan(comprehension.step, bodyScope).run;
    const result = this.plan(comprehension.result, resultScope).run;
    return PlanNode.step(
      loopStep(
        {
          range,
          condition,
          step,
          result,
          accumulatorSlot,
          variableSlot,
          secondVariableSlot,
          initialValue: init.constant,
        },
        this.planQuantifier(comprehension, bodyScope),
      ),
    );
  }

  /**
   * If the loop is an `all` or `exists` with one variable, compiles its predicate for the fast path. Such loops are
   * recognized by their loop condition.
   */
  private planQuantifier(comprehension: Comprehension, scope: CelScope): CelQuantifier | undefined {
    if (
      comprehension.iterVar2 !== undefined ||
      comprehension.condition.kind !== "call" ||
      comprehension.condition.name !== "@not_strictly_false" ||
      comprehension.step.kind !== "call"
    )
      return undefined;
    return {
      predicate: this.plan(comprehension.step.args[1], scope).run,
      shortCircuitOn: comprehension.step.name === "_||_",
    };
  }

  /**
   * If the loop's step only appends to a list, possibly behind a filter, compiles it to an in-place append. Otherwise
   * returns undefined. The accumulator must come from a macro, which gives it a name starting with `@`.
   */
  private planAppend(comprehension: Comprehension, accumulatorSlot: number, scope: CelScope): CelStep | undefined {
    if (!comprehension.accumulator.startsWith("@")) return undefined;
    // The step must have the form `accu + [element]`, or `filter ? accu + [element] : accu`.
    const { step } = comprehension;
    const hasFilter = step.kind === "call" && step.name === "_?_:_";
    const filter = hasFilter ? step.args[0] : undefined;
    const sum = hasFilter ? step.args[1] : step;
    if (sum?.kind !== "call" || sum.name !== "_+_") return undefined;
    const [accumulator, added] = sum.args;
    if (accumulator?.kind !== "ident" || accumulator.name !== comprehension.accumulator) return undefined;
    if (added?.kind !== "list" || added.elements.length !== 1) return undefined;

    const element = this.plan(added.elements[0], scope);
    const append = appendStep(accumulatorSlot, element.run, element.constant === undefined ? LIST_COST : 0);
    if (!filter) return append;
    return planConditional(this.plan(filter, scope).run, PlanNode.step(append), this.plan(accumulator, scope)).run;
  }
}

function checkPattern(pattern: string): void {
  const error = regExpError(pattern);
  if (error !== undefined) throw new ProgramError(error);
}

/** Runs a step that reads no variables, without a cost limit. */
const evaluateNow = (step: CelStep): CelResult => step(new EvaluationFrame([], Number.POSITIVE_INFINITY));

function foldToConstant(step: CelStep): PlanNode {
  const value = evaluateNow(step);
  if (isCelError(value)) throw new ProgramError(value.message);
  return PlanNode.constant(value);
}

interface CelMapEntrySteps {
  readonly keyStep: CelStep;
  readonly valueStep: CelStep;
  /** Whether the entry is written `?key: value`. */
  readonly optional: boolean;
}

/** Evaluates a map literal. An optional entry without a value removes its key. */
function buildMap(entries: readonly CelMapEntrySteps[], frame: EvaluationFrame): CelResult {
  const map = new CelMap();
  for (const { keyStep, valueStep, optional } of entries) {
    const key = keyStep(frame);
    if (isCelError(key)) return key;
    const value = valueStep(frame);
    if (isCelError(value)) return value;

    if (!optional) map.set(key, value);
    else if (!isOptional(value))
      return new CelError(`cannot initialize optional entry '${goText(key)}' from non-optional value ${goText(value)}`);
    else if (value.content === undefined) map.delete(key);
    else map.set(key, value.content);
  }
  return map;
}

/** Compiles `&&` or `||`. Either operand can decide the result, even if the other one fails. */
function logicStep(a: CelStep, b: CelStep, { shortCircuitOn }: { shortCircuitOn: boolean }): CelStep {
  const failure = (value: CelResult): CelResult => (isCelError(value) ? value : NO_SUCH_OVERLOAD);
  return (frame) => {
    const x = a(frame);
    if (x === shortCircuitOn) return shortCircuitOn;
    const y = b(frame);
    if (y === shortCircuitOn) return shortCircuitOn;
    if (typeof x !== "boolean") return failure(x);
    return typeof y === "boolean" ? !shortCircuitOn : failure(y);
  };
}

/** Compiles `a ? b : c`. The operator itself is free. */
function planConditional(test: CelStep, whenTrue: PlanNode, whenFalse: PlanNode): PlanNode {
  const then = whenTrue.asIndexOrBranch;
  const otherwise = whenFalse.asIndexOrBranch;
  return PlanNode.attribute(() => (frame) => {
    const value = test(frame);
    if (value === true) return then(frame);
    if (value === false) return otherwise(frame);
    return isCelError(value) ? value : NO_SUCH_OVERLOAD;
  });
}

/** Compiles `target[key]`, or the optional forms `target[?key]` and `target.?key`. */
function planAccess(target: PlanNode, key: PlanNode, { optional }: { optional: boolean }): PlanNode {
  const name = key.constant;
  if (typeof name === "string")
    return PlanNode.attribute((baseCost) => fieldStep(target.asSelectionTarget(baseCost), name, optional));
  const error = name === undefined ? undefined : keyTypeError(name);
  if (error) throw new ProgramError(error.message);
  return PlanNode.attribute((baseCost) =>
    indexStep(target.asSelectionTarget(baseCost), key.isAttribute ? key.asIndexOrBranch : key.run, optional),
  );
}

/** Compiles a list or map literal, and folds it to a constant if all its parts are constant. */
function planCollection(
  parts: readonly PlanNode[],
  build: (frame: EvaluationFrame) => CelResult,
  cost: number,
): PlanNode {
  if (parts.every((part) => part.constant !== undefined)) {
    const value = evaluateNow(build);
    if (!isCelError(value)) return PlanNode.constant(value);
  }
  return PlanNode.step((frame) => {
    const value = build(frame);
    frame.cost += cost;
    return value;
  });
}

/**
 * Compiles `in` over a constant list to a set lookup, which is free. Source: decorators.go maybeOptimizeSetMembership.
 */
function planMembership(value: CelStep, list: CelValue | undefined): PlanNode | undefined {
  if (!Array.isArray(list)) return undefined;
  if (list.length === 0) return PlanNode.constant(false);
  if (!list.every((item) => typeof item !== "object" || item instanceof Uint || item instanceof Double))
    return undefined;
  const keys = new Set(list.map(normalizeMapKey));
  return PlanNode.step((frame) => {
    const found = value(frame);
    if (isCelError(found)) return found;
    return keys.has(normalizeMapKey(found));
  });
}
