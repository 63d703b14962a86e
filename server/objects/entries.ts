/**
 * Converts between store entries and API objects, with caching. An entry's `memo` is its parsed object. Up to three API
 * versions are involved: the served version, which the request asked for; the storage version, which new writes use;
 * and, for a custom object, the written version, which was the storage version at its last write.
 */

import { sameJson } from "../../api/kinds/go-fmt.js";
import {
  apiVersionOf,
  defaultCustomObject,
  type Kind,
  storedKind,
  usesConversionWebhook,
} from "../../api/kinds/kind.js";
import type { ApiObject, ObjectMeta } from "../../api/kinds/object.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import { forEachConcurrently } from "../../api/machinery/concurrently.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import { isShrinkableEntry } from "../../storage/entries/entry.js";
import type { EncodedValue, KeyValue, MemoFormat as ParsedForm } from "../../storage/store.js";
import { canonical } from "../codec/canonical.js";
import { decodeExact, decodeLoosely } from "../codec/decode.js";
import { encodeStored, hasInexactMarker, storedText } from "../codec/encode.js";
import { IncrementalJsonParser } from "../codec/incremental-json.js";
import { bareInternalError } from "../errors.js";
import { canonicalize, sameContent } from "./normalize.js";
import { type ExternalCaller, PendingDecision } from "./pending.js";
import { shareEqualSubtrees } from "./structural-sharing.js";
import { convertByWebhook, convertInDecision } from "./webhook-conversion.js";

/** The number of objects that one request converts at the same time. */
const MAX_CONVERSIONS = 16;

/**
 * Returns an entry's parsed object, with kind and apiVersion. The result is cached and shared, and must not be
 * modified.
 */
export function decodeEntry<T extends ApiObject>(entry: KeyValue, kind: Kind<T>): T {
  const served = toServedEntry(entry, kind);
  served.memo ??= parseEntry(served, kind);
  return served.memo as T;
}

function parseEntry(entry: KeyValue, kind: Kind): ApiObject {
  const content = entry.content ?? entry.bytes;
  const stored = hasInexactMarker(content)
    ? decodeExact(content.toString(), kind.schema)
    : (parseContent(entry, content, kind) as object);
  const object = { kind: kind.kind, apiVersion: apiVersionOf(kind), ...stored } as ApiObject;
  // Custom objects are stored with all keys sorted. Restore Go's field order in their metadata.
  return kind.schema.builtIn ? object : (canonical(kind.schema, object) as ApiObject);
}

/**
 * An incremental parser for each kind. Such a parser is fast if consecutive objects are similar, which is the case when
 * an informer reads a large store in key order.
 */
const parsers = new WeakMap<Kind, IncrementalJsonParser>();

function parseContent({ isOnDisk }: KeyValue, content: Buffer | string, kind: Kind): unknown {
  if (!isOnDisk || typeof content === "string" || !kind.schema.builtIn) return JSON.parse(content.toString());
  const parser = parsers.getOrInsertComputed(kind, () => new IncrementalJsonParser());
  return parser.parse(content);
}

/**
 * A store entry whose object has been converted for serving, for example to another API version. Its bytes are encoded
 * on first use.
 */
class ServedEntry implements KeyValue {
  readonly key: string;
  readonly revision: number;
  readonly created: number;
  #bytes: Buffer | undefined;

  constructor(
    stored: KeyValue,
    readonly memo: ApiObject,
    private readonly schema: KindSchema,
  ) {
    this.key = stored.key;
    this.revision = stored.revision;
    this.created = stored.created;
  }

  get bytes(): Buffer {
    this.#bytes ??= this.schema.builtIn ? encodeStored(this.memo) : Buffer.from(storedText(withSortedKeys(this.memo)));
    return this.#bytes;
  }
}

/** Whether all entries of a kind are served in their stored form. */
export const isServedAsStored = (kind: Kind): boolean => kind.schema.builtIn && !kind.storedAs;

interface ConvertedEntry {
  readonly kind: Kind;
  readonly entry: KeyValue;
}

/** Caches the conversions of each stored entry, at most one for each API version. */
const convertedEntries = new WeakMap<KeyValue, readonly ConvertedEntry[]>();
/**
 * The schema with which each custom object was written. The key is the stored buffer rather than the parsed object,
 * because the store may discard parsed objects.
 */
const writeSchemas = new WeakMap<Buffer, KindSchema>();

/**
 * Caches a converted entry and returns it. Replaces any conversion to the same API version that was cached before the
 * CRD changed.
 */
function cacheConverted(stored: KeyValue, converted: ConvertedEntry): KeyValue {
  convertedEntries.set(stored, [
    ...(convertedEntries.get(stored) ?? []).filter(({ kind }) => kind.schema.name !== converted.kind.schema.name),
    converted,
  ]);
  return converted.entry;
}

/** Whether a custom object was written with the requested version's current schema, so that it needs no conversion. */
const wasWrittenWithSchema = (entry: KeyValue, kind: Kind): boolean =>
  !kind.storedAs && writeSchemas.get(entry.bytes) === kind.schema;

const findConverted = (entry: KeyValue, kind: Kind): KeyValue | undefined =>
  convertedEntries.get(entry)?.find((converted) => converted.kind === kind)?.entry;

/**
 * Converts an entry to the requested kind's version if needed. Every entry that the pipeline returns goes through this.
 * Throws PendingDecision while a conversion webhook is pending.
 */
export function toServedEntry(entry: KeyValue, kind: Kind): KeyValue {
  if (isServedAsStored(kind) || entry instanceof ServedEntry) return entry;
  if (wasWrittenWithSchema(entry, kind)) return entry;
  const converted = findConverted(entry, kind);
  if (converted) return converted;
  const served = kind.schema.builtIn ? convertBuiltInEntry(entry, kind) : convertCustomEntry(entry, kind);
  return cacheConverted(entry, { kind, entry: served });
}

function convertBuiltInEntry(entry: KeyValue, kind: Kind): KeyValue {
  const stored = decodeEntry(entry, storedKind(kind));
  return new ServedEntry(entry, toServedVersion(kind, stored), kind.schema);
}

function convertCustomEntry(entry: KeyValue, kind: Kind): KeyValue {
  const stored = readWrittenObject(entry, kind);
  const version = writtenVersion(stored, kind);
  if (version === kind) return readWithSchema(entry, kind, stored);
  if (usesConversionWebhook(kind)) throw new PendingDecision(() => convertEntry(entry, kind));
  // Without a webhook, a conversion changes only the apiVersion.
  return wrapConverted(entry, kind, { ...decodeEntry(entry, version), apiVersion: apiVersionOf(kind) });
}

/** Reads a custom object in the version in which it was written. */
export const readWrittenObject = (entry: KeyValue, kind: Kind): ApiObject =>
  (entry.memo ?? parseEntry(entry, storedKind(kind))) as ApiObject;

/**
 * Whether the entry already holds `object` as it would be stored now. `object` is the entry's own object, in the
 * storage version. The result can be false only for a custom object that was written with another version or schema.
 */
export const isEntryUpToDate = (entry: KeyValue, kind: Kind, object: ApiObject): boolean =>
  kind.schema.builtIn || wasWrittenWithSchema(entry, kind) || sameContent(readWrittenObject(entry, kind), object);

const findVersion = ({ apiVersion = "" }: ApiObject, kind: Kind): Kind | undefined =>
  apiVersion === apiVersionOf(kind) ? kind : kind.versions?.find(apiVersion);

/**
 * Returns the version in which a custom object was written. Source: apiextensions-apiserver
 * pkg/apiserver/conversion/converter.go ConvertToVersion.
 */
function writtenVersion(object: ApiObject, kind: Kind): Kind {
  const version = findVersion(object, kind);
  if (!version) throw bareInternalError(`request to convert CR from an invalid group/version: ${object.apiVersion}`);
  return version;
}

/**
 * Whether the entry can be decoded. A custom object cannot if the API version in which it was written has since been
 * removed from its CRD.
 */
export const isReadable = (entry: KeyValue, kind: Kind): boolean =>
  kind.schema.builtIn || findVersion(readWrittenObject(entry, kind), kind) !== undefined;

/**
 * Reads a custom object with the CRD's current schema, so that schema changes take effect immediately. Source:
 * customresource_handler.go crdConversionRESTOptionsGetter.
 */
function readWithSchema(entry: KeyValue, kind: Kind, stored: ApiObject): KeyValue {
  const decoded = decodeLoosely(kind.schema, stored);
  defaultCustomObject(kind, decoded);
  return sameJson(decoded, stored) ? entry : new ServedEntry(entry, decoded, kind.schema);
}

/**
 * Wraps a converted object as an entry, pruning unknown fields. Defaults are not applied, because that was done before
 * the conversion.
 */
const wrapConverted = (entry: KeyValue, kind: Kind, object: ApiObject): KeyValue =>
  new ServedEntry(entry, coerceConverted(kind, object), kind.schema);

/**
 * Decodes a converted object with the kind's schema, pruning unknown fields. Source: customresource_handler.go
 * schemaCoercingConverter, whose errors have no reason.
 */
function coerceConverted(kind: Kind, converted: ApiObject): ApiObject {
  try {
    return decodeLoosely(kind.schema, converted);
  } catch (error) {
    throw error instanceof DecodeError ? bareInternalError(error.message) : error;
  }
}

/** The webhook conversions in progress. All watchers that receive the same event share one webhook call. */
const pendingConversions = new WeakMap<KeyValue, Map<Kind, Promise<void>>>();

/** Converts an entry with the kind's webhook, and caches the result. */
function convertEntry(entry: KeyValue, kind: Kind): Promise<void> {
  const pending = pendingConversions.getOrInsertComputed(entry, () => new Map());
  return pending.getOrInsertComputed(kind, () => convertUncached(entry, kind).finally(() => pending.delete(kind)));
}

/**
 * Converts an entry with the kind's webhook and caches the result. Unlike `convertEntry`, it does not share a call that
 * is already in progress.
 */
export async function convertUncached(entry: KeyValue, kind: Kind): Promise<void> {
  const version = writtenVersion(readWrittenObject(entry, kind), kind);
  if (version === kind) return;
  const converted = await convertByWebhook(decodeEntry(entry, version), kind);
  cacheConverted(entry, { kind, entry: wrapConverted(entry, kind, converted) });
}

/** Starts concurrent webhook conversions for the entries. Throws PendingDecision until all have finished. */
export function ensureConverted(entries: readonly KeyValue[], kind: Kind): void {
  if (!usesConversionWebhook(kind)) return;
  const needsWebhook = (entry: KeyValue): boolean => {
    if (entry instanceof ServedEntry || wasWrittenWithSchema(entry, kind) || findConverted(entry, kind)) return false;
    return writtenVersion(readWrittenObject(entry, kind), kind) !== kind;
  };
  const unconverted = entries.filter(needsWebhook);
  if (unconverted.length > 0)
    throw new PendingDecision(() =>
      forEachConcurrently(unconverted, (entry) => convertEntry(entry, kind), MAX_CONVERSIONS),
    );
}

/** Converts an object to its storage version. */
export function toStorageVersion(kind: Kind, object: ApiObject, services: ExternalCaller): ApiObject {
  if (!kind.storedAs) return object;
  const { kind: to, toStored } = kind.storedAs;
  if (!usesConversionWebhook(kind)) return canonicalize(to, toStored(object));
  const stored = coerceConverted(to, convertInDecision(services, object, to));
  // Apply the storage version's defaults now. Upstream applies them when it reads the object back from storage.
  defaultCustomObject(to, stored);
  return stored;
}

/** Converts a stored object to the requested kind's version. */
export function toServedVersion(kind: Kind, stored: ApiObject, services?: ExternalCaller): ApiObject {
  if (!kind.storedAs) return stored;
  return services && usesConversionWebhook(kind)
    ? coerceConverted(kind, convertInDecision(services, stored, kind))
    : canonicalize(kind, kind.storedAs.fromStored(stored));
}

/** Copies metadata, inserting the resourceVersion between uid and generation to match Go's field order. */
function withResourceVersion(meta: ObjectMeta, resourceVersion: string): ObjectMeta {
  const { name, generateName, namespace, selfLink: _, uid, resourceVersion: __, ...rest } = meta;
  const result: ObjectMeta = {};
  if (name) result.name = name;
  if (generateName) result.generateName = generateName;
  if (namespace) result.namespace = namespace;
  if (uid) result.uid = uid;
  result.resourceVersion = resourceVersion;
  return Object.assign(result, rest);
}

/** Serializes a built-in object for storage, without kind and apiVersion. */
function serializeForStorage(object: unknown): string {
  const { kind: _, apiVersion: __, ...stored } = object as ApiObject;
  return storedText(stored);
}

/**
 * Tells the store how to serialize a parsed built-in object, and how to share its identical parts with other objects.
 */
const BUILT_IN_FORM: ParsedForm = { serialize: serializeForStorage, shareEqualSubtrees };

/** Encodes a storage-version object at a revision, returning its bytes and a parsed copy. The input is not retained. */
export function encodeAtRevision(object: ApiObject, revision: number, schema?: KindSchema): EncodedValue {
  const memo: ApiObject = { ...object, metadata: withResourceVersion(object.metadata, String(revision)) };
  if (schema?.builtIn !== false) {
    return { bytes: serializeForStorage(memo), memo, memoFormat: BUILT_IN_FORM };
  }
  // Custom objects are stored with their version, because the storage version may change.
  const bytes = Buffer.from(storedText(withSortedKeys(memo)));
  writeSchemas.set(bytes, schema);
  return { bytes, memo };
}

/**
 * Encodes the final state of an object that is deleted without other changes. If possible, reuses the stored JSON and
 * replaces only its resourceVersion.
 */
export function encodeDeleted(entry: KeyValue, object: ApiObject, revision: number, schema: KindSchema): EncodedValue {
  const text = isShrinkableEntry(entry) ? entry.content : undefined;
  if (typeof text !== "string" || !text.startsWith('{"metadata":{')) return encodeAtRevision(object, revision, schema);
  // The first match is always metadata.resourceVersion. Only names and the UID precede it, and they cannot match
  // because their quotes would be escaped.
  const bytes = text.replace(
    `"resourceVersion":"${object.metadata.resourceVersion}"`,
    `"resourceVersion":"${revision}"`,
  );
  return {
    bytes,
    memo: { ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } },
    memoFormat: BUILT_IN_FORM,
  };
}

/** Wraps JSON produced by an API server replica as a value for the store. */
export function fromReplicaText(kind: Kind | undefined, text: string): EncodedValue {
  if (!kind || kind.schema.builtIn) return { bytes: text, memoFormat: BUILT_IN_FORM };
  const bytes = Buffer.from(text);
  writeSchemas.set(bytes, storedKind(kind).schema);
  return { bytes };
}
