/**
 * Computes the writes of an etcd transaction from the latest state. Planning may run more than once per transaction.
 */

import type {
  Compare,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import type { EncodedValue, KeyValue, StoreView, WriteDecision } from "../store.js";
import { duplicateKeyError, keyNotFound } from "./errors.js";
import { keyVersion } from "./header.js";
import { decodeKey, readRange } from "./key-range.js";
import type { ValueCodec } from "./types.js";

export type TxnOperation = RequestOp["request"];

interface TxnWrite {
  readonly key: string;
  readonly decision: WriteDecision;
}

/** The data from which the response to one operation is built. */
export type OperationPlan =
  /** `precedingWrites` is the number of writes that come before this read in the transaction. */
  | { readonly op: "range"; readonly request: RangeRequest; readonly precedingWrites: number }
  | { readonly op: "put"; readonly previous: KeyValue | undefined }
  | { readonly op: "delete"; readonly deleted: readonly KeyValue[]; readonly includesPrevKvs: boolean }
  | { readonly op: "txn"; readonly succeeded: boolean; readonly steps: readonly OperationPlan[] };

export interface TxnPlan {
  readonly step: OperationPlan;
  readonly writes: readonly TxnWrite[];
}

/**
 * Maps each put request to a function that encodes its value for the store. These functions are prepared before the
 * transaction runs.
 */
export type PutValues = ReadonlyMap<PutRequest, (revision: number) => EncodedValue>;

/**
 * Reads the value to compare, by etcd's CompareTarget: 0 version, 1 create revision, 2 mod revision, 3 value, 4 lease.
 */
const COMPARE_TARGETS: Readonly<
  Record<number, (entry: KeyValue | undefined, codec: ValueCodec) => bigint | Buffer | undefined>
> = {
  0: (entry) => (entry ? keyVersion(entry) : 0n),
  1: (entry) => BigInt(entry?.created ?? 0),
  2: (entry) => BigInt(entry?.revision ?? 0),
  // Comparing the value of a missing key always fails.
  3: (entry, codec) => entry && codec.toEtcdValue(entry),
  4: () => 0n,
};

/** Tests the result of a comparison, by etcd's CompareResult: 0 equal, 1 greater, 2 less, 3 not equal. */
const COMPARE_RESULTS: Readonly<Record<number, (order: number) => boolean>> = {
  0: (order) => order === 0,
  1: (order) => order > 0,
  2: (order) => order < 0,
  3: (order) => order !== 0,
};

/** Returns a negative number, zero or a positive number. A missing `wanted` counts as zero or as empty. */
function compareValues(actual: bigint | Buffer, wanted: Compare["targetUnion"]["value"]): number {
  if (typeof actual === "bigint") return Number(actual - ((wanted ?? 0n) as bigint));
  return actual.compare((wanted ?? Buffer.alloc(0)) as Uint8Array);
}

/** Whether a transaction's condition holds for every key in its range. Source: etcdserver/txn/txn.go applyCompare. */
function applyCompare({ result, target, targetUnion, ...range }: Compare, view: StoreView, codec: ValueCodec): boolean {
  const found = readRange(view, range);
  // A single key is compared even if it is missing.
  const isSingleKey = range.rangeEnd.length === 0;
  const entries = isSingleKey && found.length === 0 ? [undefined] : found;
  return entries.every((entry) => {
    const actual = COMPARE_TARGETS[target]?.(entry, codec);
    if (actual === undefined) return false;
    const order = compareValues(actual, targetUnion.value);
    return COMPARE_RESULTS[result]?.(order) ?? false;
  });
}

/** Plans a transaction's writes and responses. Throws an EtcdError if a key is written twice. */
export function planTxn(operation: TxnOperation, view: StoreView, values: PutValues, codec: ValueCodec): TxnPlan {
  const writes: TxnWrite[] = [];
  const writtenKeys = new Set<string>();
  const write = (key: string, decision: WriteDecision): void => {
    if (writtenKeys.has(key)) throw duplicateKeyError();
    writtenKeys.add(key);
    writes.push({ key, decision });
  };

  const plan = (op: TxnOperation): OperationPlan => {
    switch (op.case) {
      case "requestRange":
        return { op: "range", request: op.value, precedingWrites: writes.length };
      case "requestPut": {
        const key = decodeKey(op.value.key);
        write(key, { action: "put", encode: values.get(op.value) as (revision: number) => EncodedValue });
        return { op: "put", previous: op.value.prevKv ? view.get(key) : undefined };
      }
      case "requestDeleteRange": {
        const deleted = readRange(view, op.value);
        for (const entry of deleted)
          write(entry.key, { action: "delete", encode: (revision) => codec.encodeTombstone(entry, revision) });
        return { op: "delete", deleted, includesPrevKvs: op.value.prevKv };
      }
      case "requestTxn": {
        const succeeded = op.value.compare.every((compare) => applyCompare(compare, view, codec));
        const chosen = succeeded ? op.value.success : op.value.failure;
        return { op: "txn", succeeded, steps: chosen.map(({ request }) => plan(request)) };
      }
      case undefined:
        // The transaction contains an empty operation.
        throw keyNotFound();
    }
  };
  return { step: plan(operation), writes };
}

/** Collects the put requests of an operation, from both the success and the failure branches of its transactions. */
export function collectPuts(operation: TxnOperation): readonly PutRequest[] {
  if (operation.case === "requestPut") return [operation.value];
  if (operation.case !== "requestTxn") return [];
  const { success, failure }: TxnRequest = operation.value;
  return [...success, ...failure].flatMap(({ request }) => collectPuts(request));
}
