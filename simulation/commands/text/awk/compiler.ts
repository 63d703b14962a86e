/** Compiles awk expressions for a stack machine. Each instruction is a closure that takes the machine. */
import { refuse } from "../../../lib/command-line/options.js";
import { compileCall } from "./calls.js";
import type { AwkDialect } from "./dialect.js";
import type { AwkInstruction, AwkMachine } from "./machine.js";
import { binaryInstruction, CALCULATIONS, unaryInstruction } from "./operators.js";
import { toFieldIndex } from "./record.js";
import type { AwkExpression, AwkFunction, AwkTarget } from "./tree.js";
import { type AwkUsage, shareUsage } from "./usage.js";
import {
  type AwkValue,
  type AwkVariable,
  type InputText,
  isTrue,
  requireArray,
  requireScalar,
  toNumber,
  UntypedParameter,
} from "./values.js";

/** A jump target. A jump can be emitted before its target is known, so `bindLabel` fills in the address later. */
export interface Label {
  /** The index of the target instruction. */
  address: number;
}

export const createLabel = (): Label => ({ address: 0 });

/**
 * The entry point of a user-defined function. A call may be compiled before the function, so calls read it only at run
 * time.
 */
export interface AwkFunctionEntry extends Label {
  /** The number of local variables, including parameters and temporary variables. */
  frameSize: number;
}

/**
 * Reads and writes an assignment target: a variable, array element or field. The array key or field number must already
 * be on the stack.
 */
interface AwkStorage {
  /** Reads the value, leaving the key or field number on the stack. */
  load(machine: AwkMachine): AwkValue;
  /** Writes the value, popping the key or field number from the stack. */
  store(machine: AwkMachine, value: AwkValue): void;
}

/** The storage of `$0`. It needs no field number on the stack. */
const RECORD_STORAGE: AwkStorage = {
  load: (machine) => machine.record.recordText(),
  store: (machine, value) => machine.record.set(machine.toText(value)),
};

/** `a && b` is `a ? !!b : 0`, and `a || b` is `a ? 1 : !!b`. */
function toConditional({ kind, left, right }: Extract<AwkExpression, { kind: "and" | "or" }>): AwkExpression {
  const truth: AwkExpression = { kind: "unary", operator: "!!", operand: right };
  const constant: AwkExpression = { kind: "constant", value: kind === "or" ? 1 : 0 };
  const [whenTrue, whenFalse] = kind === "or" ? [constant, truth] : [truth, constant];
  return { kind: "choice", condition: left, whenTrue, whenFalse };
}

/** Compiles expressions into instructions. Each expression leaves its value on the stack. */
export class ExpressionCompiler {
  readonly instructions: AwkInstruction[] = [];
  readonly functionEntries = new Map<string, AwkFunctionEntry>();
  /** The local variable names of the function being compiled. */
  locals: readonly string[] = [];
  /** By scope, which is a function's list of parameters or undefined. */
  private readonly usages = new Map<readonly string[] | undefined, Map<string, AwkUsage>>();

  constructor(
    readonly functions: ReadonlyMap<string, AwkFunction>,
    readonly dialect: AwkDialect,
  ) {
    for (const name of functions.keys()) this.functionEntries.set(name, { address: 0, frameSize: 0 });
  }

  emit(step: AwkInstruction): void {
    this.instructions.push(step);
  }

  jump(to: Label): void {
    this.emit((machine) => {
      machine.programCounter = to.address;
    });
  }

  /** Emits a jump that is taken if the truth of the popped value equals `condition`. */
  jumpIf(condition: boolean, to: Label): void {
    this.emit((machine) => {
      if (isTrue(machine.pop()) === condition) machine.programCounter = to.address;
    });
  }

  /** Makes a label point to the next instruction that is emitted. */
  bindLabel(label: Label): void {
    label.address = this.instructions.length;
  }

  usageOf(name: string, locals = this.locals): AwkUsage {
    return this.usages.getOrInsert(locals.includes(name) ? locals : undefined, new Map()).getOrInsert(name, {});
  }

  /** Returns an accessor for a variable, preferring a local over a global. */
  resolveVariable(name: string, usage?: "array" | "scalar"): (machine: AwkMachine) => AwkVariable {
    const index = this.locals.indexOf(name);
    shareUsage(this.usageOf(name), { kind: usage });
    if (index >= 0) return (machine) => machine.locals[index];
    if (this.functions.has(name)) refuse(`using the function ${name} as a variable`);
    let cached: AwkVariable | undefined;
    return (machine) => {
      cached ??= machine.globalVariable(name);
      return cached;
    };
  }

  compileExpressions(nodes: readonly AwkExpression[]): void {
    for (const node of nodes) this.compileExpression(node);
  }

  compileExpression(node: AwkExpression): void {
    switch (node.kind) {
      case "constant":
        this.emit((machine) => machine.push(node.value));
        return;
      case "regex":
        this.emit((machine) => machine.push(node.regex.test(machine.record.recordText()) ? 1 : 0));
        return;
      case "name": {
        const getVariable = this.resolveVariable(node.name, "scalar");
        this.emit((machine) => machine.push(requireScalar(getVariable(machine))));
        return;
      }
      case "element":
      case "field": {
        const storage = this.compileTarget(node);
        this.emit((machine) => {
          const value = storage.load(machine);
          // Replace the array key or field number on top of the stack with its value.
          machine.stack[machine.stack.length - 1] = value;
        });
        return;
      }
      case "assign":
        this.compileAssignment(node);
        return;
      case "step":
        this.compileIncrement(node);
        return;
      case "choice":
        this.compileBranches(node, (branch) => this.compileExpression(branch));
        return;
      case "and":
      case "or":
        this.compileExpression(toConditional(node));
        return;
      case "binary":
        this.compileExpressions([node.left, node.right]);
        this.emit(binaryInstruction(node.operator));
        return;
      case "unary":
        this.compileExpression(node.operand);
        this.emit(unaryInstruction(node.operator));
        return;
      case "match":
        this.compileExpression(node.text);
        this.compilePattern(node.pattern);
        this.emit((machine) => {
          const regex = machine.regex(machine.pop());
          machine.push(regex.test(machine.popText()) ? 1 : 0);
        });
        return;
      case "in": {
        const getVariable = this.resolveVariable(node.name, "array");
        this.compileExpressions(node.keys);
        this.emit((machine) =>
          machine.push(requireArray(getVariable(machine)).has(machine.popKey(node.keys.length)) ? 1 : 0),
        );
        return;
      }
      case "getline":
        this.compileGetline(node);
        return;
      case "call":
        this.compileFunctionCall(node);
        return;
      case "list":
        refuse("a list in parentheses as a value");
    }
  }

  /** Compiles `++` or `--`. */
  private compileIncrement(node: Extract<AwkExpression, { kind: "step" }>): void {
    const storage = this.compileTarget(node.target);
    this.emit((machine) => {
      const before = toNumber(storage.load(machine));
      storage.store(machine, before + node.delta);
      machine.push(node.isPrefix ? before + node.delta : before);
    });
  }

  /** Compiles `if` or `?:`, whose branches are statements or expressions. */
  protected compileBranches<T>(
    { condition, whenTrue, whenFalse }: Readonly<{ condition: AwkExpression; whenTrue: T; whenFalse?: T }>,
    compileBranch: (branch: T) => void,
  ): void {
    const elseLabel = createLabel();
    const endLabel = createLabel();
    this.compileExpression(condition);
    this.jumpIf(false, elseLabel);
    compileBranch(whenTrue);
    if (whenFalse) this.jump(endLabel);
    this.bindLabel(elseLabel);
    if (whenFalse) compileBranch(whenFalse);
    this.bindLabel(endLabel);
  }

  /**
   * Compiles an expression that is used as a pattern. A regex literal then yields the regex itself, instead of being
   * matched against `$0`.
   */
  compilePattern(node: AwkExpression): void {
    if (node.kind === "regex") this.emit((machine) => machine.push(node.regex));
    else this.compileExpression(node);
  }

  /** Emits the instructions that push a target's array key or field number, and returns the target's accessors. */
  compileTarget(node: AwkTarget): AwkStorage {
    if (node.kind === "name") {
      const getVariable = this.resolveVariable(node.name, "scalar");
      return {
        load: (machine) => requireScalar(getVariable(machine)),
        store(machine, value) {
          const target = getVariable(machine);
          requireScalar(target);
          target.value = value;
        },
      };
    }
    if (node.kind === "field") {
      this.compileExpression(node.operand);
      this.emit((machine) => machine.push(toFieldIndex(machine.pop(), node.location)));
      return {
        load: (machine) => machine.record.get(machine.stack.at(-1) as number),
        store: (machine, value) => machine.record.setField(machine.pop() as number, value),
      };
    }
    const getVariable = this.resolveVariable(node.name, "array");
    this.compileExpressions(node.keys);
    this.emit((machine) => machine.push(machine.popKey(node.keys.length)));
    return {
      load(machine) {
        const array = requireArray(getVariable(machine));
        const key = machine.stack.at(-1) as string;
        const value = array.get(key);
        // In awk, reading an element creates it.
        if (value === undefined && !array.has(key)) machine.setElement(array, key, undefined);
        return value;
      },
      store: (machine, value) => machine.setElement(requireArray(getVariable(machine)), machine.pop() as string, value),
    };
  }

  private compileAssignment({ operator, target, value }: Extract<AwkExpression, { kind: "assign" }>): void {
    const storage = this.compileTarget(target);
    const calculate = CALCULATIONS[operator.slice(0, -1)];
    // In a compound assignment, such as `+=`, only BusyBox reads the old value before the right side has run.
    const readsFirst = operator !== "=" && this.dialect.isBusybox;
    if (readsFirst) this.emit((machine) => machine.push(storage.load(machine)));
    this.compileExpression(value);
    this.emit((machine) => {
      let result = machine.pop();
      if (calculate) result = calculate(toNumber(readsFirst ? machine.pop() : storage.load(machine)), toNumber(result));
      storage.store(machine, result);
      machine.push(result);
    });
  }

  private compileGetline({ from, target }: Extract<AwkExpression, { kind: "getline" }>): void {
    const storage = target ? this.compileTarget(target) : RECORD_STORAGE;
    const hasKeyOnStack = target !== undefined && target.kind !== "name";
    if (from) this.compileExpression(from.source);
    this.emit(async (machine) => {
      // `readLine` returns the line, or else getline's numeric result for the end of input or an error.
      const line = await machine.readLine(from?.kind ?? "main", from ? machine.popText() : "");
      if (typeof line === "object") {
        storage.store(machine, line as InputText);
        machine.push(1);
      } else {
        if (hasKeyOnStack) machine.pop();
        machine.push(line);
      }
    });
  }

  private compileFunctionCall(node: Extract<AwkExpression, { kind: "call" }>): void {
    const callee = this.functions.get(node.name);
    if (!callee) {
      compileCall(this, node);
      return;
    }
    if (node.args.length > callee.parameters.length) refuse(`a call of ${node.name} with too many arguments`);

    const entry = this.functionEntries.get(node.name) as AwkFunctionEntry;
    for (const [i, arg] of node.args.entries()) {
      const parameter = this.usageOf(callee.parameters[i], callee.parameters);
      parameter.isPassed = true;
      shareUsage(parameter, arg.kind === "name" ? this.usageOf(arg.name) : { kind: "scalar" });
      if (arg.kind === "name") this.compileVariableArgument(arg.name);
      else this.compileExpression(arg);
    }
    const count = node.args.length;
    this.emit((machine) => {
      const frame: AwkVariable[] =
        count > 0 ? machine.stack.splice(-count).map((value) => ({ value: value as AwkVariable["value"] })) : [];
      while (frame.length < entry.frameSize) frame.push({ value: undefined });
      machine.call(entry.address, frame);
    });
  }

  /**
   * Passes a variable to a function. Arrays are passed by reference, and so are unset variables, which may become
   * arrays.
   */
  private compileVariableArgument(name: string): void {
    const getVariable = this.resolveVariable(name);
    this.emit((machine) => {
      const variable = getVariable(machine);
      machine.push(variable.value === undefined ? new UntypedParameter(variable) : variable.value);
    });
  }
}
