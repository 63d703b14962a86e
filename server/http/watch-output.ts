/** The two ways in which the events of a watch reach a client. */
import type { ServerResponse } from "node:http";
import { loadOnce } from "../codec/lazy.js";
import type { UpgradeConnection } from "./upgrade.js";

export interface WatchOutput {
  /** Tells the client that the watch has begun. `mediaType` is that of its events. */
  begin(mediaType: string): void;
  /** `onSent` runs when the client has taken them. */
  send(events: readonly Buffer[], onSent?: () => void): void;
  /** Bytes that the client has not read yet. */
  readonly bufferedBytes: number;
  end(): void;
  /** Runs when the client has gone, or `end` has been called. */
  onClose(run: () => void): void;
}

/** An output that can fall silent: nothing reaches the client, and nothing is lost. */
export interface PausableOutput extends WatchOutput {
  hold(): void;
  release(): void;
}

/** `onEvents` hears how many events are sent. */
export function makePausable(output: WatchOutput, onEvents?: (events: number) => void): PausableOutput {
  let held: Buffer[] | undefined;
  let bytes = 0;
  /** The last one is for all. */
  let whenSent: (() => void) | undefined;
  return {
    begin: (mediaType) => output.begin(mediaType),
    send(events, onSent) {
      onEvents?.(events.length);
      if (!held) return output.send(events, onSent);
      whenSent = onSent;
      held.push(...events);
      for (const event of events) bytes += event.length;
    },
    get bufferedBytes() {
      return output.bufferedBytes + bytes;
    },
    end() {
      held = undefined;
      output.end();
    },
    onClose: (run) => output.onClose(run),
    hold() {
      held ??= [];
    },
    release() {
      const events = held;
      held = undefined;
      bytes = 0;
      if (events?.length) output.send(events, whenSent);
    },
  };
}

/** One event after the other in the body of an answer. */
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
    send: (events, onSent) =>
      void response.write(events.length === 1 ? events[0] : Buffer.concat(events), onSent && (() => onSent())),
    get bufferedBytes() {
      return response.writableLength;
    },
    end: () => void response.end(),
    onClose: (run) => void response.on("close", run),
  };
}

/** What url.ParseRequestURI takes. */
const ADDRESS = /^([a-z][a-z0-9+.-]*:|\/)/i;
/** The length that stands before each protobuf event in a body; a message has its own. */
const FRAME_BYTES = 4;

const library = loadOnce(() => import("ws"));

/**
 * Each event in a message of its own: JSON as text, protobuf as bytes. The client must name its origin and at most one
 * protocol, which is answered whatever it is; undefined if it does not, and was told so. Source: x/net/websocket, which
 * kube-apiserver uses with its defaults, and handlers.WatchServer.HandleWS.
 */
export async function webSocketOutput(
  response: ServerResponse,
  { socket, head }: UpgradeConnection,
  binary: boolean,
): Promise<WatchOutput | undefined> {
  const request = response.req;
  const { origin, "sec-websocket-protocol": protocols = "" } = request.headers;
  const errorStatus = !ADDRESS.test(origin ?? "")
    ? "403 Forbidden"
    : protocols.includes(",")
      ? "400 Bad Request"
      : undefined;
  if (errorStatus) {
    socket.end(`HTTP/1.1 ${errorStatus}\r\n\r\n`);
    return undefined;
  }
  const { WebSocketServer } = await library();
  let client: import("ws").WebSocket | undefined;
  return {
    begin() {
      response.detachSocket(socket);
      new WebSocketServer({ noServer: true, clientTracking: false }).handleUpgrade(request, socket, head, (opened) => {
        client = opened.on("error", () => {});
      });
    },
    send(events, onSent) {
      const last = events.length - 1;
      for (const [i, event] of events.entries())
        client?.send(
          binary ? event.subarray(FRAME_BYTES) : event,
          { binary },
          i === last && onSent ? () => onSent() : undefined,
        );
    },
    get bufferedBytes() {
      return client?.bufferedAmount ?? 0;
    },
    end() {
      client?.close(1000);
      socket.destroySoon();
    },
    onClose: (run) => void socket.on("close", run),
  };
}
