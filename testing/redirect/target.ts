import { once } from "node:events";
import type { ClientRequest, IncomingMessage } from "node:http";
import { Agent, type RequestOptions, request } from "node:https";
import { json } from "node:stream/consumers";
import { createSecureContext } from "node:tls";
import { MAX_REQUEST_HEADER_BYTES } from "../../server/transport/connection.js";
import type { ServedEndpoint } from "./messages.js";
import { createStallMonitor } from "./stall.js";

/** Idle connections are closed long before the cluster would close them, so that no request meets a stale one. */
const IDLE_MS = 5000;

/** A cluster that requests are forwarded to. */
export class Target {
  #agent: Agent | undefined;
  readonly #monitor: ((request: ClientRequest) => void) | undefined;

  /** Forks have their origin's CA, so they can share an agent, whose TLS context is slow to create. */
  constructor(
    readonly endpoint: ServedEndpoint,
    previous?: Target,
  ) {
    if (previous?.endpoint.ca === endpoint.ca) this.#agent = previous.#agent;
    this.#monitor = endpoint.stallNotice && createStallMonitor(endpoint, endpoint.stallNotice);
  }

  request(options: RequestOptions): ClientRequest {
    const { url, ca } = this.endpoint;
    this.#agent ??= new Agent({ keepAlive: true, timeout: IDLE_MS, secureContext: createSecureContext({ ca }) });
    const sent = request(url, { ...options, agent: this.#agent, maxHeaderSize: MAX_REQUEST_HEADER_BYTES });
    this.#monitor?.(sent);
    return sent;
  }

  /** Calls the route in `cluster/control/renumber.ts`, and returns the cluster's new revision. */
  async renumber(from: number, objects: boolean): Promise<number> {
    const path = `/mockube/renumber?from=${from}&objects=${objects}`;
    const sent = this.request({ method: "POST", path, headers: { authorization: `Bearer ${this.endpoint.token}` } });
    const [response] = (await once(sent.end(), "response")) as [IncomingMessage];
    const { revision, message } = (await json(response)) as { revision?: number; message?: string };
    if (revision === undefined) throw new Error(message);
    return revision;
  }
}
