/** Follows the log of a container. */

import type { PageApi } from "./api.js";
import { followWhileSeen } from "./follow.js";
import { pathOf } from "./paths.js";

/** The most lines that the page keeps, and those from before that it asks for. */
const MOST = 500;
const BEFORE = 200;
const PAUSE_MS = 100;

export interface LogAsked {
  /** The key of the pod. */
  readonly pod: string;
  /** Undefined for a pod with one container. */
  readonly container: string | undefined;
  /** Called with the last lines, or with the reason why there are none. */
  hear(lines: readonly string[]): void;
}

/** Returns a function that stops it. A log ends with its container. */
export function followLog(server: PageApi, { pod, container, hear }: LogAsked): () => void {
  const end = new AbortController();
  const query = new URLSearchParams({ follow: "true", tailLines: String(BEFORE), ...(container ? { container } : {}) });
  async function read(seen: AbortSignal): Promise<void> {
    let lines: string[] = [];
    let isDue = false;
    const tell = (): void => {
      isDue = false;
      if (!end.signal.aborted) hear(lines);
    };
    try {
      for await (const line of server.lines(`${pathOf(pod)}/log?${query}`, seen)) {
        lines.push(line);
        if (lines.length > MOST * 2) lines = lines.slice(-MOST);
        // a container can write faster than the page can draw
        if (!isDue) setTimeout(tell, PAUSE_MS);
        isDue = true;
      }
    } catch (error) {
      if (!seen.aborted) hear([(error as Error).message]);
    }
  }
  followWhileSeen((seen) => void read(seen), end.signal);
  return () => end.abort();
}
