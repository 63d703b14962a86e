/**
 * Lets a burst of new connections complete their TLS handshakes before more requests are served.
 *
 * Go's HTTP/1.1 client opens a connection for each request that finds no idle one, and gives the next free connection to
 * the request that has waited longest. So until it has a connection for every worker, each response makes it open
 * another. Node accepts one connection in each turn of the event loop, and a turn that serves requests is long.
 */
import type { Socket } from "node:net";
import type { Server } from "node:tls";
import { addressKey, isInProcessSocket } from "./connection.js";

/** Requests go on if no connection has arrived or completed its handshake for this long, as after a port scan. */
const STALLED_MS = 20;
/** Connections that never stop arriving delay a request for at most this long. */
const MAX_HOLD_MS = 500;

interface RequestHold extends PromiseWithResolvers<void> {
  readonly until: number;
}

export class HandshakeBurst {
  readonly #pending = new Set<string>();
  #lastProgress = Number.NEGATIVE_INFINITY;
  #hold: RequestHold | undefined;

  constructor(private readonly now: () => number = () => performance.now()) {}

  begin(connection: string): void {
    this.#pending.add(connection);
    this.#lastProgress = this.now();
  }

  end(connection: string): void {
    if (this.#pending.delete(connection)) this.#lastProgress = this.now();
  }

  /** Returns a promise if a request should wait. Requests continue in the order in which they have asked. */
  wait(): Promise<void> | undefined {
    if (!this.#hold && this.#isInProgress()) {
      this.#hold = { ...Promise.withResolvers<void>(), until: this.now() + MAX_HOLD_MS };
      this.#releaseWhenOver(this.#hold);
    }
    return this.#hold?.promise;
  }

  #isInProgress(): boolean {
    return this.#pending.size > 0 && this.now() - this.#lastProgress < STALLED_MS;
  }

  #releaseWhenOver(hold: RequestHold): void {
    setTimeout(() => {
      if (this.#isInProgress() && this.now() < hold.until) return this.#releaseWhenOver(hold);
      this.#hold = undefined;
      hold.resolve();
    }, 1);
  }
}

const bursts = new WeakMap<Socket, HandshakeBurst>();

export function prioritizeHandshakes(server: Server): void {
  const burst = new HandshakeBurst();
  server.prependListener("connection", (socket: Socket) => {
    const key = addressKey(socket);
    burst.begin(key);
    socket.once("close", () => burst.end(key));
  });
  server.prependListener("secureConnection", (socket) => {
    // Real time must not decide what a simulated program sees.
    if (isInProcessSocket(socket)) return;
    burst.end(addressKey(socket));
    bursts.set(socket, burst);
  });
}

/** Returns a promise if a request on this connection should wait for the handshakes of others. */
export const waitForHandshakes = (socket: Socket): Promise<void> | undefined => bursts.get(socket)?.wait();
