/** Upgrades a request to a SPDY connection. Sources: httpstream.Handshake, spdy.UpgradeResponse. */
import type { IncomingHttpHeaders } from "node:http";
import type { Duplex } from "node:stream";
import { sendPlainText } from "../../transport/plain-text.js";
import type { UpgradeConnection } from "../../transport/upgrade.js";
import type { StreamCall } from "../call.js";

const PROTOCOL_HEADER = "X-Stream-Protocol-Version";
const ACCEPTED_PROTOCOLS_HEADER = "X-Accepted-Stream-Protocol-Versions";
const KEEP_ALIVE_MS = 15_000;

type NegotiatedSpdyProtocol = { readonly protocol: string } | { readonly code: 400 | 403; readonly text: string };

/** Picks the client's first supported protocol, or returns an error. */
function negotiateSpdyProtocol(headers: IncomingHttpHeaders, supported: readonly string[]): NegotiatedSpdyProtocol {
  const badRequest = (reason: string): NegotiatedSpdyProtocol => ({ code: 400, text: `unable to upgrade: ${reason}` });
  const header = headers[PROTOCOL_HEADER.toLowerCase()];
  if (header === undefined)
    return badRequest(
      `header ${PROTOCOL_HEADER} does not exist in request with ${Object.keys(headers).length} headers`,
    );
  const offered = String(header)
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);
  if (offered.length === 0) return badRequest(`header ${PROTOCOL_HEADER} contains [${header}], but no valid protocols`);
  const protocol = offered.find((name) => supported.includes(name));
  if (protocol === undefined) {
    const text = `unable to upgrade: unable to negotiate protocol: client supports [${offered.join(" ")}], server accepts [${supported.join(" ")}]`;
    return { code: 403, text };
  }
  return headers.upgrade?.toLowerCase().includes("spdy/3.1")
    ? { protocol }
    : badRequest("missing upgrade headers in request");
}

/** Upgrades the connection to SPDY. If no protocol matches, sends an error and returns undefined. */
export function openSpdy(
  { reply, request }: StreamCall,
  { socket, head }: UpgradeConnection,
  supported: readonly string[],
): { socket: Duplex; protocol: string } | undefined {
  const negotiated = negotiateSpdyProtocol(request.raw.headers, supported);
  if ("text" in negotiated) {
    if (negotiated.code === 403) reply.header(ACCEPTED_PROTOCOLS_HEADER, supported);
    void sendPlainText(reply, negotiated.code, negotiated.text);
    return undefined;
  }
  reply.hijack();
  reply.raw.detachSocket(socket);
  socket.setTimeout(0);
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  if (head.length > 0) socket.unshift(head);
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n${PROTOCOL_HEADER}: ${negotiated.protocol}\r\n\r\n`,
  );
  return { socket, protocol: negotiated.protocol };
}
