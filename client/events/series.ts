/**
 * Records events.k8s.io Events as the scheduler does. The first repetition turns an Event into a series, and later
 * repetitions are only counted in memory. Source: client-go tools/events.
 */

import { type ApiObject, EVENTS, type Event } from "../api.js";
import type { Client, ResourceClient } from "../client.js";
import type { ControllerContext } from "../component/types.js";
import { isNotFound } from "../errors.js";
import { formatMicroTimestamp } from "../helpers/time.js";
import { describeError } from "../user-error.js";
import { type Digest, digest } from "./digest-lru-cache.js";
import { createEvent } from "./names.js";

/** How long an Event without repetition is remembered, in milliseconds. */
const WINDOW_MS = 6 * 60_000;
/** The same limit as client-go's cache for core/v1 Events. */
const CACHE_SIZE = 4096;
/** The maximum length of a note. */
const NOTE_LIMIT = 1024;

interface SeriesRecord {
  /**
   * When the Event was first written. If the Event must be recreated, this and `note` are combined with the fields of
   * the repeated occurrence.
   */
  readonly since: number;
  readonly note: string;
  /** The Event's name. It is a promise while the Event is being created. */
  name: string | Promise<string>;
  /** The time of the latest occurrence, in epoch milliseconds. */
  lastSeenAt: number;
  /** Whether the Event has been repeated, and was therefore turned into a series. */
  isSeries: boolean;
}

/** The object that an Event is about, and a related one. */
interface RelatedObjects {
  readonly regarding: ApiObject;
  readonly related: ApiObject;
}

export type EventSeriesRecorder = (
  involvedObject: ApiObject | RelatedObjects,
  type: "Normal" | "Warning",
  reason: string,
  action: string,
  note: string,
) => void;

function objectReference({ kind = "Pod", apiVersion = "v1", metadata }: ApiObject): Event["involvedObject"] {
  const { namespace, name, uid, resourceVersion } = metadata;
  return { kind, namespace, name, uid, apiVersion, resourceVersion };
}

const truncateNote = (note: string): string =>
  note.length <= NOTE_LIMIT ? note : `${note.slice(0, NOTE_LIMIT - 4)} ...`;

/** The fields that all Events of a series share. */
interface SeriesOccurrence {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly action: string;
  readonly involvedObject: Event["involvedObject"];
  readonly relatedObject: Event["related"] | undefined;
}

function seriesKey({ type, action, reason, involvedObject, relatedObject }: SeriesOccurrence): Digest {
  const objectVersions = [involvedObject, relatedObject].flatMap((reference) => [
    reference?.uid,
    reference?.resourceVersion,
  ]);
  return digest([type, action, reason, ...objectVersions].join("/"));
}

/** Events about cluster-scoped objects are in the default namespace. */
const namespaceOf = ({ involvedObject }: SeriesOccurrence): string => involvedObject.namespace || "default";

class EventSeriesWriter {
  /** The recent Events. The map is ordered oldest first, because an entry moves to the end when it is used. */
  private readonly seen = new Map<Digest, SeriesRecord>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly events: ResourceClient<Event>,
    private readonly component: string,
  ) {}

  record(occurrence: SeriesOccurrence, note: string): void {
    const now = this.ctx.clock.now();
    this.evictExpired(now);

    const key = seriesKey(occurrence);
    const existingRecord = this.seen.get(key);
    if (!existingRecord) {
      const newRecord = this.writeFirst(occurrence, truncateNote(note), now);
      this.seen.set(key, newRecord);
      return;
    }

    existingRecord.lastSeenAt = now;
    this.seen.delete(key);
    this.seen.set(key, existingRecord);
    if (!existingRecord.isSeries) this.turnIntoSeries(occurrence, existingRecord, now);
  }

  private writeFirst(occurrence: SeriesOccurrence, note: string, now: number): SeriesRecord {
    const { ctx, events } = this;
    const { name: objectName = "" } = occurrence.involvedObject;
    const name = ctx.eventNames(objectName, now);
    const chooseAnotherName = (): string => ctx.eventNames(objectName, ctx.clock.now());
    const pendingWrite = this.writeInBackground(() =>
      createEvent(events, this.buildEvent(occurrence, name, note, now), name, chooseAnotherName),
    );

    const newRecord: SeriesRecord = { since: now, note, name, lastSeenAt: now, isSeries: false };
    // If the write failed, it resolves to undefined, and the proposed name is kept.
    newRecord.name = pendingWrite.then((finalName = name) => {
      newRecord.name = finalName;
      return finalName;
    });
    return newRecord;
  }

  private turnIntoSeries(occurrence: SeriesOccurrence, record: SeriesRecord, now: number): void {
    record.isSeries = true;
    const namespace = namespaceOf(occurrence);
    const series = { count: 2, lastObservedTime: formatMicroTimestamp(now) };
    void this.writeInBackground(async () => {
      const name = await record.name;
      try {
        await this.events.patch(namespace, name, "application/merge-patch+json", { series });
      } catch (error) {
        if (!isNotFound(error)) throw error;
        await this.events.create(namespace, {
          ...this.buildEvent(occurrence, name, record.note, record.since),
          series,
        });
      }
    });
  }

  private buildEvent(occurrence: SeriesOccurrence, name: string, note: string, since: number): Event {
    const { type, reason, action, involvedObject, relatedObject } = occurrence;
    const { component } = this;
    return {
      apiVersion: "v1",
      kind: "Event",
      metadata: { name, namespace: namespaceOf(occurrence) },
      involvedObject,
      ...(relatedObject ? { related: relatedObject } : {}),
      reason,
      message: note,
      source: {},
      type,
      eventTime: formatMicroTimestamp(since),
      action,
      reportingComponent: component,
      reportingInstance: `${component}-control-plane`,
    };
  }

  private evictExpired(now: number): void {
    const { seen } = this;
    for (const [key, entry] of seen) {
      if (seen.size < CACHE_SIZE && entry.lastSeenAt + WINDOW_MS > now) break;
      seen.delete(key);
    }
  }

  /** Runs a write in the background. As upstream, the Event is lost if the write fails. */
  private async writeInBackground<T>(run: () => Promise<T>): Promise<T | undefined> {
    const { ctx, component } = this;
    ctx.activity.begin();
    try {
      return await run();
    } catch (error) {
      ctx.log.debug({ component, error: describeError(error) }, "the server rejected an event");
      return undefined;
    } finally {
      ctx.activity.end();
    }
  }
}

/** Creates a recorder for a component such as `default-scheduler`. Recording never throws or blocks. */
export function createEventSeriesRecorder(
  ctx: ControllerContext,
  client: Client,
  component: string,
): EventSeriesRecorder {
  const writer = new EventSeriesWriter(ctx, client.resource<Event>(EVENTS), component);
  return (about, type, reason, action, note) => {
    const { regarding, related } = "regarding" in about ? about : { regarding: about, related: undefined };
    const involvedObject = objectReference(regarding);
    const relatedObject = related && objectReference(related);
    writer.record({ type, reason, action, involvedObject, relatedObject }, note);
  };
}
