/** Follows a cluster for the pages that show it. */
import { Readable } from "node:stream";
import type { Cluster } from "../../cluster/index.js";
import { Film, type FilmChange } from "../film/film.js";
import { summaryKey } from "../film/summary.js";
import { SEEN } from "./summary.js";

/** The most that a page may leave unread. A page that is disconnected connects again. */
const MAX_UNREAD_BYTES = 64 * 1024 * 1024;

export interface FilmStream {
  /** The history so far, then all changes: a line of JSON with a `Start`, then lines with changes. */
  lines(): Readable;
  stop(): void;
}

/** Begins to follow a cluster. Changes that do not alter the picture, such as the heartbeat of a node, are left out. */
export function follow({ informers }: Pick<Cluster, "informers">): FilmStream {
  let film: Film | undefined;
  const texts = new Map<string, string>();
  const readers = new Set<Readable>();
  let fresh: FilmChange[] = [];

  function tell(): void {
    const changes = fresh;
    fresh = [];
    film?.add(changes);
    if (readers.size === 0) return;
    const line = `${JSON.stringify(changes)}\n`;
    for (const reader of readers)
      if (reader.readableLength > MAX_UNREAD_BYTES) reader.destroy();
      else reader.push(line);
  }
  // all changes of one turn of the event loop become one line
  function note(change: FilmChange): void {
    if (fresh.push(change) === 1 && film) setImmediate(tell);
  }

  const handlers = SEEN.map(({ resource, glimpse }) => {
    const see = (object: Parameters<typeof glimpse>[0]): void => {
      const now = glimpse(object);
      const [key, text] = [summaryKey(now), JSON.stringify(now)];
      if (texts.get(key) === text) return;
      texts.set(key, text);
      note({ at: Date.now(), key, now });
    };
    return informers.informer(resource).handle({
      add: see,
      update: see,
      delete(object) {
        const key = summaryKey(glimpse(object));
        texts.delete(key);
        note({ at: Date.now(), key });
      },
    });
  });

  // existing objects are the beginning, not a change
  const begun = new Film({
    at: Date.now(),
    scene: fresh.flatMap(({ key, now }) => (now ? [[key, now] as const] : [])),
    changes: [],
  });
  fresh = [];
  film = begun;

  return {
    lines() {
      const lines = new Readable({
        read() {},
        destroy(error, done) {
          readers.delete(lines);
          done(error);
        },
      });
      // changes of this turn come with the next line
      lines.push(`${JSON.stringify(begun.start())}\n`);
      readers.add(lines);
      return lines;
    },
    stop() {
      for (const end of handlers) end();
      for (const reader of readers) reader.push(null);
    },
  };
}
