/**
 * The maximum size of an object: the limits of an etcd request and of its client. The store of mockube would accept
 * larger objects, but a manifest that a real cluster refuses must fail here too. Source: etcd
 * embed.DefaultMaxRequestBytes, client/v3 defaultMaxCallSendMsgSize.
 */

import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { goJson } from "../../api/machinery/go-json.js";
import type { EncodedValue } from "../../storage/store.js";
import { loadOnce } from "../codec/lazy.js";
import { type ApiError, bareError } from "../errors.js";
import { encodeAt } from "./objects.js";

const MAX_REQUEST = 1.5 * 1024 * 1024;
const MAX_MESSAGE = 2 * 1024 * 1024;
/** JSON below this size is always within the limit in protobuf, so it need not be measured. */
const MEASURE_THRESHOLD = 1024 * 1024;

/**
 * Above this size, an object is first measured without its managedFields. That usually fails already, which saves a
 * slow second measurement.
 */
const FAR_TOO_LARGE = 2 * MAX_REQUEST;

const encoder = loadOnce(() => import("../codec/protobuf/response.js"));
let measure: typeof import("../codec/protobuf/response.js").measureProtobuf | undefined;

/**
 * Whether a body is large enough to need a size check. The measuring code is loaded only then, to keep startup fast.
 */
export const needsMeasuring = (bodyBytes: number): boolean => bodyBytes > MEASURE_THRESHOLD / 4;

export async function loadSizeMeasurer(): Promise<void> {
  measure ??= (await encoder()).measureProtobuf;
}

const varintBytes = (value: number): number => (value < 0x80 ? 1 : 1 + varintBytes(Math.floor(value / 128)));
/** Returns the length of a field with a length prefix: tag, length, content. */
const fieldBytes = (content: number): number => 1 + varintBytes(content) + content;

/**
 * Computes the size of the TxnRequest that stores a value if the key still has this revision (0: no such key). Source:
 * etcd client/v3/kubernetes OptimisticPut.
 */
function transactionBytes(key: string, valueBytes: number, revision: number): number {
  const keyField = fieldBytes(Buffer.byteLength(key));
  // The Compare message: its target (2 bytes), the key, and the revision with its tag.
  const compare = fieldBytes(2 + keyField + 1 + varintBytes(revision));
  const put = fieldBytes(fieldBytes(keyField + fieldBytes(valueBytes)));
  // a failed update reads the current value, a failed create does not
  return compare + put + (revision > 0 ? fieldBytes(fieldBytes(keyField)) : 0);
}

/**
 * The size of the header with the request's ID, and of the message around the transaction. Source:
 * etcdserver.processInternalRaftRequestOnce.
 */
const RAFT_BYTES = 18;

/** Returns etcd's error if an object is too large. `jsonBytes` is the size of its stored JSON. */
function checkObjectSize(
  kind: Kind,
  key: string,
  object: ApiObject,
  jsonBytes: number,
  previous: number,
): ApiError | undefined {
  if (jsonBytes < MEASURE_THRESHOLD) return undefined;
  const stored = { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
  // Go's JSON ends with a newline
  const bytes = kind.storedJson
    ? Buffer.byteLength(goJson(kind.storedJson(stored))) + 1
    : (measure?.(stored, kind.schema) ?? jsonBytes);
  const messageBytes = transactionBytes(key, bytes, previous);
  if (messageBytes > MAX_MESSAGE)
    return bareError(
      `rpc error: code = ResourceExhausted desc = trying to send message larger than max (${messageBytes} vs. ${MAX_MESSAGE})`,
    );
  return messageBytes + RAFT_BYTES > MAX_REQUEST ? bareError("etcdserver: request is too large") : undefined;
}

/**
 * Encodes an object for storage, or throws if it exceeds etcd's limit even without managedFields
 * (handlers.isTooLargeError). `previous` is the replaced revision, or 0.
 */
export function encodeWithinLimit(
  kind: Kind,
  key: string,
  object: ApiObject,
  revision: number,
  previous: number,
): EncodedValue {
  const full = encodeAt(object, revision, kind.schema);
  // a character has at most three bytes
  if (full.bytes.length * 3 < MEASURE_THRESHOLD) return full;
  const size = Buffer.byteLength(full.bytes);
  const withoutManagers = { ...object, metadata: { ...object.metadata, managedFields: undefined } };
  if (size > FAR_TOO_LARGE) {
    const sizeError = checkObjectSize(kind, key, withoutManagers, size, previous);
    if (sizeError) throw sizeError;
  }
  if (!checkObjectSize(kind, key, object, size, previous)) return full;
  const encoded = encodeAt(withoutManagers, revision, kind.schema);
  const error = checkObjectSize(kind, key, withoutManagers, Buffer.byteLength(encoded.bytes), previous);
  if (error) throw error;
  return encoded;
}
