/**
 * Names of field managers. Source: endpoints/handlers/create.go prefixFromUserAgent, apis/meta/v1/validation
 * ValidateFieldManager.
 */
import { isPrintable } from "../../../../api/machinery/field.js";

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
