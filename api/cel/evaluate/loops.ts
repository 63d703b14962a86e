/**
 * Runs comprehensions, the loops that macros such as `all` and `map` expand to. For each element of `range`, while
 * `condition` is not false, `step` computes the next accumulator. Then `result` gives the loop's value. Source: cel-go
 * interpreter/interpretable.go evalFold, folder.
 */
import { KEYS_PER_COST_UNIT, surcharge } from "../cost/runtime.js";
import { CelMap, isMap, mapEntries, mapKeys, mapSize } from "./maps.js";
import { type CelResult, type CelStep, charge, type EvaluationFrame, isFailed, NO_SUCH_OVERLOAD } from "./step.js";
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
  readonly start: CelValue | undefined;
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

/** Runs the loop over a range, and returns its result. */
type LoopRunner = (frame: EvaluationFrame, range: CelValue) => CelResult;

function createRunner(loop: CelLoop): LoopRunner {
  const { condition, step, accumulatorSlot, variableSlot, secondVariableSlot } = loop;
  /** Runs one iteration; returns whether the loop continues. */
  const iterate = (frame: EvaluationFrame, first: CelResult, second: CelResult | undefined): boolean => {
    const { slots } = frame;
    slots[variableSlot] = first;
    if (secondVariableSlot !== undefined) slots[secondVariableSlot] = second;
    if (condition(frame) === false) return false;
    slots[accumulatorSlot] = step(frame);
    // Charging 0 only checks the cost limit.
    charge(frame, 0);
    return true;
  };
  /** Runs all iterations. Returns an error if the range is neither a list nor a map. */
  const iterateAll = (frame: EvaluationFrame, range: CelValue): CelResult | undefined => {
    if (Array.isArray(range)) {
      for (let i = 0; i < range.length; i++) {
        const shouldContinue =
          secondVariableSlot === undefined
            ? iterate(frame, range[i] as CelValue, undefined)
            : iterate(frame, i, range[i]);
        if (!shouldContinue) break;
      }
      return undefined;
    }
    if (!isMap(range)) return notIterable(range, secondVariableSlot !== undefined);
    charge(frame, surcharge(mapSize(range), KEYS_PER_COST_UNIT));
    if (secondVariableSlot === undefined) {
      for (const key of mapKeys(range)) if (!iterate(frame, key, undefined)) break;
    } else for (const [key, value] of mapEntries(range)) if (!iterate(frame, key, value)) break;
    return undefined;
  };
  return (frame, range) => {
    frame.slots[accumulatorSlot] = copyAccumulator(loop.start);
    return iterateAll(frame, range) ?? loop.result(frame);
  };
}

/**
 * An `all` or `exists` loop. It ends early when `predicate` returns `shortCircuitOn`, which is false for `all` and true
 * for `exists`.
 */
export interface CelQuantifier {
  readonly predicate: CelStep;
  readonly shortCircuitOn: boolean;
}

/** Returns a fast path for `all` and `exists` over a list. Charges the same cost as the general loop. */
function createQuantifierRunner(
  { variableSlot }: CelLoop,
  { predicate, shortCircuitOn }: CelQuantifier,
): (frame: EvaluationFrame, list: CelList) => CelResult {
  // Charge what the general loop's condition would cost: 3 for `exists`, which tests `@not_strictly_false(!accu)`, and
  // 2 for `all`, which has no `!`.
  const conditionCost = shortCircuitOn ? 3 : 2;
  return (frame, list) => {
    let result: CelResult = !shortCircuitOn;
    for (let i = 0; i < list.length; i++) {
      charge(frame, conditionCost);
      if (result === shortCircuitOn) break;
      frame.slots[variableSlot] = list[i];
      // The general loop pays 1 for reading the accumulator in each step. It pays 1 more to read the result, which is
      // added after this loop.
      frame.cost++;
      const value = predicate(frame);
      if (value === shortCircuitOn) result = shortCircuitOn;
      else if (typeof value !== "boolean" && !isFailed(result)) result = isFailed(value) ? value : NO_SUCH_OVERLOAD;
    }
    frame.cost++;
    return result;
  };
}

export function loopStep(loop: CelLoop, quantifier: CelQuantifier | undefined): CelStep {
  const run = createRunner(loop);
  const runList = quantifier ? createQuantifierRunner(loop, quantifier) : run;
  return (frame) => {
    const range = loop.range(frame);
    if (isFailed(range)) return range;
    return Array.isArray(range) ? runList(frame, range) : run(frame, range);
  };
}

/** Compiles `accu + [element]` to an in-place append. `listCost` is the cost of the one-element list. */
export function appendStep(accumulatorSlot: number, element: CelStep, listCost: number): CelStep {
  return (frame) => {
    const value = element(frame);
    const list = frame.slots[accumulatorSlot] as CelResult;
    // charge for reading the accumulator, building the one-element list, and concatenating
    frame.cost += 1 + listCost + 1;
    if (isFailed(list)) return list;
    if (isFailed(value)) return value;
    (list as CelValue[]).push(value);
    return list;
  };
}
