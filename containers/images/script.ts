/** Finds the commands of a script without running it. */
import { ShellParser } from "../shell/language/parser.js";
import type { CommandList, Redirection, ShellCommand, ShellWord, TestExpression } from "../shell/language/tree.js";

export interface Script {
  /**
   * In the order of the text, with commands that may never run. `$` stands for words that are known only when the
   * script runs.
   */
  readonly commands: readonly (readonly string[])[];
  readonly functions: ReadonlySet<string>;
  /** Files that the script writes. */
  readonly written: ReadonlySet<string>;
  readonly hasLoops: boolean;
  /** The script writes files, or has effects that cannot be known here. */
  readonly isBusy: boolean;
}

/** Commands that run the command after them. */
const PREFIXES = new Set(["command", "env", "exec", "nohup", "setsid"]);
const NOWHERE = /^\/dev\/(?:null|stdout|stderr)$/;

class Outline implements Script {
  readonly commands: (readonly string[])[] = [];
  readonly functions = new Set<string>();
  readonly written = new Set<string>();
  hasLoops = false;
  isBusy = false;

  list(list: CommandList): void {
    for (const { first, rest } of list)
      for (const { commands } of [first, ...rest.map(({ pipeline }) => pipeline)])
        for (const one of commands) this.command(one);
  }

  private word(word: ShellWord | undefined): void {
    const visit = (parts: ShellWord["parts"]): void => {
      for (const part of parts) {
        if (part.kind === "quotes") visit(part.parts);
        else if (part.kind === "number") visit(part.expression.parts);
        else if (part.kind === "output" || part.kind === "stream") {
          this.isBusy = true;
          this.list(part.body);
        } else if (part.kind === "parameter")
          for (const inner of [part.index, part.word, part.second]) if (inner) visit(inner.parts);
      }
    };
    if (word && word.plain === undefined) visit(word.parts);
  }

  private redirection({ operator, target }: Redirection): void {
    if (!(operator.endsWith("&") || NOWHERE.test(target.plain ?? ""))) this.isBusy = true;
    if (operator.includes(">") && target.plain) this.written.add(target.plain);
    this.word(target);
  }

  private test(test: TestExpression): void {
    if (test.kind === "one") this.word(test.word);
    else if (test.kind === "not") this.test(test.test);
    else if (test.kind === "two") for (const word of [test.left, test.right]) this.word(word);
    else for (const side of [test.left, test.right]) this.test(side);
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
    } else if (command.kind === "function") {
      this.functions.add(command.name);
      this.command(command.body);
    } else if (command.kind === "test") this.test(command.test);
    else if (command.kind !== "number") this.compound(command);
  }

  private compound(command: Exclude<ShellCommand, { readonly kind: "simple" | "function" | "test" | "number" }>): void {
    if (command.kind === "while" || command.kind === "for" || command.kind === "count") this.hasLoops = true;
    if (command.kind === "case") this.isBusy = true;
    if (command.kind === "for") for (const word of command.words ?? []) this.word(word);
    if (command.kind === "while") this.list(command.test);
    if (command.kind === "if" || command.kind === "case") {
      for (const branch of command.branches)
        for (const list of ["test" in branch ? branch.test : [], branch.body]) this.list(list);
      if (command.kind === "if") this.list(command.otherwise ?? []);
    } else this.list(command.body);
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
