import { type Kind, storagePrefix } from "../../../api/kinds/kind.js";
import { listPages } from "../../../storage/pages.js";
import type { KeyValue, Watcher } from "../../../storage/store.js";
import { forEachYielding } from "../../cooperative-tasks.js";
import { decodeEntry, encodeAtRevision, readWrittenObject } from "../../objects/entries.js";
import type { Services } from "../contracts/types.js";
import { type ExpiryItem, ExpiryQueue } from "./queue.js";

/** The part of a clock that expiry needs. */
export interface ExpiryClock {
  now(): number;
  setTimeout(run: () => void, ms: number, periodic?: "periodic"): unknown;
  clearTimeout(timer: unknown): void;
}

interface ExpiryOptions {
  readonly clock: ExpiryClock;
  /**
   * If at most this many Events exist at startup, they are sorted synchronously, and otherwise in the background.
   * Default: 20,000.
   */
  readonly sortedAtOnce?: number;
  /** Background sorting waits for this promise, because other startup work is more urgent. */
  readonly sortsAfter?: Promise<void> | undefined;
  /** Gets the errors of failed deletions. */
  onError?(error: unknown): void;
}

/** How long an Event lives after its last write: the default of --event-ttl. */
const TTL_MS = 3_600_000;

/** Outdated items are removed from the queue when it is longer than twice the number of Events plus this margin. */
const CLEANUP_THRESHOLD = 1000;
/** The number of Events deleted per batch. If the cluster was stopped for an hour, every Event expires at once. */
const DELETE_BATCH_SIZE = 512;
/** The number of Events that are read or sorted in one step. */
const SCAN_BATCH_SIZE = 1024;
/**
 * The `expiresAt` time of an Event that existed at startup. There may be thousands, so the real time is computed
 * lazily.
 */
const DUE_UNKNOWN = Number.NaN;

/**
 * Deletes Events one hour after their last write, as an etcd lease would. For an Event that exists at startup, its
 * newest timestamp is taken as the last write. All Events have the same TTL, so they expire in write order, and one
 * timer is enough. Source: pkg/registry/core/event/storage (TTLFunc), etcd3 lease manager.
 */
export function startEventExpiry(services: Services, options: ExpiryOptions): { stop(): void } {
  const kind = services.kinds.find("", "v1", "events");
  if (!kind) return { stop() {} };
  const expirer = new EventExpirer(services, kind, options);
  expirer.start();
  return { stop: () => expirer.stop() };
}

class EventExpirer {
  private readonly clock: ExpiryClock;
  private readonly prefix: string;
  private readonly startTime: number;
  /** The Events that existed at startup. Undefined until they are sorted. */
  private existingEvents: ExpiryQueue | undefined;
  /** The Events written since startup, in write order. Each update of an Event adds another item. */
  private readonly newEvents = new ExpiryQueue();
  private sortSteps: Generator<void, void> | undefined;
  private watcher: Watcher | undefined;
  private timer: unknown;
  private isDeletingFullBatch = false;
  private isStopped = false;

  constructor(
    private readonly services: Services,
    private readonly kind: Kind,
    private readonly options: ExpiryOptions,
  ) {
    this.clock = options.clock;
    this.prefix = storagePrefix(kind);
    this.startTime = this.clock.now();
  }

  start(): void {
    const startRevision = this.services.store.revision;
    this.sortExistingEvents(startRevision);
    this.watchNewEvents(startRevision);
  }

  stop(): void {
    this.isStopped = true;
    this.sortSteps?.return();
    this.watcher?.stop();
    this.clock.clearTimeout(this.timer);
  }

  private sortExistingEvents(startRevision: number): void {
    const { store } = this.services;
    const { sortedAtOnce = 20_000, sortsAfter } = this.options;
    const queue = new ExpiryQueue();
    const sortSteps = enqueueExisting(store, this.prefix, startRevision, queue);
    this.sortSteps = sortSteps;
    const onSorted = (): void => {
      this.existingEvents = queue;
      this.scheduleExpiry();
    };

    if (store.count(this.prefix) > sortedAtOnce) {
      Promise.resolve(sortsAfter)
        .then(() => forEachYielding(sortSteps, () => {}))
        .then(onSorted)
        .catch(this.reportError);
    } else {
      // Run the generator to completion.
      Array.from(sortSteps);
      onSorted();
    }
  }

  private watchNewEvents(startRevision: number): void {
    const { prefix, newEvents } = this;
    const { store } = this.services;
    this.watcher = store.watch({
      prefix,
      afterRevision: startRevision,
      onEvents: (changes) => {
        const expiresAt = this.clock.now() + TTL_MS;
        for (const { type, key, revision } of changes) {
          if (type === "put") newEvents.add({ key, revision, expiresAt });
        }
        if (newEvents.length > CLEANUP_THRESHOLD + 2 * store.count(prefix)) newEvents.cleanUp(this.isLatestWrite);
        this.scheduleExpiry();
      },
    });
  }

  /** Returns the queue with the oldest Events, or undefined while the existing Events are still being sorted. */
  private currentQueue(): ExpiryQueue | undefined {
    return this.existingEvents?.length === 0 ? this.newEvents : this.existingEvents;
  }

  private expiryTime({ key, expiresAt }: ExpiryItem): number {
    if (!Object.is(expiresAt, DUE_UNKNOWN)) return expiresAt;
    const entry = this.services.store.get(key);
    const lastWriteTime = entry ? Math.min(writtenAt(entry, this.kind), this.startTime) : this.startTime;
    return lastWriteTime + TTL_MS;
  }

  private scheduleExpiry(): void {
    if (this.timer !== undefined || this.isDeletingFullBatch || this.isStopped) return;
    const oldest = this.currentQueue()?.first;
    if (!oldest) return;
    const delayMs = Math.max(0, this.expiryTime(oldest) - this.clock.now());
    this.timer = this.clock.setTimeout(this.deleteExpired, delayMs, "periodic");
  }

  private readonly deleteExpired = (): void => {
    this.timer = undefined;
    if (this.isStopped) return;

    const deletions: Promise<void>[] = [];
    while (deletions.length < DELETE_BATCH_SIZE) {
      const event = this.currentQueue()?.first;
      if (!event || this.expiryTime(event) > this.clock.now()) break;
      this.currentQueue()?.shift();
      if (!this.isLatestWrite(event.key, event.revision)) continue;
      deletions.push(deleteIfUnchanged(this.services, this.kind, event.key, event.revision).catch(this.reportError));
    }

    // A full batch means that more Events may be due. Continue as soon as the batch has been written.
    this.isDeletingFullBatch = deletions.length === DELETE_BATCH_SIZE;
    if (this.isDeletingFullBatch) Promise.all(deletions).then(this.deleteExpired).catch(this.reportError);
    else this.scheduleExpiry();
  };

  private readonly isLatestWrite = (key: string, revision: number): boolean =>
    this.services.store.get(key)?.revision === revision;

  private readonly reportError = (error: unknown): void => {
    if (!this.isStopped) this.options.onError?.(error);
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
      buckets.get(bucket)?.push({ key, revision, expiresAt: DUE_UNKNOWN });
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
      ? { action: "delete", encode: (at) => encodeAtRevision(decodeEntry(entry, kind), at) }
      : { action: "none" },
  );
}

/** Estimates when an Event was last written, from the newest timestamp in its metadata. */
function writtenAt(entry: KeyValue, kind: Kind): number {
  const { creationTimestamp, managedFields = [] } = readWrittenObject(entry, kind).metadata;
  const timestamps = [creationTimestamp, ...managedFields.map(({ time }) => time)];
  return Math.max(0, ...timestamps.map((time) => Date.parse(time ?? "") || 0));
}
