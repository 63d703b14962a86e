/** Finds the commands of a script without running it. */
import { ShellParser } from "../shell/language/parser.js";
import type { CommandList, Redirection, ShellCommand, ShellWord } from "../shell/language/tree.js";

export interface Script {
  /**
   * In the order of the text, with commands that may never run. `$` stands for words that are known only when the
   * script runs.
   */
  readonly commands: readonly (readonly string[])[];
  /** Some commands run only if another one fails. */
  readonly hasBranches: boolean;
  readonly hasLoops: boolean;
  /** The script writes files, or has effects that cannot be known here. */
  readonly isBusy: boolean;
}

/** Commands that run the command after them. */
const PREFIXES = new Set(["env", "exec", "nohup", "setsid"]);
const NOWHERE = /^\/dev\/(?:null|stdout|stderr)$/;

class Outline implements Script {
  readonly commands: (readonly string[])[] = [];
  hasBranches = false;
  hasLoops = false;
  isBusy = false;

  list(list: CommandList): void {
    this.hasBranches ||= list.some(({ rest }) => rest.some(({ isAnd }) => !isAnd));
    for (const { first, rest } of list)
      for (const { commands } of [first, ...rest.map(({ pipeline }) => pipeline)])
        for (const one of commands) this.command(one);
  }

  private word(word: ShellWord | undefined): void {
    const visit = (parts: ShellWord["parts"]): void => {
      for (const part of parts) {
        if (part.kind === "quotes") visit(part.parts);
        else if (part.kind === "number") visit(part.expression.parts);
        else if (part.kind === "output" || part.kind === "stream") this.isBusy = true;
        else if (part.kind === "parameter") {
          this.isBusy ||= part.operator?.endsWith("?") === true;
          for (const inner of [part.index, part.word, part.second]) if (inner) visit(inner.parts);
        }
      }
    };
    if (word && word.plain === undefined) visit(word.parts);
  }

  private redirection({ operator, target }: Redirection): void {
    if (!(operator.endsWith("&") || NOWHERE.test(target.plain ?? ""))) this.isBusy = true;
    this.word(target);
  }

  private simple(words: readonly ShellWord[]): void {
    const plain = words.map((word) => word.plain ?? "$");
    while (PREFIXES.has(plain[0]) && plain.length > 1) {
      plain.shift();
      while (/^-|^\w+=/.test(plain[0] ?? "")) plain.shift();
    }
    if (plain.length > 0) this.commands.push(plain);
    for (const word of words) this.word(word);
  }

  private command(command: ShellCommand): void {
    for (const one of command.redirections) this.redirection(one);
    if (command.kind === "simple") {
      for (const { value, items = [] } of command.assignments) for (const word of [value, ...items]) this.word(word);
      this.simple(command.words);
    } else if (command.kind === "group" || command.kind === "subshell") this.list(command.body);
    else if (command.kind === "while" || command.kind === "for" || command.kind === "count") {
      this.hasLoops = true;
      if (command.kind === "for") for (const word of command.words ?? []) this.word(word);
      if (command.kind === "while") this.list(command.test);
      this.list(command.body);
    } else this.isBusy = true;
  }
}

/** The last script is remembered, as all pods of a set have the same one. */
let last: { readonly text: string; readonly isBash: boolean; readonly script: Script | undefined } | undefined;

/** Undefined: the script has a syntax error. */
export function readScript(text: string, isBash: boolean): Script | undefined {
  if (last?.text === text && last.isBash === isBash) return last.script;
  let script: Outline | undefined = new Outline();
  try {
    script.list(new ShellParser(text, { dialect: isBash ? "bash" : "ash" }).all());
  } catch {
    script = undefined;
  }
  last = { text, isBash, script };
  return script;
}
