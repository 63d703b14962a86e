/** Limits a recorder's writes: repeated Events are counted, similar ones combined, and floods dropped. */
import type { Event } from "../api.js";
import { formatTimestamp } from "../helpers/time.js";
import { type Digest, DigestLruCache, digest } from "./digest-lru-cache.js";

/** Sources: client-go tools/record/events_cache.go. */
const CACHE_SIZE = 4096;
const MAX_DISTINCT_MESSAGES = 9;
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

function toCombinedEvent(event: Event, name: string, now: number): Event {
  const timestamp = formatTimestamp(now);
  return {
    ...event,
    metadata: { name, namespace: event.metadata.namespace },
    message: `(combined from similar events): ${event.message}`,
    count: 1,
    firstTimestamp: timestamp,
    lastTimestamp: timestamp,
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
    const objectKey = objectKeyOf(event);
    const groupText = joinKey(objectKey, event.reason);
    const groupKey = digest(groupText);
    const isCombined = this.rememberMessage(groupKey, digest(event.message ?? ""), now);
    const key = isCombined ? groupKey : digest(joinKey(groupText, event.involvedObject.fieldPath, event.message));
    const occurrence = isCombined ? toCombinedEvent(event, newName(event.involvedObject.name ?? ""), now) : event;

    // A dropped occurrence is counted too, so that the next write reports it.
    const earlier = this.seenEvents.get(key);
    const name = earlier ? eventName(earlier.value) : (occurrence.metadata.name ?? "");
    const count = earlier ? eventCount(earlier.value) + 1 : (occurrence.count ?? 1);
    this.seenEvents.set(key, earlier?.time ?? now, count === 1 ? name : { name, count });

    if (!this.takeSpamToken(digest(objectKey), now)) return undefined;
    if (!earlier) return { key, event: occurrence };
    const { metadata, lastTimestamp, message } = occurrence;
    return {
      key,
      event: { ...occurrence, metadata: { ...metadata, name }, firstTimestamp: formatTimestamp(earlier.time), count },
      patch: { count, lastTimestamp: lastTimestamp ?? "", message: message ?? "" },
    };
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

  /** Adds a message to the recent ones of a group. Returns whether it displaced another. */
  private rememberMessage(groupKey: Digest, message: Digest, now: number): boolean {
    const group = this.groups.get(groupKey);
    if (!group || group.value === message || now - group.time > AGGREGATE_WINDOW_MS) {
      this.groups.set(groupKey, now, message);
      return false;
    }
    const recent = typeof group.value === "number" ? [group.value] : group.value;
    const messages = recent.includes(message) ? recent : recent.concat(message);
    const overflows = messages.length > MAX_DISTINCT_MESSAGES;
    this.groups.set(groupKey, now, overflows ? messages.slice(1) : messages);
    return overflows;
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
