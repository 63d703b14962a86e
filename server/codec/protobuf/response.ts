/** Encodes objects, lists and watch events as protobuf responses. */
import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import { findDefinitionName, hasProtobuf, structFact } from "../../../api/kinds/schema/index.js";
import type { KindSchema } from "../../../api/kinds/schema/schema.js";
import type { KeyValue } from "../../../storage/store.js";
import type { ListFrame } from "../encode.js";
import { LIST_FIELD, listEnvelope, wrapInEnvelope, wrappedLength } from "./envelope.js";
import { encodeMessage, encodeRepeated, measureMessage } from "./members.js";

const META = "io.k8s.apimachinery.pkg.apis.meta";
const LIST_META = `${META}.v1.ListMeta`;
const PARTIAL_OBJECT_METADATA = `${META}.v1.PartialObjectMetadata`;

/** Parses a stored object, unless it is parsed already. */
type EntryDecoder = (entry: KeyValue, kind: Kind) => object;

/** Caches each stored entry's encoded message, which responses and watches share. */
const messageCache = new WeakMap<KeyValue, { readonly schema: KindSchema; readonly bytes: Buffer }>();

function entryMessage(entry: KeyValue, kind: Kind, decodeEntry: EntryDecoder): Buffer {
  const { schema } = kind;
  const cached = messageCache.get(entry);
  if (cached?.schema === schema) return cached.bytes;
  const bytes = encodeMessage(schema.name, decodeEntry(entry, kind), /* isStored */ true);
  messageCache.set(entry, { schema, bytes });
  return bytes;
}

/**
 * Finds the Go struct for an apiVersion and kind. Returns undefined for types without protobuf support, such as Table
 * and custom resources.
 */
function findStructName(apiVersion: string, kind: string): string | undefined {
  const [group, version] = apiVersion.includes("/") ? (apiVersion.split("/") as [string, string]) : ["", apiVersion];
  if (group === "meta.k8s.io" && kind === "PartialObjectMetadata") return PARTIAL_OBJECT_METADATA;
  // Default to v1, because the discovery documents of the legacy API have no apiVersion. Source: discovery
  // stripVersionEncoder
  const name =
    group === "meta.k8s.io" ? `${META}.${version}.${kind}` : findDefinitionName(group, version || "v1", kind);
  return name && structFact(name)?.proto ? name : undefined;
}

/**
 * Encodes a canonical object with its envelope. The schema defaults to that of the object's kind and apiVersion.
 * Returns undefined for types without protobuf support.
 */
export function encodeProtobuf(
  object: { readonly kind?: string; readonly apiVersion?: string },
  schema?: KindSchema,
): Buffer | undefined {
  const { apiVersion = "", kind = "" } = object;
  const struct = schema && hasProtobuf(schema) ? schema.name : findStructName(apiVersion, kind);
  return struct ? wrapInEnvelope(apiVersion, kind, encodeMessage(struct, object)) : undefined;
}

/**
 * Computes the length of what `encodeProtobuf` would return. The sizes of the object's fields are cached, so the fields
 * must not be modified afterwards.
 */
export function measureProtobuf(
  object: { readonly kind?: string; readonly apiVersion?: string },
  schema: KindSchema,
): number | undefined {
  const { apiVersion = "", kind = "" } = object;
  const struct = hasProtobuf(schema) ? schema.name : findStructName(apiVersion, kind);
  return struct ? wrappedLength(apiVersion, kind, measureMessage(struct, object)) : undefined;
}

/** Encodes a stored object with its envelope. */
export const encodeEntry = (entry: KeyValue, kind: Kind, decodeEntry: EntryDecoder): Buffer =>
  wrapInEnvelope(apiVersionOf(kind), kind.kind, entryMessage(entry, kind, decodeEntry));

/** Encodes stored objects as the items of a list. */
export function encodeListItems(entries: readonly KeyValue[], kind: Kind, decodeEntry: EntryDecoder): Buffer {
  const { schema } = kind;
  const items = entries.map((entry) => {
    const cached = messageCache.get(entry);
    return cached?.schema === schema ? cached.bytes : decodeEntry(entry, kind);
  });
  return encodeRepeated(LIST_FIELD.items, schema.name, items);
}

/** Encodes the items of a PartialObjectMetadataList of version v1. */
export const encodeMetadataItems = (items: readonly object[]): Buffer =>
  encodeRepeated(LIST_FIELD.items, PARTIAL_OBJECT_METADATA, items);

/** Builds the bytes around a list's items. `metadata` is the ListMeta. */
export const listFrame = (apiVersion: string, listKind: string, metadata: object, itemBytes: number): ListFrame =>
  listEnvelope(apiVersion, listKind, encodeMessage(LIST_META, metadata), itemBytes);

export { watchFrame } from "./envelope.js";
