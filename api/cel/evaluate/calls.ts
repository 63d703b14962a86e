/**
 * Calls of functions and operators. Source: cel-go interpreter/interpretable.go evalUnary, evalBinary, evalVarArgs,
 * evalEq.
 */
import type { Callee } from "../checker.js";
import { type Cost, callCost, surcharge } from "../cost/runtime.js";
import { LIBRARY } from "../library/index.js";
import { sumOf } from "../library/lists.js";
import type { CelType } from "../types.js";
import { comparisonCounter, equals } from "./equality.js";
import { LANGUAGE, UNGUARDED } from "./functions.js";
import { checkOverload, isConcreteType } from "./guards.js";
import { BINARY, FAST_OPERATORS, UNARY } from "./operators.js";
import {
  type CelResult,
  type CelStep,
  charge,
  type EvaluationFrame,
  invoke,
  isFailed,
  NO_SUCH_OVERLOAD,
} from "./step.js";
import { CelError, type CelValue, isLibraryValue, type LibraryFunction, typeName } from "./values.js";

/** Charges a call's cost to the evaluation, and passes its result through. */
function spend(frame: EvaluationFrame, cost: Cost, a: CelResult, b: CelResult, result: CelResult): CelResult {
  charge(frame, typeof cost === "number" ? cost : cost(a, b, result));
  return result;
}

/** Compiles a binary operator. Both operands are always evaluated and the call is charged, even if an operand fails. */
function binaryStep(name: string, a: CelStep, b: CelStep, cost: Cost): CelStep {
  const general = BINARY[name];
  const slow = (frame: EvaluationFrame, x: CelResult, y: CelResult): CelResult =>
    spend(frame, cost, x, y, isFailed(x) ? x : isFailed(y) ? y : invoke(general, x, y));
  const fast = FAST_OPERATORS[name];
  if (!fast) return (frame) => slow(frame, a(frame), b(frame));
  return (frame) => {
    const x = a(frame);
    const y = b(frame);
    const result = typeof x === "number" && typeof y === "number" ? fast(x, y) : undefined;
    if (result === undefined) return slow(frame, x, y);
    frame.cost++;
    return result;
  };
}

function equalityStep(expectEqual: boolean, a: CelStep, b: CelStep, cost: Cost): CelStep {
  return (frame) => {
    const x = a(frame);
    const y = b(frame);
    if (isFailed(x) || isFailed(y)) return spend(frame, cost, x, y, isFailed(x) ? x : y);
    // Comparing a library value with another type fails for `==`, and is true for `!=`.
    if (typeof x === "object" && isLibraryValue(x) && y !== null && typeName(y) !== x.type)
      return spend(frame, cost, x, y, expectEqual ? NO_SUCH_OVERLOAD : true);
    comparisonCounter.parts = 0;
    const result = equals(x, y) === expectEqual;
    if (typeof x === "object" || typeof x === "string") {
      frame.cost += surcharge(comparisonCounter.parts);
      return spend(frame, cost, x, y, result);
    }
    frame.cost++;
    return result;
  };
}

/** Compiles `or` and `orValue`, which evaluate their argument only if the optional is empty. The call is free. */
export function alternativeStep(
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

const find = (table: Readonly<Record<string, LibraryFunction>>, name: string): LibraryFunction | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined;

/** Compiles a call to a closure. `isPattern` is true if upstream precompiles the call's regular expression. */
export function callStep(
  callee: Callee,
  args: readonly CelStep[],
  types: readonly CelType[],
  isPattern: boolean,
): CelStep {
  const { name } = callee;
  const cost = callCost(callee);
  const [a, b] = args as [CelStep, CelStep];
  if (name === "_==_" || name === "_!=_") return equalityStep(name === "_==_", a, b, cost);
  if (Object.hasOwn(BINARY, name)) return binaryStep(name, a, b, cost);
  // A value that is not a bool counts as true: another operator may still absorb an error.
  if (name === "@not_strictly_false")
    return (frame) => {
      const value = a(frame);
      frame.cost++;
      return typeof value === "boolean" ? value : true;
    };
  const unguarded = find(UNARY, name) ?? find(UNGUARDED, name);
  const fn = unguarded ?? find(LANGUAGE, name) ?? (name === "sum" ? sumOf(types[0]) : find(LIBRARY, name));
  if (!fn) return () => new CelError(`no such overload: ${name}`);
  // `flatten` also accepts a list that is already flat, although its signature wants a list of lists.
  const isChecked = unguarded !== undefined || name === "flatten" || types.every(isConcreteType);
  const overloadError = (values: readonly CelValue[]): CelError | undefined => {
    const error = checkOverload(callee, values);
    return error && isPattern ? NO_SUCH_OVERLOAD : error;
  };
  const call = (...values: CelValue[]): CelResult =>
    (isChecked ? undefined : overloadError(values)) ?? invoke(fn, ...values);
  if (args.length === 0) return (frame) => spend(frame, cost, null, null, call());
  if (args.length === 1)
    return (frame) => {
      const x = a(frame);
      return spend(frame, cost, x, null, isFailed(x) ? x : call(x));
    };
  if (args.length === 2 && !isPattern && callee.overloads.length === 1)
    return (frame) => {
      const x = a(frame);
      const y = b(frame);
      return spend(frame, cost, x, y, isFailed(x) ? x : isFailed(y) ? y : call(x, y));
    };
  return (frame) => {
    const values: CelValue[] = [];
    for (const arg of args) {
      const value = arg(frame);
      // Calls with more than two arguments or several candidates stop at the first failed argument. The call is charged
      // only if that argument was the last.
      if (isFailed(value))
        return values.length === args.length - 1 ? spend(frame, cost, values[0], values[1], value) : value;
      values.push(value);
    }
    return spend(frame, cost, values[0], values[1], call(...values));
  };
}
