/** Follows the log of a container. */

import type { PageApi } from "./api.js";
import { whileVisible } from "./follow.js";
import { pathOf } from "./paths.js";

/** Older lines are dropped from the page. */
const MAX_LINES = 500;
const TAIL_LINES = 200;
const PAUSE_MS = 100;

export interface LogRequest {
  /** The key of the pod. */
  readonly pod: string;
  /** Undefined for a pod with one container. */
  readonly container: string | undefined;
  /** Called with the last lines, or with the reason why there are none. */
  onLines(lines: readonly string[]): void;
}

/** Streams a container's log until the container exits. Returns a function that cancels the stream. */
export function followLog(server: PageApi, { pod, container, onLines }: LogRequest): () => void {
  const end = new AbortController();
  const query = new URLSearchParams({
    follow: "true",
    tailLines: String(TAIL_LINES),
    ...(container ? { container } : {}),
  });
  async function read(visible: AbortSignal): Promise<void> {
    let lines: string[] = [];
    let isDue = false;
    const flush = (): void => {
      isDue = false;
      if (!end.signal.aborted) onLines(lines);
    };
    try {
      for await (const line of server.lines(`${pathOf(pod)}/log?${query}`, visible)) {
        lines.push(line);
        if (lines.length > MAX_LINES * 2) lines = lines.slice(-MAX_LINES);
        // a container can write faster than the page can draw
        if (!isDue) setTimeout(flush, PAUSE_MS);
        isDue = true;
      }
    } catch (error) {
      if (!visible.aborted) onLines([(error as Error).message]);
    }
  }
  whileVisible((visible) => void read(visible), end.signal);
  return () => end.abort();
}
