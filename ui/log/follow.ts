/** Follows the log of a container. */

import { type PageApi, PageRequestError } from "../requests/api.js";
import { pauseBeforeReconnecting, whileVisible } from "../requests/follow.js";
import { apiPathOf } from "../requests/paths.js";
import { type LogExcerpt, LogTail } from "./tail.js";

const FLUSH_DELAY_MS = 100;
/** A browser reports no response before its first byte, so a request that is this old counts as a silent log. */
const SILENCE_MS = 1000;

export interface ShownLog extends LogExcerpt {
  /** The server's reason for having no log, such as a container that has not started. */
  readonly refusal?: string;
  /** Whether the connection is lost, so that later lines may be missing. */
  readonly isInterrupted?: boolean;
}

export interface LogRequest {
  /** The key of the pod. */
  readonly podKey: string;
  readonly container: string;
  /** Whether to read the run before the container's last restart. */
  readonly isPrevious: boolean;
  /** Whether the container is running, so that the end of a response is not the end of its log. */
  readonly isRunning: boolean;
  readonly maxLines: number;
  onChange(log: ShownLog): void;
}

/**
 * Streams a container's log until the container exits, and reconnects if the stream ends before that. Returns a
 * function that cancels the stream.
 */
export function followLog(server: PageApi, request: LogRequest): () => void {
  const { podKey, container, isPrevious, isRunning, maxLines } = request;
  const controller = new AbortController();
  const query = new URLSearchParams({
    container,
    [isPrevious ? "previous" : "follow"]: "true",
    // One more line than is shown reveals whether the log is cut.
    tailLines: String(maxLines + 1),
  });
  let shown: ShownLog = { lines: [] };

  /** Reads the log from its start, so that no line is lost or repeated. Resolves to whether more may follow. */
  async function read(visible: AbortSignal): Promise<boolean> {
    const tail = new LogTail(maxLines);
    const silence = setTimeout(() => show({ lines: shown.lines, cutBy: shown.cutBy }), SILENCE_MS);
    let flush: ReturnType<typeof setTimeout> | undefined;
    function show(log: ShownLog): void {
      clearTimeout(silence);
      clearTimeout(flush);
      flush = undefined;
      if (visible.aborted) return;
      shown = log;
      request.onChange(log);
    }
    try {
      for await (const line of server.streamLines(`${apiPathOf(podKey)}/log?${query}`, visible)) {
        tail.add(line);
        // Batch updates, because a container can write faster than the page can render.
        flush ??= setTimeout(() => show(tail.excerpt), FLUSH_DELAY_MS);
      }
      show(tail.excerpt);
      return isRunning;
    } catch (error) {
      if (error instanceof PageRequestError) {
        show({ lines: [], refusal: error.message });
        return isRunning || error.code >= 500;
      }
      show({ ...(flush ? tail.excerpt : shown), isInterrupted: true });
      return true;
    }
  }

  async function keepReading(visible: AbortSignal): Promise<void> {
    while (!visible.aborted && (await read(visible))) await pauseBeforeReconnecting();
  }

  whileVisible((visible) => void keepReading(visible), controller.signal);
  return () => controller.abort();
}
