/** Records a cluster's changes, and streams them to browsers. */
import { Readable } from "node:stream";
import type { Cluster } from "../../cluster/index.js";
import { ClusterHistory, type HistoryChange } from "../history/history.js";
import { summaryKey } from "../history/summary.js";
import { WATCHED_RESOURCES } from "./summary.js";

/** A browser is disconnected if this many bytes are waiting to be sent to it. It then reconnects. */
const MAX_UNREAD_BYTES = 64 * 1024 * 1024;

export interface HistoryStream {
  /** Streams JSON lines: a `HistoryStart`, then arrays of changes. */
  streamLines(): Readable;
  stop(): void;
}

/** Starts recording. Changes that do not affect an object's summary, such as node heartbeats, are skipped. */
export function recordHistory({
  informers,
  clusterDomain,
}: Pick<Cluster, "informers" | "clusterDomain">): HistoryStream {
  // Undefined until the initial snapshot has been taken.
  let history: ClusterHistory | undefined;
  const summaryJsonByKey = new Map<string, string>();
  const readers = new Set<Readable>();
  let pending: HistoryChange[] = [];

  function flush(): void {
    const changes = pending;
    pending = [];
    history?.add(changes);
    if (readers.size === 0) return;
    const line = `${JSON.stringify(changes)}\n`;
    for (const reader of readers) {
      if (reader.readableLength > MAX_UNREAD_BYTES) reader.destroy();
      else reader.push(line);
    }
  }

  /** Queues a change. All changes of one event loop turn are sent as one line. */
  function record(change: HistoryChange): void {
    pending.push(change);
    const startsBatch = pending.length === 1;
    if (startsBatch && history) setImmediate(flush);
  }

  const unsubscribers = WATCHED_RESOURCES.map(({ resource, summarize }) => {
    const onObject = (object: Parameters<typeof summarize>[0]): void => {
      const summary = summarize(object, clusterDomain);
      const key = summaryKey(summary);
      const text = JSON.stringify(summary);
      if (summaryJsonByKey.get(key) === text) return;
      summaryJsonByKey.set(key, text);
      record({ at: Date.now(), key, now: summary });
    };
    return informers.informer(resource).handle({
      add: onObject,
      update: onObject,
      delete(object) {
        const key = summaryKey(summarize(object, clusterDomain));
        summaryJsonByKey.delete(key);
        record({ at: Date.now(), key });
      },
    });
  });

  // Registering the handlers above added all existing objects to `pending`. Use those objects as the initial snapshot.
  const liveHistory = new ClusterHistory({
    at: Date.now(),
    scene: pending.flatMap(({ key, now }) => (now ? [[key, now] as const] : [])),
    changes: [],
  });
  pending = [];
  history = liveHistory;

  return {
    streamLines() {
      const lines = new Readable({
        read() {},
        destroy(error, done) {
          readers.delete(lines);
          done(error);
        },
      });
      // The history does not include changes that are still pending. The next flush sends those to this reader too.
      lines.push(`${JSON.stringify(liveHistory.serialize())}\n`);
      readers.add(lines);
      return lines;
    },
    stop() {
      for (const unsubscribe of unsubscribers) unsubscribe();
      for (const reader of readers) reader.push(null);
    },
  };
}
