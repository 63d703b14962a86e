/**
 * Validation errors with the messages of apimachinery's util/validation/field. Validators return `FieldError` lists,
 * which the pipeline combines into one 422 Status.
 */

import { C_ESCAPE_SEQUENCES } from "./escapes.js";
import { goJson } from "./go-json.js";

/** Error types; the strings are the reasons in `details.causes[].reason`. */
export type FieldErrorType =
  | "FieldValueNotFound"
  | "FieldValueRequired"
  | "FieldValueDuplicate"
  | "FieldValueInvalid"
  | "FieldValueNotSupported"
  | "FieldValueForbidden"
  | "FieldValueTooLong"
  | "FieldValueTooMany"
  | "FieldValueTooFew"
  | "FieldValueTooShort"
  | "InternalError"
  | "FieldValueTypeInvalid";

/**
 * One error: `field` is a path such as `spec.containers[0].name`, `message` is the text after `field: ` (upstream's
 * ErrorBody).
 */
export interface FieldError {
  readonly type: FieldErrorType;
  readonly field: string;
  readonly message: string;
}

/** How `field.NewPath("")` prints, which upstream uses for errors about a whole object. */
export const EMPTY_PATH = "[]";

/** Whether strconv.IsPrint accepts a character: letters, marks, numbers, punctuation, symbols and the ASCII space. */
export const isPrintable = (char: string): boolean =>
  (char >= " " && char <= "~") || /^[\p{L}\p{M}\p{N}\p{P}\p{S}]$/u.test(char);

export const SHORT_ESCAPES: ReadonlyMap<string, string> = new Map([...C_ESCAPE_SEQUENCES, ['"', '\\"']]);

/** Returns one code point as it appears inside a quoted Go string. */
function escapeChar(char: string): string {
  const shortEscape = SHORT_ESCAPES.get(char);
  if (shortEscape !== undefined) return shortEscape;
  if (isPrintable(char)) return char;

  const codePoint = char.codePointAt(0) as number;
  const isLoneSurrogate = codePoint >= 0xd800 && codePoint <= 0xdfff;
  if (isLoneSurrogate) return "\ufffd";
  const hex = codePoint.toString(16);
  if (codePoint < 0x80) return `\\x${hex.padStart(2, "0")}`;
  return codePoint > 0xffff ? `\\U${hex.padStart(8, "0")}` : `\\u${hex.padStart(4, "0")}`;
}

/** Quotes a string like Go's %q (strconv.Quote). */
export function quote(text: string): string {
  // The fast path: printable ASCII without `"` or `\` needs no escapes.
  if (/^[ !#-[\]-~]*$/.test(text)) return `"${text}"`;
  let result = '"';
  for (const char of text) result += escapeChar(char);
  return `${result}"`;
}

/**
 * Formats a value as field.Error does. Strings are quoted, missing values print as `null`, and collections print as
 * compact JSON in their existing key order. Source: field.Error.ErrorBody.
 */
export function showValue(value: unknown): string {
  if (value === undefined || value === null) return "null";
  if (typeof value === "string") return quote(value);
  if (typeof value === "number" || typeof value === "boolean" || typeof value === "bigint") return String(value);
  return goJson(value);
}

/** A preformatted value that errors print verbatim, such as an internal Go struct. */
export class PrintedValue {
  constructor(readonly text: string) {}
}
const formatValue = (value: unknown): string => (value instanceof PrintedValue ? value.text : showValue(value));

/** Marks a string to be printed as JSON rather than with %q, as Go does for named string types and pointers. */
export const printAsJson = (text: string | undefined): PrintedValue => new PrintedValue(goJson(text ?? ""));

/**
 * The maximum number of errors that one validation reports. Upstream has no limit, so 3 MiB of invalid labels yields a
 * 200 MB response. A response in which every error quotes a long list could even exhaust memory.
 */
export const MAX_FIELD_ERRORS = 10_000;
const MAX_CHARACTERS = 8 * 1024 * 1024;

/**
 * The errors of the validation in progress. A module variable is safe here, because validations are synchronous and
 * cannot interleave.
 */
let collector: { readonly errors: FieldError[]; characters: number } | undefined;
const LIMIT_REACHED = new Error("enough errors");

const isFull = ({ errors, characters }: NonNullable<typeof collector>): boolean =>
  errors.length >= MAX_FIELD_ERRORS || characters >= MAX_CHARACTERS;

/** Runs a validation to its end, or until its errors reach the limit. */
export function collectErrors(validate: () => FieldError[]): FieldError[] {
  const outer = collector;
  const current = { errors: [], characters: 0 };
  collector = current;
  try {
    const errors = validate();
    return isFull(current) ? current.errors : errors;
  } catch (error) {
    if (error !== LIMIT_REACHED) throw error;
    return current.errors;
  } finally {
    collector = outer;
  }
}

/**
 * Creates an error and records it in the active collector. Throws to abort the validation once the limit is reached.
 */
function newError(type: FieldErrorType, field: string, message: string): FieldError {
  const error = { type, field, message };
  if (collector) {
    if (isFull(collector)) throw LIMIT_REACHED;
    collector.errors.push(error);
    collector.characters += field.length + message.length;
  }
  return error;
}

/** Creates a `Required value` error. */
export const required = (field: string, detail = ""): FieldError =>
  newError("FieldValueRequired", field, detail ? `Required value: ${detail}` : "Required value");

/** Creates an `Invalid value` error. */
export const invalid = (field: string, value: unknown, detail: string): FieldError =>
  newError("FieldValueInvalid", field, `Invalid value: ${formatValue(value)}${detail ? `: ${detail}` : ""}`);

/** Creates an `Invalid value` error that omits the value (upstream's OmitValueType). */
export const invalidWithoutValue = (field: string, detail: string): FieldError =>
  newError("FieldValueInvalid", field, `Invalid value: ${detail}`);

/** Creates an `Invalid value` error for a wrong JSON type (TypeInvalid). */
export const typeInvalid = (field: string, value: unknown, detail: string): FieldError =>
  newError("FieldValueTypeInvalid", field, `Invalid value: ${formatValue(value)}${detail ? `: ${detail}` : ""}`);

/** Creates a `Duplicate value` error. */
export const duplicate = (field: string, value: unknown): FieldError =>
  newError("FieldValueDuplicate", field, `Duplicate value: ${formatValue(value)}`);

/** Creates a `Not found` error. */
export const notFound = (field: string, value: unknown): FieldError =>
  newError("FieldValueNotFound", field, `Not found: ${formatValue(value)}`);

/** Creates a `Forbidden` error. */
export const forbidden = (field: string, detail: string): FieldError =>
  newError("FieldValueForbidden", field, detail ? `Forbidden: ${detail}` : "Forbidden");

/**
 * Creates an `Unsupported value` error for a named Go string type, such as an enum. Pass `supported` in upstream's
 * order, which is sorted for sets.
 */
export function notSupported(field: string, value: unknown, supported: readonly string[]): FieldError {
  const printed = formatValue(typeof value === "string" ? printAsJson(value) : value);
  const detail = supported.length ? `: supported values: ${supported.map(quote).join(", ")}` : "";
  return newError("FieldValueNotSupported", field, `Unsupported value: ${printed}${detail}`);
}

/** Creates an `Unsupported value` error for a plain Go string. */
export const notSupportedText = (field: string, value: string, supported: readonly string[]): FieldError =>
  notSupported(field, new PrintedValue(quote(value)), supported);

/** Creates a `Too long` error. `max` is in bytes. If it is negative, the message names no limit. */
export function tooLong(field: string, max: number): FieldError {
  const unit = max === 1 ? "byte" : "bytes";
  const detail = max >= 0 ? `may not be more than ${max} ${unit}` : "value is too long";
  return newError("FieldValueTooLong", field, `Too long: ${detail}`);
}

/** Creates a `Too long` error for a limit in characters. */
export const tooManyCharacters = (field: string, max: number): FieldError =>
  newError("FieldValueTooLong", field, `Too long: may not be more than ${max} characters`);

/** Creates a `Too many` error for a list. If `max` is negative, the message names no limit. */
export function tooMany(field: string, actual: number, max: number): FieldError {
  const unit = max === 1 ? "item" : "items";
  const detail = max >= 0 ? `must have at most ${max} ${unit}` : "has too many items";
  return newError("FieldValueTooMany", field, `Too many: ${actual}: ${detail}`);
}

/** Creates a `Too few` error for a list or map. */
export const tooFew = (field: string, actual: number, min: number): FieldError =>
  newError("FieldValueTooFew", field, `Too few: ${actual}: must have at least ${min} ${min === 1 ? "item" : "items"}`);

/** Creates a `Too short` error. */
export const tooShort = (field: string, min: number): FieldError =>
  newError("FieldValueTooShort", field, `Too short: must be at least ${min} ${min === 1 ? "character" : "characters"}`);

/** Creates an `Internal error`. */
export const internal = (field: string, detail: string): FieldError =>
  newError("InternalError", field, `Internal error: ${detail}`);
