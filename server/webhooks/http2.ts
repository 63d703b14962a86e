/**
 * Sends requests to HTTP/2-only webhooks. Upstream offers HTTP/2 only on localhost, because it would defeat load
 * balancing across pods. Source: isLocalHost in apiserver pkg/util/webhook/client.go.
 */
import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingHttpStatusHeader } from "node:http2";
import { dial, GoDialError } from "./connections.js";
import {
  createTimeoutError,
  type Deadline,
  HEADERS,
  readResponseBody,
  type WebhookCall,
  type WebhookReply,
} from "./exchange.js";
import { isLoopbackAddress } from "./programs.js";

/** Whether a request that failed with this error can be repeated over HTTP/2. */
export const canRetryOverHttp2 = (error: unknown, { peer }: WebhookCall): boolean =>
  error instanceof GoDialError &&
  error.message.endsWith("tls: no application protocol") &&
  peer.name === peer.host &&
  isLoopbackAddress(peer);

export async function exchangeOverHttp2(
  { method, host, path, body, peer }: WebhookCall,
  deadline: Deadline,
): Promise<WebhookReply> {
  // loaded on demand, because few webhooks need it
  const { connect } = await import("node:http2");
  const socket = await dial(peer, "h2");
  const session = connect(`https://${host}`, { createConnection: () => socket }).on("error", () => {});
  let hasResponse = false;
  const timer = setTimeout(
    () => session.destroy(createTimeoutError(deadline, hasResponse)),
    Math.max(deadline.expiresAt - performance.now(), 0),
  );
  try {
    const stream = session
      .request({ ":method": method, ":path": path, ...HEADERS, "accept-encoding": "gzip" })
      .end(body);
    const [headers] = (await once(stream, "response")) as [IncomingHttpHeaders & IncomingHttpStatusHeader];
    hasResponse = true;
    const code = headers[":status"] ?? 0;
    return { code, headers, text: await readResponseBody(stream, headers, code < 300) };
  } finally {
    clearTimeout(timer);
    session.destroy();
  }
}
