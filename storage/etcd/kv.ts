import { create } from "@bufbuild/protobuf";
import {
  DeleteRangeResponseSchema,
  KV,
  PutResponseSchema,
  type ResponseOp,
  TxnResponseSchema,
} from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import type { handleUnaryCall } from "../../api/grpc/server.js";
import { type GrpcService, implementService } from "../../api/grpc/service.js";
import { asEtcdError, compactedError, leaseNotFound, leasesUnsupportedError, tooManyOperations } from "./errors.js";
import { responseHeader, toKeyValueMessage } from "./header.js";
import { decodeKey } from "./key-range.js";
import { collectPuts, type OperationPlan, type PutValues, planTxn, type TxnOperation, type TxnPlan } from "./plan.js";
import { executeRange } from "./range.js";
import type { EtcdOptions } from "./types.js";

/** Source: etcd embed.DefaultMaxTxnOps. */
const MAX_TXN_OPS = 128;

/** Creates a gRPC method from a function that returns a promise. */
export const unaryHandler =
  <Input, Output>(run: (request: Input) => Promise<Output> | Output): handleUnaryCall<Input, Output> =>
  async (call, callback) => {
    try {
      callback(null, await run(call.request));
    } catch (error) {
      callback(asEtcdError(error));
    }
  };

/** Decodes the values of all puts in an operation. Throws if a put uses leases or `ignoreValue`. */
async function decodePutValues({ codec }: EtcdOptions, operation: TxnOperation): Promise<PutValues> {
  const puts = collectPuts(operation);
  for (const { lease, ignoreLease, ignoreValue } of puts) {
    if (lease !== 0n) throw leaseNotFound();
    if (ignoreLease || ignoreValue) throw leasesUnsupportedError();
  }
  const decodings = puts.map(async (put) => {
    const value = await codec.fromEtcdValue(decodeKey(put.key), Buffer.from(put.value));
    return [put, value] as const;
  });
  return new Map(await Promise.all(decodings));
}

/** Commits an operation, and resolves to its plan and the resulting revision. */
async function applyOperation(
  options: EtcdOptions,
  operation: TxnOperation,
): Promise<TxnPlan & { readonly revision: number }> {
  const { store, codec } = options;
  const values = await decodePutValues(options, operation);
  for (;;) {
    // `store.write` takes one main key, and further writes are attached with `alsoWrite`. The main key must be that
    // of the transaction's last write, so plan once in advance to find it.
    const initialPlan = planTxn(operation, store, values, codec);
    const lastWrite = initialPlan.writes.at(-1);
    if (!lastWrite) return { ...initialPlan, revision: store.revision };

    let committedPlan: TxnPlan | undefined;
    const { revision } = await store.write(lastWrite.key, (_, draft) => {
      const latestPlan = planTxn(operation, draft, values, codec);
      const mainWrite = latestPlan.writes.at(-1);
      if (mainWrite?.key !== lastWrite.key) {
        // A concurrent write changed which key is written last. Write nothing, so that the loop plans again.
        committedPlan = undefined;
        return { action: "none" };
      }
      committedPlan = latestPlan;
      for (const { key, decision } of latestPlan.writes.slice(0, -1)) draft.alsoWrite(key, () => decision);
      return mainWrite.decision;
    });
    if (committedPlan) return { ...committedPlan, revision };
  }
}

/** Builds an operation's response. `baseRevision` is the revision before the transaction's first write. */
function buildResponse(
  options: EtcdOptions,
  step: OperationPlan,
  baseRevision: number,
  revision: number,
): ResponseOp["response"] {
  const { store, codec } = options;
  const header = responseHeader(revision);
  switch (step.op) {
    case "range":
      return {
        case: "responseRange",
        value: executeRange(store, codec, step.request, baseRevision + step.precedingWrites),
      };
    case "put":
      return {
        case: "responsePut",
        value: create(PutResponseSchema, {
          header,
          prevKv: step.previous && toKeyValueMessage(step.previous, codec),
        }),
      };
    case "delete": {
      const prevKvs = step.includesPrevKvs ? step.deleted.map((entry) => toKeyValueMessage(entry, codec)) : [];
      return {
        case: "responseDeleteRange",
        value: create(DeleteRangeResponseSchema, { header, deleted: BigInt(step.deleted.length), prevKvs }),
      };
    }
    case "txn": {
      const responses = step.steps.map((child) => ({
        response: buildResponse(options, child, baseRevision, revision),
      }));
      return {
        case: "responseTxn",
        value: create(TxnResponseSchema, { header, succeeded: step.succeeded, responses }),
      };
    }
  }
}

/** Creates etcd's KV service. Each request is one transaction, which uses one revision per written key. */
export function createKvService(options: EtcdOptions): GrpcService {
  const { store, codec } = options;
  /** Runs an operation, and returns its response as `Output`. */
  const run = async <Output>(operation: TxnOperation): Promise<Output> => {
    const { step, writes, revision } = await applyOperation(options, operation);
    return buildResponse(options, step, revision - writes.length, revision).value as Output;
  };

  return implementService(KV, {
    range: unaryHandler((request) => executeRange(store, codec, request)),
    put: unaryHandler((value) => run({ case: "requestPut", value })),
    deleteRange: unaryHandler((value) => run({ case: "requestDeleteRange", value })),
    txn: unaryHandler((value) => {
      if (Math.max(value.compare.length, value.success.length, value.failure.length) > MAX_TXN_OPS)
        throw tooManyOperations();
      return run({ case: "requestTxn", value });
    }),
    compact: unaryHandler(async ({ revision }) => {
      if (Number(revision) <= store.compacted) throw compactedError();
      await store.compact(Number(revision));
      return { header: responseHeader(store.revision) };
    }),
  });
}
