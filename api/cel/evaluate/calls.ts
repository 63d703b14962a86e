/**
 * Compiles calls of functions and operators to steps. A step is a closure that evaluates one node and adds its cost to
 * the frame. Source: cel-go interpreter/interpretable.go.
 */
import type { Callee } from "../checker.js";
import { type Cost, callCost, sizeSurcharge } from "../cost/runtime.js";
import { LIBRARY } from "../library/index.js";
import { createSumFunction } from "../library/lists.js";
import type { CelType } from "../types.js";
import { comparisonCounter, equals } from "./equality.js";
import { STANDARD_FUNCTIONS, UNGUARDED_FUNCTIONS } from "./functions.js";
import { checkOverload, isConcreteType } from "./guards.js";
import { BINARY_OPERATORS, FAST_OPERATORS, UNARY_OPERATORS } from "./operators.js";
import {
  type CelResult,
  type CelStep,
  chargeCost,
  type EvaluationFrame,
  invoke,
  isCelError,
  NO_SUCH_OVERLOAD,
} from "./step.js";
import { CelError, type CelValue, isLibraryValue, type LibraryFunction, typeName } from "./values.js";

/** Charges a call's cost to the evaluation, and passes its result through. */
function chargeCall(frame: EvaluationFrame, cost: Cost, a: CelResult, b: CelResult, result: CelResult): CelResult {
  chargeCost(frame, typeof cost === "number" ? cost : cost(a, b, result));
  return result;
}

/** Compiles a binary operator. Both operands are always evaluated and the call is charged, even if an operand fails. */
function binaryStep(name: string, a: CelStep, b: CelStep, cost: Cost): CelStep {
  const operator = BINARY_OPERATORS[name];
  const apply = (left: CelResult, right: CelResult): CelResult => {
    if (isCelError(left)) return left;
    return isCelError(right) ? right : invoke(operator, left, right);
  };
  const slowPath = (frame: EvaluationFrame, left: CelResult, right: CelResult): CelResult =>
    chargeCall(frame, cost, left, right, apply(left, right));

  // The fast path handles two JavaScript numbers. It returns undefined to fall back to the slow path.
  const fastPath = FAST_OPERATORS[name];
  if (!fastPath) return (frame) => slowPath(frame, a(frame), b(frame));
  return (frame) => {
    const left = a(frame);
    const right = b(frame);
    const result = typeof left === "number" && typeof right === "number" ? fastPath(left, right) : undefined;
    if (result === undefined) return slowPath(frame, left, right);
    frame.cost++;
    return result;
  };
}

function equalityStep(expectEqual: boolean, a: CelStep, b: CelStep, cost: Cost): CelStep {
  return (frame) => {
    const left = a(frame);
    const right = b(frame);
    if (isCelError(left) || isCelError(right))
      return chargeCall(frame, cost, left, right, isCelError(left) ? left : right);
    // If a value of a Kubernetes library type is compared with a value of another type, `==` fails and `!=` returns
    // true.
    if (typeof left === "object" && isLibraryValue(left) && right !== null && typeName(right) !== left.type)
      return chargeCall(frame, cost, left, right, expectEqual ? NO_SUCH_OVERLOAD : true);
    // `equals` counts the nested values that it compares in this shared counter.
    comparisonCounter.parts = 0;
    const result = equals(left, right) === expectEqual;
    if (typeof left === "object" || typeof left === "string") {
      frame.cost += sizeSurcharge(comparisonCounter.parts);
      return chargeCall(frame, cost, left, right, result);
    }
    frame.cost++;
    return result;
  };
}

/**
 * Compiles `or` and `orValue`, which evaluate their argument only if the optional is empty. `unwrap` is true for
 * `orValue`. The call is free.
 */
export function optionalOrStep(
  unwrap: boolean,
  a: CelStep,
  b: CelStep,
  isOptional: (value: CelResult) => value is { content: CelValue | undefined } & CelValue,
): CelStep {
  return (frame) => {
    const first = a(frame);
    if (!isOptional(first)) return first;
    if (first.content === undefined) return b(frame);
    return unwrap ? first.content : first;
  };
}

const lookUpFunction = (table: Readonly<Record<string, LibraryFunction>>, name: string): LibraryFunction | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined;

/** Calls a function with evaluated arguments. A failure is returned instead of thrown. */
type BoundCelFunction = (...values: CelValue[]) => CelResult;

/** Finds a function's implementation, and adds the check of its arguments where needed. */
function bindFunction(
  callee: Callee,
  types: readonly CelType[],
  hasConstantRegex: boolean,
): BoundCelFunction | undefined {
  const { name } = callee;
  // An unguarded function is called without first checking its arguments against its overloads.
  const unguarded = lookUpFunction(UNARY_OPERATORS, name) ?? lookUpFunction(UNGUARDED_FUNCTIONS, name);
  const fn =
    unguarded ??
    lookUpFunction(STANDARD_FUNCTIONS, name) ??
    (name === "sum" ? createSumFunction(types[0]) : lookUpFunction(LIBRARY, name));
  if (!fn) return undefined;

  // `flatten` also accepts a list that is already flat, although its signature wants a list of lists.
  const skipsOverloadCheck = unguarded !== undefined || name === "flatten" || types.every(isConcreteType);
  if (skipsOverloadCheck) return (...values) => invoke(fn, ...values);
  return (...values) => {
    const error = checkOverload(callee, values);
    if (!error) return invoke(fn, ...values);
    return hasConstantRegex ? NO_SUCH_OVERLOAD : error;
  };
}

/**
 * Treats errors and other non-boolean values as true, so that a comprehension continues and a later element can decide
 * the result.
 */
function notStrictlyFalseStep(a: CelStep): CelStep {
  return (frame) => {
    const value = a(frame);
    frame.cost++;
    return typeof value === "boolean" ? value : true;
  };
}

/** Compiles a call of one or two operands, which all run and are charged for, even if one fails. */
function alwaysChargedStep(fn: BoundCelFunction, a: CelStep, b: CelStep | undefined, cost: Cost): CelStep {
  return (frame) => {
    const first = a(frame);
    const second = b ? b(frame) : null;
    if (isCelError(first)) return chargeCall(frame, cost, first, second, first);
    if (isCelError(second)) return chargeCall(frame, cost, first, second, second);
    return chargeCall(frame, cost, first, second, b ? fn(first, second) : fn(first));
  };
}

/** Compiles a call that ends at the first failed operand. It is charged only if every operand has run. */
function untilErrorStep(fn: BoundCelFunction, args: readonly CelStep[], cost: Cost): CelStep {
  return (frame) => {
    const values: CelValue[] = [];
    for (const arg of args) {
      const value = arg(frame);
      if (isCelError(value))
        return values.length === args.length - 1 ? chargeCall(frame, cost, values[0], values[1], value) : value;
      values.push(value);
    }
    return chargeCall(frame, cost, values[0], values[1], fn(...values));
  };
}

/** Compiles a call to a closure. `hasConstantRegex` is true if upstream precompiles the call's regular expression. */
export function callStep(
  callee: Callee,
  args: readonly CelStep[],
  types: readonly CelType[],
  hasConstantRegex: boolean,
): CelStep {
  const { name, overloads } = callee;
  const [a, b] = args;
  const cost = callCost(callee);
  if (name === "@not_strictly_false") return notStrictlyFalseStep(a);
  if (name === "_==_" || name === "_!=_") return equalityStep(name === "_==_", a, b, cost);
  if (Object.hasOwn(BINARY_OPERATORS, name)) return binaryStep(name, a, b, cost);

  const fn = bindFunction(callee, types, hasConstantRegex);
  if (!fn) return () => new CelError(`no such overload: ${name}`);
  const runsAllOperands = args.length === 1 || (args.length === 2 && overloads.length === 1 && !hasConstantRegex);
  return runsAllOperands ? alwaysChargedStep(fn, a, b, cost) : untilErrorStep(fn, args, cost);
}
