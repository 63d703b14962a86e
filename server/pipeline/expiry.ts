import { type Kind, storagePrefix } from "../../api/kinds/kind.js";
import { listPages } from "../../storage/pages.js";
import type { KeyValue } from "../../storage/store.js";
import { forEachYielding } from "../cooperative-tasks.js";
import { type ExpiryItem, ExpiryQueue } from "./expiry-queue.js";
import { decodeEntry, encodeAt, readWrittenObject } from "./objects.js";
import type { Services } from "./types.js";

/** The part of a clock that expiry needs. */
export interface ExpiryClock {
  now(): number;
  setTimeout(run: () => void, ms: number, periodic?: "periodic"): unknown;
  clearTimeout(timer: unknown): void;
}

interface ExpiryOptions {
  readonly clock: ExpiryClock;
  /** How long an Event lives after its last write, in milliseconds; default: one hour, as in --event-ttl. */
  readonly ttlMs?: number;
  /** The most Events to sort during startup. A larger number is sorted in the background. Default: 20,000. */
  readonly sortedAtOnce?: number;
  /** Background sorting waits for this promise, because other startup work is more urgent. */
  readonly sortsAfter?: Promise<void> | undefined;
  /** Gets the errors of failed deletions. */
  onError?(error: unknown): void;
}

const HOUR = 3_600_000;

/** The queue is cleaned up when its length exceeds twice the number of Events by more than this. */
const CLEANUP_THRESHOLD = 1000;
/** The number of Events deleted per batch. If the cluster was stopped for an hour, every Event expires at once. */
const DELETE_BATCH_SIZE = 512;
/** The number of Events that are read or sorted in one step. */
const SCAN_BATCH_SIZE = 1024;

/**
 * Deletes Events one hour after their last write, as an etcd lease would. For an Event that exists at startup, its
 * newest timestamp is taken as the last write. All Events have the same TTL, so they expire in write order, and one
 * timer is enough. Source: pkg/registry/core/event/storage (TTLFunc), etcd3 lease manager.
 */
export function startEventExpiry(
  services: Services,
  { clock, ttlMs = HOUR, sortedAtOnce = 20_000, sortsAfter, onError }: ExpiryOptions,
): { stop(): void } {
  const kind = services.kinds.find("", "v1", "events");
  if (!kind) return { stop() {} };
  const prefix = storagePrefix(kind);
  const startTime = clock.now();
  /** The Events that existed at startup. Undefined until they are sorted. */
  let existing: ExpiryQueue | undefined;
  // Events are queued in write order. Each update adds another entry.
  const queue = new ExpiryQueue();
  let timer: unknown;
  let isDeleting = false;
  let stopped = false;

  /**
   * Returns an Event's expiry time. For Events that predate startup it is computed lazily, because there may be
   * thousands.
   */
  const expiryTime = ({ key, due }: ExpiryItem): number => {
    if (!Number.isNaN(due)) return due;
    const entry = services.store.get(key);
    return Math.min(entry ? writtenAt(entry, kind) : startTime, startTime) + ttlMs;
  };
  const isLive = (key: string, revision: number): boolean => services.store.get(key)?.revision === revision;
  /**
   * Returns the queue to expire Events from: first `existing`, then `queue`. Returns undefined while the existing
   * Events are still being sorted.
   */
  const currentQueue = (): ExpiryQueue | undefined => (existing?.length === 0 ? queue : existing);
  const scheduleExpiry = (): void => {
    if (timer !== undefined || isDeleting || stopped) return;
    const first = currentQueue()?.first;
    if (first) timer = clock.setTimeout(expire, Math.max(0, expiryTime(first) - clock.now()), "periodic");
  };
  const reportError = (error: unknown): void => {
    if (!stopped) onError?.(error);
  };
  const expire = (): void => {
    timer = undefined;
    if (stopped) return;
    const deletions: Promise<void>[] = [];
    for (
      let event = currentQueue()?.first;
      event && deletions.length < DELETE_BATCH_SIZE;
      event = currentQueue()?.first
    ) {
      if (expiryTime(event) > clock.now()) break;
      currentQueue()?.shift();
      if (isLive(event.key, event.revision))
        deletions.push(deleteIfUnchanged(services, kind, event.key, event.revision).catch(reportError));
    }
    // After a full batch more Events may be due, so continue as soon as it is written.
    isDeleting = deletions.length === DELETE_BATCH_SIZE;
    if (isDeleting) Promise.all(deletions).then(expire).catch(reportError);
    else scheduleExpiry();
  };

  const startRevision = services.store.revision;
  const startupQueue = new ExpiryQueue();
  const sortSteps = enqueueExisting(services.store, prefix, startRevision, startupQueue);
  const finishStartup = (): void => {
    existing = startupQueue;
    scheduleExpiry();
  };
  if (services.store.count(prefix) > sortedAtOnce)
    Promise.resolve(sortsAfter)
      .then(() => forEachYielding(sortSteps, () => {}))
      .then(finishStartup)
      .catch(reportError);
  else {
    // Run the generator to completion.
    Array.from(sortSteps);
    finishStartup();
  }
  const watcher = services.store.watch({
    prefix,
    after: startRevision,
    onEvents(events) {
      const due = clock.now() + ttlMs;
      for (const { type, key, revision } of events) if (type === "put") queue.add({ key, revision, due });
      if (queue.length > CLEANUP_THRESHOLD + 2 * services.store.count(prefix)) queue.cleanUp(isLive);
      scheduleExpiry();
    },
  });
  return {
    stop() {
      stopped = true;
      sortSteps.return();
      watcher.stop();
      clock.clearTimeout(timer);
    },
  };
}

/**
 * Queues the entries up to revision `upTo`, oldest first. It sorts in buckets of revisions, so that it can yield
 * between small steps.
 */
function* enqueueExisting(
  store: Services["store"],
  prefix: string,
  upTo: number,
  queue: ExpiryQueue,
): Generator<void, void> {
  const buckets = new Map<number, ExpiryItem[]>();
  for (const entries of listPages(store, prefix, SCAN_BATCH_SIZE)) {
    for (const { key, revision } of entries) {
      if (revision > upTo) continue;
      const bucket = Math.floor(revision / SCAN_BATCH_SIZE);
      if (!buckets.has(bucket)) buckets.set(bucket, []);
      buckets.get(bucket)?.push({ key, revision, due: Number.NaN });
    }
    yield;
  }
  for (const [, events] of [...buckets].sort(([a], [b]) => a - b)) {
    for (const event of events.sort((a, b) => a.revision - b.revision)) queue.add(event);
    yield;
  }
}

/** Deletes the Event, unless it was written again. */
async function deleteIfUnchanged(services: Services, kind: Kind, key: string, revision: number): Promise<void> {
  await services.store.write(key, (entry) =>
    entry?.revision === revision
      ? { action: "delete", encode: (at) => encodeAt(decodeEntry(entry, kind), at) }
      : { action: "none" },
  );
}

function writtenAt(entry: KeyValue, kind: Kind): number {
  const { creationTimestamp, managedFields = [] } = readWrittenObject(entry, kind).metadata;
  return Math.max(
    0,
    ...[creationTimestamp, ...managedFields.map((entry) => entry.time)].map((time) => Date.parse(time ?? "") || 0),
  );
}
