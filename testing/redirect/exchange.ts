/** Forwards one request and its response, which may be a watch or an upgraded connection. */

import type { ClientRequest, IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Readable, Writable } from "node:stream";
import { MAX_TIMER_MS } from "../../client/helpers/time.js";
import { closeGracefully } from "../../server/transport/connection.js";
import { stripQuery } from "../../server/transport/request-info.js";
import { getUpgradeConnection } from "../../server/transport/upgrade.js";
import { createBodyScanner, createWebSocketScanner, type EventScanner } from "./framing.js";
import { CLUSTER_URL_HEADER } from "./messages.js";
import { relay, relayEvents } from "./relay.js";
import type { PendingRequest, Router } from "./router.js";
import { sendFailure } from "./status.js";
import type { Target } from "./target.js";
import { EXPIRED_EVENT } from "./watches.js";

const LEGACY_WATCH_PATH = /^\/(api|apis\/[^/]+)\/[^/]+\/watch\//;

/** A WebSocket's text frame with a 16-bit length, and its normal closure. Source: RFC 6455, 5.2 and 5.5.1. */
const EXPIRED_FRAME = Buffer.concat([
  Buffer.of(0x81, 126, EXPIRED_EVENT.length >> 8, EXPIRED_EVENT.length & 0xff),
  Buffer.from(EXPIRED_EVENT),
]);
const CLOSE_FRAME = Buffer.of(0x88, 2, 1000 >> 8, 1000 & 0xff);

/** How to end a client's watch. */
interface WatchEnding {
  readonly scanner: EventScanner;
  /**
   * The 410 event, unless the stream is protobuf. Such a stream just ends, and the next cluster sends the
   * 410 when the client resumes it.
   */
  readonly expiredEvent: Buffer | string | undefined;
  readonly lastBytes?: Buffer;
}

export class Exchange implements PendingRequest {
  readonly path: string;
  readonly isRead: boolean;
  readonly isResumedWatch: boolean;
  readonly #query: URLSearchParams;
  readonly #isWatch: boolean;
  #upstream: ClientRequest | undefined;
  #isClosed = false;

  /** `token` is the forwarder's own, which stands for that of the served cluster. */
  constructor(
    private readonly request: IncomingMessage,
    private readonly response: ServerResponse,
    private readonly router: Router,
    private readonly token: string,
  ) {
    const url = request.url ?? "/";
    this.path = stripQuery(url);
    this.#query = new URLSearchParams(url.slice(this.path.length));
    const asksForWatch = !/^(0|false)$/i.test(this.#query.get("watch") ?? "0") || LEGACY_WATCH_PATH.test(this.path);
    this.#isWatch = request.method === "GET" && asksForWatch;
    // An exec over WebSocket is a GET too.
    this.isRead = this.#isWatch || (request.method === "GET" && !getUpgradeConnection(request));
    this.isResumedWatch = this.#isWatch && Number(this.#query.get("resourceVersion")) > 0;
    response.once("close", () => {
      this.#isClosed = true;
      router.cancel(this);
      if (!response.writableFinished) this.#upstream?.destroy();
    });
  }

  refuse(reason: string): void {
    sendFailure(this.response, 403, "Forbidden", `mockube: ${reason}`);
  }

  forward(target: Target): void {
    const { request } = this;
    const { host: _, expect: __, ...headers } = request.headersDistinct;
    // Other credentials, such as a ServiceAccount's token, are for the cluster to verify.
    if (request.headers.authorization?.replace(/^bearer +/i, "") === this.token)
      headers.authorization = [`Bearer ${target.endpoint.token}`];
    // The connection to the cluster is reused even if the client's is not.
    if (!getUpgradeConnection(request)) delete headers.connection;
    // Compression would hide where an event ends.
    if (this.#isWatch) delete headers["accept-encoding"];

    const upstream = target.request({ method: request.method, path: request.url, headers });
    this.#upstream = upstream;
    upstream.on("response", (incoming) => this.#relayResponse(target, incoming));
    upstream.on("upgrade", (incoming, socket, head) => this.#relayUpgrade(target, incoming, socket, head));
    upstream.on("error", (error) => {
      if (upstream === this.#upstream) this.#handleError(target, error);
    });
    if (request.readableEnded || getUpgradeConnection(request)) upstream.end();
    else request.pipe(upstream);
  }

  /** Sends a read to the next cluster if its own was deselected before it responded. Returns whether it did. */
  #retryIfDeselected(target: Target): boolean {
    if (!this.isRead || this.router.isServing(target)) return false;
    this.#upstream?.destroy();
    this.#upstream = undefined;
    if (!this.#isClosed) this.router.deliver(this);
    return true;
  }

  #handleError(target: Target, { code }: NodeJS.ErrnoException): void {
    if (this.response.headersSent || this.#retryIfDeselected(target)) return;
    if (code === "ECONNREFUSED")
      sendFailure(this.response, 502, "BadGateway", `mockube: the cluster at ${target.endpoint.url} has stopped`);
    // A fault may have reset the connection, which the client must see.
    else this.response.destroy();
  }

  #relayResponse(target: Target, incoming: IncomingMessage): void {
    // A response from a cluster that is stopping may be an error that the client has not caused.
    const isServerError = (incoming.statusCode ?? 0) >= 500;
    if ((this.#isWatch || isServerError) && this.#retryIfDeselected(target)) return;

    const { request, response } = this;
    if (incoming.headers.connection === "close") {
      closeGracefully(request.socket);
      // Discard the rest of a refused body, as the cluster does. Otherwise the client's write stalls, and ends in EPIPE.
      incoming.once("end", () => request.unpipe().resume());
    }
    response.writeHead(incoming.statusCode ?? 502, incoming.statusMessage, incoming.rawHeaders);
    if (incoming.headers["content-length"] === undefined) response.flushHeaders();
    if (!this.#isWatch || incoming.statusCode !== 200) return void relay(incoming, response);

    const contentType = incoming.headers["content-type"] ?? "";
    const expiredEvent = contentType.includes("json") ? EXPIRED_EVENT : undefined;
    this.#relayWatch(incoming, response, { scanner: createBodyScanner(contentType), expiredEvent });
  }

  #relayUpgrade(target: Target, { rawHeaders }: IncomingMessage, upstream: Socket, head: Buffer): void {
    const client = getUpgradeConnection(this.request);
    if (!client || this.#retryIfDeselected(target)) return void upstream.destroy();

    const { socket } = client;
    const fields = [...rawHeaders, CLUSTER_URL_HEADER, target.endpoint.url];
    const lines = fields.map((field, index) => (index % 2 === 0 ? `${field}: ` : `${field}\r\n`));
    this.response.detachSocket(socket);
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`);
    // The tunnels of `mockube run` close each direction separately.
    socket.allowHalfOpen = !this.#isWatch;
    upstream.allowHalfOpen = !this.#isWatch;
    socket.unshift(client.head);
    upstream.unshift(head);
    relay(socket, upstream);
    if (!this.#isWatch) return void relay(upstream, socket);

    // Keep reading, to notice when the client of a detached watch disconnects.
    upstream.once("close", () => socket.unpipe().resume());
    const isJson = !this.request.headers.accept?.includes("protobuf");
    this.#relayWatch(upstream, socket, {
      scanner: createWebSocketScanner(),
      expiredEvent: isJson ? EXPIRED_FRAME : undefined,
      lastBytes: CLOSE_FRAME,
    });
  }

  #relayWatch(events: Readable, client: Writable, { scanner, expiredEvent, lastBytes }: WatchEnding): void {
    const stopRelay = relayEvents(events, client, scanner);
    const timeoutMs = Number(this.#query.get("timeoutSeconds")) * 1000;
    const deadline = performance.now() + timeoutMs;
    let timer: NodeJS.Timeout | undefined;
    const end = (event?: Buffer | string): void => {
      if (client.writableEnded) return;
      if (event) client.write(event);
      client.end(lastBytes);
    };
    const detach = (): void => {
      stopRelay();
      if (timeoutMs > 0) timer ??= setTimeout(end, Math.min(Math.max(0, deadline - performance.now()), MAX_TIMER_MS));
    };
    const remove = this.router.watches.add({ path: this.path, detach, expire: () => end(expiredEvent) });
    client.once("close", () => {
      clearTimeout(timer);
      remove();
    });
  }
}
