import type { IncomingMessage } from "node:http";
import type { TransportRequestOptions } from "./transport.js";

/** A connection to an API server, with a user's credentials. `createTransport` creates one from a kubeconfig. */
export interface ApiConnection {
  /**
   * Sends a request, and resolves when the response headers arrive, whatever the status. `timeoutMs` limits the wait
   * for the headers, and also any pause while the body is received.
   */
  request(method: string, path: string, options?: TransportRequestOptions): Promise<IncomingMessage>;
}

/** Resolves after `ms` milliseconds, or when the signal aborts. */
export type Sleep = (ms: number, signal?: AbortSignal) => Promise<void>;
