/** awk's built-in functions that modify variables, or take arrays or regular expressions. */
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { CommandError } from "../../options.js";
import { Regex } from "../regex.js";
import { replace } from "../sed/replace.js";
import type { ReplacementPart } from "../sed/script.js";
import type { ExpressionCompiler } from "./compiler.js";
import { BUILTINS } from "./functions.js";
import { partsOf } from "./record.js";
import type { AwkExpression, AwkTarget } from "./tree.js";
import { type AwkValue, arrayOf, InputText, scalarOf } from "./values.js";

type AwkCall = Extract<AwkExpression, { kind: "call" }>;
const RECORD: AwkTarget = { kind: "field", of: { kind: "constant", value: 0 } };
/** Parses a replacement: `&` is the match, `\&` an ampersand. */
function parseReplacement(text: string): ReplacementPart[] {
  const parts: ReplacementPart[] = [];
  for (const piece of text.match(/\\[\\&]|&|[^\\&]+|\\/g) ?? [])
    parts.push(piece === "&" ? { group: 0 } : /^\\./.test(piece) ? piece[1] : piece);
  return parts;
}

interface SpecialCall {
  readonly min: number;
  readonly max: number;
  compile(compiler: ExpressionCompiler, args: readonly AwkExpression[]): void;
}
const SPECIAL: Readonly<Record<string, SpecialCall>> = {
  length: { min: 0, max: 1, compile: length },
  split: { min: 2, max: 3, compile: split },
  match: { min: 2, max: 2, compile: match },
  sub: { min: 2, max: 3, compile: (compiler, args) => substitute(compiler, args, false) },
  gsub: { min: 2, max: 3, compile: (compiler, args) => substitute(compiler, args, true) },
};

export function compileCall(compiler: ExpressionCompiler, { name, args, line }: AwkCall): void {
  const special = Object.hasOwn(SPECIAL, name) ? SPECIAL[name] : undefined;
  const counts = special ?? (Object.hasOwn(BUILTINS, name) ? BUILTINS[name] : undefined);
  if (!counts) throw new CommandError(`cmd. line:${line}: ${unsimulatedOrUnknown(`the function ${name}`)}`);
  if (args.length < counts.min) throw new CommandError(`cmd. line:${line}: Too few arguments`);
  if (args.length > counts.max) throw new CommandError(`cmd. line:${line}: Too many arguments`);
  if (special) {
    special.compile(compiler, args);
    return;
  }
  const { run } = BUILTINS[name];
  compiler.expressions(args);
  const count = args.length;
  compiler.emit((machine) => {
    const result = run(machine, count > 0 ? (machine.stack.splice(-count) as AwkValue[]) : []);
    if (!(result instanceof Promise)) return machine.push(result);
    return result.then((value) => machine.push(value));
  });
}

function length(compiler: ExpressionCompiler, [of = RECORD]: readonly AwkExpression[]): void {
  if (of.kind === "name") {
    const cell = compiler.cellOf(of.name);
    compiler.emit((machine) => {
      const variable = cell(machine);
      machine.push(variable.value instanceof Map ? variable.value.size : machine.text(scalarOf(variable)).length);
    });
    return;
  }
  compiler.expression(of);
  compiler.emit((machine) => machine.push(machine.popText().length));
}

function split(compiler: ExpressionCompiler, [text, into, separator]: readonly AwkExpression[]): void {
  if (into.kind !== "name") throw new CommandError("split: second argument is no array");
  const cell = compiler.cellOf(into.name);
  compiler.expression(text);
  if (separator) compiler.pattern(separator);
  compiler.emit((machine) => {
    const by = separator ? machine.stack.pop() : machine.cell("FS").value;
    const parts = partsOf(machine.popText(), by instanceof Regex ? by : machine.text(by as AwkValue));
    const array = arrayOf(cell(machine));
    array.clear();
    for (const [i, part] of parts.entries()) machine.put(array, String(i + 1), new InputText(part));
    machine.push(parts.length);
  });
}

function match(compiler: ExpressionCompiler, [text, pattern]: readonly AwkExpression[]): void {
  compiler.expression(text);
  compiler.pattern(pattern);
  compiler.emit((machine) => {
    const regex = machine.regex(machine.stack.pop());
    const found = regex.find(machine.popText());
    machine.cell("RSTART").value = found ? found.start + 1 : 0;
    machine.cell("RLENGTH").value = found ? found.end - found.start : -1;
    machine.push(found ? found.start + 1 : 0);
  });
}

function substitute(
  compiler: ExpressionCompiler,
  [pattern, text, target = RECORD]: readonly AwkExpression[],
  isGlobal: boolean,
): void {
  const isTarget = target.kind === "name" || target.kind === "element" || target.kind === "field";
  // If the target is not assignable, the substitution only returns its count.
  const storage = isTarget ? compiler.compileTarget(target) : undefined;
  if (!storage) compiler.expression(target);
  compiler.pattern(pattern);
  compiler.expression(text);
  compiler.emit((machine) => {
    const parts = parseReplacement(machine.popText());
    const regex = machine.regex(machine.stack.pop());
    const before = machine.text(storage ? storage.load(machine) : machine.pop());
    const result = replace(before, regex, { parts, isGlobal, nth: 1 });
    if (result && storage) storage.store(machine, result.text);
    else if (storage && target.kind !== "name") machine.pop();
    machine.push(result?.count ?? 0);
  });
}
