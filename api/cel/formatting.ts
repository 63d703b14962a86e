/**
 * Checks `format` calls whose format string and argument list are both literals, such as `'%d'.format([1])`. Source:
 * cel-go ext/formatting.go.
 */
import { quote } from "../machinery/field.js";
import type { Expr } from "./ast.js";
import type { Checker } from "./checker.js";
import type { CelSource } from "./source.js";
import type { TypeKind } from "./types.js";

const STRINGABLE_KINDS: readonly TypeKind[] = [
  "list",
  "map",
  "int",
  "uint",
  "double",
  "bool",
  "string",
  "timestamp",
  "bytes",
  "duration",
  "type",
  "null",
];
/** The types that each clause accepts, and the error for other types. */
export const FORMAT_CLAUSES: Readonly<Record<string, readonly [text: string, kinds: readonly TypeKind[]]>> = {
  s: [
    "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps",
    STRINGABLE_KINDS,
  ],
  d: ["decimal clause can only be used on integers", ["int", "uint"]],
  f: ["fixed-point clause can only be used on doubles", ["double", "string"]],
  e: ["scientific clause can only be used on doubles", ["double", "string"]],
  b: ["only integers and bools can be formatted as binary", ["int", "uint", "bool"]],
  x: ["only integers, byte buffers, and strings can be formatted as hex", ["int", "uint", "string", "bytes"]],
  X: ["only integers, byte buffers, and strings can be formatted as hex", ["int", "uint", "string", "bytes"]],
  o: ["octal clause can only be used on integers", ["int", "uint"]],
};

class FormatStringError extends Error {
  constructor(
    message: string,
    readonly offset?: number,
  ) {
    super(message);
  }
}

/**
 * Finds the first subexpression whose type is not in `kinds`. With `deep`, which `%s` uses, it also searches lists and
 * maps.
 */
function findUnsupported(expr: Expr, kinds: readonly TypeKind[], deep: boolean, checker: Checker): Expr | undefined {
  const { kind } = checker.typeOf(expr);
  if (kind !== "dyn" && !kinds.includes(kind)) return expr;
  if (!deep) return undefined;
  let parts: readonly Expr[];
  if (expr.kind === "list") parts = expr.elements;
  else if (expr.kind === "map") parts = expr.entries.flatMap((entry) => [entry.key, entry.value]);
  else parts = [];
  for (const part of parts) {
    const unsupported = findUnsupported(part, kinds, deep, checker);
    if (unsupported) return unsupported;
  }
  return undefined;
}

const parseError = (reason: string): FormatStringError =>
  new FormatStringError(`could not parse formatting clause: ${reason}`);

/** Checks the precision at the start of a clause, such as `.2` in `.2f`. Returns its length, or 0 if there is none. */
function checkPrecision(text: string): number {
  if (text[0] !== ".") return 0;
  const digits = /^[0-9]*/.exec(text.slice(1))?.[0] ?? "";
  const length = 1 + digits.length;
  if (length >= text.length)
    throw parseError("error while parsing precision: could not find end of precision specifier");
  if (digits !== "" && Number(digits) <= Number.MAX_SAFE_INTEGER) return length;

  const atoiError = digits === "" ? "invalid syntax" : "value out of range";
  throw parseError(
    `error while parsing precision: error while converting precision to integer: strconv.Atoi: parsing ${quote(digits)}: ${atoiError}`,
  );
}

/** Checks the formatting clause that follows a percent sign, and returns the clause's length. */
function checkClause(text: string, arg: Expr, checker: Checker): number {
  const precisionLength = checkPrecision(text);
  const letter = text[precisionLength];
  const clause = Object.hasOwn(FORMAT_CLAUSES, letter) ? FORMAT_CLAUSES[letter] : undefined;
  if (!clause) throw parseError(`unrecognized formatting clause "${letter}"`);
  const [typeErrorText, allowedKinds] = clause;
  const unsupported = findUnsupported(arg, allowedKinds, letter === "s", checker);
  if (unsupported)
    throw new FormatStringError(
      `error during formatting: ${typeErrorText}, was given ${checker.typeOf(unsupported).name}`,
      unsupported.offset,
    );
  return precisionLength + 1;
}

/** Checks each clause of a format string against its argument. Returns the number of arguments consumed. */
function checkClauses(text: string, args: readonly Expr[], checker: Checker): number {
  let count = 0;
  for (let i = 0; i < text.length; ) {
    if (text[i] !== "%") i++;
    else if (text[i + 1] === "%") i += 2;
    else {
      if (i + 1 >= text.length) throw new FormatStringError("unexpected end of string");
      const arg = args[count];
      if (!arg) throw new FormatStringError(`index ${count} out of range`);
      count++;
      i += 1 + checkClause(text.slice(i + 1), arg, checker);
    }
  }
  return count;
}

/** Checks a call of `format` when its text and its arguments are literals. */
export function validateFormat(expr: Expr, checker: Checker, source: CelSource): void {
  if (
    expr.kind !== "call" ||
    expr.name !== "format" ||
    expr.target?.kind !== "literal" ||
    expr.target.type !== "string"
  )
    return;
  const [list] = expr.args;
  if (list?.kind !== "list") return;
  try {
    // Upstream scans the format string byte by byte, so convert it to one character per UTF-8 byte.
    const count = checkClauses(
      Buffer.from(String(expr.target.value), "utf8").toString("latin1"),
      list.elements,
      checker,
    );
    if (list.elements.length > count)
      source.reportError(
        expr.offset,
        `too many arguments supplied to string.format (expected ${count}, got ${list.elements.length})`,
      );
  } catch (error) {
    if (!(error instanceof FormatStringError)) throw error;
    source.reportError(error.offset ?? expr.offset, error.message);
  }
}
