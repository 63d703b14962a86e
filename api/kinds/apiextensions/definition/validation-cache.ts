import { createHash } from "node:crypto";
import { serializeJson } from "../../../machinery/exact.js";
import type { FieldError } from "../../../machinery/field.js";

/** Digests of valid inputs. Cleared when full. */
const validDigests = new Set<string>();
const MAX_ENTRIES = 10_000;

/**
 * Runs `validate`, unless an equal `input` has passed before. The result of `validate` must depend only on `input`. The
 * cache helps because the same schema recurs in every update of a CRD, often in several versions, and in every cluster
 * of the process.
 */
export function validateCached(input: unknown, validate: () => FieldError[]): FieldError[] {
  const digest = createHash("sha256").update(serializeJson(input).text).digest("base64");
  if (validDigests.has(digest)) return [];
  const errors = validate();
  if (errors.length > 0) return errors;
  if (validDigests.size === MAX_ENTRIES) validDigests.clear();
  validDigests.add(digest);
  return errors;
}
