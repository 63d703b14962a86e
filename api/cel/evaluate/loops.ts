/**
 * Runs comprehensions, the loops that macros such as `all` and `map` expand to. For each element of `range`, while
 * `condition` is not false, `step` computes the next accumulator. Then `result` gives the loop's value. Source: cel-go
 * interpreter/interpretable.go evalFold, folder.
 */
import { KEYS_PER_COST_UNIT, sizeSurcharge } from "../cost/runtime.js";
import { type AnyMap, CelMap, isMap, mapEntries, mapKeys, mapSize } from "./maps.js";
import {
  type CelResult,
  type CelStep,
  chargeCost,
  type EvaluationFrame,
  isCelError,
  NO_SUCH_OVERLOAD,
} from "./step.js";
import { goType } from "./text.js";
import { CelError, type CelList, type CelValue } from "./values.js";

interface CelLoop {
  readonly range: CelStep;
  readonly condition: CelStep;
  readonly step: CelStep;
  readonly result: CelStep;
  /** The frame's slots for the accumulator and the variables. */
  readonly accumulatorSlot: number;
  readonly variableSlot: number;
  readonly secondVariableSlot: number | undefined;
  /** The initial value of the accumulator; undefined when it is computed on first use. */
  readonly initialValue: CelValue | undefined;
}

const notIterable = (value: CelValue, hasTwoVariables: boolean): CelError =>
  new CelError(
    hasTwoVariables
      ? `unsupported comprehension range type: ${goType(value)}`
      : `got '${goType(value)}', expected iterable type`,
  );

/**
 * If the initial value is an empty list or map, returns a fresh one, so that the loop can add to the accumulator in
 * place.
 */
function copyAccumulator(start: CelValue | undefined): CelValue | undefined {
  if (Array.isArray(start) && start.length === 0) return [];
  return start instanceof CelMap && start.size === 0 ? new CelMap() : start;
}

/** Runs one iteration with these values for the loop's variables. Returns whether the loop continues. */
function runIteration(loop: CelLoop, frame: EvaluationFrame, first: CelResult, second?: CelResult): boolean {
  const { condition, step, accumulatorSlot, variableSlot, secondVariableSlot } = loop;
  const { slots } = frame;
  slots[variableSlot] = first;
  if (secondVariableSlot !== undefined) slots[secondVariableSlot] = second;
  if (condition(frame) === false) return false;
  slots[accumulatorSlot] = step(frame);
  // Charging 0 only checks the cost limit.
  chargeCost(frame, 0);
  return true;
}

/** With one variable, the loop gets each element. With two, it gets the index and the element. */
function iterateList(loop: CelLoop, frame: EvaluationFrame, list: CelList): void {
  const hasTwoVariables = loop.secondVariableSlot !== undefined;
  for (let i = 0; i < list.length; i++) {
    const shouldContinue = hasTwoVariables ? runIteration(loop, frame, i, list[i]) : runIteration(loop, frame, list[i]);
    if (!shouldContinue) break;
  }
}

/** With one variable, the loop gets each key. With two, it gets the key and the value. */
function iterateMap(loop: CelLoop, frame: EvaluationFrame, map: AnyMap): void {
  chargeCost(frame, sizeSurcharge(mapSize(map), KEYS_PER_COST_UNIT));
  if (loop.secondVariableSlot === undefined) {
    for (const key of mapKeys(map)) {
      if (!runIteration(loop, frame, key)) break;
    }
  } else {
    for (const [key, value] of mapEntries(map)) {
      if (!runIteration(loop, frame, key, value)) break;
    }
  }
}

/** Runs the loop and returns its result, or an error if the range is neither a list nor a map. */
function runLoop(loop: CelLoop, frame: EvaluationFrame, range: CelValue): CelResult {
  frame.slots[loop.accumulatorSlot] = copyAccumulator(loop.initialValue);
  if (Array.isArray(range)) iterateList(loop, frame, range);
  else if (isMap(range)) iterateMap(loop, frame, range);
  else return notIterable(range, loop.secondVariableSlot !== undefined);
  return loop.result(frame);
}

/**
 * An `all` or `exists` loop. It ends early when `predicate` returns `shortCircuitOn`, which is false for `all` and true
 * for `exists`.
 */
export interface CelQuantifier {
  readonly predicate: CelStep;
  readonly shortCircuitOn: boolean;
}

/** A fast path for `all` and `exists` over a list. Charges the same cost as the general loop. */
function runQuantifier(
  { variableSlot }: CelLoop,
  { predicate, shortCircuitOn }: CelQuantifier,
  frame: EvaluationFrame,
  list: CelList,
): CelResult {
  // Charge what the general loop's condition would cost: 3 for `exists`, which tests `@not_strictly_false(!accu)`, and
  // 2 for `all`, which has no `!`.
  const conditionCost = shortCircuitOn ? 3 : 2;
  let result: CelResult = !shortCircuitOn;
  for (let i = 0; i < list.length; i++) {
    chargeCost(frame, conditionCost);
    if (result === shortCircuitOn) break;
    frame.slots[variableSlot] = list[i];
    // The general loop pays 1 for reading the accumulator in each step. It pays 1 more to read the result, which is
    // added after this loop.
    frame.cost++;
    const value = predicate(frame);
    if (value === shortCircuitOn) result = shortCircuitOn;
    // Remember the first error, but continue, because a later element may still decide the result.
    else if (typeof value !== "boolean" && !isCelError(result)) result = isCelError(value) ? value : NO_SUCH_OVERLOAD;
  }
  frame.cost++;
  return result;
}

export function loopStep(loop: CelLoop, quantifier: CelQuantifier | undefined): CelStep {
  return (frame) => {
    const range = loop.range(frame);
    if (isCelError(range)) return range;
    if (quantifier && Array.isArray(range)) return runQuantifier(loop, quantifier, frame, range);
    return runLoop(loop, frame, range);
  };
}

/** Compiles `accu + [element]` to an in-place append. `listCost` is the cost of the one-element list. */
export function appendStep(accumulatorSlot: number, element: CelStep, listCost: number): CelStep {
  return (frame) => {
    const value = element(frame);
    const list = frame.slots[accumulatorSlot] as CelResult;
    // Charge for reading the accumulator, building the one-element list, and concatenating.
    frame.cost += 1 + listCost + 1;
    if (isCelError(list)) return list;
    if (isCelError(value)) return value;
    (list as CelValue[]).push(value);
    return list;
  };
}
