/** Follows the cluster, and connects again after it was stopped. */

import { type PageApi, PageRefusal } from "./api.js";
import { Film, type FilmChange, type FilmStart } from "./film/film.js";

export interface FilmListener {
  /** Called with a new film after each connection. */
  begin(film: Film): void;
  changed(): void;
  lost(): void;
  /** The token is invalid. */
  refused(message: string): void;
}

const PAUSE_MS = 1000;

/**
 * Calls `begin` whenever the page becomes visible. A browser has only six connections to a server for all its tabs, so
 * hidden pages must not keep one.
 */
export function followWhileSeen(begin: (seen: AbortSignal) => void, signal: AbortSignal): void {
  let seen = new AbortController();
  const look = (): void => {
    seen.abort();
    if (document.hidden || signal.aborted) return;
    seen = new AbortController();
    begin(seen.signal);
  };
  document.addEventListener("visibilitychange", look);
  signal.addEventListener("abort", look);
  look();
}

export async function follow(server: PageApi, signal: AbortSignal, follower: FilmListener): Promise<void> {
  while (!signal.aborted) {
    try {
      let film: Film | undefined;
      for await (const line of server.lines("/film", signal)) {
        if (film) {
          film.add(JSON.parse(line) as FilmChange[]);
          follower.changed();
        } else {
          film = new Film(JSON.parse(line) as FilmStart);
          follower.begin(film);
        }
      }
    } catch (error) {
      if (error instanceof PageRefusal && error.code === 401) return follower.refused(error.message);
    }
    if (signal.aborted) return;
    follower.lost();
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}
