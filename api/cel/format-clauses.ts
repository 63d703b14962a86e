/** The clauses of format strings, such as `%.2f`, at compile time and run time. Source: cel-go ext/formatting.go. */
import { quote } from "../machinery/field.js";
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

/**
 * Matches `%%`, or a clause such as `%.2f`. Group 1 is the precision, including its dot. Group 2 is the letter, which
 * is empty if the text ends before it.
 */
export const CLAUSE_PATTERN = /%(?:%|(\.\d*)?([\s\S]?))/g;

function clauseFault(precision: string | undefined, rest: string, precisionLimit: number): string | undefined {
  if (precision !== undefined) {
    if (rest === "") return "error while parsing precision: could not find end of precision specifier";
    const digits = precision.slice(1);
    const conversion = `error while parsing precision: error while converting precision to integer: strconv.Atoi: parsing ${quote(digits)}`;
    if (digits === "") return `${conversion}: invalid syntax`;
    if (Number(digits) >= precisionLimit) return `${conversion}: value out of range`;
  }
  if (Object.hasOwn(FORMAT_CLAUSES, rest[0])) return undefined;
  // The error quotes only the first UTF-8 byte of the letter, because upstream reads the template byte by byte.
  return `unrecognized formatting clause "${Buffer.from(rest).toString("latin1")[0]}"`;
}

/** Checks a match of `CLAUSE_PATTERN` at an offset. `precision` is its first group. */
export function clauseSyntaxError(
  template: string,
  offset: number,
  precision: string | undefined,
  precisionLimit: number,
): string | undefined {
  const letterOffset = offset + 1 + (precision?.length ?? 0);
  const fault = clauseFault(precision, template.slice(letterOffset), precisionLimit);
  return fault && `could not parse formatting clause: ${fault}`;
}

/** Returns the error for an argument whose type the clause does not accept. */
export const clauseTypeError = (letter: string, typeName: string): string =>
  `error during formatting: ${FORMAT_CLAUSES[letter][0]}, was given ${typeName}`;
