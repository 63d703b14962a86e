import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";

/** Tracks the activity of external clients, so that the skipping clock does not jump while one is busy. */
export interface ClientTracker {
  /**
   * Whether a request awaits its response, or a client is connected to a container. Streaming responses do not count,
   * because a watch may stay open forever.
   */
  readonly hasPendingRequests: boolean;
  /** Clients are connected, and may react to changes. */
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
/** Matches periodic requests, such as leader election and health checks. They do not update `lastRequestAt`. */
const BACKGROUND_PATH = /^\/(apis\/coordination\.k8s\.io\/|healthz|livez|readyz|metrics|mockube\/)/;

/**
 * Matches the path of a single pod. After deleting a pod, kubectl sends two more requests before it watches. Skipping
 * must pause meanwhile, or a replacement with the same name could appear and kubectl would wait forever.
 */
const NAMED_POD = /\/pods\/[^/?]+(\?|$)/;
const WATCH = /[?&]watch=(1|true)\b/;
const POD_DELETE_HOLD_MS = 500;

/** Creates the tracker. `onChange` is called with each request and each response. */
export function createClientTracker(onChange: () => void): ClientTracker {
  const pendingResponses = new Set<ServerResponse>();
  const containerStreams = new Set<Duplex>();
  /** Maps each client that has deleted a pod, but is not yet watching, to the time until which skipping is paused. */
  const podDeleteHolds = new Map<Socket, number>();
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

  const observeRequest = ({ method, url = "", socket }: IncomingMessage, response: ServerResponse): void => {
    if (method === "DELETE" && NAMED_POD.test(url)) podDeleteHolds.set(socket, performance.now() + POD_DELETE_HOLD_MS);
    else if (WATCH.test(url)) podDeleteHolds.delete(socket);

    if (!WAIT_PATH.test(url)) pendingResponses.add(response);
    response.once("close", () => {
      pendingResponses.delete(response);
      onChange();
    });
    if (!BACKGROUND_PATH.test(url)) noteRequest();
  };

  /** Forgets the responses that have begun, and the holds that have expired or whose client has disconnected. */
  const dropFinished = (): void => {
    for (const response of pendingResponses) {
      if (response.headersSent) pendingResponses.delete(response);
    }
    for (const [socket, until] of podDeleteHolds) {
      if (socket.destroyed || until < performance.now()) podDeleteHolds.delete(socket);
    }
  };

  return {
    observeStream,
    get hasPendingRequests() {
      dropFinished();
      return !isReady() || pendingResponses.size + containerStreams.size + podDeleteHolds.size > 0;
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
