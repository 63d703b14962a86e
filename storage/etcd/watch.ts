import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  Watch,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponseSchema,
} from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import { Event_EventType as EventType } from "../../api/grpc/generated/etcd/api/mvccpb/kv_pb.js";
import { type GrpcHandler, type GrpcService, implementService } from "../../api/grpc/service.js";
import { CompactedError, type StoreEvent, type Watcher } from "../store.js";
import { asEtcdError, EtcdError } from "./errors.js";
import { responseHeader, toKeyValueMessage } from "./header.js";
import { rangeContains, rangePrefix } from "./key-range.js";
import type { EtcdOptions } from "./types.js";

type WatchFields = Exclude<MessageInitShape<typeof WatchResponseSchema>, { $typeName: string }>;

const GRPC_RESOURCE_EXHAUSTED = 8;
const TYPE = { put: EventType.PUT, delete: EventType.DELETE } as const;
/** The event type that each of etcd's watch filters excludes: 0 is NOPUT, and 1 is NODELETE. */
const FILTERS = { 0: "put", 1: "delete" } as const;
/** The maximum number of responses buffered for a slow client. Beyond it the stream fails, to bound memory use. */
const MAX_BUFFERED_RESPONSES = 10_000;
/** The watch ID of a progress response, which applies to all watches of the stream. */
const ALL_WATCHES = -1n;

type SendWatchResponse = (fields: WatchFields, revision?: number) => void;

/** Creates a store listener that sends the events which match a watch's key range and filters. */
function createEventSender(
  request: WatchCreateRequest,
  watchId: bigint,
  codec: EtcdOptions["codec"],
  send: SendWatchResponse,
): (events: readonly StoreEvent[]) => void {
  const excluded = new Set(request.filters.map((filter) => FILTERS[filter as 0 | 1]));
  return (events) => {
    const matching = events.filter(({ key, type }) => !excluded.has(type) && rangeContains(request, key));
    if (matching.length === 0) return;
    const messages = matching.map(({ type, key, revision, entry, previous }) => ({
      type: TYPE[type],
      kv: type === "put" ? toKeyValueMessage(entry, codec) : { key: Buffer.from(key), modRevision: BigInt(revision) },
      prevKv: request.prevKv && previous ? toKeyValueMessage(previous, codec) : undefined,
    }));
    send({ watchId, events: messages }, matching.at(-1)?.revision);
  };
}

/**
 * Handles the Watch RPC, which multiplexes any number of watches on one stream. Source: etcdserver/api/v3rpc/watch.go.
 */
const watchHandler =
  ({ store, codec }: EtcdOptions): GrpcHandler<typeof Watch.method.watch> =>
  (call) => {
    const watches = new Map<bigint, Watcher>();
    let nextWatchId = 0n;
    const stopWatches = (): void => {
      for (const watch of watches.values()) watch.stop();
      watches.clear();
    };
    const send: SendWatchResponse = (fields, revision = store.revision) => {
      if (call.writableLength > MAX_BUFFERED_RESPONSES) {
        stopWatches();
        call.emit(
          "error",
          new EtcdError(GRPC_RESOURCE_EXHAUSTED, "mockube: the client is not reading its watch events"),
        );
        return;
      }
      call.write({ header: responseHeader(revision), ...fields });
    };

    /** Uses the ID that the client asks for, unless it is unset or taken. */
    const allocateWatchId = (requested: bigint): bigint => {
      if (requested > 0n && !watches.has(requested)) return requested;
      while (watches.has(nextWatchId)) nextWatchId++;
      return nextWatchId++;
    };

    const createWatch = (request: WatchCreateRequest): void => {
      const watchId = allocateWatchId(request.watchId);
      const cancel = (fields: WatchFields): void => send({ watchId, created: true, canceled: true, ...fields });
      const onEvents = createEventSender(request, watchId, codec, send);
      try {
        const prefix = rangePrefix(request);
        const afterRevision = request.startRevision > 0n ? Number(request.startRevision) - 1 : store.revision;
        if (afterRevision < store.compacted) throw new CompactedError(afterRevision, store.compacted);
        send({ watchId, created: true });
        watches.set(watchId, store.watch({ prefix, afterRevision, onEvents }));
      } catch (error) {
        if (error instanceof CompactedError) cancel({ compactRevision: BigInt(store.compacted + 1) });
        else cancel({ cancelReason: asEtcdError(error).details });
      }
    };

    const cancelWatch = (watchId: bigint): void => {
      watches.get(watchId)?.stop();
      const existed = watches.delete(watchId);
      if (existed) send({ watchId, canceled: true });
    };

    call.on("data", ({ requestUnion: request }: WatchRequest) => {
      if (request.case === "createRequest") createWatch(request.value);
      else if (request.case === "progressRequest") send({ watchId: ALL_WATCHES });
      else if (request.case === "cancelRequest") cancelWatch(request.value.watchId);
    });
    call.on("end", () => {
      stopWatches();
      call.end();
    });
    call.on("cancelled", stopWatches);
    call.on("error", stopWatches);
  };

export const createWatchHandler = (options: EtcdOptions): GrpcService =>
  implementService(Watch, { watch: watchHandler(options) });
