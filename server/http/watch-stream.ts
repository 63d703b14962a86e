import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { KeyValue } from "../../storage/store.js";
import { withSortedKeys } from "../codec/custom.js";
import { stringify, withTypeMeta } from "../codec/encode.js";
import { type ApiError, bareError, notAcceptable } from "../errors.js";
import { canonicalize, decodeEntry } from "../pipeline/objects.js";
import { parseResourceVersion } from "../pipeline/resource-version.js";
import type { Selection } from "../pipeline/selection.js";
import type { Services } from "../pipeline/types.js";
import { type ActiveWatch, type WatchSink, watch } from "../pipeline/watch.js";
import type { NegotiatedMediaType } from "./negotiate.js";
import type { ProtobufResponseEncoder } from "./protobuf.js";
import type { ListQuery } from "./query.js";
import { type IncludeObject, toPartialObjectMetadata, toTable } from "./table.js";
import type { WatchOutput } from "./watch-output.js";
import { type QueuedWatchEvent, type WatchEncoder, WatchQueue } from "./watch-queue.js";

/**
 * The clock for the timers of streams. It always follows real time, as clients do, even if the cluster's clock is
 * advanced manually.
 */
export interface StreamClock {
  now(): number;
  setTimeout(run: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

interface WatchStreamRequest {
  readonly kind: Kind;
  readonly namespace: string;
  readonly query: ListQuery;
  readonly selection: Selection;
  readonly accepted: NegotiatedMediaType;
  includeObject(): IncludeObject;
  /** The encoder when the client gets protobuf. */
  readonly protobuf: ProtobufResponseEncoder | undefined;
}

/** A client with more unread data than this is disconnected, and must list again. */
const MAX_BUFFERED_BYTES = 16 * 1024 * 1024;
/** The interval between bookmark events (upstream's cacher.bookmarkFrequency). */
const BOOKMARK_MS = 60_000;
/** A watch without `timeoutSeconds` ends after a random time between this and twice this. */
const MIN_TIMEOUT_MS = 1_800_000;
/**
 * The last bookmark is sent this long before the watch times out, so that the client's next watch starts near the
 * current revision (cacheWatcher.nextBookmarkTime).
 */
const BEFORE_END_MS = 2000;

/**
 * Streams a watch until it times out, is stopped, or the client disconnects or falls too far behind. Returns a function
 * that stops it, optionally with a final ERROR event. Errors during setup are thrown. As upstream, a compacted
 * resourceVersion instead gets status 200 and an ERROR event.
 */
export function streamWatch(
  services: Services,
  clock: StreamClock,
  random: () => number,
  output: WatchOutput,
  request: WatchStreamRequest,
): (reason?: ApiError) => void {
  const { accepted, query, kind } = request;
  const { protobuf } = request;
  // Validate the resourceVersion now, so that its error takes precedence over an unacceptable media type.
  parseResourceVersion(query.resourceVersion, bareError);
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
    items: send,
    initialEventsEnd(revision) {
      if (query.allowWatchBookmarks) send([{ type: "BOOKMARK", revision, initialEventsEnd: true }]);
    },
    reader: { pause: (ms) => new Promise((resolve) => void clock.setTimeout(resolve, ms)), disconnect: () => stop() },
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
  // End the watch if the kind's CRD is deleted or changed. The client must then start a new one (crdHandler.tearDown).
  const unsubscribe = kind.schema.builtIn
    ? undefined
    : services.kinds.subscribe(({ removed }) => removed.includes(kind) && stop());
  function stop(reason?: ApiError): void {
    if (!isOpen) return;
    isOpen = false;
    queue.end();
    if (reason)
      output.send([protobuf ? protobufEvent(protobuf, "ERROR", reason.status) : jsonEvent("ERROR", reason.status)]);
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
      const delayMs = Math.min(BOOKMARK_MS, deadline - BEFORE_END_MS - clock.now());
      if (delayMs > 0) timers.bookmark = clock.setTimeout(onBookmarkDue, delayMs);
    };
    const onBookmarkDue = (): void => {
      if (!isOpen) return;
      // If the watch started at a resourceVersion that the store has not reached yet, a bookmark must not name an
      // earlier one.
      const revision = Math.max(Number(query.resourceVersion || "0"), services.store.revision);
      watcher?.afterDelivery(() => send([{ type: "BOOKMARK", revision, initialEventsEnd: false }]));
      scheduleBookmark();
    };
    scheduleBookmark();
  }
  return stop;
}

const EMPTY_BUFFER = Buffer.alloc(0);
const INITIAL_END = { "k8s.io/initial-events-end": "true" };

const jsonEvent = (type: string, object: unknown): Buffer => Buffer.from(`${stringify({ type, object })}\n`);

const protobufEvent = (protobuf: ProtobufResponseEncoder, type: string, object: object): Buffer =>
  protobuf.watchFrame(type, protobuf.encodeProtobuf(object) ?? EMPTY_BUFFER);

function createWatchEncoder(request: WatchStreamRequest, now: () => number): WatchEncoder {
  const { kind, accepted, protobuf } = request;
  const apiVersion = apiVersionOf(kind);
  const version = accepted.version ?? "v1";
  const encodeEvent = (type: string, object: object): Buffer =>
    protobuf ? protobufEvent(protobuf, type, object) : jsonEvent(type, object);
  const bookmarkMeta = (revision: number, isInitialEventsEnd: boolean) => ({
    resourceVersion: String(revision),
    ...(isInitialEventsEnd ? { annotations: INITIAL_END } : {}),
  });
  if (accepted.as === "Table") {
    const includeObject = request.includeObject();
    let isFirstEvent = true;
    const table = (object: { metadata: object }, resourceVersion: string | undefined) => {
      const value = toTable(
        kind,
        [object],
        { resourceVersion },
        { now: now(), includeObject, version, withoutColumns: !isFirstEvent },
      );
      isFirstEvent = false;
      return value;
    };
    return {
      item: ({ type, entry }) => encodeEvent(type, table(decodeEntry(entry, kind), String(entry.revision))),
      bookmark: (revision, isInitialEventsEnd) =>
        encodeEvent(
          "BOOKMARK",
          table({ metadata: { ...bookmarkMeta(revision, isInitialEventsEnd) } }, String(revision)),
        ),
    };
  }
  // a watch event cannot be converted to a list, so upstream silently drops every event
  if (accepted.as === "PartialObjectMetadataList") return { item: () => EMPTY_BUFFER, bookmark: () => EMPTY_BUFFER };
  if (accepted.as)
    return {
      item: ({ type, entry }) => encodeEvent(type, toPartialObjectMetadata(kind, decodeEntry(entry, kind), version)),
      bookmark: (revision, isInitialEventsEnd) =>
        encodeEvent(
          "BOOKMARK",
          toPartialObjectMetadata(kind, { metadata: bookmarkMeta(revision, isInitialEventsEnd) }, version),
        ),
    };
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
    item: ({ type, entry, encoded }) => {
      const cacheKey = cacheKeyPrefix + type;
      const cached = encoded?.get(cacheKey);
      if (cached) return cached;
      const bytes = encode(type, entry);
      encoded?.set(cacheKey, bytes);
      return bytes;
    },
    // A bookmark is an otherwise empty object of the watched kind. It still has the fields that Go always writes, such
    // as `spec: {containers: null}`.
    bookmark(revision, isInitialEventsEnd) {
      const object = canonicalize(kind, { metadata: bookmarkMeta(revision, isInitialEventsEnd) });
      return encodeEvent("BOOKMARK", kind.schema.builtIn ? object : withSortedKeys(object));
    },
  };
}
