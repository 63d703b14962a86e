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

const byNumber = (of: (entry: KeyValue) => number | bigint) => (a: KeyValue, b: KeyValue) =>
  Number(of(a)) - Number(of(b));

/**
 * Sorts entries as the request specifies. The input must already be sorted by key. Source: etcdserver/txn/range.go
 * executeRange.
 */
function sortEntries(
  entries: readonly KeyValue[],
  { sortOrder, sortTarget }: RangeRequest,
  contents: ValueCodec,
): readonly KeyValue[] {
  const values = new Map(sortTarget === 4 ? entries.map((entry) => [entry, contents.toEtcdValue(entry)]) : []);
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
const within = (value: number, min: bigint, max: bigint): boolean =>
  (min === 0n || value >= min) && (max === 0n || value <= max);

/** Executes a range request. `at` is the default revision. */
export function executeRange(store: Store, contents: ValueCodec, request: RangeRequest, at?: number): RangeResponse {
  const readRevision = request.revision > 0n ? Number(request.revision) : at;
  const all = readRange(store, request, readRevision);
  const matching = all.filter(
    ({ created, revision }) =>
      within(revision, request.minModRevision, request.maxModRevision) &&
      within(created, request.minCreateRevision, request.maxCreateRevision),
  );
  const limit = Number(request.limit);
  const inOrder = request.countOnly ? [] : sortEntries(matching, request, contents);
  const shown = limit > 0 ? inOrder.slice(0, limit) : inOrder;
  return create(RangeResponseSchema, {
    header: responseHeader(at ?? store.revision),
    kvs: shown.map((entry) => toKeyValueMessage(entry, request.keysOnly ? undefined : contents)),
    more: shown.length < inOrder.length,
    count: BigInt(all.length),
  });
}
