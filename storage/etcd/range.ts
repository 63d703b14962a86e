import { create } from "@bufbuild/protobuf";
import {
  type RangeRequest,
  type RangeResponse,
  RangeResponseSchema,
  RangeRequest_SortOrder as SortOrder,
} from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import type { KeyValue, Store } from "../store.js";
import { keyVersion, responseHeader, toKeyValueMessage } from "./header.js";
import { readRange } from "./key-range.js";
import type { ValueCodec } from "./types.js";

const SORT_TARGET_VALUE = 4;

const byNumber = (getNumber: (entry: KeyValue) => number | bigint) => (a: KeyValue, b: KeyValue) =>
  Number(getNumber(a)) - Number(getNumber(b));

/**
 * Sorts entries as the request specifies. The input must already be sorted by key. Source: etcdserver/txn/range.go
 * executeRange.
 */
function sortEntries(
  entries: readonly KeyValue[],
  { sortOrder, sortTarget }: RangeRequest,
  codec: ValueCodec,
): readonly KeyValue[] {
  const values = new Map(
    sortTarget === SORT_TARGET_VALUE ? entries.map((entry) => [entry, codec.toEtcdValue(entry)]) : [],
  );
  // Indexed by etcd's SortTarget: key, version, create revision, mod revision, value.
  const compare = [
    undefined,
    byNumber(keyVersion),
    byNumber((entry) => entry.created),
    byNumber((entry) => entry.revision),
    (a: KeyValue, b: KeyValue) => (values.get(a) as Buffer).compare(values.get(b) as Buffer),
  ][sortTarget];
  const inOrder = compare ? [...entries].sort(compare) : entries;
  return sortOrder === SortOrder.DESCEND ? [...inOrder].reverse() : inOrder;
}

/** Whether a revision is within bounds. A bound of 0 means no limit. */
const isWithin = (value: number, min: bigint, max: bigint): boolean =>
  (min === 0n || value >= min) && (max === 0n || value <= max);

/**
 * Executes a range request. If the request names no revision, reads at `defaultRevision`, or else at the latest one.
 */
export function executeRange(
  store: Store,
  codec: ValueCodec,
  request: RangeRequest,
  defaultRevision?: number,
): RangeResponse {
  const readRevision = request.revision > 0n ? Number(request.revision) : defaultRevision;
  const inRange = readRange(store, request, readRevision);
  const matching = inRange.filter(
    ({ created, revision }) =>
      isWithin(revision, request.minModRevision, request.maxModRevision) &&
      isWithin(created, request.minCreateRevision, request.maxCreateRevision),
  );
  const limit = Number(request.limit);
  const inOrder = request.countOnly ? [] : sortEntries(matching, request, codec);
  const page = limit > 0 ? inOrder.slice(0, limit) : inOrder;
  return create(RangeResponseSchema, {
    header: responseHeader(defaultRevision ?? store.revision),
    kvs: page.map((entry) => toKeyValueMessage(entry, request.keysOnly ? undefined : codec)),
    more: page.length < inOrder.length,
    count: BigInt(inRange.length),
  });
}
