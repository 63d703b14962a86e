/**
 * Records events.k8s.io Events as the scheduler does. The first repetition turns an Event into a series, and later
 * repetitions are counted in memory. The count is written every 30 minutes, which keeps the Event from expiring, and
 * when the series ends. Source: client-go tools/events.
 */

import { describeError } from "../../host/user-error.js";
import { type ApiObject, EVENTS, type Event } from "../api.js";
import type { Client, ResourceClient } from "../client.js";
import type { Timer } from "../component/types.js";
import { isNotFound } from "../errors.js";
import { formatMicroTimestamp } from "../helpers/time.js";
import { type Digest, digest } from "./digest-lru-cache.js";
import { createEvent } from "./names.js";
import type { EventWriterDeps } from "./recorder.js";

/** How long an Event without repetition is remembered, in milliseconds. */
const WINDOW_MS = 6 * 60_000;
/** How often an ongoing series is written. Source: refreshTime. */
const REFRESH_MS = 30 * 60_000;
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
}

/** An Event that has been repeated. */
interface OngoingSeries {
  readonly occurrence: SeriesOccurrence;
  count: number;
  written?: { readonly at: number; readonly count: number };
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
  private readonly ongoing = new Map<SeriesRecord, OngoingSeries>();
  /** Set only while a series is ongoing. */
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(
    private readonly ctx: EventWriterDeps,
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
    const series = this.ongoing.getOrInsertComputed(existingRecord, () => ({ occurrence, count: 1 }));
    series.count++;
    if (!series.written || now - series.written.at >= REFRESH_MS) this.writeSeries(existingRecord, series);
    this.scheduleFinish();
  }

  stop(): void {
    this.isStopped = true;
    this.ctx.clock.clearTimeout(this.timer);
  }

  /** Ends the series that are no longer repeated, even if no other Event is recorded. Source: finishSeries. */
  private scheduleFinish(): void {
    if (this.isStopped || this.ongoing.size === 0) return;
    const { clock } = this.ctx;
    const finish = (): void => {
      this.timer = undefined;
      this.evictExpired(clock.now());
      this.scheduleFinish();
    };
    this.timer ??= clock.setTimeout(finish, WINDOW_MS, "periodic");
  }

  private writeFirst(occurrence: SeriesOccurrence, note: string, now: number): SeriesRecord {
    const { ctx, events } = this;
    const { name: objectName = "" } = occurrence.involvedObject;
    const name = ctx.eventNames(objectName, now);
    const chooseAnotherName = (): string => ctx.eventNames(objectName, ctx.clock.now());
    const pendingWrite = this.writeInBackground(() =>
      createEvent(events, this.buildEvent(occurrence, name, note, now), name, chooseAnotherName),
    );

    const newRecord: SeriesRecord = { since: now, note, name, lastSeenAt: now };
    // If the write failed, it resolves to undefined, and the proposed name is kept.
    newRecord.name = pendingWrite.then((finalName = name) => {
      newRecord.name = finalName;
      return finalName;
    });
    return newRecord;
  }

  private writeSeries(record: SeriesRecord, ongoing: OngoingSeries): void {
    const { occurrence, count } = ongoing;
    ongoing.written = { at: this.ctx.clock.now(), count };
    const namespace = namespaceOf(occurrence);
    const series = { count, lastObservedTime: formatMicroTimestamp(record.lastSeenAt) };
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
      const series = this.ongoing.get(entry);
      this.ongoing.delete(entry);
      // After a jump of the clock, the Event may have expired, and must not come back.
      const isRecent = now - entry.lastSeenAt < REFRESH_MS;
      if (series && isRecent && series.count !== series.written?.count) this.writeSeries(entry, series);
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
  ctx: EventWriterDeps,
  client: Client,
  component: string,
): EventSeriesRecorder & { stop(): void } {
  const writer = new EventSeriesWriter(ctx, client.resource<Event>(EVENTS), component);
  const record: EventSeriesRecorder = (about, type, reason, action, note) => {
    const { regarding, related } = "regarding" in about ? about : { regarding: about, related: undefined };
    const involvedObject = objectReference(regarding);
    const relatedObject = related && objectReference(related);
    writer.record({ type, reason, action, involvedObject, relatedObject }, note);
  };
  return Object.assign(record, { stop: () => writer.stop() });
}
