import type { ApiObject } from "../../api/kinds/object.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import { canonicalCustom } from "./custom.js";
import { decodeLoosely } from "./decode.js";
import { fastDecodeState } from "./plan.js";

const NONE: ReadonlySet<unknown> = new Set();

/**
 * The object as Go would write it after reading it: a new, canonical object. It shares with `value` only raw parts and
 * the fields whose values are in `kept`, which are canonical already. Throws DecodeError on values of the wrong type.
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
