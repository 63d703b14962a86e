import type { ApiObject } from "../../api/kinds/object.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import { canonicalizeCustom } from "./custom.js";
import { decodeLoosely } from "./decode.js";
import { fastDecodeState } from "./plan.js";

const NONE: ReadonlySet<unknown> = new Set();

/**
 * Returns a canonical copy, as if Go had decoded and re-encoded the value. Raw fields are not copied, and neither are
 * the values in `kept`, which are already canonical. Throws DecodeError on a type mismatch.
 */
export function canonical(schema: KindSchema, value: unknown, kept: ReadonlySet<unknown> = NONE): unknown {
  if (!schema.builtIn) return canonicalizeCustom(schema, value as ApiObject, kept);
  // The compiled decoders read their options from shared state, so set them for the duration of this call.
  fastDecodeState.isForStorage = true;
  fastDecodeState.alreadyCanonical = kept.size > 0 ? kept : undefined;
  try {
    return decodeLoosely(schema, value);
  } finally {
    fastDecodeState.isForStorage = false;
    fastDecodeState.alreadyCanonical = undefined;
  }
}
