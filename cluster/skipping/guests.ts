import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";

/** The clients outside the control plane, as the skipping clock sees them. */
export interface Guests {
  /**
   * A request waits for its answer, or a client is connected to a container. A request whose answer has begun does not count, because a watch may stay open for
   * ever.
   */
  readonly areAsking: boolean;
  /** Clients are connected, and may react to changes. */
  readonly areThere: boolean;
  /** The time of the last request, by the machine's clock. */
  readonly lastAsked: number;
  /** Notes a call from within this process. */
  ask(): void;
  /** Follows the connections of a server. Until it is `ready`, the cluster is still starting. */
  at(server: Server, ready: () => boolean): void;
}

/** Streams into containers, where users and tests work in real time. */
const INSIDE = /\/(exec|attach|portforward)\b/;
/** Requests that wait for the cluster's time to pass. */
const PATIENT = /^\/mockube\/wait\b/;
/** Requests that programs repeat all the time, such as leader election and health checks. They do not show that a client waits. */
const ROUTINE = /^\/(apis\/coordination\.k8s\.io\/|healthz|livez|readyz|metrics|mockube\/)/;

/**
 * A client that deletes a pod by name waits until it is gone. kubectl sends two more requests before it watches, and would wait for ever if a pod with the same
 * name appeared in between.
 */
const NAMED_POD = /\/pods\/[^/?]+(\?|$)/;
const WATCH = /[?&]watch=(1|true)\b/;
const LOOK_MS = 500;

/** `onChange` is called with each request and each answer. */
export function createGuests(onChange: () => void): Guests {
  const waiting = new Set<ServerResponse>();
  const inside = new Set<Socket>();
  /** Clients that have deleted a pod and do not watch yet, and how long time stands still for them. */
  const looking = new Map<Socket, number>();
  let isReady = (): boolean => true;
  let connections = 0;
  let lastAsked = performance.now();
  const ask = (): void => {
    lastAsked = performance.now();
    onChange();
  };
  return {
    get areAsking() {
      for (const response of waiting) if (response.headersSent) waiting.delete(response);
      for (const [socket, until] of looking) if (socket.destroyed || until < performance.now()) looking.delete(socket);
      return !isReady() || waiting.size + inside.size + looking.size > 0;
    },
    get areThere() {
      return connections > 0;
    },
    get lastAsked() {
      return lastAsked;
    },
    ask,
    at(server, ready) {
      isReady = ready;
      server.on("connection", (socket) => {
        connections++;
        socket.once("close", () => connections--);
      });
      // before the server's own listener, which may answer at once
      server.prependListener("request", ({ method, url = "", socket }: IncomingMessage, response: ServerResponse) => {
        if (method === "DELETE" && NAMED_POD.test(url)) looking.set(socket, performance.now() + LOOK_MS);
        else if (WATCH.test(url)) looking.delete(socket);
        if (!PATIENT.test(url)) waiting.add(response);
        response.once("close", () => {
          waiting.delete(response);
          onChange();
        });
        if (!ROUTINE.test(url)) ask();
      });
      server.prependListener("upgrade", ({ url = "" }: IncomingMessage, socket: Socket) => {
        ask();
        if (!INSIDE.test(url)) return;
        inside.add(socket);
        socket.once("close", () => {
          inside.delete(socket);
          onChange();
        });
      });
    },
  };
}
