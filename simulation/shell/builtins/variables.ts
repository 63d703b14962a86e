/** The builtins that manage variables: `export`, `readonly`, `unset`, `declare`, `local` and `let`. */

import { writeAndReturn } from "../../lib/io/write.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { evaluateArithmetic } from "../expansion/arithmetic.js";
import { arithmeticContext, resolveSubscript } from "../expansion/words.js";
import { combineValue } from "../interpreter/simple.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import { elementsOf, isVariableName, requireVariableName, type Variable } from "../state/variables.js";
import { formatInitializer, formatVariables } from "./listing.js";
import { updateExportedOptions } from "./settings.js";
import { forEachOperand, splitFlags } from "./usage.js";

/** Matches an array element such as `a[1]`, and captures the name and the subscript. */
const ARRAY_ELEMENT = /^(\w+)\[(.*)\]$/s;

/** Parses `x`, `x=1` or `x+=1`. Throws ShellError. */
function parseAssignment(word: string): { readonly name: string; readonly value?: string; readonly isAppend: boolean } {
  const [, name = word, plus, value] = /^([^=+]*)(\+?)=(.*)$/s.exec(word) ?? [];
  if (ARRAY_ELEMENT.test(name)) throw unsimulatedError(`declaring the element ${name}`);
  return { name: requireVariableName(name, word), value, isAppend: plus === "+" };
}

/** Performs the assignment in `word`, if it has one, and returns the variable's name. */
function applyAssignment(shell: Shell, word: string): string {
  const { name, value, isAppend } = parseAssignment(word);
  if (value === undefined) return name;
  shell.variables.set(name, combineValue(shell, name, value, isAppend));
  if (shell.options.has("allexport")) shell.variables.export(name);
  return name;
}

/** Formats a variable's attributes as flags of `declare`, such as `-rx`, or as `--` if it has none. */
function formatAttributes({ items, isAssociative, isInteger, isReadOnly, isExported }: Variable): string {
  let letters = "";
  if (isAssociative) letters += "A";
  else if (items) letters += "a";
  if (isInteger) letters += "i";
  if (isReadOnly) letters += "r";
  if (isExported) letters += "x";
  return `-${letters || "-"}`;
}

/** Prints the selected variables, each as a command that would recreate it. */
async function printVariables(
  shell: Shell,
  command: string,
  isSelected: (variable: Variable) => unknown,
): Promise<number> {
  let text = "";
  for (const name of shell.variables.names()) {
    const variable = shell.variables.find(name);
    if (!variable || !isSelected(variable)) continue;
    if (shell.variables.isReference(name)) throw unsimulatedError("listing a reference");
    if (variable.nextIndex === 0 && variable.isReadOnly)
      throw unsimulatedError("listing a read-only array without a value");
    const prefix = shell.isBash ? `declare ${formatAttributes(variable)}` : command;
    text += `${prefix} ${name}${formatInitializer(shell, variable)}\n`;
  }
  return writeAndReturn(shell.process.stdout, text);
}

/** Exports functions to child shells, for `export -f`. Source: bash's variables.c, BASHFUNC_PREFIX. */
const exportFunctions = (shell: Shell, names: readonly string[]): Promise<number> =>
  forEachOperand(shell, names, (name) => {
    const { text } = shell.functions.get(name) ?? {};
    if (text === undefined) return `${name}: not a function`;
    shell.variables.set(`BASH_FUNC_${name}%%`, `() ${text}`);
    return shell.variables.export(`BASH_FUNC_${name}%%`);
  });

/** Programs would get the outer value in bash, and a later local one in ash. */
function refuseHidingLocal({ variables }: Shell, name: string): void {
  if (variables.hidesExport(name)) throw unsimulatedError(`removing the local ${name}, which hides an exported one,`);
}

export const exportBuiltin: ShellBuiltin = async (shell, args) => {
  const { letters, words } = splitFlags(args);
  if (letters.includes("f") && shell.isBash) return exportFunctions(shell, words);
  if (words.length === 0) return printVariables(shell, "export", (variable) => variable.isExported);
  for (const word of words) {
    const name = applyAssignment(shell, word);
    if (letters.includes("n") && shell.isBash) refuseHidingLocal(shell, name);
    shell.variables.export(name, !letters.includes("n"));
  }
  updateExportedOptions(shell);
  return 0;
};

export const readonly: ShellBuiltin = async (shell, args) => {
  const { letters, words } = splitFlags(args);
  if (words.length === 0) return printVariables(shell, "readonly", (variable) => variable.isReadOnly);
  for (const word of words) {
    const name = applyAssignment(shell, word);
    if (name === "SECONDS" && shell.isBash) throw unsimulatedError("a read-only SECONDS");
    const variable = shell.variables.find(name) ?? shell.variables.getWritable(name);
    if (letters.includes("A")) setAttribute(variable, "A", true);
    variable.isReadOnly = true;
  }
  return 0;
};

/** Sets a variable, or an element of an array: `a[1]`. */
export function setElement(shell: Shell, target: string, value: string): void {
  const [, name, index] = ARRAY_ELEMENT.exec(target) ?? [];
  if (!isVariableName(name ?? target)) throw new ShellError(`\`${target}': not a valid identifier`, 2);
  if (name === undefined) shell.variables.set(target, value);
  else shell.variables.setItem(name, resolveSubscript(shell, name, index), value);
}

function unsetElement(shell: Shell, name: string, index: string): void {
  const variable = shell.variables.find(name);
  if (!variable) return;
  if (!variable.items) throw unsimulatedError(`unsetting an element of the scalar ${name}`);
  variable.nextIndex = undefined;
  const key = index === "@" || index === "*" ? undefined : resolveSubscript(shell, name, index);
  if (key?.startsWith("-") && !variable.isAssociative) throw new ShellError(`${name}: bad array subscript`);
  if (key === undefined) variable.items.clear();
  else variable.items.delete(key);
}

/** Unsets a function with `-f`, and a variable with `-v`. Without either flag, a variable takes precedence. */
function unsetName(shell: Shell, name: string, letters: string): void {
  if (!letters.includes("f") && !shell.isBash) requireVariableName(name);
  const isFunction = letters.includes("f") || (shell.isBash && !shell.variables.find(name) && !letters.includes("v"));
  if (!isFunction && !shell.isDash) refuseHidingLocal(shell, name);
  if (isFunction) shell.functions.delete(name);
  else shell.variables.unset(name, shell.isBash);
}

export const unset: ShellBuiltin = (shell, args) => {
  const { letters, words } = splitFlags(args);
  for (const word of words) {
    const [, arrayName, index] = ARRAY_ELEMENT.exec(word) ?? [];
    if (arrayName === undefined || !shell.isBash) unsetName(shell, word, letters);
    else unsetElement(shell, arrayName, index);
  }
  return 0;
};

/** Applies a flag of `declare` that decides what a variable can hold. */
function setAttribute(variable: Variable, letter: string, isOn: boolean): void {
  if (letter === "i") variable.isInteger = isOn;
  if (letter === "l") variable.caseConversion = isOn ? "lower" : undefined;
  if (letter === "u") variable.caseConversion = isOn ? "upper" : undefined;
  if (letter !== "a" && letter !== "A") return;
  if (letter === "A" && variable.items && !variable.isAssociative)
    throw unsimulatedError("converting an indexed array");
  if (letter === "A") variable.isAssociative = true;
  if (!variable.items && variable.value === undefined) variable.nextIndex = 0;
  variable.items = elementsOf(variable);
  variable.value = undefined;
}

/** Prints functions, for `declare -f` and `declare -F`. */
async function printFunctions(shell: Shell, names: readonly string[], hasBodies: boolean): Promise<number> {
  const { functions, process } = shell;
  const visibleNames = names.length > 0 ? names : [...functions.keys()].sort();
  const namePrefix = names.length > 0 ? "" : "declare -f ";
  const texts = visibleNames.map((name) => {
    const definition = functions.get(name);
    if (!definition) return undefined;
    return hasBodies ? `${name} () \n${definition.text}\n` : `${namePrefix}${name}\n`;
  });
  return writeAndReturn(process.stdout, texts.join(""), texts.every((text) => text) ? 0 : 1);
}

const printDeclarations = (shell: Shell, names: readonly string[]): Promise<number> =>
  forEachOperand(shell, names, async (name) => {
    const variable = shell.variables.find(name);
    if (!variable && shell.get(name) !== undefined) throw unsimulatedError(`listing ${name}`);
    await printVariables(shell, "declare --", (candidate) => candidate === variable);
    return variable ? undefined : `${name}: not found`;
  });

/** Declares the variable in `word`, such as `x` or `x=1`, with the attributes that the flags select. */
function declareVariable(shell: Shell, command: string, word: string, flags: string): void {
  const hasFlag = (letter: string): boolean => flags.includes(letter);
  // `-x` turns an attribute on, and `+x` turns it off.
  const isOn = (letter: string): boolean => /-\w*$/.test(flags.slice(0, flags.lastIndexOf(letter)));
  const { name, value, isAppend } = parseAssignment(word);
  if (isAppend && !shell.isBash) requireVariableName(`${name}+`);
  if (name === "RANDOM" && shell.dialect === "ash") throw unsimulatedError("a local RANDOM");
  if (shell.functionDepth > 0 && !hasFlag("g"))
    shell.variables.makeLocal(name, command === "local" && value === undefined && shell.isDash);
  if (value?.startsWith("(") && (hasFlag("a") || hasFlag("A"))) throw unsimulatedError("an array in quotes");
  if (hasFlag("n")) {
    if (!value || !isVariableName(value) || hasFlag("x")) throw unsimulatedError(`the reference ${word}`);
    shell.variables.setReference(name, value);
    return;
  }

  const variable = shell.variables.getWritable(name);
  for (const letter of flags) setAttribute(variable, letter, isOn(letter));
  applyAssignment(shell, word);
  if (hasFlag("x")) shell.variables.export(name, isOn("x"));
  if (hasFlag("r") && isOn("r")) variable.isReadOnly = true;
}

/** Implements `declare`, `typeset` and `local`. */
export const declare: ShellBuiltin = async (shell, args) => {
  const [command] = args;
  // Dash and ash have `local`, but it takes no flags there.
  const { letters, words } = shell.isBash ? splitFlags(args) : { letters: "", words: args.slice(1) };
  if (command === "local" && shell.functionDepth === 0)
    throw new ShellError(["not in a function", "can only be used in a function"]);
  const invalid = /[^-+aAfFgiIlnprtux]/.exec(letters)?.[0];
  if (invalid) throw new ShellError(`-${invalid}: invalid option`, 2);

  if (/[fF]/.test(letters)) return printFunctions(shell, words, !letters.includes("F"));
  if (words.length === 0 && command === "local" && shell.isBash) throw unsimulatedError("listing local variables");
  if (words.length === 0 && command === "local") return 0;
  if (args.length === 1) return writeAndReturn(shell.process.stdout, formatVariables(shell));
  if (words.length === 0) return printVariables(shell, "declare --", (variable) => hasAttributes(variable, letters));
  if (letters.includes("p")) return printDeclarations(shell, words);
  for (const word of words) declareVariable(shell, command, word, letters);
  return 0;
};

/** `declare` lists the arrays of the type of `-a` or `-A`, and the variables with any of `-i`, `-x` and `-r`. */
function hasAttributes(variable: Variable, letters: string): boolean {
  const has = (letter: string): boolean => formatAttributes(variable).includes(letter);
  return (letters.match(/[aA]/g)?.every(has) ?? true) && (letters.match(/[ixr]/g)?.some(has) ?? true);
}

export const letBuiltin: ShellBuiltin = (shell, args) => {
  if (args.length < 2) throw new ShellError("expression expected");
  let last = 0n;
  for (const text of args.slice(1)) last = evaluateArithmetic(text, arithmeticContext(shell));
  return last === 0n ? 1 : 0;
};
