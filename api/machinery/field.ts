/**
 * Validation errors with the messages of apimachinery's util/validation/field. Validators return `FieldError` lists,
 * which the pipeline combines into one 422 Status.
 */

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

/** Quotes a string like Go's %q (strconv.Quote). */
export function quote(text: string): string {
  // The fast path: printable ASCII without `"` or `\` needs no escapes.
  if (/^[ !#-[\]-~]*$/.test(text)) return `"${text}"`;
  let result = '"';
  for (const char of text) {
    const codePoint = char.codePointAt(0) as number;
    if (char === '"' || char === "\\") result += `\\${char}`;
    else if (char === "\n") result += "\\n";
    else if (char === "\r") result += "\\r";
    else if (char === "\t") result += "\\t";
    else if (codePoint === 7) result += "\\a";
    else if (codePoint === 8) result += "\\b";
    else if (codePoint === 12) result += "\\f";
    else if (codePoint === 11) result += "\\v";
    else if (codePoint < 0x20 || codePoint === 0x7f) result += `\\x${codePoint.toString(16).padStart(2, "0")}`;
    else if (codePoint < 0x80 || isPrintable(char)) result += char;
    else if (codePoint >= 0xd800 && codePoint <= 0xdfff) result += "\ufffd";
    else
      result +=
        codePoint > 0xffff
          ? `\\U${codePoint.toString(16).padStart(8, "0")}`
          : `\\u${codePoint.toString(16).padStart(4, "0")}`;
  }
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
export const typed = (text: string | undefined): PrintedValue => new PrintedValue(goJson(text ?? ""));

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
const LIMIT_REACHED = new Error("enough findings");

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
export const notSupported = (field: string, value: unknown, supported: readonly string[]): FieldError =>
  newError(
    "FieldValueNotSupported",
    field,
    `Unsupported value: ${formatValue(typeof value === "string" ? typed(value) : value)}${supported.length ? `: supported values: ${supported.map(quote).join(", ")}` : ""}`,
  );
/** Creates an `Unsupported value` error for a plain Go string. */
export const notSupportedText = (field: string, value: string, supported: readonly string[]): FieldError =>
  notSupported(field, new PrintedValue(quote(value)), supported);
/** Creates a `Too long` error. `max` is in bytes. */
export const tooLong = (field: string, max: number): FieldError =>
  newError(
    "FieldValueTooLong",
    field,
    max >= 0 ? `Too long: may not be more than ${max} byte${max === 1 ? "" : "s"}` : "Too long: value is too long",
  );
/** Creates a `Too many` error for a list. */
export const tooMany = (field: string, actual: number, max: number): FieldError =>
  newError(
    "FieldValueTooMany",
    field,
    max >= 0
      ? `Too many: ${actual}: must have at most ${max} item${max === 1 ? "" : "s"}`
      : `Too many: ${actual}: has too many items`,
  );
/** Creates an `Internal error`. */
export const internal = (field: string, detail: string): FieldError =>
  newError("InternalError", field, `Internal error: ${detail}`);
