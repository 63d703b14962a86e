import { create } from "@bufbuild/protobuf";
import {
  type RangeRequest,
  type RangeResponse,
  RangeResponseSchema,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import type { KeyValue, Store } from "../store.js";
import { keyVersion, responseHeader, toKeyValueMessage } from "./header.js";
import { readRange } from "./key-range.js";
import type { ValueCodec } from "./types.js";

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
  const ascending = sortAscending(entries, sortTarget, codec);
  return sortOrder === SortOrder.DESCEND ? ascending.toReversed() : ascending;
}

function sortAscending(entries: readonly KeyValue[], target: SortTarget, codec: ValueCodec): readonly KeyValue[] {
  switch (target) {
    case SortTarget.VERSION:
      return entries.toSorted(byNumber(keyVersion));
    case SortTarget.CREATE:
      return entries.toSorted(byNumber((entry) => entry.created));
    case SortTarget.MOD:
      return entries.toSorted(byNumber((entry) => entry.revision));
    case SortTarget.VALUE:
      return entries
        .map((entry) => ({ entry, value: codec.toEtcdValue(entry) }))
        .sort((a, b) => a.value.compare(b.value))
        .map(({ entry }) => entry);
    default:
      return entries;
  }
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
