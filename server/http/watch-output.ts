/** Delivers watch events over an HTTP response body or a WebSocket. */

import type { ServerResponse } from "node:http";
import { gzipSync } from "node:zlib";
import { loadOnce } from "../codec/lazy.js";
import type { UpgradeConnection } from "../transport/upgrade.js";

export interface WatchOutput {
  /** Tells the client that the watch has begun, and which media type the events will have. */
  begin(mediaType: string): void;
  /** The callback runs when the events have been flushed. */
  send(events: readonly Buffer[], onSent?: () => void): void;
  /** Bytes that the client has not read yet. */
  readonly bufferedBytes: number;
  end(): void;
  /** Registers a callback that runs when the client disconnects or `end` is called. */
  onClose(run: () => void): void;
}

/** Streams events in the body of an HTTP response. */
export function bodyOutput(response: ServerResponse): WatchOutput {
  return {
    begin(mediaType) {
      response.writeHead(200, {
        ...response.getHeaders(),
        "content-type": mediaType,
        "cache-control": "no-cache, private",
      });
      response.flushHeaders();
    },
    send(events, onSent) {
      const chunk = events.length === 1 ? events[0] : Buffer.concat(events);
      response.write(chunk, onSent && (() => onSent()));
    },
    get bufferedBytes() {
      return response.writableLength;
    },
    end: () => void response.end(),
    onClose: (run) => void response.on("close", run),
  };
}

/**
 * Like `bodyOutput`, but compresses each batch as a self-contained gzip unit (a "member"). An idle watch therefore
 * keeps no compressor in memory. Source: handlers perFlushGzipWriter.
 */
export function gzipBodyOutput(response: ServerResponse): WatchOutput {
  const output = bodyOutput(response);
  const { begin, send } = output;
  output.begin = (mediaType) => {
    response.setHeader("content-encoding", "gzip").setHeader("vary", "Accept-Encoding");
    begin(mediaType);
  };
  // Follow each batch with an empty gzip member. Go's gzip reader holds back the end of a member until it has read the
  // next member's header.
  const emptyMember = gzipSync("");
  output.send = (events, onSent) => send([gzipSync(Buffer.concat(events), { level: 1 }), emptyMember], onSent);
  return output;
}

/** Matches an Origin header that Go's url.ParseRequestURI accepts: one that starts with a scheme or a slash. */
const VALID_ORIGIN = /^([a-z][a-z0-9+.-]*:|\/)/i;
/** The length prefix of a protobuf event, which WebSocket messages omit. */
const LENGTH_PREFIX_BYTES = 4;
const NORMAL_CLOSURE = 1000;

const loadWs = loadOnce(() => import("ws"));

/**
 * Sends each event as a WebSocket message: JSON as text, protobuf as binary. Rejects the handshake and returns
 * undefined unless the client sends an Origin and at most one protocol. Source: x/net/websocket with its defaults, and
 * handlers.WatchServer.HandleWS.
 */
export async function webSocketOutput(
  response: ServerResponse,
  { socket, head }: UpgradeConnection,
  binary: boolean,
): Promise<WatchOutput | undefined> {
  const request = response.req;
  const { origin, "sec-websocket-protocol": protocols = "" } = request.headers;
  let errorStatus: string | undefined;
  if (!VALID_ORIGIN.test(origin ?? "")) errorStatus = "403 Forbidden";
  else if (protocols.includes(",")) errorStatus = "400 Bad Request";
  if (errorStatus) {
    socket.end(`HTTP/1.1 ${errorStatus}\r\n\r\n`);
    return undefined;
  }

  const { WebSocketServer } = await loadWs();
  let client: import("ws").WebSocket | undefined;
  return {
    begin() {
      response.detachSocket(socket);
      new WebSocketServer({ noServer: true, clientTracking: false }).handleUpgrade(request, socket, head, (opened) => {
        client = opened.on("error", () => {});
      });
    },
    send(events, onSent) {
      for (const [i, event] of events.entries()) {
        const message = binary ? event.subarray(LENGTH_PREFIX_BYTES) : event;
        const isLast = i === events.length - 1;
        client?.send(message, { binary }, isLast && onSent ? () => onSent() : undefined);
      }
    },
    get bufferedBytes() {
      return client?.bufferedAmount ?? 0;
    },
    end() {
      client?.close(NORMAL_CLOSURE);
      socket.destroySoon();
    },
    onClose: (run) => void socket.on("close", run),
  };
}
