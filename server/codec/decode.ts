/**
 * Decodes values with a kind's schema, as apimachinery's JSON serializer does with sigs.k8s.io/json. `decodeFast` is
 * tried first, and leaves its counts of keys and unknown fields in `fastDecodeState`. If it fails or finds unknown or
 * duplicate fields, `decodeWithErrors` decodes again to produce Go's error messages.
 */
import type { ApiObject } from "../../api/kinds/object.js";
import { type BuiltInSchema, type KindSchema, memoizePerSchema } from "../../api/kinds/schema/schema.js";
import { compactJson, isRecord, RawJson } from "../../api/machinery/exact.js";
import {
  countJsonKeys,
  countKeysDeep,
  type ExactJson,
  JsonEntries,
  parseExactly,
  toPlainJson,
} from "../../api/machinery/json.js";
import { decodeCustom, decodeCustomText } from "./custom.js";
import { fastDecodeState, structDecoder } from "./plan.js";
import { type Decoded, decodeFast, decodeWithErrors } from "./run.js";

const decoderFor = memoizePerSchema((schema: BuiltInSchema) => structDecoder(schema.name));

/**
 * Decodes an already parsed value, such as the result of a patch, into a canonical object of the schema. `value` is not
 * modified, but the result shares its raw parts (RawExtension, FieldsV1). Throws a DecodeError such as `json: cannot
 * unmarshal …` or `quantities must match …`.
 */
export function decodeValue(schema: KindSchema, value: unknown): Decoded {
  if (!schema.builtIn) return decodeCustom(schema, value as ExactJson);
  const decoder = decoderFor(schema);
  const object = decodeFast(decoder, value as ExactJson, /* counting */ false);
  if (object === undefined || fastDecodeState.unknownKeyCount > 0) return decodeWithErrors(decoder, value as ExactJson);
  return { object: object as ApiObject, strictErrors: [] };
}

/** Decodes a parsed value, silently dropping unknown fields. */
export function decodeLoosely(schema: KindSchema, value: unknown): ApiObject {
  if (!schema.builtIn) return decodeCustom(schema, value as ExactJson).object;
  const decoder = decoderFor(schema);
  const object = decodeFast(decoder, value as ExactJson, /* counting */ false);
  return (object ?? decodeWithErrors(decoder, value as ExactJson).object) as ApiObject;
}

/** A JSON text together with its parsed value. Uses JSON.parse unless that would lose information. */
export class JsonText {
  /**
   * The result of JSON.parse, or a lossless representation (`JsonEntries`, `NumberText`) if JSON.parse would lose
   * information or failed.
   */
  readonly value: ExactJson;
  /** The number of keys in the text, or -1 if `value` is the lossless representation. */
  readonly keys: number;

  /** Throws DecodeError with Go's syntax error. */
  constructor(readonly text: string) {
    let value: ExactJson | undefined;
    let keys = -1;
    try {
      value = JSON.parse(text) as ExactJson;
      keys = countJsonKeys(text);
    } catch {
      // Ignore this error. `parseExactly` below will throw one with Go's wording.
    }
    this.keys = keys;
    this.value = value === undefined || keys < 0 ? parseExactly(text) : value;
  }

  /** Decodes into an object of the schema. Throws DecodeError. */
  decode(schema: KindSchema): Decoded {
    if (!schema.builtIn) return decodeCustomText(schema, this);
    const decoder = decoderFor(schema);
    const isLossless = this.keys < 0;
    if (isLossless) return decodeWithErrors(decoder, this.value);

    const object = decodeFast(decoder, this.value, /* counting */ true);
    if (object !== undefined && fastDecodeState.unknownKeyCount === 0 && fastDecodeState.keyCount === this.keys)
      return { object: object as ApiObject, strictErrors: [] };

    // JSON.parse drops duplicate keys. To report them, the text must be parsed again losslessly.
    const hasDuplicateKeys = countKeysDeep(this.value) !== this.keys;
    return decodeWithErrors(decoder, hasDuplicateKeys ? parseExactly(this.text) : this.value);
  }

  /** The entries of the top-level object in order, duplicates included; undefined when it is not an object. */
  entries(): readonly (readonly [string, ExactJson])[] | undefined {
    if (!isRecord(this.value)) return undefined;
    return this.value instanceof JsonEntries
      ? this.value.list
      : Object.entries(this.value as Record<string, ExactJson>);
  }
}

/**
 * Parses the JSON of a free-form field. An object or array that JSON.parse would alter is kept as text. Throws
 * DecodeError.
 */
export function parseRawJson(text: string): unknown {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // Parse again, so that the syntax error has Go's wording.
    value = toPlainJson(parseExactly(text));
  }
  if (typeof value !== "object" || value === null) return value;
  const isAlteredByParsing = countJsonKeys(text) < 0;
  return isAlteredByParsing ? new RawJson(compactJson(text)) : value;
}

/** Decodes stored JSON losslessly. */
export function decodeExact(text: string, schema: KindSchema): ApiObject {
  const value = parseExactly(text);
  return schema.builtIn ? decodeLoosely(schema, value) : (toPlainJson(value) as ApiObject);
}
