import { createHash } from "node:crypto";
import { jsonText } from "../../../machinery/exact.js";
import type { FieldError } from "../../../machinery/field.js";

/** Digests of subjects without findings. The set is bounded, and cleared when full. */
const validDigests = new Set<string>();
const MAX_ENTRIES = 10_000;

/**
 * The findings on `subject`, which is all that `judge` reads. A subject without findings is not judged again: the same
 * schema comes with each update of its definition, often in several versions, and to each cluster of a process.
 */
export function validateCached(input: unknown, validate: () => FieldError[]): FieldError[] {
  const digest = createHash("sha256").update(jsonText(input).text).digest("base64");
  if (validDigests.has(digest)) return [];
  const errors = validate();
  if (errors.length > 0) return errors;
  if (validDigests.size === MAX_ENTRIES) validDigests.clear();
  validDigests.add(digest);
  return errors;
}
