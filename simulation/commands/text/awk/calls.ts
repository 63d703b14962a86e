/** awk's built-in functions that modify variables, or take arrays or regular expressions. */

import { isYieldDue, type Pausable } from "../../../../api/machinery/work.js";
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { Regex } from "../../../lib/regex/index.js";
import { type ReplacementPart, replaceInSteps } from "../../../lib/regex/replace.js";
import type { ExpressionCompiler } from "./compiler.js";
import { type AwkArity, BUILTINS } from "./functions.js";
import type { AwkMachine } from "./machine.js";
import { splitFields } from "./record.js";
import type { AwkExpression, AwkTarget } from "./tree.js";
import { resolveUsage } from "./usage.js";
import { type AwkValue, InputText, requireArray, requireScalar } from "./values.js";

type AwkCall = Extract<AwkExpression, { kind: "call" }>;
/** `$0`, the default operand. */
const RECORD: AwkTarget = { kind: "field", operand: { kind: "constant", value: 0 }, location: "" };

/**
 * Parses the replacement string of `sub` or `gsub`. `&` stands for the matched text, and `\&` for a literal ampersand.
 */
function parseReplacement(text: string): ReplacementPart[] {
  const pieces = text.match(/\\[\\&]|&|[^\\&]+|\\/g) ?? [];
  return pieces.map((piece): ReplacementPart => {
    if (piece === "&") return { group: 0 };
    const isEscape = /^\\./.test(piece);
    return isEscape ? piece[1] : piece;
  });
}

interface SpecialCall extends AwkArity {
  compile(compiler: ExpressionCompiler, args: readonly AwkExpression[]): void;
}
const SPECIAL_CALLS: Readonly<Record<string, SpecialCall>> = {
  length: { minArgs: 0, maxArgs: 1, compile: compileLength },
  split: { minArgs: 2, maxArgs: 3, compile: compileSplit },
  match: { minArgs: 2, maxArgs: 2, compile: compileMatch },
  sub: { minArgs: 2, maxArgs: 3, compile: (compiler, args) => compileSubstitute(compiler, args, { isGlobal: false }) },
  gsub: { minArgs: 2, maxArgs: 3, compile: (compiler, args) => compileSubstitute(compiler, args, { isGlobal: true }) },
};

export function compileCall(compiler: ExpressionCompiler, { name, args, location }: AwkCall): void {
  const special = Object.hasOwn(SPECIAL_CALLS, name) ? SPECIAL_CALLS[name] : undefined;
  const arity = special ?? (Object.hasOwn(BUILTINS, name) ? BUILTINS[name] : undefined);
  const isMissing = compiler.dialect.isMawk && /^(?:and|x?or|[lr]shift|compl)$/.test(name);
  if (!arity || isMissing) throw new CommandError(`${location}: ${unsimulatedOrUnknown(`the function ${name}`)}`);
  if (args.length < arity.minArgs) throw new CommandError(`${location}: Too few arguments`);
  if (args.length > arity.maxArgs)
    throw new CommandError(`${location}: ${unsimulatedOrUnknown(`${name} with ${args.length} arguments`)}`);
  if (special) {
    special.compile(compiler, args);
    return;
  }

  const { run } = BUILTINS[name];
  compiler.compileExpressions(args);
  const count = args.length;
  compiler.emit((machine) => {
    const result = run(machine, count > 0 ? (machine.stack.splice(-count) as AwkValue[]) : []);
    if (!(result instanceof Promise)) return machine.push(result);
    return result.then((value) => machine.push(value));
  });
}

function compileLength(compiler: ExpressionCompiler, [operand = RECORD]: readonly AwkExpression[]): void {
  if (operand.kind === "name") {
    const usage = compiler.usageOf(operand.name);
    // The old mawk takes a parameter for a scalar, unless it has been used as an array before.
    const isScalar = compiler.dialect.isOldMawk && compiler.locals.includes(operand.name) && !resolveUsage(usage).kind;
    const getVariable = compiler.resolveVariable(operand.name, isScalar ? "scalar" : undefined);
    compiler.emit((machine) => {
      const variable = getVariable(machine);
      if (machine.dialect.isBusybox && usage.isPassed && variable.value instanceof Map)
        refuse("the length of an array that was passed to a function");
      machine.push(
        variable.value instanceof Map ? variable.value.size : machine.toText(requireScalar(variable)).length,
      );
    });
    return;
  }
  compiler.compileExpression(operand);
  compiler.emit((machine) => machine.push(machine.popText().length));
}

function compileSplit(compiler: ExpressionCompiler, [text, target, separator]: readonly AwkExpression[]): void {
  if (target.kind !== "name") throw new CommandError("split: second argument is no array");
  const getVariable = compiler.resolveVariable(target.name, "array");
  compiler.compileExpression(text);
  if (separator) compiler.compilePattern(separator);
  function* split(machine: AwkMachine): Pausable<void> {
    const fieldSeparator = separator ? machine.stack.pop() : machine.globalVariable("FS").value;
    const pattern = fieldSeparator instanceof Regex ? fieldSeparator : machine.toText(fieldSeparator as AwkValue);
    if (machine.dialect.isBusybox && machine.globalVariable("RS").value === "" && /^[^ \n]$/.test(`${pattern}`))
      refuse("split at a character while RS is empty");
    const parts = splitFields(machine.popText(), pattern, machine.dialect);
    const array = requireArray(getVariable(machine));
    array.clear();
    for (const [i, part] of parts.entries()) {
      machine.setElement(array, String(i + 1), new InputText(part));
      if (isYieldDue()) yield;
    }
    machine.push(parts.length);
  }
  compiler.emit((machine) => machine.finish(split(machine)));
}

function compileMatch(compiler: ExpressionCompiler, [text, pattern]: readonly AwkExpression[]): void {
  compiler.compileExpression(text);
  compiler.compilePattern(pattern);
  compiler.emit((machine) => {
    const regex = machine.regex(machine.stack.pop());
    const match = regex.find(machine.popText());
    machine.globalVariable("RSTART").value = match ? match.start + 1 : 0;
    machine.globalVariable("RLENGTH").value = match ? match.end - match.start : -1;
    machine.push(match ? match.start + 1 : 0);
  });
}

function compileSubstitute(
  compiler: ExpressionCompiler,
  [pattern, text, target = RECORD]: readonly AwkExpression[],
  { isGlobal }: { readonly isGlobal: boolean },
): void {
  const isAssignable = target.kind === "name" || target.kind === "element" || target.kind === "field";
  // If the target is not assignable, the substitution only returns its count.
  const storage = isAssignable ? compiler.compileTarget(target) : undefined;
  if (!storage) compiler.compileExpression(target);
  compiler.compilePattern(pattern);
  compiler.compileExpression(text);
  function* substitute(machine: AwkMachine): Pausable<void> {
    const replacement = machine.popText();
    const parts = parseReplacement(replacement);
    const regex = machine.regex(machine.stack.pop());
    const { isBusybox } = machine.dialect;
    if (isBusybox && /\\[^\\&]/.test(replacement.replaceAll("\\\\", ""))) refuse("a lone backslash in a replacement");
    if (isBusybox && isGlobal && replacement !== "" && regex.find("\x01\x01", 1)?.end === 1)
      refuse("gsub with a pattern that matches between any two characters");
    const before = machine.toText(storage ? storage.load(machine) : machine.pop());
    const result = yield* replaceInSteps(before, regex, { parts, isGlobal, nth: 1 });
    // The target's array key or field number is still on the stack. `store` pops it, so pop it here if nothing is
    // stored.
    // BusyBox assigns even without a match, which rebuilds the record.
    if (storage && (result || isBusybox)) storage.store(machine, result?.text ?? before);
    else if (storage && target.kind !== "name") machine.pop();
    machine.push(result?.count ?? 0);
  }
  compiler.emit((machine) => machine.finish(substitute(machine)));
}
