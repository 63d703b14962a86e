import { isObject, jsonKind } from "../../../api/kinds/go-fmt.js";
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { badRequest } from "../../errors.js";
import type { PatchDocument } from "./apply/values.js";
import { checkNumbers, type PatchDecoding, parsePatchIfRaw } from "./json-patch.js";

/**
 * Applies an RFC 7386 patch as evanphx/json-patch v4 does. `doc` is not modified, and the result shares its unchanged
 * parts. Null fields are dropped from added values, even inside lists. Throws a 400 unless the patch is a JSON object.
 * The exception, as upstream, is that an array replaces the document if field validation is off.
 */
export function applyMergePatch<T>(doc: T, patch: unknown, options: PatchDecoding = {}): T {
  const skipsValidation = options.fieldValidation === "Ignore";
  const patchDocument = skipsValidation ? readUnchecked(patch) : parsePatchIfRaw(patch, "error decoding patch: ");
  if (!skipsValidation) checkNumbers(patchDocument, "error decoding patch: ", "value");
  if (isObject(patchDocument)) return merge(doc as PatchDocument, patchDocument) as T;
  if (patchDocument !== null && patchDocument !== undefined && !skipsValidation) {
    throw badRequest(
      `error decoding patch: json: cannot unmarshal ${jsonKind(patchDocument)} into Go value of type map[string]interface {}`,
    );
  }
  if (Array.isArray(patchDocument)) return withoutNulls(patchDocument) as T;
  throw badRequest("Invalid JSON Patch");
}

/**
 * Parses a patch when field validation is off. Upstream's patch library then reports the same error for all invalid
 * input.
 */
function readUnchecked(patch: unknown): unknown {
  try {
    return parsePatchIfRaw(patch, "");
  } catch {
    throw badRequest("Invalid JSON Patch");
  }
}

function merge(doc: PatchDocument, patch: PatchDocument): PatchDocument {
  const result = { ...doc };
  for (const [key, value] of Object.entries(patch)) {
    if (value === undefined) continue;
    if (value === null) {
      // Deleting a missing key takes longer than checking for it.
      if (Object.hasOwn(result, key)) delete result[key];
      continue;
    }
    const current = Object.hasOwn(result, key) ? result[key] : undefined;
    // As upstream, null fields are dropped from a new value, unless that value is a list which replaces a map.
    if (!isObject(current)) setOwnProperty(result, key, withoutNulls(value));
    else if (isObject(value)) setOwnProperty(result, key, merge(current, value));
    else setOwnProperty(result, key, value);
  }
  return result;
}

/** Recursively removes null fields from maps. Null list items are kept. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isObject(value)) return value;
  const result: PatchDocument = {};
  for (const [key, item] of Object.entries(value))
    if (item !== null && item !== undefined) setOwnProperty(result, key, withoutNulls(item));
  return result;
}
