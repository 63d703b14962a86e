import type { ApiObject } from "../../api/kinds/object.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import { canonicalCustom } from "./custom.js";
import { decodeLoosely } from "./decode.js";
import { fastDecodeState } from "./plan.js";

const NONE: ReadonlySet<unknown> = new Set();

/**
 * Returns a canonical copy, equivalent to a Go decode/encode round trip. Raw fields and the already canonical values in
 * `kept` are shared. Throws DecodeError on a type mismatch.
 */
export function canonical(schema: KindSchema, value: unknown, kept: ReadonlySet<unknown> = NONE): unknown {
  if (!schema.builtIn) return canonicalCustom(schema, value as ApiObject, kept);
  fastDecodeState.storing = true;
  fastDecodeState.kept = kept.size > 0 ? kept : undefined;
  try {
    return decodeLoosely(schema, value);
  } finally {
    fastDecodeState.storing = false;
    fastDecodeState.kept = undefined;
  }
}
