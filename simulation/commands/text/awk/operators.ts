import { OutOfMemory } from "../../../errors.js";
import { CommandError } from "../../../lib/command-line/options.js";
import { MAX_VALUE_LENGTH } from "../../../lib/io/bytes.js";
import { STRING_OVERHEAD } from "../../../lib/process/memory.js";
import { COMPARISON_OPERATORS } from "../order.js";
import type { AwkInstruction, AwkMachine } from "./machine.js";
import { type AwkValue, compare, isTrue, toNumber } from "./values.js";

export const CALCULATIONS: Readonly<Record<string, (left: number, right: number) => number>> = {
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "^": (left, right) => left ** right,
  "/": (left, right) => left / requireNonZero(right),
  "%": (left, right) => left % requireNonZero(right),
};

function requireNonZero(number: number): number {
  if (number === 0) throw new CommandError("Division by zero");
  return number;
}

/** Returns the instruction for a binary operator. The operator " " means concatenation. */
export function binaryInstruction(operator: string): AwkInstruction {
  const calculate = CALCULATIONS[operator];
  if (calculate)
    return (machine) => {
      const right = toNumber(machine.pop());
      machine.push(calculate(toNumber(machine.pop()), right));
    };
  if (operator === " ") return concatenate;
  const relation = COMPARISON_OPERATORS[operator];
  return (machine) => {
    const right = machine.pop();
    const left: AwkValue = machine.pop();
    machine.push(relation(compare(left, right, machine.conversionFormat)) ? 1 : 0);
  };
}

function concatenate(machine: AwkMachine): void {
  const right = machine.popText();
  const left = machine.popText();
  const text = left + right;
  if (text.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
  machine.memory.recordWrite(STRING_OVERHEAD + Math.min(left.length, right.length));
  machine.push(text);
}

export function unaryInstruction(operator: string): AwkInstruction {
  if (operator === "!!") return (machine) => machine.push(isTrue(machine.pop()) ? 1 : 0);
  if (operator === "!") return (machine) => machine.push(isTrue(machine.pop()) ? 0 : 1);
  return (machine) => machine.push(operator === "-" ? -toNumber(machine.pop()) : toNumber(machine.pop()));
}
