import { quote } from "../../../api/machinery/field.js";
import { parseBoundedBigInt } from "../../../api/machinery/int64.js";

/** Validates a resourceVersion, and returns Go's error message if it is invalid. Source: strconv.ParseUint. */
export function validateResourceVersion(text: string): string | undefined {
  if (!/^\d+$/.test(text)) return `strconv.ParseUint: parsing ${quote(text)}: invalid syntax`;
  // A number of up to 19 digits always fits in 64 bits.
  if (text.length > 19 && parseBoundedBigInt(text) > MAX_UINT64)
    return `strconv.ParseUint: parsing ${quote(text)}: value out of range`;
  return undefined;
}
const MAX_UINT64 = 2n ** 64n - 1n;

/**
 * Parses a resourceVersion, returning 0 if it is empty. The caller supplies `createError`, because the status code for
 * an invalid value differs by verb. Values above 2^53 lose precision, which is harmless because no store reaches them.
 * Source: storage.APIObjectVersioner.ParseResourceVersion.
 */
export function parseResourceVersion(text: string, createError: (reason: string) => Error): number {
  if (text === "") return 0;
  const error = validateResourceVersion(text);
  if (error !== undefined) throw createError(`resourceVersion: Invalid value: ${quote(text)}: ${error}`);
  return Number(text);
}
