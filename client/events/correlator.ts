import type { Event } from "../api.js";
import { formatTimestamp } from "../helpers/time.js";
import { type Digest, DigestLruCache, digest } from "./digest-lru-cache.js";

/** Sources: client-go tools/record/events_cache.go. */
const CACHE_SIZE = 4096;
const AGGREGATE_AFTER = 10;
const AGGREGATE_WINDOW_MS = 600_000;
const SPAM_BURST = 25;
const SPAM_REFILL_MS = 300_000;

/** An Event to create, or to patch if `patch` is set. Writes with the same `key` run in order. */
export interface EventCorrelateResult {
  readonly key: Digest;
  readonly event: Event;
  readonly patch?: { readonly count: number; readonly lastTimestamp: string; readonly message: string };
}

/** An Event's name, with its count if it occurred more than once. */
type RepeatedEvent = string | { readonly name: string; readonly count: number };

const eventName = (seen: RepeatedEvent): string => (typeof seen === "string" ? seen : seen.name);
const eventCount = (seen: RepeatedEvent): number => (typeof seen === "string" ? 1 : seen.count);

const joinKey = (...parts: (string | undefined)[]): string => parts.map((part) => part ?? "").join("\u0000");

/**
 * Builds a key for the involved object and the Event's type. The Event's source and reporter are left out, because they
 * are the same for all Events of a correlator.
 */
function objectKeyOf({ involvedObject: reference, type }: Event): string {
  // If the object has a UID, its kind, namespace and name are not needed.
  if (reference.uid) return joinKey(reference.uid, reference.apiVersion, type);
  return joinKey(reference.kind, reference.namespace, reference.name, "", reference.apiVersion, type);
}

function toAggregatedEvent(event: Event, name: string, now: number): Event {
  // As upstream, an aggregated Event has no reporting component or instance.
  const { reportingComponent: _, reportingInstance: __, ...rest } = event;
  return {
    ...rest,
    metadata: { name, namespace: event.metadata.namespace },
    message: `(combined from similar events): ${event.message}`,
    count: 1,
    firstTimestamp: formatTimestamp(now),
    lastTimestamp: formatTimestamp(now),
    reportingComponent: "",
    reportingInstance: "",
  };
}

/** Merges and drops the Events of one recorder, with the limits of client-go's EventCorrelator. */
export class EventCorrelator {
  /**
   * For each combination of object, type and reason: the digests of its distinct recent messages, and the time of its
   * latest Event. A single digest, the usual case, is stored without an array.
   */
  private readonly groups = new DigestLruCache<Digest | readonly Digest[]>(CACHE_SIZE);
  /** Events seen before, each with the time of its first occurrence. */
  private readonly seenEvents = new DigestLruCache<RepeatedEvent>(CACHE_SIZE);
  /** The spam filter's token buckets, each stored as the time at which it is full again. */
  private readonly spamBuckets = new DigestLruCache<undefined>(CACHE_SIZE);

  /**
   * Decides whether to create or patch an Event, or returns undefined to drop it. `newName` generates the name of an
   * aggregated Event. `now` is in epoch milliseconds.
   */
  correlate(event: Event, now: number, newName: (objectName: string) => string): EventCorrelateResult | undefined {
    const { involvedObject: reference } = event;
    const objectKey = objectKeyOf(event);
    const groupKey = digest(joinKey(objectKey, event.reason));

    // Aggregate: once an object has AGGREGATE_AFTER distinct recent messages for one reason, they share one Event.
    const isAggregated = this.addToGroup(groupKey, event.message ?? "", now) >= AGGREGATE_AFTER;
    const key = isAggregated ? groupKey : digest(joinKey(objectKey, reference.fieldPath, event.reason, event.message));
    const eventToWrite = isAggregated ? toAggregatedEvent(event, newName(reference.name ?? ""), now) : event;

    const result = this.deduplicate(key, eventToWrite, now);
    return this.takeSpamToken(digest(objectKey), now) ? result : undefined;
  }

  /** Records a message in its group. Returns the number of distinct recent messages, including this one. */
  private addToGroup(groupKey: Digest, message: string, now: number): number {
    const groupEntry = this.groups.get(groupKey);
    const messageDigest = digest(message);
    let messageDigests = groupEntry && now - groupEntry.time <= AGGREGATE_WINDOW_MS ? [groupEntry.value].flat() : [];
    if (!messageDigests.includes(messageDigest)) messageDigests = messageDigests.concat(messageDigest);
    const count = messageDigests.length;

    // Drop the oldest message, to keep the list bounded.
    if (count >= AGGREGATE_AFTER) messageDigests = messageDigests.slice(1);
    this.groups.set(groupKey, now, messageDigests.length === 1 ? messageDigest : messageDigests);
    return count;
  }

  /** Records an occurrence of an Event. A repeated Event becomes a patch that increments the count. */
  private deduplicate(key: Digest, event: Event, now: number): EventCorrelateResult {
    let eventToWrite = event;
    const previousOccurrence = this.seenEvents.get(key);
    let patch: EventCorrelateResult["patch"];
    if (previousOccurrence) {
      const count = eventCount(previousOccurrence.value) + 1;
      eventToWrite = {
        ...eventToWrite,
        metadata: { ...eventToWrite.metadata, name: eventName(previousOccurrence.value) },
        firstTimestamp: formatTimestamp(previousOccurrence.time),
        count,
      };
      patch = { count, lastTimestamp: eventToWrite.lastTimestamp ?? "", message: eventToWrite.message ?? "" };
    }

    const { metadata, count = 1 } = eventToWrite;
    const name = metadata.name ?? "";
    this.seenEvents.set(key, previousOccurrence?.time ?? now, count === 1 ? name : { name, count });
    return { key, event: eventToWrite, patch };
  }

  /** Returns an Event's current name, which may have changed after a name conflict. */
  nameOf(key: Digest): string | undefined {
    const seen = this.seenEvents.get(key);
    return seen && eventName(seen.value);
  }
  /** Records that the Event was stored under a different name. */
  rename(key: Digest, name: string): void {
    const seen = this.seenEvents.get(key);
    if (seen) this.seenEvents.set(key, seen.time, typeof seen.value === "string" ? name : { ...seen.value, name });
  }

  /**
   * Takes a token from a bucket, if one is left. Each token taken postpones the time at which the bucket is full by
   * SPAM_REFILL_MS.
   */
  private takeSpamToken(spamKey: Digest, now: number): boolean {
    const refilledAt = Math.max(now, this.spamBuckets.get(spamKey)?.time ?? now);
    const accepted = refilledAt - now <= (SPAM_BURST - 1) * SPAM_REFILL_MS;
    this.spamBuckets.set(spamKey, accepted ? refilledAt + SPAM_REFILL_MS : refilledAt, undefined);
    return accepted;
  }
}
