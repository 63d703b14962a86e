/**
 * Evaluates `${…}`. Operators are stored as written, such as `:-` or `##`, except for "length" (`${#x}`) and "wrong"
 * (invalid syntax).
 */

import { codePointCount } from "../../../api/cel/evaluate/values.js";
import { singleQuote } from "../../../api/machinery/single-quote.js";
import { countWork, runWithoutPauses } from "../../../api/machinery/work.js";
import { type GlobPattern, matchesGlob, prefixEnd, suffixStart } from "../../lib/glob/pattern.js";
import { convertInChunks, TextBuilder } from "../../lib/io/builder.js";
import { mergeEscapedBytes } from "../../lib/text/encoding.js";
import { FATAL_STATUS, ShellError, UnsetVariableError, unsimulatedError } from "../errors.js";
import type { Shell } from "../state/shell.js";
import { specialArray } from "../state/special.js";
import { keysOf, type Variable } from "../state/variables.js";
import type { Steps } from "../steps.js";
import { forDialect } from "../syntax/dialect.js";
import { quoteControlCharacters } from "../syntax/escapes.js";
import { literalWord } from "../syntax/scanner.js";
import type { Parameter, ShellWord } from "../syntax/tree.js";
import { compileShellPattern, toShellCharacters, withShellWorkLimit, yieldIfDue } from "./extglob.js";
import { expandToNumber, expandToPattern, expandToString, resolveSubscript, separatorsOf } from "./words.js";

/** A string, or a list for `$@` and arrays. Undefined means unset. */
type ParameterValue = string | readonly string[] | undefined;

/** A value, or a word that the caller must expand. */
type ParameterResult = { readonly value: ParameterValue } | { readonly word: ShellWord };

/** The error for an unset variable with `set -u`. */
export const unsetVariableError = (name: string): ShellError =>
  new UnsetVariableError(
    [`${name}: parameter not set`, `${/^\d/.test(name) ? "$" : ""}${name}: unbound variable`],
    [2, 2, FATAL_STATUS],
  );

/** Whether the parameter is a whole list: `$@`, `$*`, `${a[@]}` or `${a[*]}`. */
const isWholeList = ({ name, index }: Parameter): boolean =>
  name === "@" || name === "*" || index?.plain === "@" || index?.plain === "*";
export const isStar = ({ name, index }: Parameter): boolean => name === "*" || index?.plain === "*";

/** Evaluates `${name[@]}`. A scalar counts as an array with one item. */
function arrayValues(shell: Shell, name: string): readonly string[] {
  const variable = shell.variables.find(name);
  if (variable?.items) return keysOf(variable).map((key) => variable.items?.get(key) ?? "");
  return (!variable && specialArray(shell, name)) || [shell.get(name)].filter((value) => value !== undefined);
}

/** The parameter's value before its operator applies. */
function* plainValue(shell: Shell, parameter: Parameter): Steps<ParameterValue> {
  const { name, index } = parameter;
  if (name === "@" || name === "*") return shell.positional;
  if (!index) return shell.get(name);
  if (isWholeList(parameter)) return arrayValues(shell, name);
  return elementOf(shell, name, yield* expandSubscript(shell, name, index));
}

/** Reading before the start of an array is an error that does not stop the command. */
export function elementOf(shell: Shell, name: string, key: string): string | undefined {
  const variable = shell.variables.find(name);
  if (key.startsWith("-") && !variable?.isAssociative)
    shell.process.background(shell.printError(`${name}: bad array subscript`));
  return variable?.items ? variable.items.get(key) : arrayValues(shell, name)[Number(key)];
}

/** Expands a subscript to a key, for an associative or indexed array. */
export function* expandSubscript(shell: Shell, name: string, index: ShellWord): Steps<string> {
  if (shell.variables.find(name)?.isAssociative) return yield* expandToString(shell, index);
  return resolveIndex(shell, name, yield* expandToNumber(shell, index));
}

/** Converts an index to a key. A negative index counts from the end, and its key is negative if it passes the start. */
export function resolveIndex(shell: Shell, name: string, number: bigint): string {
  if (number >= 0n) return String(number);
  const variable = shell.variables.find(name);
  const last = variable?.items ? Number(keysOf(variable).at(-1) ?? -1) : (specialArray(shell, name)?.length ?? 0) - 1;
  return String(BigInt(last) + 1n + number);
}

const mapValue = (value: ParameterValue, change: (text: string) => string): ParameterValue =>
  typeof value === "string" ? change(value) : value?.map(change);

/** Asks `prefixEnd` and `suffixStart` for the longest match. Both return a negative number if there is none. */
const LONGEST = true;

/** Replaces the first match (`/`), all matches (`//`), a prefix (`/#`) or a suffix (`/%`). */
function replacePattern(text: string, pattern: GlobPattern, replacement: string, operator: string): string {
  if (operator === "/#") {
    const end = prefixEnd(pattern, text, 0, LONGEST);
    return end < 0 ? text : replacement + text.slice(end);
  }
  if (operator === "/%") {
    const start = suffixStart(pattern, text, LONGEST);
    return start < 0 ? text : text.slice(0, start) + replacement;
  }
  if (text === "") return matchesGlob(pattern, "") ? replacement : "";
  const result = new TextBuilder();
  let from = 0;
  for (let index = 0; index < text.length;) {
    const end = prefixEnd(pattern, text, index, LONGEST);
    // -2 means that the pattern cannot match at any later position either.
    if (end === -2) break;
    if (end <= index) {
      index++;
      continue;
    }
    result.add(text.slice(from, index) + replacement);
    from = end;
    index = end;
    if (operator === "/") break;
  }
  return result.toString() + text.slice(from);
}

/** Removes the shortest matching prefix (`#`) or suffix (`%`), or the longest if the operator is doubled. */
function trimPattern(text: string, pattern: GlobPattern, operator: string): string {
  const isLongest = operator.length === 2;
  if (operator.startsWith("#")) {
    const end = prefixEnd(pattern, text, 0, isLongest);
    return end < 0 ? text : text.slice(end);
  }
  const start = suffixStart(pattern, text, isLongest);
  return start < 0 ? text : text.slice(0, start);
}

/** The offset in an array is an index, which may lie in a gap. A negative one counts from the end. */
function findStart({ length }: ArrayLike<string>, from: number, array: Variable | undefined): number {
  if (array?.isAssociative) throw unsimulatedError("a slice of an associative array");
  const indexes = array?.items ? keysOf(array).map(Number) : undefined;
  const offset = from < 0 ? (indexes?.at(-1) ?? length - 1) + 1 + from : from;
  return indexes && offset >= 0 ? indexes.filter((index) => index < offset).length : offset;
}

/** Evaluates `${x:offset:length}`. The parameter's `word` is the offset, and `second` is the length. */
function* sliceValue(shell: Shell, parameter: Parameter, value: ParameterValue): Steps<ParameterValue> {
  const { word, second } = parameter;
  const from = Number(word ? yield* expandToNumber(shell, word) : 0n);
  const length = second ? Number(yield* expandToNumber(shell, second)) : undefined;
  if (value === undefined) return undefined;
  if (!shell.isBash && (parameter.name === "@" || parameter.name === "*"))
    throw unsimulatedError("ash's substring of all arguments");
  // `${@:0}` begins with the script's name.
  const all: string | readonly string[] =
    parameter.name === "@" || parameter.name === "*" ? [shell.name, ...(value as readonly string[])] : value;
  const start = findStart(all, from, typeof all === "string" ? undefined : shell.variables.find(parameter.name));
  if (start < 0) return typeof all === "string" ? "" : [];
  let end = Math.max(start, all.length);
  // A negative length counts from the end.
  if (length !== undefined) end = length < 0 ? all.length + length : start + length;
  if (end < start || (typeof all !== "string" && Number(length) < 0))
    throw new ShellError(`${length}: substring expression < 0`);
  return all.slice(start, end);
}

/** The C library maps one character to one, so it leaves `ß` as it is. */
const upper = (text: string): string =>
  text.replace(/[a-z]+|[^\0-\x7f]/gu, (run) => (run.toUpperCase().length === run.length ? run.toUpperCase() : run));
const lower = (text: string): string => text.toLowerCase();
const toggleCase = (text: string): string => (text === upper(text) ? lower(text) : upper(text));
const CASE_CHANGES: Readonly<Record<string, (text: string) => string>> = { "^": upper, ",": lower, "~": toggleCase };

/**
 * Uppercases (`^`), lowercases (`,`) or toggles (`~`) the first character, or all of them if the operator is doubled.
 */
function* convertCase(shell: Shell, { operator = "", word }: Parameter, value: ParameterValue): Steps<ParameterValue> {
  const change = CASE_CHANGES[operator[0]];
  const pattern =
    word && word.plain !== "" ? compileShellPattern(shell, yield* expandToPattern(shell, word)) : undefined;
  const convertChar = (char: string): string => (!pattern || matchesGlob(pattern, char) ? change(char) : char);
  return withShellWorkLimit(() =>
    mapValue(value, (text) =>
      operator.length === 2
        ? runWithoutPauses(convertInChunks(text, (chunk) => [...chunk].map(convertChar).join("")))
        : convertChar(text.slice(0, 1)) + text.slice(1),
    ),
  );
}

function applyTransform(operator: string, value: ParameterValue): ParameterValue {
  const changes: Readonly<Record<string, (text: string) => string>> = {
    "@Q": (text) => quoteControlCharacters(text) ?? singleQuote(text),
    "@U": upper,
    "@L": lower,
    "@u": (text) => upper(text.slice(0, 1)) + text.slice(1),
  };
  if (!Object.hasOwn(changes, operator)) throw unsimulatedError(`\${…${operator}}`);
  return mapValue(value, changes[operator]);
}

/** Evaluates the forms that start with `${!`. */
function* evaluateIndirection(shell: Shell, parameter: Parameter): Steps<ParameterResult> {
  const { name, operator } = parameter;
  // `${!prefix*}` lists variable names.
  if (operator === "!*")
    return { value: shell.variables.names().filter((variableName) => variableName.startsWith(name)) };
  // `${!a[@]}` lists an array's keys, and `${!x}` is an indirect reference.
  const variable = shell.variables.find(name);
  if (parameter.index && isWholeList(parameter)) {
    if (operator !== "!") throw unsimulatedError(`an operator after \${!${name}[@]`);
    if (variable?.items) return { value: keysOf(variable) };
    return { value: variable?.value === undefined ? [] : ["0"] };
  }
  if (operator === "!" && shell.variables.isReference(name)) return { value: shell.variables.resolveReference(name) };
  const target = yield* plainValue(shell, parameter);
  if (target === undefined && variable?.items && operator === "!") return { value: undefined };
  return yield* parameterValue(shell, resolveIndirect(shell, parameter, String(target ?? "")));
}

/** Whether an operator such as `-` or `:-` treats the value as set. After a colon, an empty value counts as unset. */
function countsAsSet(shell: Shell, parameter: Parameter, value: ParameterValue): boolean {
  if (value === undefined) return false;
  const allowsEmpty = !parameter.operator?.startsWith(":");
  if (typeof value === "string") return allowsEmpty || value !== "";
  if (allowsEmpty) return value.length > 0 || !shell.isBash;
  return value.join(isStar(parameter) ? separatorsOf(shell) : " ") !== "";
}

/**
 * Applies an operator that depends on whether the parameter is set. For an unset parameter, `-` uses the word, `=` also
 * assigns the word, and `?` fails. For a set parameter, `+` uses the word.
 */
function* applyConditionalOperator(shell: Shell, parameter: Parameter, value: ParameterValue): Steps<ParameterResult> {
  const { name, operator = "" } = parameter;
  const word = parameter.word as ShellWord;
  const hasValue = shell.journal.remember(countsAsSet(shell, parameter, value));
  const kind = operator.at(-1);
  if (value === undefined) shell.process.trace?.onVariableMissing(name, true);
  if (kind === "+")
    return hasValue ? { word } : { value: typeof value === "object" && value.length === 0 ? value : "" };
  if (hasValue) return { value };
  if (kind === "-") return { word };

  const text = yield* expandToString(shell, word);
  if (kind === "?") {
    const fallback =
      operator === ":?" ? (["parameter not set or null", "parameter null or not set"] as const) : "parameter not set";
    throw new UnsetVariableError(`${name}: ${text || forDialect(fallback, shell.dialect)}`, [2, 2, FATAL_STATUS]);
  }

  if (!/^[A-Za-z_]/.test(name))
    throw new ShellError([`${name}: bad variable name`, `$${name}: cannot assign in this way`]);
  if (parameter.index) shell.variables.setItem(name, yield* expandSubscript(shell, name, parameter.index), text);
  else shell.variables.set(name, text);
  return { value: text };
}

/** Reports an unset parameter to the process's trace, and throws under `set -u`. */
function* reportUnset(shell: Shell, parameter: Parameter): Steps<void> {
  const { name, index } = parameter;
  shell.process.trace?.onVariableMissing(name);
  if (!shell.options.has("nounset") || isWholeList(parameter)) return;
  shell.process.trace?.onUnboundVariable(name);
  if (!index) throw unsetVariableError(name);
  const subscript = index.plain ?? (yield* expandToString(shell, index));
  throw unsetVariableError(`${name}[${subscript}]`);
}

/** Applies an operator that takes a pattern: `#` and `%` remove the match, and `/` replaces it. */
function* applyPatternOperator(
  shell: Shell,
  { operator = "", word, second }: Parameter,
  value: ParameterValue,
): Steps<ParameterValue> {
  // Dash and ash apply the pattern to the list as a whole.
  if (!shell.isBash && typeof value === "object" && value.length > 1) throw unsimulatedError(`\${@${operator}…}`);
  const source = yield* expandToPattern(shell, word as ShellWord);
  if (operator[0] === "/" && /\[[!^]\]/.test(source)) throw unsimulatedError("[^] in the pattern of a replacement");
  const pattern = compileShellPattern(shell, source);
  yield* yieldIfDue(shell);
  if (!operator.startsWith("/"))
    return withShellWorkLimit(() => mapValue(value, (text) => trimPattern(text, pattern, operator)));
  let replacement = "";
  for (const part of second?.parts ?? []) {
    const text = yield* expandToString(shell, { parts: [part] });
    const isQuoted = part.kind === "quotes" || (part.kind === "text" && part.isQuoted);
    // It stands for the match since bash 5.2, and for itself before.
    if (shell.isBash && !isQuoted && text.includes("&") && !shell.shoptOptions.has("patsub_replacement"))
      throw unsimulatedError("an unquoted & in a replacement");
    replacement += text;
  }
  return withShellWorkLimit(() => mapValue(value, (text) => replacePattern(text, pattern, replacement, operator)));
}

/** Evaluates a parameter expansion. For forms such as `${x:-word}`, it may return the word for the caller to expand. */
export function* parameterValue(shell: Shell, parameter: Parameter): Steps<ParameterResult> {
  const { name, operator } = parameter;
  if (operator === "wrong" && shell.isBash && /\[.*\[/.test(name)) throw unsimulatedError(`\${${name}}`);
  if (operator === "wrong") throw new ShellError(["Bad substitution", "", `\${${name}}: bad substitution`]);
  if (operator?.startsWith("!")) return yield* evaluateIndirection(shell, parameter);

  const countedItems = operator === "length" && isWholeList(parameter) && shell.variables.find(name)?.items;
  if (countedItems) return { value: String(countedItems.size) };

  const value = yield* plainValue(shell, parameter);
  shell.process.trace?.onVariableRead(name, value !== undefined);
  countWork(value?.length ?? 0);
  if (operator !== undefined && /^:?[-=?+]$/.test(operator))
    return yield* applyConditionalOperator(shell, parameter, value);
  if (value === undefined) yield* reportUnset(shell, parameter);

  if (operator === undefined) return { value };
  if (operator === "length") {
    const length = typeof value === "string" ? codePointCount(toShellCharacters(shell, value)) : value?.length;
    return { value: String(length ?? 0) };
  }
  const characters = mapValue(value, (text) => toShellCharacters(shell, text));
  if (operator.startsWith("@")) return { value: mapValue(applyTransform(operator, characters), mergeEscapedBytes) };
  const applyToCharacters = Object.hasOwn(CASE_CHANGES, operator[0]) ? convertCase : applyPatternOperator;
  const apply = operator === ":" ? sliceValue : applyToCharacters;
  return { value: mapValue(yield* apply(shell, parameter, characters), mergeEscapedBytes) };
}

/** Resolves `${!name}` to the parameter that the variable names. */
function resolveIndirect(shell: Shell, { name, operator = "", word, second }: Parameter, target: string): Parameter {
  // A variable, positional or special parameter, with an optional subscript.
  const [, base, index] = /^([A-Za-z_]\w*|\d+|[@*#?$!-])(?:\[(.*)\])?$/.exec(target) ?? [];
  if (base === undefined) throw new ShellError(`${name}: invalid indirect expansion`);
  if (base === "*" || index === "*") throw unsimulatedError(`the indirect expansion of ${target}`);
  const key = index === undefined || index === "@" ? index : resolveSubscript(shell, base, index);
  return {
    kind: "parameter",
    name: base,
    index: key === undefined ? undefined : literalWord(key),
    word,
    second,
    // Drop the leading `!`.
    operator: operator.length > 1 ? operator.slice(1) : undefined,
  };
}
