/** Follows the log of a container. */

import type { PageApi } from "./api.js";
import { whileVisible } from "./follow.js";
import { apiPathOf } from "./paths.js";

/** When the log grows to twice this many lines, only this many of the newest are kept. */
const MAX_LINES = 500;
/** The number of existing lines to load at the start. */
const TAIL_LINES = 200;
const FLUSH_DELAY_MS = 100;

export interface LogRequest {
  /** The key of the pod. */
  readonly podKey: string;
  /** The container's name. Undefined if the pod has only one container. */
  readonly container: string | undefined;
  /** Called with the last lines, or with the reason why there are none. */
  onLines(lines: readonly string[]): void;
}

/** Streams a container's log until the container exits. Returns a function that cancels the stream. */
export function followLog(server: PageApi, { podKey, container, onLines }: LogRequest): () => void {
  const controller = new AbortController();
  const query = new URLSearchParams({
    follow: "true",
    tailLines: String(TAIL_LINES),
    ...(container ? { container } : {}),
  });

  async function read(visible: AbortSignal): Promise<void> {
    let lines: string[] = [];
    let isFlushScheduled = false;
    const flush = (): void => {
      isFlushScheduled = false;
      if (!controller.signal.aborted) onLines(lines);
    };
    try {
      for await (const line of server.streamLines(`${apiPathOf(podKey)}/log?${query}`, visible)) {
        lines.push(line);
        if (lines.length > MAX_LINES * 2) lines = lines.slice(-MAX_LINES);
        // Batch updates, because a container can write faster than the page can render.
        if (!isFlushScheduled) setTimeout(flush, FLUSH_DELAY_MS);
        isFlushScheduled = true;
      }
    } catch (error) {
      if (!visible.aborted) onLines([(error as Error).message]);
    }
  }

  whileVisible((visible) => void read(visible), controller.signal);
  return () => controller.abort();
}
