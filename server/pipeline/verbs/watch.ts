import { type Kind, storagePrefix, storedKind, usesConversionWebhook } from "../../../api/kinds/kind.js";
import { CompactedError, type KeyValue, type StoreEvent, type Watcher } from "../../../storage/store.js";
import { type ApiError, bareInternalError, expired, tooLargeResourceVersion } from "../../errors.js";
import { decodeEntry, encodeAtRevision, ensureConverted, toServedEntry } from "../../objects/entries.js";
import type { Services } from "../contracts/types.js";
import { parseResourceVersion } from "../options/resource-version.js";
import type { SelectedCollection, Selection } from "../options/selection.js";
import { WatchConversionQueue, type WatchReader } from "../read/watch-conversion-queue.js";

/** One event of a watch. */
export interface WatchItem {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly entry: KeyValue;
  /** Encodings that all watchers of this event share; absent if the event is only for this watcher. */
  readonly encoded: Map<string, Buffer> | undefined;
}

export interface WatchParameters {
  readonly resourceVersion: string;
  /** Undefined if the client did not set the parameter. */
  readonly sendInitialEvents?: boolean;
}

/**
 * Receives the events of a watch. Calls are synchronous and in order: past events during `watch`, later ones in the
 * turn of their commit.
 */
export interface WatchSink {
  /**
   * Receives a batch of events. The initial state comes as a lazy iterable, and later events as arrays. The iterable
   * yields `undefined` for each unselected object, so that the consumer can also pause while objects are being skipped.
   */
  onItems(items: Iterable<WatchItem | undefined>): void;
  /** Signals that the initial state at `revision` has been sent. Called only if the client requested it. */
  onInitialEventsEnd(revision: number): void;
  /** Needed only for kinds with a conversion webhook, whose events are delivered asynchronously but in order. */
  readonly reader?: WatchReader;
}

export interface ActiveWatch extends Watcher {
  /**
   * Runs a callback after all pending events are delivered. That is immediate unless events are awaiting conversion.
   */
  afterDelivery(run: () => void): void;
}

const collectionPrefix = (kind: Kind, namespace: string): string =>
  storagePrefix(kind) + (kind.namespaced && namespace ? `${namespace}/` : "");

/**
 * Starts a watch. With resourceVersion "" or "0", or sendInitialEvents, existing objects are sent as ADDED. Any other
 * version, even a future one, resumes from there. A compacted version throws 410. Objects that stop matching are sent
 * as DELETED with their last matching state. Source: cacher.Watch, watchCache.getAllEventsSinceLocked,
 * cacheWatcher.convertToWatchEvent.
 */
export function watch(
  services: Services,
  { kind, namespace, selection }: SelectedCollection,
  parameters: WatchParameters,
  sink: WatchSink,
): ActiveWatch {
  const prefix = collectionPrefix(kind, namespace);
  const { resourceVersion } = parameters;
  const requestedRevision = parseResourceVersion(resourceVersion, bareInternalError);
  const sendsInitialState = parameters.sendInitialEvents ?? requestedRevision === 0;
  if (parameters.sendInitialEvents && requestedRevision > services.store.revision)
    throw tooLargeResourceVersion(BigInt(resourceVersion), services.store.revision);

  // A conversion webhook is asynchronous, so deliveries go through a queue that keeps their order.
  const queue = sink.reader && usesConversionWebhook(kind) ? new WatchConversionQueue(sink.reader) : undefined;
  const runInOrder = (run: () => void, bytes = 0): void => (queue ? queue.add({ run, bytes }) : run());

  let afterRevision = requestedRevision;
  if (sendsInitialState || requestedRevision === 0) {
    const snapshot = services.store.list(prefix);
    afterRevision = snapshot.revision;
    if (sendsInitialState) runInOrder(() => sendInitialState(kind, selection, snapshot.entries, sink));
    if (parameters.sendInitialEvents) runInOrder(() => sink.onInitialEventsEnd(snapshot.revision));
  }

  try {
    const onEvents = (events: readonly StoreEvent[]): void =>
      runInOrder(() => deliver(kind, selection, events, sink), queue && eventsSize(events));
    const watcher = services.store.watch({ prefix, afterRevision, onEvents });
    const unwatchLazy = services.lazyObjects?.keepFreshForWatch(kind, namespace);
    return {
      stop() {
        unwatchLazy?.();
        watcher.stop();
        queue?.stop();
      },
      afterDelivery: runInOrder,
    };
  } catch (error) {
    queue?.stop();
    if (error instanceof CompactedError) throw tooOldError(kind, error);
    throw error;
  }
}

const eventsSize = (events: readonly StoreEvent[]): number =>
  events.reduce((sum, { entry }) => sum + entry.bytes.length, 0);

/** Sends the existing objects as ADDED events. */
function sendInitialState(kind: Kind, selection: Selection, entries: readonly KeyValue[], sink: WatchSink): void {
  ensureConverted(entries, kind);
  const items = initialEvents(kind, selection, entries);
  // Evaluate eagerly, because converted objects may later be evicted from the cache.
  sink.onItems(usesConversionWebhook(kind) ? [...items].values() : items);
}

function* initialEvents(
  kind: Kind,
  selection: Selection,
  entries: readonly KeyValue[],
): Iterable<WatchItem | undefined> {
  for (const entry of entries) {
    const isSelected = selection.matchesEverything || selection.matches(decodeEntry(entry, kind));
    yield isSelected ? { type: "ADDED", entry: toServedEntry(entry, kind), encoded: undefined } : undefined;
  }
}

/**
 * Builds the 410 for a watch from a compacted revision. Source: watchCache: "too old resource version: %d (%d)"; etcd3
 * interpretWatchError.
 */
const tooOldError = (kind: Kind, { requested, compacted }: CompactedError): ApiError =>
  kind.uncached
    ? expired("The resourceVersion for the provided watch is too old.")
    : tooOldToWatch(requested, compacted);

/** Source: cacher watchCache.getAllEventsSinceLocked. */
export const tooOldToWatch = (requested: number | string, oldest: number): ApiError =>
  expired(`too old resource version: ${requested || 0} (${oldest})`);

function deliver(kind: Kind, selection: Selection, events: readonly StoreEvent[], sink: WatchSink): void {
  if (usesConversionWebhook(kind)) ensureConverted(entriesToConvert(events, selection), kind);
  const items: WatchItem[] = [];
  for (const event of events) {
    const item = selection.matchesEverything ? toWatchItem(kind, event) : selectEvent(kind, selection, event);
    if (item) items.push(item);
  }
  if (items.length) sink.onItems(items);
}

/**
 * Returns the entries that must be converted before the events are delivered. A watch with a selector also needs each
 * object's previous state.
 */
const entriesToConvert = (events: readonly StoreEvent[], selection: Selection): KeyValue[] =>
  events.flatMap(({ entry, previous }) => (selection.matchesEverything || !previous ? [entry] : [entry, previous]));

function watchTypeOf(event: StoreEvent): WatchItem["type"] {
  if (event.type === "delete") return "DELETED";
  return event.previous ? "MODIFIED" : "ADDED";
}

const toWatchItem = (kind: Kind, event: StoreEvent): WatchItem => ({
  type: watchTypeOf(event),
  entry: toServedEntry(event.entry, kind),
  encoded: event.encodingCache,
});

/** Converts a store event for a watch with a selector. Returns undefined if the watch should not see the event. */
function selectEvent(kind: Kind, selection: Selection, event: StoreEvent): WatchItem | undefined {
  const matchedBefore = event.previous !== undefined && selection.matches(decodeEntry(event.previous, kind));
  if (event.type === "delete") return matchedBefore ? toWatchItem(kind, event) : undefined;

  const matchesNow = selection.matches(decodeEntry(event.entry, kind));
  if (!matchesNow) return matchedBefore ? leftSelectionItem(kind, event.previous, event.revision) : undefined;
  if (matchedBefore || event.previous === undefined) return toWatchItem(kind, event);
  // The object has started to match, so MODIFIED becomes ADDED. The shared encoding contains the event type, and cannot
  // be used.
  return { type: "ADDED", entry: toServedEntry(event.entry, kind), encoded: undefined };
}

/** Reports an object that has stopped matching as DELETED, with its `last` matching state at the new revision. */
function leftSelectionItem(kind: Kind, last: KeyValue, revision: number): WatchItem {
  // Built-in objects are re-encoded in their storage version. A stored custom object may have any version, so the
  // watched version is used.
  const encodingKind = kind.schema.builtIn ? storedKind(kind) : kind;
  const { bytes, memo } = encodeAtRevision(decodeEntry(last, encodingKind), revision, encodingKind.schema);
  const entry: KeyValue = {
    ...last,
    revision,
    bytes: typeof bytes === "string" ? Buffer.from(bytes) : bytes,
    memo,
  };
  return { type: "DELETED", entry: toServedEntry(entry, kind), encoded: undefined };
}
