/** Finds the commands of a script without running it. */

import type { CommandList, Redirection, ShellCommand, ShellWord } from "../shell/language/tree.js";
import { parseScript } from "../syntax.js";

export interface Script {
  /**
   * The commands in source order, including any that may never run. `$` stands for a word that is known only at run
   * time.
   */
  readonly commands: readonly (readonly string[])[];
  /** Whether the script runs some commands only after a failure. */
  readonly hasBranches: boolean;
  readonly hasLoops: boolean;
  /** Whether the script writes files, or has effects that cannot be determined without running it. */
  readonly hasSideEffects: boolean;
}

/** Wrapper commands that execute their arguments. */
const WRAPPER_COMMANDS = new Set(["env", "exec", "nohup", "setsid"]);
const STANDARD_DEVICE = /^\/dev\/(?:null|stdout|stderr)$/;

/** Walks a script's syntax tree, and collects the fields of `Script`. */
class Outline implements Script {
  readonly commands: (readonly string[])[] = [];
  hasBranches = false;
  hasLoops = false;
  hasSideEffects = false;

  visitList(list: CommandList): void {
    // Only the `||` operator counts as a branch.
    this.hasBranches ||= list.some(({ rest }) => rest.some(({ isAnd }) => !isAnd));
    for (const { first, rest } of list) {
      const pipelines = [first, ...rest.map(({ pipeline }) => pipeline)];
      for (const command of pipelines.flatMap(({ commands }) => commands)) this.visitCommand(command);
    }
  }

  private visitWord(word: ShellWord | undefined): void {
    if (word && word.plain === undefined) this.visitParts(word.parts);
  }

  private visitParts(parts: ShellWord["parts"] = []): void {
    for (const part of parts) {
      switch (part.kind) {
        case "quotes":
          this.visitParts(part.parts);
          break;
        case "number":
          this.visitParts(part.expression.parts);
          break;
        case "output": // A command substitution.
        case "stream": // A process substitution.
          this.hasSideEffects = true;
          break;
        case "parameter":
          // `${x?}` can end the script.
          if (part.operator?.endsWith("?")) this.hasSideEffects = true;
          for (const inner of [part.index, part.word, part.second]) this.visitParts(inner?.parts);
      }
    }
  }

  private visitRedirection({ operator, target }: Redirection): void {
    // Duplicating a descriptor, as in `2>&1`, touches no file.
    if (!(operator.endsWith("&") || STANDARD_DEVICE.test(target.plain ?? ""))) this.hasSideEffects = true;
    this.visitWord(target);
  }

  private visitSimpleCommand(words: readonly ShellWord[]): void {
    const literalWords = words.map((word) => word.plain ?? "$");
    while (WRAPPER_COMMANDS.has(literalWords[0]) && literalWords.length > 1) {
      literalWords.shift();
      // Skip the wrapper's flags and variable assignments.
      while (/^-|^\w+=/.test(literalWords[0] ?? "")) literalWords.shift();
    }
    if (literalWords.length > 0) this.commands.push(literalWords);
    for (const word of words) this.visitWord(word);
  }

  private visitCommand(command: ShellCommand): void {
    for (const redirection of command.redirections) this.visitRedirection(redirection);
    switch (command.kind) {
      case "simple":
        for (const { value, items = [] } of command.assignments) {
          for (const word of [value, ...items]) this.visitWord(word);
        }
        this.visitSimpleCommand(command.words);
        break;
      case "group":
      case "subshell":
        this.visitList(command.body);
        break;
      case "for":
        for (const word of command.words ?? []) this.visitWord(word);
        this.visitLoopBody(command.body);
        break;
      case "while":
        this.visitList(command.test);
        this.visitLoopBody(command.body);
        break;
      case "count":
        this.visitLoopBody(command.body);
        break;
      default:
        this.hasSideEffects = true;
    }
  }

  private visitLoopBody(body: CommandList): void {
    this.hasLoops = true;
    this.visitList(body);
  }
}

/** Lists a script's commands. Returns undefined if the script cannot be parsed. */
export function analyzeScript(text: string, isBash: boolean): Script | undefined {
  const list = parseScript(text, isBash);
  if (!list) return undefined;
  const outline = new Outline();
  outline.visitList(list);
  return outline;
}
