/**
 * Compiles a call whose operands are compiled. Some calls have a form of their own, because they skip operands, or
 * because a constant operand lets them do their work at compile time. Source: cel-go interpreter.
 */
import { regExpError } from "../../regexp/index.js";
import type { Callee } from "../checker.js";
import type { CelType } from "../types.js";
import { fieldStep, indexStep, keyTypeError } from "./attributes.js";
import { callStep, optionalOrStep } from "./calls.js";
import { evaluateConstant } from "./collections.js";
import { normalizeMapKey } from "./maps.js";
import { PlanNode } from "./node.js";
import { Optional } from "./optional.js";
import { type CelResult, type CelStep, isCelError, NO_SUCH_OVERLOAD } from "./step.js";
import { typeName } from "./values.js";

/** Thrown when a checked expression cannot be compiled to a program. */
export class ProgramError {
  constructor(readonly message: string) {}
}

const FOLDED_CONVERSIONS = new Set("bool bytes double duration dyn int string timestamp type uint".split(" "));
const REGEX_FUNCTIONS = new Set(["matches", "find", "findAll"]);
const HASHABLE_TYPES = new Set(["bool", "string", "int", "uint", "double"]);

const notBoolError = (value: CelResult): CelResult => (isCelError(value) ? value : NO_SUCH_OVERLOAD);
const isOptional = (value: CelResult): value is Optional => value instanceof Optional;

/** Compiles `||` or `&&`. The deciding value wins over an error on the other side. */
function logicalNode(deciding: boolean, a: CelStep, b: CelStep): PlanNode {
  return PlanNode.step((frame) => {
    const left = a(frame);
    if (left === deciding) return deciding;
    const right = b(frame);
    if (right === deciding) return deciding;
    if (typeof left !== "boolean") return notBoolError(left);
    return typeof right === "boolean" ? right : notBoolError(right);
  });
}

export function conditionalNode(operands: readonly PlanNode[]): PlanNode {
  const [{ run: condition }, { asIndexOrBranch: whenTrue }, { asIndexOrBranch: whenFalse }] = operands;
  const step: CelStep = (frame) => {
    const value = condition(frame);
    if (typeof value !== "boolean") return notBoolError(value);
    return value ? whenTrue(frame) : whenFalse(frame);
  };
  return PlanNode.attribute(() => step);
}

function indexNode([target, key]: readonly PlanNode[], optional: boolean): PlanNode {
  const { constant, asIndexOrBranch: keyStep } = key;
  const error = constant !== undefined && keyTypeError(constant);
  if (error) throw new ProgramError(error.message);
  return PlanNode.attribute((baseCost) => {
    const root = target.asSelectionTarget(baseCost);
    return typeof constant === "string" ? fieldStep(root, constant, optional) : indexStep(root, keyStep, optional);
  });
}

/** The calls that decide themselves which operands to evaluate. */
export const LAZY_FORMS = new Map<string, (operands: readonly PlanNode[]) => PlanNode>([
  ["_||_", ([a, b]) => logicalNode(true, a.run, b.run)],
  ["_&&_", ([a, b]) => logicalNode(false, a.run, b.run)],
  ["_?_:_", conditionalNode],
  ["_[_]", (operands) => indexNode(operands, /* optional */ false)],
  ["_[?_]", (operands) => indexNode(operands, /* optional */ true)],
  ["_?._", (operands) => indexNode(operands, /* optional */ true)],
  ["or", ([a, b]) => PlanNode.step(optionalOrStep(/* unwrap */ false, a.run, b.run, isOptional))],
  ["orValue", ([a, b]) => PlanNode.step(optionalOrStep(/* unwrap */ true, a.run, b.run, isOptional))],
]);

/** Compiles `in` to a free lookup, if the list is a constant of scalars. */
function lookupNode([{ run: element }, { constant: list }]: readonly PlanNode[]): PlanNode | undefined {
  if (!Array.isArray(list) || !list.every((item) => HASHABLE_TYPES.has(typeName(item)))) return undefined;
  if (list.length === 0) return PlanNode.constant(false);
  const members = new Set(list.map(normalizeMapKey));
  return PlanNode.step((frame) => {
    const value = element(frame);
    return isCelError(value) ? value : members.has(normalizeMapKey(value));
  });
}

/** Compiles a call that is not among `LAZY_FORMS`. */
export function functionNode(callee: Callee, operands: readonly PlanNode[], types: readonly CelType[]): PlanNode {
  const { name, overloads } = callee;
  const lookup = name === "@in" && overloads.length === 1 && lookupNode(operands);
  if (lookup) return lookup;

  const pattern = REGEX_FUNCTIONS.has(name) ? operands[1].constant : undefined;
  const patternError = typeof pattern === "string" && regExpError(pattern);
  if (patternError) throw new ProgramError(patternError);

  const args = operands.map((operand) => operand.run);
  const step = callStep(callee, args, types, pattern !== undefined);
  const isConstant = FOLDED_CONVERSIONS.has(name) && operands.length === 1 && operands[0].constant !== undefined;
  if (!isConstant) return PlanNode.step(step);
  const value = evaluateConstant(step);
  if (isCelError(value)) throw new ProgramError(value.message);
  return PlanNode.constant(value);
}
