import { publicMessage } from "../../api/machinery/engine-errors.js";
import type { StreamClock } from "../transport/stream-clock.js";
import type { ContainerReference, StreamingRuntime } from "../transport/streaming-runtime.js";
import { pump } from "./pump.js";
import type { SpdyHandler } from "./spdy/connection.js";
import type { SpdyHeaders } from "./spdy/headers.js";
import type { SpdyStream } from "./spdy/stream.js";

export type PodReference = Omit<ContainerReference, "container">;

/**
 * How long to wait for a connection's second stream (data or error) after the first one was opened. Source:
 * DefaultStreamCreationTimeout.
 */
const PAIRING_TIMEOUT_MS = 30_000;

interface StreamPair {
  data?: SpdyStream;
  error?: SpdyStream;
  timer?: unknown;
}

/**
 * Forwards ports over SPDY. For each forwarded connection, the client opens a data stream and an error stream with the
 * same request ID. Forwarding starts once both exist. Source: portforward httpStreamHandler.
 */
export class PortStreams implements SpdyHandler {
  private readonly pendingPairs = new Map<string, StreamPair>();

  constructor(
    private readonly pods: StreamingRuntime,
    private readonly pod: PodReference,
    private readonly clock: StreamClock,
  ) {}

  accepts(headers: SpdyHeaders): boolean {
    const port = headers.get("port") ?? "";
    const type = headers.get("streamtype");
    const isValidPort = /^\d{1,5}$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535;
    return isValidPort && (type === "data" || type === "error");
  }

  onStream(stream: SpdyStream): void {
    const type = stream.headers.get("streamtype") as "data" | "error";
    // Old clients send no request ID, so the error stream's ID is used instead. For a data stream that is its own ID
    // minus 2, because it is opened right after the error stream and client stream IDs go up by 2.
    const requestId = stream.headers.get("requestid") || String(type === "error" ? stream.id : stream.id - 2);
    const pair = this.pendingPairs.get(requestId) ?? this.addPendingPair(requestId);
    if (pair[type]) {
      pair.error?.write(`error processing stream for request ${requestId}: ${type} stream already assigned`);
      return;
    }
    pair[type] = stream;
    if (type === "error") stream.resume();
    const { data, error } = pair;
    if (!data || !error) return;
    this.removePendingPair(requestId);
    void this.forward(data, error);
  }

  onClose(): void {
    for (const requestId of this.pendingPairs.keys()) this.removePendingPair(requestId);
  }

  private addPendingPair(requestId: string): StreamPair {
    const pair: StreamPair = {};
    pair.timer = this.clock.setTimeout(() => {
      this.removePendingPair(requestId);
      pair.error?.end(`(request=${requestId}) timed out waiting for streams`);
      pair.data?.destroy();
    }, PAIRING_TIMEOUT_MS);
    this.pendingPairs.set(requestId, pair);
    return pair;
  }

  private removePendingPair(requestId: string): void {
    this.clock.clearTimeout(this.pendingPairs.get(requestId)?.timer);
    this.pendingPairs.delete(requestId);
  }

  private async forward(data: SpdyStream, error: SpdyStream): Promise<void> {
    const port = Number(data.headers.get("port"));
    try {
      await pump({ source: data, sink: data }, await this.pods.portForward(this.pod, port), this.clock);
      data.end();
      error.end();
    } catch (failure) {
      error.end(publicMessage(failure), () => data.destroy());
    }
  }
}
