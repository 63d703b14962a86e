import { CommandError } from "../../options.js";
import { compileCall } from "./calls.js";
import type { AwkInstruction, AwkMachine } from "./machine.js";
import { binary, unary } from "./operators.js";
import { indexOf } from "./record.js";
import type { AwkExpression, AwkFunction, AwkTarget } from "./tree.js";
import {
  type AwkValue,
  type AwkVariable,
  arrayOf,
  type InputText,
  isTrue,
  scalarOf,
  toNumber,
  Untyped,
} from "./values.js";

/** A jump target whose address is filled in later. */
export interface Label {
  at: number;
}

/** A variable, element or field. Its key or number is on the stack already. */
interface AwkStorage {
  /** Reads the value, leaving the key or field number on the stack. */
  load(machine: AwkMachine): AwkValue;
  /** Writes the value, popping the key or field number from the stack. */
  store(machine: AwkMachine, value: AwkValue): void;
}

/** Compiles expressions into instructions. Each expression leaves its value on the stack. */
export class ExpressionCompiler {
  readonly steps: AwkInstruction[] = [];
  /** The entry address and frame size of each user-defined function. */
  readonly entries = new Map<string, Label & { readonly size: Label }>();
  /** The local variable names of the function being compiled. */
  protected locals: string[] = [];
  protected size: Label | undefined;

  constructor(readonly functions: ReadonlyMap<string, AwkFunction>) {
    for (const name of functions.keys()) this.entries.set(name, { at: 0, size: { at: 0 } });
  }

  emit(step: AwkInstruction): void {
    this.steps.push(step);
  }

  jump(to: Label): void {
    this.emit((machine) => {
      machine.at = to.at;
    });
  }

  /** Emits a jump that is taken if the truth of the popped value equals `is`. */
  jumpIf(is: boolean, to: Label): void {
    this.emit((machine) => {
      if (isTrue(machine.pop()) === is) machine.at = to.at;
    });
  }

  mark(label: Label): void {
    label.at = this.steps.length;
  }

  /** Returns an accessor for a variable, preferring a local over a global. */
  cellOf(name: string): (machine: AwkMachine) => AwkVariable {
    const index = this.locals.indexOf(name);
    if (index >= 0) return (machine) => machine.cells[index];
    if (this.functions.has(name)) throw new CommandError(`function name '${name}' used as a variable`);
    let cell: AwkVariable | undefined;
    return (machine) => {
      cell ??= machine.cell(name);
      return cell;
    };
  }

  expressions(nodes: readonly AwkExpression[]): void {
    for (const node of nodes) this.expression(node);
  }

  expression(node: AwkExpression): void {
    switch (node.kind) {
      case "constant":
        this.emit((machine) => machine.push(node.value));
        return;
      case "regex":
        this.emit((machine) => machine.push(node.regex.test(machine.record.recordText()) ? 1 : 0));
        return;
      case "name": {
        const cell = this.cellOf(node.name);
        this.emit((machine) => machine.push(scalarOf(cell(machine))));
        return;
      }
      case "element":
      case "field": {
        const compileTarget = this.compileTarget(node);
        this.emit((machine) => {
          const value = compileTarget.load(machine);
          machine.stack[machine.stack.length - 1] = value;
        });
        return;
      }
      case "assign":
        this.assign(node);
        return;
      case "step": {
        const compileTarget = this.compileTarget(node.to);
        this.emit((machine) => {
          const before = toNumber(compileTarget.load(machine));
          compileTarget.store(machine, before + node.by);
          machine.push(node.isBefore ? before + node.by : before);
        });
        return;
      }
      case "choice": {
        const [no, end] = [{ at: 0 }, { at: 0 }];
        this.expression(node.condition);
        this.jumpIf(false, no);
        this.expression(node.yes);
        this.jump(end);
        this.mark(no);
        this.expression(node.no);
        this.mark(end);
        return;
      }
      case "and":
      case "or": {
        const [short, end] = [{ at: 0 }, { at: 0 }];
        const shortcut = node.kind === "or";
        this.expression(node.left);
        this.jumpIf(shortcut, short);
        this.expression(node.right);
        this.emit((machine) => machine.push(isTrue(machine.pop()) ? 1 : 0));
        this.jump(end);
        this.mark(short);
        this.emit((machine) => machine.push(shortcut ? 1 : 0));
        this.mark(end);
        return;
      }
      case "binary": {
        this.expression(node.left);
        this.expression(node.right);
        this.emit(binary(node.operator));
        return;
      }
      case "unary":
        this.expression(node.of);
        this.emit(unary(node.operator));
        return;
      case "match":
        this.expression(node.text);
        this.pattern(node.pattern);
        this.emit((machine) => {
          const regex = machine.regex(machine.pop());
          machine.push(regex.test(machine.popText()) ? 1 : 0);
        });
        return;
      case "in": {
        const cell = this.cellOf(node.name);
        this.expressions(node.keys);
        this.emit((machine) => machine.push(arrayOf(cell(machine)).has(machine.popKey(node.keys.length)) ? 1 : 0));
        return;
      }
      case "getline":
        this.getline(node);
        return;
      case "call":
        this.call(node);
        return;
      case "list":
        throw new CommandError("cmd. line:1: Unexpected token");
    }
  }

  /** Compiles a regular expression as a value, without matching the record. */
  pattern(node: AwkExpression): void {
    if (node.kind === "regex") this.emit((machine) => machine.push(node.regex));
    else this.expression(node);
  }

  compileTarget(node: AwkTarget): AwkStorage {
    if (node.kind === "name") {
      const cell = this.cellOf(node.name);
      return {
        load: (machine) => scalarOf(cell(machine)),
        store(machine, value) {
          const target = cell(machine);
          scalarOf(target);
          target.value = value;
        },
      };
    }
    if (node.kind === "field") {
      this.expression(node.of);
      this.emit((machine) => machine.push(indexOf(machine.pop())));
      return {
        load: (machine) => machine.record.get(machine.stack.at(-1) as number),
        store: (machine, value) => machine.record.put(machine.pop() as number, value),
      };
    }
    const cell = this.cellOf(node.name);
    this.expressions(node.keys);
    this.emit((machine) => machine.push(machine.popKey(node.keys.length)));
    return {
      load(machine) {
        const [array, key] = [arrayOf(cell(machine)), machine.stack.at(-1) as string];
        const value = array.get(key);
        // in awk, reading an element creates it
        if (value === undefined && !array.has(key)) machine.put(array, key, undefined);
        return value;
      },
      store: (machine, value) => machine.put(arrayOf(cell(machine)), machine.pop() as string, value),
    };
  }

  private assign({ operator, to, value }: Extract<AwkExpression, { kind: "assign" }>): void {
    const compileTarget = this.compileTarget(to);
    if (operator !== "=") this.emit((machine) => machine.push(compileTarget.load(machine)));
    this.expression(value);
    if (operator !== "=") this.emit(binary(operator.slice(0, -1)));
    this.emit((machine) => {
      const result = machine.pop();
      compileTarget.store(machine, result);
      machine.push(result);
    });
  }

  private getline({ from, to }: Extract<AwkExpression, { kind: "getline" }>): void {
    const compileTarget: AwkStorage = to
      ? this.compileTarget(to)
      : {
          load: (machine) => machine.record.recordText(),
          store: (machine, value) => machine.record.set(machine.text(value)),
        };
    const drop = to !== undefined && to.kind !== "name";
    if (from) this.expression(from.source);
    this.emit(async (machine) => {
      const line = await machine.readLine(from?.kind ?? "main", from ? machine.popText() : "");
      if (typeof line === "object") compileTarget.store(machine, line as InputText);
      else if (drop) machine.pop();
      machine.push(typeof line === "object" ? 1 : line);
    });
  }

  private call(node: Extract<AwkExpression, { kind: "call" }>): void {
    const called = this.functions.get(node.name);
    if (!called) {
      compileCall(this, node);
      return;
    }
    if (node.args.length > called.parameters.length)
      throw new CommandError(`cmd. line:${node.line}: Too many arguments for '${node.name}'`);
    const entry = this.entries.get(node.name) as Label & { readonly size: Label };
    for (const arg of node.args) {
      if (arg.kind !== "name") this.expression(arg);
      else {
        // arrays, and variables that may become one, are passed by reference
        const cell = this.cellOf(arg.name);
        this.emit((machine) => {
          const variable = cell(machine);
          machine.push(variable.value === undefined ? new Untyped(variable) : variable.value);
        });
      }
    }
    const count = node.args.length;
    this.emit((machine) => {
      const cells: AwkVariable[] =
        count > 0 ? machine.stack.splice(-count).map((value) => ({ value: value as AwkVariable["value"] })) : [];
      while (cells.length < entry.size.at) cells.push({ value: undefined });
      machine.call(entry.at, cells);
    });
  }
}
