import { countWork } from "../../../../api/machinery/work.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { type AwkFunctionEntry, createLabel, ExpressionCompiler, type Label } from "./compiler.js";
import type { AwkJump, AwkMachine } from "./machine.js";
import { formatValues } from "./printf.js";
import type { AwkFunction, AwkProgram, AwkRule, AwkStatement } from "./tree.js";
import { type AwkValue, type AwkVariable, isTrue, requireArray, toText } from "./values.js";

interface AwkLoop {
  readonly breakLabel: Label;
  readonly continueLabel: Label;
}

/** The start addresses of the BEGIN, main and END sections, if the program has them. */
export interface AwkEntryPoints {
  readonly begin?: number;
  readonly rules?: number;
  readonly end?: number;
}

/** Compiles statements into instructions for AwkMachine. */
export class Compiler extends ExpressionCompiler {
  /** The loops around the statement being compiled, the innermost last. */
  private readonly loops: AwkLoop[] = [];
  private currentFunction: AwkFunctionEntry | undefined;
  private hiddenVariableCount = 0;

  compileProgram(program: AwkProgram): AwkEntryPoints {
    for (const [name, definition] of program.functions) this.compileFunction(name, definition);
    return {
      begin: this.compileSection(program.begin, (statement) => this.compileStatement(statement)),
      rules: this.compileSection(program.rules, (rule) => this.compileRule(rule)),
      end: this.compileSection(program.end, (statement) => this.compileStatement(statement)),
    };
  }

  private compileFunction(name: string, { parameters, body }: AwkFunction): void {
    const entry = this.functionEntries.get(name) as AwkFunctionEntry;
    if (this.dialect.isMawk && parameters.some((local) => this.functions.has(local)))
      refuse("a function's name as a parameter");
    this.bindLabel(entry);
    entry.frameSize = parameters.length;
    this.locals = parameters;
    this.currentFunction = entry;

    this.compileStatement(body);
    // A function that ends without `return` yields the unset value.
    this.emit((machine) => {
      machine.popFrame();
      machine.push(undefined);
    });

    this.locals = [];
    this.currentFunction = undefined;
  }

  /** Compiles the BEGIN, main or END section. Returns its start address, or undefined if it is empty. */
  private compileSection<T>(items: readonly T[], compileItem: (item: T) => void): number | undefined {
    if (items.length === 0) return undefined;
    const address = this.instructions.length;
    for (const item of items) compileItem(item);
    this.emit((machine) => machine.stop());
    return address;
  }

  /** Allocates a global variable for internal use. The space in its name prevents clashes with user variables. */
  private createHiddenGlobal(purpose: string): (machine: AwkMachine) => AwkVariable {
    return this.resolveVariable(`${purpose} ${this.hiddenVariableCount++}`);
  }

  /** Compiles `pattern { … }`, or the range form `from, to { … }`. */
  private compileRule({ patterns: [from, to], body }: AwkRule): void {
    const inRangeLabel = createLabel();
    const skipLabel = createLabel();
    // This variable is 1 while the range is active. During that time, `from` is not tested.
    const rangeState = this.createHiddenGlobal("range");
    if (to)
      this.emit((machine) => {
        if (rangeState(machine).value) machine.programCounter = inRangeLabel.address;
      });
    if (from) {
      this.compileExpression(from);
      this.jumpIf(false, skipLabel);
    }
    if (to) {
      this.bindLabel(inRangeLabel);
      this.compileExpression(to);
      this.emit((machine) => {
        rangeState(machine).value = isTrue(machine.pop()) ? 0 : 1;
      });
    }
    this.compileStatement(body);
    this.bindLabel(skipLabel);
  }

  private compileStatement(node: AwkStatement): void {
    switch (node.kind) {
      case "block":
        for (const child of node.statements) this.compileStatement(child);
        return;
      case "expression":
        this.compileExpression(node.operand);
        this.emit((machine) => void machine.pop());
        return;
      case "print":
      case "printf":
        this.compilePrint(node);
        return;
      case "if":
        this.compileBranches(node, (branch) => this.compileStatement(branch));
        return;
      case "loop":
        this.compileLoop(node);
        return;
      case "each":
        this.compileForIn(node);
        return;
      case "delete":
        this.compileDelete(node);
        return;
      case "return":
        if (node.value) this.compileExpression(node.value);
        else this.emit((machine) => machine.push(undefined));
        this.emit((machine) => machine.popFrame());
        return;
      case "exit":
        if (node.value) this.compileExpression(node.value);
        this.emit((machine) => {
          if (node.value) machine.exitCode = Number(toText(machine.pop(), "%d")) & 255;
          machine.stop("exit");
        });
        return;
      case "next":
      case "nextfile":
        this.emit((machine) => machine.stop(node.kind as AwkJump));
        return;
      case "break":
      case "continue": {
        const loop = this.loops.at(-1);
        if (!loop) throw new CommandError(`${node.location}: '${node.kind}' not in a loop`);
        this.jump(node.kind === "break" ? loop.breakLabel : loop.continueLabel);
        return;
      }
    }
  }

  private compileDelete({ name, keys }: Extract<AwkStatement, { kind: "delete" }>): void {
    const getVariable = this.resolveVariable(name, "array");
    if (!keys) {
      this.emit((machine) => requireArray(getVariable(machine)).clear());
      return;
    }
    this.compileExpressions(keys);
    this.emit((machine) => void requireArray(getVariable(machine)).delete(machine.popKey(keys.length)));
  }

  private compileLoop({ init, condition, step, body, isDoWhile }: Extract<AwkStatement, { kind: "loop" }>): void {
    const startLabel = createLabel();
    const continueLabel = createLabel();
    const breakLabel = createLabel();
    if (init) this.compileStatement(init);

    this.bindLabel(startLabel);
    if (condition && !isDoWhile) {
      this.compileExpression(condition);
      this.jumpIf(false, breakLabel);
    }
    this.compileLoopBody({ continueLabel, breakLabel }, body);

    this.bindLabel(continueLabel);
    if (step) this.compileStatement(step);
    if (condition && isDoWhile) {
      this.compileExpression(condition);
      this.jumpIf(true, startLabel);
    } else this.jump(startLabel);
    this.bindLabel(breakLabel);
  }

  /** Compiles `for (key in array)`. The keys are copied in reverse when the loop starts, and popped one by one. */
  private compileForIn({ name, array, body }: Extract<AwkStatement, { kind: "each" }>): void {
    const continueLabel = createLabel();
    const breakLabel = createLabel();
    const keyVariable = this.resolveVariable(name, "scalar");
    const arrayVariable = this.resolveVariable(array, "array");
    const remainingKeysVariable = this.temporaryVariable();
    this.emit((machine) => {
      const keys = [...requireArray(arrayVariable(machine)).keys()];
      countWork(keys.length);
      remainingKeysVariable(machine).value = keys.reverse() as unknown as AwkValue;
    });

    this.bindLabel(continueLabel);
    this.emit((machine) => {
      const remainingKeys = remainingKeysVariable(machine).value as unknown as string[];
      const key = remainingKeys.pop();
      if (key === undefined) machine.programCounter = breakLabel.address;
      else keyVariable(machine).value = key;
    });
    this.compileLoopBody({ continueLabel, breakLabel }, body);
    this.jump(continueLabel);
    this.bindLabel(breakLabel);
  }

  /** Allocates a temporary variable. Inside a function it is local, so each recursive call has its own. */
  private temporaryVariable(): (machine: AwkMachine) => AwkVariable {
    if (!this.currentFunction) return this.createHiddenGlobal("keys");
    const index = this.currentFunction.frameSize++;
    return (machine) => machine.locals[index];
  }

  private compileLoopBody(loop: AwkLoop, body: AwkStatement): void {
    this.loops.push(loop);
    this.compileStatement(body);
    this.loops.pop();
  }

  private compilePrint({ kind, items, redirect }: Extract<AwkStatement, { kind: "print" | "printf" }>): void {
    // BusyBox writes each item at once, so a function in a later item prints in the middle of the line.
    const marksLine = this.dialect.isBusybox && kind === "print" && items.length > 1 && this.functions.size > 0;
    this.compileExpressions(items.slice(0, 1));
    if (marksLine) this.emit((machine) => void machine.unfinishedLines++);
    this.compileExpressions(items.slice(1));
    if (redirect) this.compileExpression(redirect.target);
    if (redirect?.operator === "|")
      this.emit((machine) => machine.streams.flushBeforeStart(machine.toText(machine.stack.at(-1) as AwkValue)));
    const count = items.length;
    this.emit((machine) => {
      if (marksLine) machine.unfinishedLines--;
      if (machine.unfinishedLines > 0) refuse("printing inside an item of print");
      const output = redirect
        ? machine.streams.openOutput(redirect.operator, machine.popText())
        : machine.streams.stdout;
      const values = (count > 0 ? machine.stack.splice(-count) : []) as AwkValue[];
      if (kind === "printf") return output.add(formatValues(machine, values));

      const [format, fieldSeparator, recordSeparator] = ["OFMT", "OFS", "ORS"].map((name) =>
        machine.toText(machine.globalVariable(name).value as AwkValue),
      );
      const texts = count === 0 ? [machine.record.recordText()] : values.map((value) => machine.toText(value, format));
      return output.add(texts.join(fieldSeparator) + recordSeparator);
    });
  }
}
