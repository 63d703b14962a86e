import { CommandError } from "../../options.js";
import { ExpressionCompiler, type Label } from "./compiler.js";
import type { AwkJump, AwkMachine } from "./machine.js";
import { formatValues } from "./printf.js";
import type { AwkProgram, AwkRule, AwkStatement } from "./tree.js";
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

/**
 * Compiles statements into instructions for AwkMachine. A label is a jump target: it is created as `{ at: 0 }`, and
 * `bindLabel` fills in its address later. `frameSize` also has the type Label, but its `at` counts the current
 * function's local variables.
 */
export class Compiler extends ExpressionCompiler {
  private readonly loops: AwkLoop[] = [];
  private hiddenVariableCount = 0;

  program(program: AwkProgram): AwkEntryPoints {
    for (const [name, { parameters, body }] of program.functions) {
      const entry = this.functionEntries.get(name) as Label & { readonly frameSize: Label };
      this.bindLabel(entry);
      this.locals = [...parameters];
      this.frameSize = entry.frameSize;
      this.frameSize.at = parameters.length;
      this.compileStatement(body);
      this.emit((machine) => {
        machine.popFrame();
        machine.push(undefined);
      });
    }
    this.locals = [];
    this.frameSize = undefined;
    const compileSection = (compile: () => void): number => {
      const at = this.instructions.length;
      compile();
      this.emit((machine) => machine.stop());
      return at;
    };
    const compileAll = (statements: readonly AwkStatement[]) => () => {
      for (const child of statements) this.compileStatement(child);
    };
    const compileRules = (): void => {
      for (const rule of program.rules) this.compileRule(rule);
    };
    return {
      begin: program.begin.length > 0 ? compileSection(compileAll(program.begin)) : undefined,
      rules: program.rules.length > 0 ? compileSection(compileRules) : undefined,
      end: program.end.length > 0 ? compileSection(compileAll(program.end)) : undefined,
    };
  }

  /** Compiles `pattern { … }`, or the range form `from, to { … }`. */
  private compileRule({ patterns: [from, to], body }: AwkRule): void {
    const inRangeLabel = { at: 0 };
    const skipLabel = { at: 0 };
    // A hidden variable records whether the range is active. The space in its name prevents clashes with user
    // variables.
    const rangeState = this.resolveVariable(`range ${this.hiddenVariableCount++}`);
    if (to)
      this.emit((machine) => {
        if (rangeState(machine).value) machine.programCounter = inRangeLabel.at;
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
      case "if": {
        const elseLabel = { at: 0 };
        const endLabel = { at: 0 };
        this.compileExpression(node.condition);
        this.jumpIf(false, elseLabel);
        this.compileStatement(node.whenTrue);
        if (node.whenFalse) this.jump(endLabel);
        this.bindLabel(elseLabel);
        if (node.whenFalse) this.compileStatement(node.whenFalse);
        this.bindLabel(endLabel);
        return;
      }
      case "loop":
        this.compileLoop(node);
        return;
      case "each":
        this.compileForIn(node);
        return;
      case "delete": {
        const cell = this.resolveVariable(node.name);
        const { keys } = node;
        if (!keys) {
          this.emit((machine) => requireArray(cell(machine)).clear());
          return;
        }
        this.compileExpressions(keys);
        this.emit((machine) => void requireArray(cell(machine)).delete(machine.popKey(keys.length)));
        return;
      }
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
      case "nextfile": {
        const { kind } = node;
        this.emit((machine) => machine.stop(kind as AwkJump));
        return;
      }
      case "break":
      case "continue": {
        const loop = this.loops.at(-1);
        if (!loop) throw new CommandError(`${node.kind} outside of a loop`);
        this.jump(node.kind === "break" ? loop.breakLabel : loop.continueLabel);
        return;
      }
    }
  }

  private compileLoop({ init, condition, step, body, isDoWhile }: Extract<AwkStatement, { kind: "loop" }>): void {
    const startLabel = { at: 0 };
    const continueLabel = { at: 0 };
    const breakLabel = { at: 0 };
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
    const continueLabel = { at: 0 };
    const breakLabel = { at: 0 };
    const cell = this.resolveVariable(name);
    const source = this.resolveVariable(array);
    const keys = this.temporaryVariable();
    this.emit((machine) => {
      keys(machine).value = [...requireArray(source(machine)).keys()].reverse() as unknown as AwkValue;
    });
    this.bindLabel(continueLabel);
    this.emit((machine) => {
      const remainingKeys = keys(machine).value as unknown as string[];
      const key = remainingKeys.pop();
      if (key === undefined) machine.programCounter = breakLabel.at;
      else cell(machine).value = key;
    });
    this.compileLoopBody({ continueLabel, breakLabel }, body);
    this.jump(continueLabel);
    this.bindLabel(breakLabel);
  }

  /** Allocates an anonymous temporary variable. */
  private temporaryVariable(): (machine: AwkMachine) => AwkVariable {
    if (this.frameSize === undefined) return this.resolveVariable(`keys ${this.hiddenVariableCount++}`);
    const index = this.frameSize.at++;
    return (machine) => machine.locals[index];
  }

  private compileLoopBody(loop: AwkLoop, body: AwkStatement): void {
    this.loops.push(loop);
    this.compileStatement(body);
    this.loops.pop();
  }

  private compilePrint({ kind, items, to }: Extract<AwkStatement, { kind: "print" | "printf" }>): void {
    this.compileExpressions(items);
    if (to) this.compileExpression(to.target);
    const count = items.length;
    this.emit((machine) => {
      const output = to ? machine.streams.output(to.operator, machine.popText()) : machine.streams.stdout;
      const values = (count > 0 ? machine.stack.splice(-count) : []) as AwkValue[];
      if (kind === "printf")
        return output.add(formatValues(machine.text(values[0]), values.slice(1), (value) => machine.text(value)));
      const [format, fieldSeparator, recordSeparator] = ["OFMT", "OFS", "ORS"].map((name) =>
        machine.text(machine.globalVariable(name).value as AwkValue),
      );
      const text =
        count === 0 ? machine.record.recordText() : values.map((value) => toText(value, format)).join(fieldSeparator);
      return output.add(text + recordSeparator);
    });
  }
}
