/** Turns the words of a script into the arguments of a command. */

import { countWork, isYieldDue, STEPS_PER_ITEM } from "../../../api/machinery/work.js";
import { OutOfMemory } from "../../errors.js";
import { readUsers } from "../../files/users.js";
import { unescapeGlob } from "../../lib/glob/pattern.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { substituteCommand, substituteProcess } from "../interpreter/subshell.js";
import { once } from "../state/journal.js";
import type { Shell } from "../state/shell.js";
import { type Steps, wait } from "../steps.js";
import type { Parameter, ShellWord, WordPart } from "../syntax/tree.js";
import { type ArithmeticContext, type ArrayIndex, evaluateArithmetic } from "./arithmetic.js";
import { toShellCharacters, yieldIfDue } from "./extglob.js";
import { type FieldCollector, FieldJoiner, FieldSplitter, MAX_FIELDS, MAX_TEXT } from "./fields.js";
import { expandGlob, isGlob } from "./glob.js";
import { elementOf, isStar, parameterValue, resolveIndex, unsetVariableError } from "./parameters.js";

const DEFAULT_SEPARATORS = " \t\n";

export function separatorsOf(shell: Shell): string {
  const text = shell.get("IFS") ?? DEFAULT_SEPARATORS;
  if (text === DEFAULT_SEPARATORS || toShellCharacters(shell, text) === text) return text;
  throw unsimulatedError("splitting at the bytes of a character in IFS");
}

/**
 * Returns the paths that match a glob. Without a match, the glob stays as it is, unless a shell option says otherwise.
 */
function* expandGlobField(shell: Shell, { parts }: ShellWord, text: string, fields: FieldSplitter): Steps<string[]> {
  if (shell.isDash && text.includes("[:") && parts.some((part) => part.kind === "text" && part.text === ":"))
    throw unsimulatedError("a quoted colon in a character class");
  const pattern = fields.hasExpandedBackslash ? text.replaceAll("\\\\", "\\") : text;
  const paths = isGlob(shell, pattern) ? yield* expandGlob(shell, pattern) : [unescapeGlob(text)];
  if (paths.length > 0) return paths;
  if (shell.shoptOptions.has("failglob")) throw new ShellError(`no match: ${unescapeGlob(text)}`);
  return shell.shoptOptions.has("nullglob") ? [] : [unescapeGlob(text)];
}

/** The fast path for literal words, the command `[` and `"$x"`, which need neither splitting nor globbing. */
function singleFieldOf(shell: Shell, { plain, parts }: ShellWord): string | undefined {
  if (parts.length !== 1 || plain !== undefined) return parts.length > 0 ? plain : undefined;
  const part = parts[0];
  if (part.kind === "text") return part.text === "[" ? part.text : undefined;
  const inner = part.kind === "quotes" && part.parts.length === 1 ? part.parts[0] : undefined;
  return inner?.kind === "parameter" && !isYieldDue() ? plainValueOf(shell, inner) : undefined;
}

/** Fully expands words, including field splitting and globbing. */
export function* expandWords(shell: Shell, words: readonly ShellWord[]): Steps<string[]> {
  const result: string[] = [];
  let length = 0;
  const count = (text: string): string => {
    length += text.length;
    if (result.length > MAX_FIELDS || length > MAX_TEXT) throw new OutOfMemory();
    return text;
  };
  for (const word of words) {
    const field = singleFieldOf(shell, word);
    if (field !== undefined) {
      if (word.plain === undefined) countWork(STEPS_PER_ITEM + 2 * field.length);
      result.push(count(field));
      continue;
    }
    const fields = new FieldSplitter(separatorsOf(shell));
    yield* expandParts(shell, expandTilde(shell, word.parts), fields);
    fields.endField();
    for (const text of fields.fields) {
      if (isYieldDue(STEPS_PER_ITEM + text.length)) yield* yieldIfDue(shell);
      if (!isGlob(shell, count(text))) result.push(unescapeGlob(text));
      else for (const path of yield* expandGlobField(shell, word, text, fields)) result.push(path);
    }
  }
  return result;
}

/** Expands a word without field splitting or globbing. */
export function* expandToString(shell: Shell, word: ShellWord, isAssignment = false): Steps<string> {
  if (word.plain !== undefined) return word.plain;
  const text = new FieldJoiner(isAssignment ? "assignment" : undefined);
  yield* expandParts(shell, expandTilde(shell, word.parts, isAssignment), text);
  return text.result;
}

/** Expands a word for use in a glob pattern. */
export function* expandToPattern(shell: Shell, word: ShellWord): Steps<string> {
  const text = new FieldJoiner("pattern");
  yield* expandParts(shell, expandTilde(shell, word.parts), text);
  return text.result;
}

export function* expandToNumber(shell: Shell, word: ShellWord): Steps<bigint> {
  return evaluateArithmetic(yield* expandToString(shell, word), arithmeticContext(shell));
}

/**
 * Gives arithmetic expressions access to the shell's variables. A subscript is used as text for an associative array,
 * and evaluated as a number otherwise.
 */
export const arithmeticContext = (shell: Shell): ArithmeticContext => ({
  isDash: shell.isDash,
  isAsh: shell.dialect === "ash",
  get(name, index) {
    const value = index ? elementOf(shell, name, toKey(shell, name, index)) : shell.get(name);
    if (value === undefined) shell.process.trace?.onVariableMissing(name);
    if (value !== undefined || !shell.options.has("nounset") || !shell.isBash) return value;
    shell.process.trace?.onUnboundVariable(name);
    throw unsetVariableError(name);
  },
  set(name, value, index) {
    if (index) shell.variables.setItem(name, toKey(shell, name, index), value);
    else shell.variables.set(name, value);
  },
});

function toKey(shell: Shell, name: string, index: ArrayIndex): string {
  if (shell.variables.find(name)?.isAssociative) return index.text.replace(/^(["'])(.*)\1$/s, "$2");
  return resolveIndex(shell, name, index.number());
}

/** Resolves an unparsed subscript, as in `unset 'a[$i]'`, to an array key. */
export function resolveSubscript(shell: Shell, name: string, index: string): string {
  const [, , bare, braced] = /^("?)\$(?:(\w+)|\{(\w+)\})\1$/.exec(index) ?? [];
  const variable = bare ?? braced;
  if (variable === undefined && /[$`]|.["']./.test(index)) throw unsimulatedError(`the subscript ${index}`);
  const text = variable === undefined ? index : (shell.get(variable) ?? "");
  return toKey(shell, name, {
    text,
    number: () => evaluateArithmetic(text.replaceAll('"', ""), arithmeticContext(shell)),
  });
}

/** Adds the result of an expansion. Unless it is quoted, it is split into fields. */
function addExpanded(collector: FieldCollector, text: string, isQuoted: boolean): void {
  countWork(text.length);
  if (isQuoted) collector.add(text, true);
  else collector.addWithSplitting(text);
}

/**
 * Expands a word's parts into `collector`. `isInsideParameter` is set for the word in `${x:-word}`, whose unquoted
 * literal text is also split into fields.
 */
function* expandParts(
  shell: Shell,
  parts: readonly WordPart[],
  collector: FieldCollector,
  isQuoted = false,
  isInsideParameter = false,
): Steps<void> {
  for (const part of parts) {
    if (isYieldDue()) yield* yieldIfDue(shell);
    switch (part.kind) {
      case "text":
        if (isInsideParameter) addExpanded(collector, part.text, isQuoted || part.isQuoted);
        else collector.add(part.text, isQuoted || part.isQuoted);
        break;
      case "quotes":
        if (part.parts.length === 0) collector.add("", true);
        else yield* expandParts(shell, part.parts, collector, true);
        break;
      case "parameter": {
        const value = plainValueOf(shell, part);
        if (value === undefined) yield* addParameter(shell, part, collector, isQuoted);
        else addExpanded(collector, value, isQuoted);
        break;
      }
      case "output":
        addExpanded(collector, yield* wait(substituteCommand(shell, part.body)), isQuoted);
        break;
      case "number":
        // An expression can assign variables.
        addExpanded(collector, String(yield* once(shell.journal, expandToNumber(shell, part.expression))), isQuoted);
        break;
      default:
        addExpanded(
          collector,
          shell.journal.call(() => substituteProcess(shell, part)),
          isQuoted,
        );
    }
  }
}

/** The fast path for a plain `$x`, the most common case. Returns undefined for other parameters, or if `x` is unset. */
function plainValueOf(shell: Shell, { operator, index, name }: Parameter): string | undefined {
  const isPlain = operator === undefined && index === undefined && name !== "@" && name !== "*";
  const value = isPlain ? shell.get(name) : undefined;
  if (value !== undefined) shell.process.trace?.onVariableRead(name, true);
  return value;
}

/** Each shell, and each of these operators, has its own way to join the list then. */
function refuseEmptySeparator(shell: Shell, { operator = "" }: Parameter): void {
  if (/^[!:]/.test(operator) && shell.get("IFS") === "")
    throw unsimulatedError(`* with ${operator} while IFS is empty`);
}

function* addParameter(shell: Shell, parameter: Parameter, collector: FieldCollector, isQuoted: boolean): Steps<void> {
  if (!isQuoted && isStar(parameter)) refuseEmptySeparator(shell, parameter);
  const expansion = yield* parameterValue(shell, parameter);
  if ("word" in expansion) {
    // `"${x:-}"` yields a field even if it is empty.
    if (isQuoted) collector.add("", true);
    const isAssignment = collector instanceof FieldJoiner && collector.purpose === "assignment";
    return yield* expandParts(shell, expandTilde(shell, expansion.word.parts, isAssignment), collector, isQuoted, true);
  }

  const { value = "" } = expansion;
  if (typeof value === "string") return addExpanded(collector, value, isQuoted);
  // `"$*"` is one field, joined with the first character of IFS.
  const separator = (shell.get("IFS") ?? " ").slice(0, 1);
  if (collector instanceof FieldJoiner ? isStar(parameter) || !shell.isBash : isQuoted && isStar(parameter))
    return collector.add(value.join(separator), isQuoted);
  // Bash joins an unquoted list before it splits it, so a separator that is not blank keeps empty elements.
  if (!isQuoted && shell.isBash && separator.trim() && collector instanceof FieldSplitter)
    return addExpanded(collector, value.join(separator), false);
  for (const [i, element] of value.entries()) {
    if (isYieldDue()) yield* yieldIfDue(shell);
    if (i > 0) collector.endField();
    addExpanded(collector, element, isQuoted);
  }
}

/** Replaces `~` and `~/x` at the beginning of a word, and in assignments also after colons. */
export function expandTilde(shell: Shell, parts: readonly WordPart[], isAssignment = false): readonly WordPart[] {
  if (!parts.some(hasTilde)) return parts;
  // Bash does that in any word that looks like an assignment, such as `of=~/x`.
  const [head = ""] = (shell.isBash && parts[0].kind === "text" && /^[A-Za-z_]\w*=/.exec(parts[0].text)) || [];
  const pattern = isAssignment || head ? /(?<=^|[:=])~([^/:]*)/g : /^~([^/]*)/g;
  return parts.flatMap((part, i) => {
    if (!hasTilde(part)) return [part];
    const result: WordPart[] = [];
    let from = 0;
    for (const { 0: prefix, 1: user, index } of part.text.matchAll(pattern)) {
      const isAtStart =
        part.text[index - 1] === ":" || (i === 0 && index === (isAssignment || !head ? 0 : head.length));
      // Do not expand if the user name continues in the next part, as in `~$user`.
      const isComplete = index + prefix.length < part.text.length || i === parts.length - 1;
      const home = isAtStart && isComplete ? lookUpHome(shell, user) : undefined;
      if (home === undefined) continue;
      result.push({ ...part, text: part.text.slice(from, index) }, { kind: "text", text: home, isQuoted: true });
      from = index + prefix.length;
    }
    return [...result, { ...part, text: part.text.slice(from) }];
  });
}

const hasTilde = (part: WordPart): part is WordPart & { readonly kind: "text" } =>
  part.kind === "text" && !part.isQuoted && part.text.includes("~");

function lookUpHome(shell: Shell, user: string): string | undefined {
  if (user === "") return shell.get("HOME");
  if (user === "+" || user === "-") return shell.get(user === "+" ? "PWD" : "OLDPWD");
  // Field 5 of /etc/passwd is the home directory.
  return readUsers(shell.process.files).find(({ name }) => name === user)?.fields[5];
}
