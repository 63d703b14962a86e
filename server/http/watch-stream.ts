import { apiVersionOf } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import type { KeyValue } from "../../storage/store.js";
import { stringify, withTypeMeta } from "../codec/encode.js";
import { type ApiError, bareInternalError, notAcceptable } from "../errors.js";
import { decodeEntry } from "../objects/entries.js";
import { canonicalize } from "../objects/normalize.js";
import type { Services } from "../pipeline/contracts/types.js";
import { parseResourceVersion } from "../pipeline/options/resource-version.js";
import type { SelectedCollection } from "../pipeline/options/selection.js";
import { type ActiveWatch, type WatchSink, watch } from "../pipeline/verbs/watch.js";
import type { StreamClock } from "../transport/stream-clock.js";
import type { DelayedOutput } from "./delayed-output.js";
import type { NegotiatedMediaType } from "./negotiate.js";
import type { ProtobufResponseEncoder } from "./protobuf.js";
import type { ListQuery } from "./query.js";
import { type IncludeObject, toPartialObjectMetadata, toTable } from "./table.js";
import { type QueuedWatchEvent, type WatchEncoder, WatchQueue } from "./watch-queue.js";

interface WatchStreamRequest extends SelectedCollection {
  readonly query: ListQuery;
  readonly accepted: NegotiatedMediaType;
  /** Returns the `includeObject` parameter, which says how much of an object each Table row contains. */
  includeObject(): IncludeObject;
  /** The encoder when the client gets protobuf. */
  readonly protobuf: ProtobufResponseEncoder | undefined;
}

/** A client with more unread data than this is disconnected, and must list again. */
const MAX_BUFFERED_BYTES = 16 * 1024 * 1024;
/** The interval between bookmark events (upstream's cacher.bookmarkFrequency). */
const BOOKMARK_INTERVAL_MS = 60_000;
/** A watch without `timeoutSeconds` gets a random timeout, from this minimum up to twice as long. */
const MIN_TIMEOUT_MS = 1_800_000;
/**
 * The last bookmark is sent this long before the watch times out, so that the client's next watch starts near the
 * current revision (cacheWatcher.nextBookmarkTime).
 */
const LAST_BOOKMARK_LEAD_MS = 2000;

/**
 * Streams a watch until it times out, is stopped, or the client disconnects or falls too far behind. Returns a function
 * that stops the watch, optionally with a final ERROR event. Throws if the request is invalid.
 */
export function streamWatch(
  services: Services,
  clock: StreamClock,
  random: () => number,
  output: DelayedOutput,
  request: WatchStreamRequest,
): (reason?: ApiError) => void {
  const { accepted, query, kind, protobuf } = request;
  // Validate the resourceVersion now, so that its error takes precedence over an unacceptable media type.
  parseResourceVersion(query.resourceVersion, bareInternalError);
  if (accepted.mediaType === "application/yaml")
    throw notAcceptable(["application/json;stream=watch", "application/vnd.kubernetes.protobuf;stream=watch"]);

  const encoder = createWatchEncoder(request, () => services.now());
  const queue = new WatchQueue(output, encoder);
  let isOpen = true;

  const send = (events: Iterable<QueuedWatchEvent | undefined>): void => {
    if (!isOpen) return;
    queue.add(events);
    if (queue.bufferedBytes > MAX_BUFFERED_BYTES) stop();
  };
  const sink: WatchSink = {
    onItems: send,
    onInitialEventsEnd(revision) {
      if (query.allowWatchBookmarks) send([{ type: "BOOKMARK", revision, initialEventsEnd: true }]);
    },
    reader: { sleep: (ms) => new Promise((resolve) => void clock.setTimeout(resolve, ms)), disconnect: () => stop() },
  };

  let failure: ApiError | undefined;
  let watcher: ActiveWatch | undefined;
  try {
    watcher = watch(services, { kind, namespace: request.namespace, selection: request.selection }, query, sink);
  } catch (error) {
    // A resourceVersion that is too old (410) or too new (504) is reported as an event in the stream (cacher.Watch).
    // Other errors fail the request.
    if (![410, 504].includes((error as ApiError).status?.code ?? 0)) throw error;
    failure = error as ApiError;
  }

  const timers: { timeout?: unknown; bookmark?: unknown } = {};
  // End the watch if the kind's CRD is deleted or changed. Source: crdHandler.tearDown.
  const unsubscribe = kind.schema.builtIn
    ? undefined
    : services.kinds.subscribe(({ removed }) => {
        if (removed.includes(kind)) stop();
      });

  function stop(reason?: ApiError): void {
    if (!isOpen) return;
    isOpen = false;
    queue.end();
    // The client misses the events that a fault has held back, but must learn why its watch ended.
    output.discardHeld();
    if (reason) output.send([encodeEvent(protobuf, "ERROR", reason.status)]);
    unsubscribe?.();
    watcher?.stop();
    for (const timer of Object.values(timers)) clock.clearTimeout(timer);
    output.end();
  }

  output.begin(protobuf ? `${accepted.mediaType};stream=watch` : accepted.mediaType);
  queue.begin();
  if (failure) {
    stop(failure);
    return stop;
  }
  output.onClose(() => stop());

  const timeout = query.timeoutSeconds ? Math.max(0, query.timeoutSeconds) * 1000 : MIN_TIMEOUT_MS * (1 + random());
  timers.timeout = clock.setTimeout(stop, timeout);
  if (query.allowWatchBookmarks) {
    const deadline = clock.now() + timeout;
    const scheduleBookmark = (): void => {
      const delayMs = Math.min(BOOKMARK_INTERVAL_MS, deadline - LAST_BOOKMARK_LEAD_MS - clock.now());
      if (delayMs > 0) timers.bookmark = clock.setTimeout(onBookmarkDue, delayMs);
    };
    const onBookmarkDue = (): void => {
      if (!isOpen) return;
      // The client may have asked for a resourceVersion that the store has not reached yet. Never send a bookmark with
      // a lower version than the requested one.
      const revision = Math.max(Number(query.resourceVersion || "0"), services.store.revision);
      watcher?.afterDelivery(() => send([{ type: "BOOKMARK", revision, initialEventsEnd: false }]));
      scheduleBookmark();
    };
    scheduleBookmark();
  }
  return stop;
}

const EMPTY_BUFFER = Buffer.alloc(0);
const INITIAL_EVENTS_END_ANNOTATIONS = { "k8s.io/initial-events-end": "true" };

/** Encodes an event as protobuf if there is a protobuf encoder, and otherwise as a line of JSON. */
function encodeEvent(protobuf: ProtobufResponseEncoder | undefined, type: string, object: object): Buffer {
  if (protobuf) return protobuf.watchFrame(type, protobuf.encodeProtobuf(object) ?? EMPTY_BUFFER);
  return Buffer.from(`${stringify({ type, object })}\n`);
}

const bookmarkObject = (revision: number, isInitialEventsEnd: boolean): ApiObject => ({
  metadata: {
    resourceVersion: String(revision),
    ...(isInitialEventsEnd ? { annotations: INITIAL_EVENTS_END_ANNOTATIONS } : {}),
  },
});

function createWatchEncoder(request: WatchStreamRequest, now: () => number): WatchEncoder {
  const { accepted } = request;
  if (!accepted.as) return createObjectEncoder(request);
  if (accepted.as === "Table") return createTableEncoder(request, now);
  // A watch event cannot be converted to a list, so upstream silently drops every event.
  if (accepted.as === "PartialObjectMetadataList")
    return { encodeItem: () => EMPTY_BUFFER, encodeBookmark: () => EMPTY_BUFFER };
  return createMetadataEncoder(request);
}

/** Encodes each event's object as a Table with one row. Only the first event has the column definitions. */
function createTableEncoder(request: WatchStreamRequest, now: () => number): WatchEncoder {
  const { kind, accepted, protobuf } = request;
  const version = accepted.version ?? "v1";
  const includeObject = request.includeObject();
  let isFirstEvent = true;
  const encode = (type: string, object: ApiObject, revision: number): Buffer => {
    const options = { now: now(), includeObject, version, withoutColumns: !isFirstEvent };
    const table = toTable(kind, [object], { resourceVersion: String(revision) }, options);
    isFirstEvent = false;
    return encodeEvent(protobuf, type, table);
  };
  return {
    encodeItem: ({ type, entry }) => encode(type, decodeEntry(entry, kind), entry.revision),
    encodeBookmark: (revision, isInitialEventsEnd) =>
      encode("BOOKMARK", bookmarkObject(revision, isInitialEventsEnd), revision),
  };
}

/** Encodes each event's object as PartialObjectMetadata. */
function createMetadataEncoder({ kind, accepted, protobuf }: WatchStreamRequest): WatchEncoder {
  const version = accepted.version ?? "v1";
  const encode = (type: string, object: ApiObject): Buffer =>
    encodeEvent(protobuf, type, toPartialObjectMetadata(kind, object, version));
  return {
    encodeItem: ({ type, entry }) => encode(type, decodeEntry(entry, kind)),
    encodeBookmark: (revision, isInitialEventsEnd) => encode("BOOKMARK", bookmarkObject(revision, isInitialEventsEnd)),
  };
}

/** Encodes each event with its whole object. */
function createObjectEncoder({ kind, protobuf }: WatchStreamRequest): WatchEncoder {
  const apiVersion = apiVersionOf(kind);
  const encode = (type: string, entry: KeyValue): Buffer =>
    protobuf
      ? protobuf.watchFrame(type, protobuf.encodeEntry(entry, kind, decodeEntry))
      : Buffer.concat([
          Buffer.from(`{"type":"${type}","object":`),
          kind.schema.builtIn ? withTypeMeta(entry.bytes, apiVersion, kind.kind) : entry.bytes,
          Buffer.from("}\n"),
        ]);
  // All watchers share one cache of an event's encodings, so the key must include the format and API version.
  const cacheKeyPrefix = `${protobuf ? "protobuf " : ""}${kind.storedAs ? `${apiVersion} ` : ""}`;
  return {
    encodeItem: ({ type, entry, encoded }) => {
      const cacheKey = cacheKeyPrefix + type;
      const cached = encoded?.get(cacheKey);
      if (cached) return cached;
      const bytes = encode(type, entry);
      encoded?.set(cacheKey, bytes);
      return bytes;
    },
    // A bookmark is an otherwise empty object of the watched kind. It still has the fields that Go always writes, such
    // as `spec: {containers: null}`.
    encodeBookmark(revision, isInitialEventsEnd) {
      const object = canonicalize(kind, bookmarkObject(revision, isInitialEventsEnd));
      return encodeEvent(protobuf, "BOOKMARK", kind.schema.builtIn ? object : withSortedKeys(object));
    },
  };
}
