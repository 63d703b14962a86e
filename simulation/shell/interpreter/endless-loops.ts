/**
 * Recognizes loops that have no way out, such as `while true; do i=$((i+1)); done`. Such a loop cannot end, sleep or fill
 * the memory in a later round. A loop with anything that is not listed here may.
 */

import { pipelinesOf } from "../state/causes.js";
import type { Shell } from "../state/shell.js";
import { joinLiteralParts } from "../syntax/scanner.js";
import type { Assignment, CommandList, Redirection, ShellCommand, ShellWord, WordPart } from "../syntax/tree.js";
import type { Loop } from "./supervised.js";

const ALWAYS_TRUE = /^(?:true|:|\[ \w+ \]|\(\( ?1 ?\)\))$/;
const DEVICE = /^\/dev\/(?:null|zero|u?random)$/;
/** A division by a variable can end the shell, and an assignment to an element can make an array grow. */
const RISKY_ARITHMETIC = /\[|[/%](?! *[1-9])/;

const INFALLIBLE_COMMANDS = new Set([":", "true", "echo"]);
const FALLIBLE_COMMANDS = new Set([
  ...["false", "test", "[", "let", "expr", "printf", "date", "hostname", "seq"],
  ...["cat", "head", "dd", "wc", "bc", "base64", "md5sum", "sha1sum", "sha256sum", "sha512sum", "wget", "curl"],
]);
/** The arguments with which one of those commands can fail the shell, or store more in each round. */
const RISKY_ARGUMENTS: Readonly<Record<string, RegExp>> = {
  let: RISKY_ARITHMETIC,
  printf: /^-v/,
  dd: /^of=(?!\/dev\/null$)/,
};

/** Returns the text of a word without its expansions. */
const literalText = (parts: readonly WordPart[]): string =>
  joinLiteralParts(parts.flatMap((part) => (part.kind === "quotes" ? part.parts : [part])));

/** Checks the syntax of a loop's body, and collects the names of its commands. */
class BodyChecker {
  readonly names = new Set<string>();

  allowsList(list: CommandList): boolean {
    const commands = pipelinesOf(list).flatMap((pipeline) => pipeline.commands);
    return !list.some(({ isBackground }) => isBackground) && commands.every((command) => this.allowsCommand(command));
  }

  allowsArithmetic(expression: ShellWord): boolean {
    return this.allowsWord(expression) && !RISKY_ARITHMETIC.test(literalText(expression.parts));
  }

  private allowsCommand(command: ShellCommand): boolean {
    if (!command.redirections.every(isToDevice)) return false;
    switch (command.kind) {
      case "simple":
        return command.assignments.every((item) => this.allowsAssignment(item)) && this.allowsCall(command.words);
      case "group":
      case "subshell":
        return this.allowsList(command.body);
      case "if":
        return this.allowsList([
          ...command.branches.flatMap(({ test, body }) => [...test, ...body]),
          ...(command.otherwise ?? []),
        ]);
      case "for":
        return (command.words ?? []).every((word) => this.allowsWord(word)) && this.allowsList(command.body);
      case "number":
        this.names.add("let");
        return this.allowsArithmetic(command.expression);
      default:
        return false;
    }
  }

  private allowsCall(words: readonly ShellWord[]): boolean {
    if (words.length === 0) return true;
    const [{ parts }, ...args] = words;
    const name = literalText(parts);
    const isListed = INFALLIBLE_COMMANDS.has(name) || FALLIBLE_COMMANDS.has(name);
    if (!isListed || parts.some(({ kind }) => kind !== "text")) return false;
    this.names.add(name);
    return args.every((word) => this.allowsWord(word) && !RISKY_ARGUMENTS[name]?.test(literalText(word.parts)));
  }

  /** A value that is made of other values can grow, unless it is a number. */
  private allowsAssignment({ index, isAppend, items, value }: Assignment): boolean {
    const isBounded = value.parts.every(({ kind }) => kind === "text" || kind === "number");
    return isBounded && !index && !isAppend && !items && this.allowsWord(value);
  }

  private allowsWord({ parts }: Pick<ShellWord, "parts">): boolean {
    return parts.every((part) => {
      if (part.kind === "quotes") return this.allowsWord(part);
      if (part.kind === "number") return this.allowsArithmetic(part.expression);
      if (part.kind === "output") return this.allowsList(part.body);
      return part.kind === "text" || (part.kind === "parameter" && !part.operator && !part.index);
    });
  }
}

const isToDevice = ({ operator, fdVariable, target: { plain = "" } }: Redirection): boolean =>
  !fdVariable && (operator === ">&" ? plain === "1" || plain === "2" : DEVICE.test(plain));

function hasConstantCondition(loop: Loop): boolean {
  if (loop.kind === "count") return loop.expressions[1].parts.length === 0;
  if (loop.kind !== "while" || loop.test.length !== 1) return false;
  const condition = loop.test[0].text.trim();
  return loop.isUntil ? condition === "false" : ALWAYS_TRUE.test(condition);
}

/** Returns the names of the commands in a loop whose syntax has no way out. */
function findCommands(loop: Loop): readonly string[] | undefined {
  const checker = new BodyChecker();
  if (!checker.allowsList(loop.body)) return undefined;
  if (loop.kind === "count" && !checker.allowsArithmetic(loop.expressions[2])) return undefined;
  return [...checker.names];
}

/** An inner loop is entered many times. */
const commandsByLoop = new WeakMap<Loop, readonly string[] | undefined>();

export function isEndlessLoop({ functions, options, traps }: Shell, loop: Loop): boolean {
  if (!hasConstantCondition(loop)) return false;
  const names = commandsByLoop.getOrInsertComputed(loop, findCommands);
  if (!names || traps.get("DEBUG") || [...names, "true", "false", ":"].some((name) => functions.has(name)))
    return false;
  const reactsToFailure = options.has("errexit") || traps.get("ERR") !== undefined;
  return !reactsToFailure || names.every((name) => INFALLIBLE_COMMANDS.has(name));
}
