/**
 * The maximum size of an object: the limits of an etcd request and of its client. The store of mockube would accept
 * larger objects, but a manifest that a real cluster refuses must fail here too. Source: etcd
 * embed.DefaultMaxRequestBytes, client/v3 defaultMaxCallSendMsgSize.
 */

import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { goJson } from "../../../api/machinery/go-json.js";
import type { EncodedValue } from "../../../storage/store.js";
import { loadOnce } from "../../codec/lazy.js";
import { type ApiError, bareInternalError } from "../../errors.js";
import { encodeAtRevision } from "../../objects/entries.js";

const MAX_ETCD_REQUEST_BYTES = 1.5 * 1024 * 1024;
const MAX_GRPC_MESSAGE_BYTES = 2 * 1024 * 1024;
/** JSON below this size is always within the limit in protobuf, so it need not be measured. */
const MEASURE_THRESHOLD = 1024 * 1024;

/**
 * An object above this size is first measured without its managedFields. Usually that is enough to reject the object,
 * and the slower measurement of the whole object can be skipped.
 */
const FAR_TOO_LARGE = 2 * MAX_ETCD_REQUEST_BYTES;

const loadEncoder = loadOnce(() => import("../../codec/protobuf/response.js"));
let measure: typeof import("../../codec/protobuf/response.js").measureProtobuf | undefined;

/**
 * Whether a body is large enough to need a size check. The measuring code is loaded only then, to keep startup fast.
 */
export const needsSizeCheck = (bodyBytes: number): boolean => bodyBytes > MEASURE_THRESHOLD / 4;

export async function loadSizeMeasurer(): Promise<void> {
  measure ??= (await loadEncoder()).measureProtobuf;
}

const varintBytes = (value: number): number => (value < 0x80 ? 1 : 1 + varintBytes(Math.floor(value / 128)));
/** Returns the length of a field with a length prefix: tag, length, content. */
const fieldBytes = (content: number): number => 1 + varintBytes(content) + content;

/**
 * Computes the size of the etcd TxnRequest that writes a value. The request succeeds only if the key is still at
 * `revision`, which is 0 for a new key. Source: etcd client/v3/kubernetes OptimisticPut.
 */
function transactionBytes(key: string, valueBytes: number, revision: number): number {
  const keyField = fieldBytes(Buffer.byteLength(key));
  const compareTargetField = 2;
  const revisionField = 1 + varintBytes(revision);
  const compare = fieldBytes(compareTargetField + keyField + revisionField);
  // An operation has two length prefixes, because it is wrapped in a RequestOp message.
  const put = fieldBytes(fieldBytes(keyField + fieldBytes(valueBytes)));
  // The transaction for an update also has a failure branch, which reads the key. The one for a create has none.
  const readOnFailure = revision > 0 ? fieldBytes(fieldBytes(keyField)) : 0;
  return compare + put + readOnFailure;
}

/**
 * The bytes that etcd adds to a transaction: a header with the request's ID, and the enclosing Raft message. Source:
 * etcdserver.processInternalRaftRequestOnce.
 */
const RAFT_BYTES = 18;

/** Returns etcd's error if an object is too large. `jsonBytes` is the size of its stored JSON. */
function findSizeError(
  kind: Kind,
  key: string,
  object: ApiObject,
  jsonBytes: number,
  previousRevision: number,
): ApiError | undefined {
  if (jsonBytes < MEASURE_THRESHOLD) return undefined;
  const stored = { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
  // Upstream stores some kinds as JSON and the others as protobuf. Its JSON ends with a newline, which adds one byte.
  const bytes = kind.storedJson
    ? Buffer.byteLength(goJson(kind.storedJson(stored))) + 1
    : (measure?.(stored, kind.schema) ?? jsonBytes);

  const messageBytes = transactionBytes(key, bytes, previousRevision);
  if (messageBytes > MAX_GRPC_MESSAGE_BYTES)
    return bareInternalError(
      `rpc error: code = ResourceExhausted desc = trying to send message larger than max (${messageBytes} vs. ${MAX_GRPC_MESSAGE_BYTES})`,
    );
  return messageBytes + RAFT_BYTES > MAX_ETCD_REQUEST_BYTES
    ? bareInternalError("etcdserver: request is too large")
    : undefined;
}

/**
 * Encodes an object for storage. If it exceeds etcd's limit, drops its managedFields, and throws if it is still too
 * large (handlers.isTooLargeError). `previousRevision` is 0 for a new object.
 */
export function encodeWithinLimit(
  kind: Kind,
  key: string,
  object: ApiObject,
  revision: number,
  previousRevision: number,
): EncodedValue {
  const full = encodeAtRevision(object, revision, kind.schema);
  // `full.bytes` may be a string, in which each character takes at most three bytes of UTF-8. If even that worst case
  // is below the threshold, there is no need to count the bytes.
  if (full.bytes.length * 3 < MEASURE_THRESHOLD) return full;

  const size = Buffer.byteLength(full.bytes);
  const withoutManagedFields = { ...object, metadata: { ...object.metadata, managedFields: undefined } };
  if (size > FAR_TOO_LARGE) {
    const sizeError = findSizeError(kind, key, withoutManagedFields, size, previousRevision);
    if (sizeError) throw sizeError;
  }
  const fits = findSizeError(kind, key, object, size, previousRevision) === undefined;
  if (fits) return full;

  const encoded = encodeAtRevision(withoutManagedFields, revision, kind.schema);
  const error = findSizeError(kind, key, withoutManagedFields, Buffer.byteLength(encoded.bytes), previousRevision);
  if (error) throw error;
  return encoded;
}
