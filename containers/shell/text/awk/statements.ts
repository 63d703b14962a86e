import { CommandError } from "../../options.js";
import { ExpressionCompiler, type Label } from "./compiler.js";
import type { AwkJump, AwkMachine } from "./machine.js";
import { formatValues } from "./printf.js";
import type { AwkProgram, AwkRule, AwkStatement } from "./tree.js";
import { type AwkValue, type AwkVariable, arrayOf, isTrue, toText } from "./values.js";

interface AwkLoop {
  readonly out: Label;
  readonly again: Label;
}

/** The start addresses of the BEGIN, main and END sections, if the program has them. */
export interface AwkEntryPoints {
  readonly begin?: number;
  readonly rules?: number;
  readonly end?: number;
}

/** Compiles a program into steps. */
export class Compiler extends ExpressionCompiler {
  private readonly loops: AwkLoop[] = [];
  private ranges = 0;

  program(program: AwkProgram): AwkEntryPoints {
    for (const [name, { parameters, body }] of program.functions) {
      const entry = this.entries.get(name) as Label & { readonly size: Label };
      this.mark(entry);
      this.locals = [...parameters];
      this.size = entry.size;
      this.size.at = parameters.length;
      this.statement(body);
      this.emit((machine) => {
        machine.popFrame();
        machine.push(undefined);
      });
    }
    this.locals = [];
    this.size = undefined;
    const part = (compile: () => void): number => {
      const at = this.steps.length;
      compile();
      this.emit((machine) => machine.stop());
      return at;
    };
    const all = (statements: readonly AwkStatement[]) => () => {
      for (const statement of statements) this.statement(statement);
    };
    const rules = (): void => {
      for (const rule of program.rules) this.rule(rule);
    };
    return {
      begin: program.begin.length > 0 ? part(all(program.begin)) : undefined,
      rules: program.rules.length > 0 ? part(rules) : undefined,
      end: program.end.length > 0 ? part(all(program.end)) : undefined,
    };
  }

  private rule({ patterns: [from, to], body }: AwkRule): void {
    const [inside, past] = [{ at: 0 }, { at: 0 }];
    // A hidden variable records whether the range is active. The space in its name prevents clashes with user
    // variables.
    const state = this.cellOf(`range ${this.ranges++}`);
    if (to)
      this.emit((machine) => {
        if (state(machine).value) machine.at = inside.at;
      });
    if (from) {
      this.expression(from);
      this.jumpIf(false, past);
    }
    if (to) {
      this.mark(inside);
      this.expression(to);
      this.emit((machine) => {
        state(machine).value = isTrue(machine.pop()) ? 0 : 1;
      });
    }
    this.statement(body);
    this.mark(past);
  }

  private statement(node: AwkStatement): void {
    switch (node.kind) {
      case "block":
        for (const statement of node.statements) this.statement(statement);
        return;
      case "expression":
        this.expression(node.of);
        this.emit((machine) => void machine.pop());
        return;
      case "print":
      case "printf":
        this.print(node);
        return;
      case "if": {
        const [no, end] = [{ at: 0 }, { at: 0 }];
        this.expression(node.condition);
        this.jumpIf(false, no);
        this.statement(node.yes);
        if (node.no) this.jump(end);
        this.mark(no);
        if (node.no) this.statement(node.no);
        this.mark(end);
        return;
      }
      case "loop":
        this.loop(node);
        return;
      case "each":
        this.compileForIn(node);
        return;
      case "delete": {
        const cell = this.cellOf(node.name);
        const { keys } = node;
        if (!keys) {
          this.emit((machine) => arrayOf(cell(machine)).clear());
          return;
        }
        this.expressions(keys);
        this.emit((machine) => void arrayOf(cell(machine)).delete(machine.popKey(keys.length)));
        return;
      }
      case "return":
        if (node.value) this.expression(node.value);
        else this.emit((machine) => machine.push(undefined));
        this.emit((machine) => machine.popFrame());
        return;
      case "exit":
        if (node.value) this.expression(node.value);
        this.emit((machine) => {
          if (node.value) machine.code = Number(toText(machine.pop(), "%d")) & 255;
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
        this.jump(node.kind === "break" ? loop.out : loop.again);
        return;
      }
    }
  }

  private loop({ first, condition, step, body, isAfter }: Extract<AwkStatement, { kind: "loop" }>): void {
    const [top, again, out] = [{ at: 0 }, { at: 0 }, { at: 0 }];
    if (first) this.statement(first);
    this.mark(top);
    if (condition && !isAfter) {
      this.expression(condition);
      this.jumpIf(false, out);
    }
    this.inLoop({ again, out }, body);
    this.mark(again);
    if (step) this.statement(step);
    if (condition && isAfter) {
      this.expression(condition);
      this.jumpIf(true, top);
    } else this.jump(top);
    this.mark(out);
  }

  /** Iterates over the keys that exist at the start. */
  private compileForIn({ name, array, body }: Extract<AwkStatement, { kind: "each" }>): void {
    const [again, out] = [{ at: 0 }, { at: 0 }];
    const [cell, source] = [this.cellOf(name), this.cellOf(array)];
    const keys = this.temporaryVariable();
    this.emit((machine) => {
      keys(machine).value = [...arrayOf(source(machine)).keys()].reverse() as unknown as AwkValue;
    });
    this.mark(again);
    this.emit((machine) => {
      const left = keys(machine).value as unknown as string[];
      const key = left.pop();
      if (key === undefined) machine.at = out.at;
      else cell(machine).value = key;
    });
    this.inLoop({ again, out }, body);
    this.jump(again);
    this.mark(out);
  }

  /** Allocates an anonymous temporary variable. */
  private temporaryVariable(): (machine: AwkMachine) => AwkVariable {
    if (this.size === undefined) return this.cellOf(`keys ${this.ranges++}`);
    const index = this.size.at++;
    return (machine) => machine.cells[index];
  }

  private inLoop(loop: AwkLoop, body: AwkStatement): void {
    this.loops.push(loop);
    this.statement(body);
    this.loops.pop();
  }

  private print({ kind, items, to }: Extract<AwkStatement, { kind: "print" | "printf" }>): void {
    this.expressions(items);
    if (to) this.expression(to.target);
    const count = items.length;
    this.emit((machine) => {
      const out = to ? machine.streams.output(to.how, machine.popText()) : machine.streams.stdout;
      const values = (count > 0 ? machine.stack.splice(-count) : []) as AwkValue[];
      if (kind === "printf")
        return out.add(formatValues(machine.text(values[0]), values.slice(1), (value) => machine.text(value)));
      const [format, between, end] = ["OFMT", "OFS", "ORS"].map((name) =>
        machine.text(machine.cell(name).value as AwkValue),
      );
      const text =
        count === 0 ? machine.record.recordText() : values.map((value) => toText(value, format)).join(between);
      return out.add(text + end);
    });
  }
}
