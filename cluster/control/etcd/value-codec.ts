/**
 * Converts between stored objects and the values that etcd clients see. Those values are JSON, as kube-apiserver writes
 * them with --storage-media-type=application/json.
 */

import { type Kind, storageKey, storagePrefix, storedKind } from "../../../api/kinds/kind.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { withSortedKeys } from "../../../api/machinery/sorted-keys.js";
import { decodeBody, expectedTypeOf } from "../../../server/codec/body.js";
import { stringify } from "../../../server/codec/encode.js";
import { encodeAtRevision, readWrittenObject } from "../../../server/objects/entries.js";
import { canonicalize } from "../../../server/objects/normalize.js";
import { invalidValueError, type ValueCodec } from "../../../storage/etcd/index.js";
import type { EncodedValue } from "../../../storage/store.js";

/** The first bytes of values in protobuf. Source: apimachinery serializer/protobuf. */
const PROTOBUF_MAGIC = Buffer.from("k8s\0");

/** Creates the codec. `getStoredKinds` returns the current kinds, and must return a new array whenever they change. */
export function createValueCodec(getStoredKinds: () => readonly Kind[]): ValueCodec {
  let cache: { readonly kinds: readonly Kind[]; readonly byPrefix: ReadonlyMap<string, Kind> } | undefined;
  /** Returns the kind of the object at a key, or undefined if the key is outside every kind's prefix. */
  const findKindForKey = (key: string): Kind | undefined => {
    const kinds = getStoredKinds();
    if (cache?.kinds !== kinds)
      cache = { kinds, byPrefix: new Map(kinds.map((kind) => [storagePrefix(kind), storedKind(kind)])) };
    const parts = key.split("/");
    // A kind's prefix is `/registry/x/` or `/registry/x/y/`. Counting the empty part before the first slash, that is 3
    // or 4 parts.
    for (const length of [3, 4]) {
      const kind = cache.byPrefix.get(`${parts.slice(0, length).join("/")}/`);
      if (kind) return kind;
    }
    return undefined;
  };
  const encodeObject = (
    kind: Kind,
    object: Parameters<typeof encodeAtRevision>[0],
    revision: number,
  ): EncodedValue => ({
    ...encodeAtRevision(object, revision, kind.schema),
    ...(kind.uncached ? { seldomRead: true } : {}),
  });

  return {
    toEtcdValue(entry) {
      const kind = findKindForKey(entry.key);
      if (!kind) return entry.bytes;
      const { metadata, ...rest } = readWrittenObject(entry, kind);
      // In etcd, the resourceVersion is the key's revision, and is not part of the value.
      const { resourceVersion: _, ...storedMetadata } = metadata;
      const { kind: kindName, apiVersion, ...content } = rest;
      const object = { kind: kindName, apiVersion, metadata: storedMetadata, ...content };
      return Buffer.from(`${stringify(kind.schema.builtIn ? object : withSortedKeys(object))}\n`);
    },
    async fromEtcdValue(key, value) {
      const kind = findKindForKey(key);
      if (!kind) return () => ({ bytes: value });
      const isProtobuf = value.subarray(0, PROTOBUF_MAGIC.length).equals(PROTOBUF_MAGIC);
      const { object } = await decodeBody(value, expectedTypeOf(kind), { protobuf: isProtobuf }).catch(
        (error: unknown) => {
          throw error instanceof DecodeError ? invalidValueError(key, error.message) : error;
        },
      );

      const { namespace = "", name = "" } = object.metadata ?? {};
      if (!name) throw invalidValueError(key, "it has no metadata.name");
      const expectedKey = storageKey(kind, namespace, name);
      if (expectedKey !== key) throw invalidValueError(key, `this object belongs to ${expectedKey}`);

      const stored = kind.schema.builtIn ? canonicalize(kind, object) : object;
      return (revision) => encodeObject(kind, stored, revision);
    },
    encodeTombstone(entry, revision) {
      const kind = findKindForKey(entry.key);
      return kind ? encodeObject(kind, readWrittenObject(entry, kind), revision) : { bytes: entry.bytes };
    },
  };
}
