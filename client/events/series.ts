/**
 * Records events.k8s.io Events as the scheduler does. The first repetition turns an Event into a series, and later
 * repetitions are only counted in memory. Source: client-go tools/events.
 */

import { type ApiObject, EVENTS, type Event } from "../api.js";
import type { Client } from "../client.js";
import type { ControllerContext } from "../component/types.js";
import { isNotFound } from "../errors.js";
import { microTimestamp } from "../helpers/time.js";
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
  repeated: boolean;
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

/** Creates a recorder for a component such as `default-scheduler`. Recording never throws or blocks. */
export function createEventSeriesRecorder(
  ctx: ControllerContext,
  client: Client,
  component: string,
): EventSeriesRecorder {
  const events = client.resource<Event>(EVENTS);
  const seen = new Map<Digest, SeriesRecord>();
  const evictExpired = (now: number): void => {
    // The map is ordered oldest first, because an entry moves to the end when it is used.
    for (const [key, entry] of seen) {
      if (seen.size < CACHE_SIZE && entry.lastSeenAt + WINDOW_MS > now) break;
      seen.delete(key);
    }
  };
  /** Runs a write in the background. As upstream, the Event is lost if the write fails. */
  const writeInBackground = async <T>(run: () => Promise<T>): Promise<T | undefined> => {
    ctx.activity.begin();
    try {
      return await run();
    } catch (error) {
      ctx.log.debug({ component, error: describeError(error) }, "the server rejected an event");
      return undefined;
    } finally {
      ctx.activity.end();
    }
  };
  return (about, type, reason, action, text) => {
    const { regarding, related } = "regarding" in about ? about : { regarding: about, related: undefined };
    const now = ctx.clock.now();
    evictExpired(now);
    const involvedObject = objectReference(regarding);
    const relatedObject = related && objectReference(related);
    const key = digest(
      [
        type,
        action,
        reason,
        ...[involvedObject, relatedObject].flatMap((reference) => [reference?.uid, reference?.resourceVersion]),
      ].join("/"),
    );
    const { name: objectName = "" } = regarding.metadata;
    // Events about cluster-scoped objects are in the default namespace.
    const namespace = regarding.metadata.namespace || "default";
    const buildEvent = (name: string, note: string, since: number): Event => ({
      apiVersion: "v1",
      kind: "Event",
      metadata: { name, namespace },
      involvedObject,
      ...(relatedObject ? { related: relatedObject } : {}),
      reason,
      message: note,
      source: {},
      type,
      eventTime: microTimestamp(since),
      action,
      reportingComponent: component,
      reportingInstance: `${component}-control-plane`,
    });
    const existingRecord = seen.get(key);
    if (existingRecord) {
      seen.delete(key);
      existingRecord.lastSeenAt = now;
      seen.set(key, existingRecord);
      if (existingRecord.repeated) return;
      existingRecord.repeated = true;
      const series = { count: 2, lastObservedTime: microTimestamp(now) };
      void writeInBackground(async () => {
        const name = await existingRecord.name;
        try {
          await events.patch(namespace, name, "application/merge-patch+json", { series });
        } catch (error) {
          if (!isNotFound(error)) throw error;
          await events.create(namespace, { ...buildEvent(name, existingRecord.note, existingRecord.since), series });
        }
      });
      return;
    }
    const name = ctx.eventNames(objectName, now);
    const note = truncateNote(text);
    const pendingWrite = writeInBackground(() =>
      createEvent(events, buildEvent(name, note, now), name, () => ctx.eventNames(objectName, ctx.clock.now())),
    );
    const newRecord: SeriesRecord = { since: now, note, name, lastSeenAt: now, repeated: false };
    // If the write failed, it resolves to undefined, and the proposed name is kept.
    newRecord.name = pendingWrite.then((finalName = name) => {
      newRecord.name = finalName;
      return finalName;
    });
    seen.set(key, newRecord);
  };
}
