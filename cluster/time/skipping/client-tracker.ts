import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { BACKGROUND_PATH } from "../../../client/component/outside-clients.js";

/** Tracks whether a cluster with a skipping clock is in use, which sets the pace of its skips. */
export interface ClientTracker {
  /**
   * Whether a request awaits its response, or a client is connected to a container. Streaming responses do not count,
   * because a watch may stay open forever.
   */
  readonly hasPendingRequests: boolean;
  /** Clients are connected, and may be polling. */
  readonly hasConnections: boolean;
  /** The `performance.now()` time of the last request. */
  readonly lastRequestAt: number;
  /** Records a call from within this process as if it were a client's request. */
  noteRequest(): void;
  /** Tracks a connection to a container. */
  observeStream(stream: Duplex): void;
  /**
   * Tracks a server's connections and requests. While `ready` returns false, the cluster is still starting and
   * `hasPendingRequests` is true.
   */
  observeServer(server: Server, ready: () => boolean): void;
}

/** Streams into containers, where users and tests work in real time. */
const STREAMING_PATH = /\/(exec|attach|portforward)\b/;
/** Requests that wait for the cluster's time to pass. */
const WAIT_PATH = /^\/mockube\/wait\b/;

/** Creates the tracker. `onChange` is called with each request and each response. */
export function createClientTracker(onChange: () => void): ClientTracker {
  const pendingResponses = new Set<ServerResponse>();
  const containerStreams = new Set<Duplex>();
  let isReady = (): boolean => true;
  let connections = 0;
  let lastRequestAt = performance.now();

  const noteRequest = (): void => {
    lastRequestAt = performance.now();
    onChange();
  };

  const observeStream = (stream: Duplex): void => {
    if (stream.destroyed) return;
    containerStreams.add(stream);
    stream.once("close", () => {
      containerStreams.delete(stream);
      onChange();
    });
  };

  const observeRequest = ({ url = "" }: IncomingMessage, response: ServerResponse): void => {
    if (!WAIT_PATH.test(url)) pendingResponses.add(response);
    response.once("close", () => {
      pendingResponses.delete(response);
      onChange();
    });
    if (!BACKGROUND_PATH.test(url)) noteRequest();
  };

  /** Forgets the responses that have begun. */
  const dropFinished = (): void => {
    for (const response of pendingResponses) {
      if (response.headersSent) pendingResponses.delete(response);
    }
  };

  return {
    observeStream,
    get hasPendingRequests() {
      dropFinished();
      return !isReady() || pendingResponses.size + containerStreams.size > 0;
    },
    get hasConnections() {
      return connections > 0;
    },
    get lastRequestAt() {
      return lastRequestAt;
    },
    noteRequest,
    observeServer(server, ready) {
      isReady = ready;
      server.on("connection", (socket) => {
        connections++;
        socket.once("close", () => connections--);
      });
      // Prepend the listener, because the server's handler may respond synchronously.
      server.prependListener("request", observeRequest);
      server.prependListener("upgrade", ({ url = "" }: IncomingMessage, socket: Socket) => {
        noteRequest();
        if (STREAMING_PATH.test(url)) observeStream(socket);
      });
    },
  };
}
