/**
 * Decodes and encodes custom objects, which upstream represents as maps rather than Go structs. Only `metadata` is
 * decoded as a typed struct. Source: apiextensions-apiserver customresource_handler.go unstructuredSchemaCoercer,
 * schema/objectmeta.
 */

import { coerceEmbedded } from "../../api/kinds/apiextensions/objects/embedded.js";
import { prune } from "../../api/kinds/apiextensions/objects/prune.js";
import type { ApiObject, ObjectMeta } from "../../api/kinds/object.js";
import type { CustomSchema } from "../../api/kinds/schema/schema.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { countKeysDeep, duplicateFields, type ExactJson, toPlainJson } from "../../api/machinery/json.js";
import { fastDecodeState, structDecoder } from "./plan.js";
import { type Decoded, decodeFast, decodeWithErrors } from "./run.js";

const objectMeta = structDecoder("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");

/** Decodes a parsed value as an object of the schema; unknown fields are dropped and reported. Throws DecodeError. */
export const decodeCustom = (schema: CustomSchema, value: ExactJson): Decoded =>
  decodeInPlace(schema, toPlainJson(value) as ApiObject);

/** Like `decodeCustom`, but modifies the object. */
function decodeInPlace({ structural }: CustomSchema, object: ApiObject): Decoded {
  if (typeof object !== "object" || object === null) return { object, strictErrors: [] };
  const strictErrors: string[] = [];
  if (object.metadata !== undefined) {
    const decoded = decodeMetadata(object.metadata);
    object.metadata = decoded.metadata;
    strictErrors.push(...decoded.strictErrors);
  }

  if (!structural) return { object, strictErrors };
  for (const path of prune(object, structural)) strictErrors.push(`unknown field "${path}"`);
  const embedded = coerceEmbedded(object, structural, decodeMetadata);
  if (embedded.fault) throw new DecodeError(`${embedded.fault.field}: ${embedded.fault.message}`);
  return { object, strictErrors: [...strictErrors, ...embedded.strictErrors] };
}

/**
 * Decodes a JSON body, and reports its duplicate keys. `body.keys` is the number of keys in the text, and `body.value`
 * is modified in place. The exception is a value from the lossless parser: its `keys` is -1, and it is copied.
 */
export function decodeCustomText(
  schema: CustomSchema,
  body: { readonly text: string; readonly value: ExactJson; readonly keys: number },
): Decoded {
  const isPlainValue = body.keys >= 0;
  const hasNoDuplicates = isPlainValue && body.keys === countKeysDeep(body.value);
  const duplicates = hasNoDuplicates ? [] : duplicateFields(body.text);
  const { object, strictErrors } = isPlainValue
    ? decodeInPlace(schema, body.value as unknown as ApiObject)
    : decodeCustom(schema, body.value);
  return { object, strictErrors: [...duplicates, ...strictErrors] };
}

/** Canonicalizes a custom object for storage. Values in `kept` are already canonical. */
export function canonicalizeCustom(_schema: CustomSchema, object: ApiObject, kept: ReadonlySet<unknown>): ApiObject {
  const { metadata } = object;
  return metadata === undefined || kept.has(metadata)
    ? object
    : { ...object, metadata: decodeMetadata(metadata).metadata };
}

/** Decodes ObjectMeta, dropping empty lists and maps as Go's encoder does. */
function decodeMetadata(
  input: unknown,
  path = "metadata",
): { readonly metadata: ObjectMeta; readonly strictErrors: readonly string[] } {
  const value = input as ExactJson;
  const wasStoring = fastDecodeState.isForStorage;
  fastDecodeState.isForStorage = true;
  try {
    const metadata = decodeFast(objectMeta, value, false);
    if (metadata && fastDecodeState.unknownKeyCount === 0) return { metadata, strictErrors: [] };
    // The fast mode met an error or an unknown field, so decode again to collect the messages.
    const { object, strictErrors } = decodeWithErrors(objectMeta, value, path);
    return { metadata: object as ObjectMeta, strictErrors };
  } finally {
    fastDecodeState.isForStorage = wasStoring;
  }
}
