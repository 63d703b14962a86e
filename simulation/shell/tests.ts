/** `[[ … ]]`, and the tests that it shares with `test`. */
import type { Stat } from "../files/files.js";
import type { Process } from "../kernel/program.js";
import { tryCall } from "../lib/command-line/complain.js";
import { fromBytes, toBytes } from "../lib/io/bytes.js";
import { Regex, RegexError } from "../lib/regex/index.js";
import { decode, encode } from "../lib/text/encoding.js";
import { memoizeRecent } from "../lib/text/memoize.js";
import { ShellError } from "./errors.js";
import { expandToNumber, expandToPattern, expandToString, resolveSubscript } from "./expansion.js";
import { matchesPattern, withShellWorkLimit, yieldIfDue } from "./extglob.js";
import type { Shell } from "./shell.js";
import type { Steps } from "./steps.js";
import type { ShellWord, TestExpression } from "./syntax/tree.js";

const statOf = ({ files }: Process, path: string): Stat | undefined =>
  files.kind(path) === undefined ? undefined : files.stat(path);
const exists = ({ files }: Process, path: string): boolean =>
  files.kind(path) !== undefined || /^\/dev\/(?:null|zero|u?random|std(?:in|out|err)|tty|fd\/\d+)$/.test(path);
const isLink = ({ files }: Process, path: string): boolean => tryCall(() => files.lstat(path))?.kind === "link";
const hasBit =
  (bit: number) =>
  (process: Process, path: string): boolean =>
    ((statOf(process, path)?.mode ?? 0) & bit) !== 0;

/** Unary tests of a string or file. */
export const UNARY_TESTS: Readonly<Record<string, (process: Process, text: string) => boolean>> = {
  "-n": (_, text) => text !== "",
  "-z": (_, text) => text === "",
  "-a": exists,
  "-e": exists,
  "-f": ({ files }, path) => files.kind(path) === "file" && !files.stat(path).isSocket,
  "-d": ({ files }, path) => files.kind(path) === "directory",
  "-r": ({ files }, path) => files.may(path, "read"),
  "-w": ({ files }, path) => files.may(path, "write"),
  "-x": ({ files }, path) => files.may(path, "execute"),
  "-s": (process, path) => (statOf(process, path)?.size ?? 0) > 0,
  "-h": isLink,
  "-L": isLink,
  "-c": (_, path) => /^\/dev\/(?:null|zero|u?random|tty|std(?:in|out|err))$/.test(path),
  "-p": (process, path) => statOf(process, path)?.pipe !== undefined,
  "-b": () => false,
  "-S": (process, path) => statOf(process, path)?.isSocket === true,
  "-u": hasBit(0o4000),
  "-g": hasBit(0o2000),
  "-k": hasBit(0o1000),
  "-O": (process, path) => statOf(process, path)?.uid === process.files.user.uid,
  "-G": (process, path) => statOf(process, path)?.gid === process.files.user.gid,
  "-t": ({ descriptors }, text) => descriptors.get(Number(text))?.terminal !== undefined,
};

/** Implements `-nt`. Only bash treats a missing file as older than an existing one. */
const isNewer = (process: Process, path: string, otherPath: string, isBash: boolean): boolean =>
  (statOf(process, path)?.modified ?? -1) > (statOf(process, otherPath)?.modified ?? -1) &&
  (isBash || process.files.kind(otherPath) !== undefined);

/** Comparisons of two strings or files. */
export const COMPARISONS: Readonly<
  Record<string, (process: Process, left: string, right: string, isBash: boolean) => boolean>
> = {
  "=": (_, left, right) => left === right,
  "==": (_, left, right) => left === right,
  "!=": (_, left, right) => left !== right,
  "<": (_, left, right) => left < right,
  ">": (_, left, right) => left > right,
  "-nt": isNewer,
  "-ot": (process, left, right, isBash) => isNewer(process, right, left, isBash),
  "-ef": ({ files }, left, right) =>
    files.kind(left) !== undefined && files.kind(right) !== undefined && files.real(left) === files.real(right),
};

export const NUMBER_COMPARISONS: Readonly<Record<string, (left: bigint, right: bigint) => boolean>> = {
  "-eq": (left, right) => left === right,
  "-ne": (left, right) => left !== right,
  "-lt": (left, right) => left < right,
  "-le": (left, right) => left <= right,
  "-gt": (left, right) => left > right,
  "-ge": (left, right) => left >= right,
};

function lookUpOperator<T>(tests: Readonly<Record<string, T>>, operator: string): T {
  if (!Object.hasOwn(tests, operator)) throw new ShellError(`${operator}: unknown operand`);
  return tests[operator];
}

/** `-v`: whether a variable, or an element of an array, has a value. */
export function variableHasValue(shell: Shell, text: string): boolean {
  const [, name, key] = /^(\w+)\[(.*)\]$/.exec(text) ?? [];
  if (name === undefined) return shell.get(text) !== undefined;
  const variable = shell.variables.find(name);
  if (key === "@" || key === "*") return (variable?.items?.size ?? 0) > 0 || variable?.value !== undefined;
  return variable?.items?.has(resolveSubscript(shell, name, key)) ?? false;
}

export function* evaluateTest(shell: Shell, test: TestExpression): Steps<boolean> {
  switch (test.kind) {
    case "not":
      return !(yield* evaluateTest(shell, test.test));
    case "and":
      return (yield* evaluateTest(shell, test.left)) && (yield* evaluateTest(shell, test.right));
    case "or":
      return (yield* evaluateTest(shell, test.left)) || (yield* evaluateTest(shell, test.right));
    case "unary": {
      const text = yield* expandToString(shell, test.word);
      if (test.operator === "-v") return variableHasValue(shell, text);
      if (test.operator === "-o") return shell.options.has(text as never);
      return lookUpOperator(UNARY_TESTS, test.operator)(shell.process, text);
    }
    case "binary":
      return yield* evaluateComparison(shell, test.operator, test.left, test.right);
  }
}

function* evaluateComparison(shell: Shell, operator: string, left: ShellWord, right: ShellWord): Steps<boolean> {
  if (Object.hasOwn(NUMBER_COMPARISONS, operator))
    return NUMBER_COMPARISONS[operator](yield* expandToNumber(shell, left), yield* expandToNumber(shell, right));
  const text = yield* expandToString(shell, left);
  if (operator === "=~") return yield* matchesRegex(shell, text, right);
  if (operator === "=" || operator === "==" || operator === "!=") {
    const isMatch = yield* matchesPattern(shell, yield* expandToPattern(shell, right), text, true);
    return operator === "!=" ? !isMatch : isMatch;
  }
  return lookUpOperator(COMPARISONS, operator)(shell.process, text, yield* expandToString(shell, right), true);
}

const compileRegex = memoizeRecent(
  (source) => new Regex(fromBytes(encode(source)), { extended: true, ignoreCase: false }),
);
const compileCaselessRegex = memoizeRecent(
  (source) => new Regex(fromBytes(encode(source)), { extended: true, ignoreCase: true }),
);

/** Implements `=~`. Quoted parts of the pattern match literally. The captured groups are stored in BASH_REMATCH. */
function* matchesRegex(shell: Shell, text: string, word: ShellWord): Steps<boolean> {
  let source = "";
  for (const part of word.parts) {
    const isQuoted = part.kind === "quotes" || (part.kind === "text" && part.isQuoted);
    const value = part.kind === "text" ? part.text : yield* expandToString(shell, { parts: [part] });
    source += isQuoted ? value.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&") : value;
  }
  yield* yieldIfDue(shell);
  try {
    const compile = shell.shoptOptions.has("nocasematch") ? compileCaselessRegex : compileRegex;
    const match = withShellWorkLimit(() => compile(source).find(fromBytes(encode(text))));
    const groups = Array.from(match?.groups ?? [], (group, i) => [String(i), decode(toBytes(group ?? ""))] as const);
    shell.variables.setItems("BASH_REMATCH", new Map(groups));
    return match !== undefined;
  } catch (error) {
    if (!(error instanceof RegexError)) throw error;
    throw new ShellError(`invalid regular expression '${source}'`);
  }
}
