/** Builds the bytes of objects and lists without parsing stored objects. */
import { serializeJson } from "../../api/machinery/exact.js";
import { escapeGoJson, indentJson, goJson as stringify } from "../../api/machinery/go-json.js";

export { indentJson, stringify };

/**
 * The marker byte (a space) that is appended to stored JSON if JSON.parse would lose information from it. Clients
 * ignore trailing whitespace.
 */
const INEXACT = 0x20;

/** Serializes a value for storage, adding the `INEXACT` marker if needed. */
export function storedText(value: unknown): string {
  const { text, lossy } = serializeJson(value);
  return lossy ? `${escapeGoJson(text)} ` : escapeGoJson(text);
}

/**
 * Whether the stored JSON has the INEXACT marker. Such JSON contains integers beyond 2^53, or raw fields that must be
 * kept as text.
 */
export const hasInexactMarker = (stored: Buffer | string): boolean =>
  (typeof stored === "string" ? stored.charCodeAt(stored.length - 1) : stored[stored.length - 1]) === INEXACT;

/** Encodes an object for storage. It omits kind and apiVersion, which depend on the request path. */
export function encodeStored(object: object): Buffer {
  const { kind: _kind, apiVersion: _apiVersion, ...rest } = object as { kind?: unknown; apiVersion?: unknown };
  return Buffer.from(storedText(rest));
}

const CLOSING_BRACE_BYTE = 0x7d;
const COMMA_BYTE = 0x2c;

const MAX_CACHED_PREFIXES = 500;
const prefixes = new Map<string, Buffer>();

/** Returns `{"kind":…,"apiVersion":…`, without a closing brace. */
function typeMetaPrefix(apiVersion: string, kind: string): Buffer {
  const id = `${apiVersion} ${kind}`;
  let prefix = prefixes.get(id);
  if (!prefix) {
    prefix = Buffer.from(`{"kind":${stringify(kind)},"apiVersion":${stringify(apiVersion)}`);
    // Limit the cache's size, because the entries of deleted custom kinds would otherwise accumulate.
    if (prefixes.size > MAX_CACHED_PREFIXES) prefixes.clear();
    prefixes.set(id, prefix);
  }
  return prefix;
}

/**
 * Returns the stored JSON of a built-in object with `kind` and `apiVersion` added as its first fields. Not for custom
 * objects, whose keys must all be sorted.
 */
export function withTypeMeta(bytes: Buffer, apiVersion: string, kind: string): Buffer {
  const prefix = typeMetaPrefix(apiVersion, kind);
  const isEmptyObject = bytes.length <= "{}".length;
  const result = Buffer.allocUnsafe(prefix.length + bytes.length + (isEmptyObject ? -1 : 0));
  prefix.copy(result);
  if (isEmptyObject) result[prefix.length] = CLOSING_BRACE_BYTE;
  else {
    // Copy the stored bytes after the prefix, then overwrite their opening brace with a comma.
    bytes.copy(result, prefix.length);
    result[prefix.length] = COMMA_BYTE;
  }
  return result;
}

/** The bytes around the items of a list. */
export interface ListFrame {
  readonly head: Buffer;
  readonly tail: Buffer;
}

const END = Buffer.from("]}\n");

/**
 * Builds the JSON that surrounds a list's stored items, ending in a newline. `metadata` is the ListMeta in Go's field
 * order. An empty list has `"items":[]`.
 */
export const listFrame = (apiVersion: string, listKind: string, metadata: object): ListFrame => ({
  head: Buffer.concat([
    typeMetaPrefix(apiVersion, listKind),
    Buffer.from(`,"metadata":${stringify(metadata)},"items":[`),
  ]),
  tail: END,
});

/** Like `listFrame`, for a custom kind's list: its keys are sorted, and no field is omitted. */
export const mapListFrame = (apiVersion: string, listKind: string, metadata: object): ListFrame => ({
  head: Buffer.from(`{"apiVersion":${stringify(apiVersion)},"items":[`),
  tail: Buffer.from(`],"kind":${stringify(listKind)},"metadata":${stringify({ continue: "", ...metadata })}}\n`),
});
