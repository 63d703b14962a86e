/** Turns the words of a script into the arguments of a command. */
import { readUsers } from "../users.js";
import { type ArithmeticContext, evaluateArithmetic } from "./arithmetic.js";
import { ShellError } from "./errors.js";
import { type FieldCollector, FieldJoiner, FieldSplitter, unquoted } from "./fields.js";
import { expandGlob, isGlob } from "./glob.js";
import { isStar, parameterValue, resolveIndex, unsetVariableError } from "./parameters.js";
import type { Shell } from "./shell.js";
import { type Steps, wait } from "./steps.js";
import type { Parameter, ShellWord, WordPart } from "./tree.js";

const DEFAULT_SEPARATORS = " \t\n";

/** Fully expands words, including field splitting and globbing. */
export function* expandWords(shell: Shell, words: readonly ShellWord[]): Steps<string[]> {
  const result: string[] = [];
  for (const word of words) {
    if (word.plain !== undefined && word.parts.length > 0) {
      result.push(word.plain);
      continue;
    }
    const fields = new FieldSplitter(shell.get("IFS") ?? DEFAULT_SEPARATORS);
    yield* expandParts(shell, expandTilde(shell, word.parts, false), fields, false);
    fields.endField();
    for (const text of fields.fields) {
      if (!isGlob(shell, text)) {
        result.push(unquoted(text));
        continue;
      }
      const paths = expandGlob(shell, text);
      if (paths.length === 0 && shell.extras.has("failglob")) throw new ShellError(`no match: ${unquoted(text)}`);
      if (paths.length > 0) for (const path of paths) result.push(path);
      else if (!shell.extras.has("nullglob")) result.push(unquoted(text));
    }
  }
  return result;
}

/** Expands a word without field splitting or globbing. */
export function* expandToString(shell: Shell, word: ShellWord, isAssignment = false): Steps<string> {
  if (word.plain !== undefined) return word.plain;
  const text = new FieldJoiner();
  yield* expandParts(shell, expandTilde(shell, word.parts, isAssignment), text, false);
  return text.result;
}

/** Expands a word for use in a glob pattern. */
export function* expandToPattern(shell: Shell, word: ShellWord): Steps<string> {
  const text = new FieldJoiner(true);
  yield* expandParts(shell, expandTilde(shell, word.parts, false), text, false);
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
  get(name, index) {
    const variable = shell.variables.find(name);
    const value =
      index && variable?.items
        ? variable.items.get(variable.hasKeys ? index.text : String(index.number()))
        : shell.get(name);
    if (value === undefined) shell.process.trace?.onVariableMissing(name);
    if (value === undefined && shell.options.has("nounset")) throw unsetVariableError(name);
    return value;
  },
  set(name, value, index) {
    if (index)
      shell.variables.setItem(name, shell.variables.find(name)?.hasKeys ? index.text : String(index.number()), value);
    else shell.variables.set(name, value);
  },
});

/** Resolves an unparsed subscript, as in `unset 'a[i]'`, to an array key. */
export function resolveSubscript(shell: Shell, name: string, index: string): string {
  if (shell.variables.find(name)?.hasKeys) return index.replace(/^(["'])(.*)\1$/s, "$2");
  const number = evaluateArithmetic(index, arithmeticContext(shell));
  return number < 0n ? resolveIndex(shell, name, number) : String(number);
}

/**
 * Expands a word's parts into `collector`. `isInsideParameter` is set for the word in `${x:-word}`, whose unquoted
 * literal text is also split into fields.
 */
function* expandParts(
  shell: Shell,
  parts: readonly WordPart[],
  collector: FieldCollector,
  isQuoted: boolean,
  isInsideParameter = false,
): Steps<void> {
  for (const part of parts) {
    if (part.kind === "text") {
      if (isInsideParameter && !part.isQuoted && !isQuoted) collector.split(part.text);
      else collector.add(part.text, isQuoted || part.isQuoted);
    } else if (part.kind === "quotes") {
      if (part.parts.length === 0) collector.add("", true);
      else yield* expandParts(shell, part.parts, collector, true);
    } else if (part.kind === "parameter") {
      const value = isPlain(part) ? shell.get(part.name) : undefined;
      if (value === undefined) yield* addParameter(shell, part, collector, isQuoted);
      else if (isQuoted) collector.add(value, true);
      else collector.split(value);
    } else {
      let text: string;
      if (part.kind === "output") text = yield* wait(shell.substituteCommand(part.body));
      else if (part.kind === "number") text = String(yield* expandToNumber(shell, part.expression));
      else text = shell.substituteProcess(part);
      if (isQuoted) collector.add(text, true);
      else collector.split(text);
    }
  }
}

/** Whether the parameter is a plain `$x`, the most common case. */
const isPlain = ({ operator, index, name }: Parameter): boolean =>
  operator === undefined && index === undefined && name !== "@" && name !== "*";

function* addParameter(shell: Shell, parameter: Parameter, collector: FieldCollector, isQuoted: boolean): Steps<void> {
  const expansion = yield* parameterValue(shell, parameter);
  // `"${x:-}"` yields a field even if it is empty
  if ("word" in expansion && isQuoted) collector.add("", true);
  if ("word" in expansion) return yield* expandParts(shell, expansion.word.parts, collector, isQuoted, true);
  const { value = "" } = expansion;
  if (typeof value === "string") {
    if (isQuoted) collector.add(value, true);
    else collector.split(value);
    return;
  }
  // `"$*"` is one field, joined with the first character of IFS.
  if (isQuoted && isStar(parameter)) return collector.add(value.join((shell.get("IFS") ?? " ").slice(0, 1)), true);
  for (const [i, element] of value.entries()) {
    if (i > 0) collector.endField();
    if (isQuoted) collector.add(element, true);
    else collector.split(element);
  }
}

/** Replaces `~` and `~/x` at the beginning of a word, and in assignments also after colons. */
function expandTilde(shell: Shell, parts: readonly WordPart[], isAssignment: boolean): readonly WordPart[] {
  const [first, ...rest] = parts;
  if (first?.kind !== "text" || first.isQuoted || !first.text.includes("~")) return parts;
  const pattern = isAssignment ? /(^|:)~([^/:]*)(?=[/:]|$)/g : /(^)~([^/]*)(?=\/|$)/g;
  const result: WordPart[] = [];
  let from = 0;
  for (const match of first.text.matchAll(pattern)) {
    // Do not expand if the user name continues in the next part, as in `~$user`.
    const isCompletePrefix = match.index + match[0].length < first.text.length || rest.length === 0;
    const home = isCompletePrefix ? lookUpHome(shell, match[2]) : undefined;
    if (home === undefined) continue;
    result.push(
      { kind: "text", text: first.text.slice(from, match.index) + match[1], isQuoted: false },
      { kind: "text", text: home, isQuoted: true },
    );
    from = match.index + match[0].length;
  }
  return [...result, { kind: "text", text: first.text.slice(from), isQuoted: false }, ...rest];
}

function lookUpHome(shell: Shell, user: string): string | undefined {
  if (user === "") return shell.get("HOME");
  if (user === "+" || user === "-") return shell.get(user === "+" ? "PWD" : "OLDPWD");
  // Field 5 of /etc/passwd is the home directory.
  return readUsers(shell.process.files).find(({ name }) => name === user)?.fields[5];
}
