import { createHash } from "node:crypto";
import { jsonText } from "../../../machinery/exact.js";
import type { FieldError } from "../../../machinery/field.js";

/** Digests of subjects without findings. The set is bounded, and cleared when full. */
const known = new Set<string>();
const KNOWN_MAX = 10_000;

/**
 * The findings on `subject`, which is all that `judge` reads. A subject without findings is not judged again: the same
 * schema comes with each update of its definition, often in several versions, and to each cluster of a process.
 */
export function findingsOnce(subject: unknown, judge: () => FieldError[]): FieldError[] {
  const digest = createHash("sha256").update(jsonText(subject).text).digest("base64");
  if (known.has(digest)) return [];
  const errors = judge();
  if (errors.length > 0) return errors;
  if (known.size === KNOWN_MAX) known.clear();
  known.add(digest);
  return errors;
}
