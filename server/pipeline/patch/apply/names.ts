/**
 * Names of field managers. Source: endpoints/handlers/create.go prefixFromUserAgent, apis/meta/v1/validation
 * ValidateFieldManager.
 */
import { type FieldError, invalid, isPrintable, tooLong } from "../../../../api/machinery/field.js";

/** The maximum length of a manager's name, in bytes. */
const FIELD_MANAGER_MAX_LENGTH = 128;

/**
 * Derives the default manager name from the user agent's printable characters before the first slash. The result has at
 * most 128 bytes and may be empty.
 */
export function defaultManager(userAgent: string): string {
  // Fast path: the character class is printable ASCII without "/".
  const plain = /^[ -.0-~]{0,128}(?=\/|$)/.exec(userAgent);
  if (plain) return plain[0];
  let result = "";
  let bytes = 0;
  for (const char of userAgent.split("/", 1)[0] ?? "") {
    if (!isPrintable(char)) continue;
    bytes += Buffer.byteLength(char);
    if (bytes > FIELD_MANAGER_MAX_LENGTH) break;
    result += char;
  }
  return result;
}

/** Validates a field manager name, reporting errors at `path`. */
export function validateFieldManager(name: string, path = "fieldManager"): FieldError[] {
  const errors: FieldError[] = [];
  if (Buffer.byteLength(name) > FIELD_MANAGER_MAX_LENGTH) errors.push(tooLong(path, FIELD_MANAGER_MAX_LENGTH));
  let position = 0;
  for (const char of name) {
    if (!isPrintable(char)) {
      const code = (char.codePointAt(0) as number).toString(16).toUpperCase().padStart(4, "0");
      errors.push(invalid(path, name, `invalid character U+${code} (at position ${position})`));
    }
    position += Buffer.byteLength(char);
  }
  return errors;
}
