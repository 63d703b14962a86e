/** Compiles list, map and message literals. Source: cel-go interpreter. */
import { setOwnProperty } from "../../machinery/exact.js";
import { LIST_COST, MAP_COST, STRUCT_COST } from "../cost/runtime.js";
import { CelMap } from "./maps.js";
import { setMessageType } from "./messages.js";
import { PlanNode } from "./node.js";
import { Optional } from "./optional.js";
import { type CelResult, type CelStep, EvaluationFrame, isCelError } from "./step.js";
import { goText } from "./text.js";
import { CelError, type CelValue } from "./values.js";

/** An element, an entry or a field. Elements have no key. */
interface CelLiteralPart {
  readonly key?: PlanNode;
  readonly value: PlanNode;
  readonly optional: boolean;
}

/** Runs a step that reads no variables, at compile time. */
export const evaluateConstant = (step: CelStep): CelResult => step(new EvaluationFrame([], Number.POSITIVE_INFINITY));

/** Unwraps the value of a part that is marked with `?`. */
function optionalContent(value: CelResult, key: CelValue | undefined): CelResult | undefined {
  if (value instanceof Optional) return value.content;
  if (isCelError(value)) return value;
  const part = key === undefined ? "list element" : `entry '${goText(key)}'`;
  return new CelError(`cannot initialize optional ${part} from non-optional value ${goText(value)}`);
}

/** Fills a new collection, up to the first error. `store` gets undefined for an empty optional. */
function fillStep<T extends CelValue>(
  parts: readonly CelLiteralPart[],
  create: () => T,
  store: (collection: T, value: CelValue | undefined, key: CelValue) => void,
): CelStep {
  const steps = parts.map(({ key, value, optional }) => ({ key: key?.run, value: value.run, optional }));
  return (frame) => {
    const collection = create();
    for (const part of steps) {
      const key = part.key?.(frame);
      if (key instanceof CelError) return key;
      const value = part.optional ? optionalContent(part.value(frame), key) : part.value(frame);
      if (value instanceof CelError) return value;
      store(collection, value, key ?? null);
    }
    return collection;
  };
}

/** A list or map of constants is built once, and is free. */
function foldOrCharge(parts: readonly CelLiteralPart[], fill: CelStep, cost: number): PlanNode {
  if (parts.every(({ key, value }) => value.constant !== undefined && (!key || key.constant !== undefined))) {
    const folded = evaluateConstant(fill);
    if (!isCelError(folded)) return PlanNode.constant(folded);
  }
  return PlanNode.step((frame) => {
    const result = fill(frame);
    frame.cost += cost;
    return result;
  });
}

export function listNode(elements: readonly CelLiteralPart[]): PlanNode {
  const fill = fillStep(
    elements,
    (): CelValue[] => [],
    (list, value) => {
      if (value !== undefined) list.push(value);
    },
  );
  return foldOrCharge(elements, fill, LIST_COST);
}

export function mapNode(entries: readonly CelLiteralPart[]): PlanNode {
  const fill = fillStep(
    entries,
    () => new CelMap(),
    (map, value, key) => (value === undefined ? map.delete(key) : map.set(key, value)),
  );
  return foldOrCharge(entries, fill, MAP_COST);
}

export function messageNode(type: string, fields: readonly CelLiteralPart[]): PlanNode {
  const fill = fillStep(
    fields,
    (): Record<string, CelValue> => setMessageType({}, type),
    (message, value, name) => {
      if (value !== undefined) setOwnProperty(message, name as string, value);
    },
  );
  return PlanNode.step((frame) => {
    frame.cost += STRUCT_COST;
    return fill(frame);
  });
}
