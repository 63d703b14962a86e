/** Upgrades a request to a SPDY connection. Sources: httpstream.Handshake, spdy.UpgradeResponse. */
import type { IncomingHttpHeaders } from "node:http";
import type { Duplex } from "node:stream";
import { sendPlainText } from "../../http/plain-text.js";
import type { UpgradeConnection } from "../../http/upgrade.js";
import type { StreamCall } from "../call.js";

const VERSIONS = "X-Stream-Protocol-Version";
const ACCEPTED = "X-Accepted-Stream-Protocol-Versions";
const KEEP_ALIVE_MS = 15_000;

type NegotiatedSpdyProtocol = { readonly protocol: string } | { readonly code: 400 | 403; readonly text: string };

/** Picks the client's first supported protocol, or returns an error. */
function negotiateSpdyProtocol(headers: IncomingHttpHeaders, ours: readonly string[]): NegotiatedSpdyProtocol {
  const bad = (reason: string): NegotiatedSpdyProtocol => ({ code: 400, text: `unable to upgrade: ${reason}` });
  const named = headers[VERSIONS.toLowerCase()];
  if (named === undefined)
    return bad(`header ${VERSIONS} does not exist in request with ${Object.keys(headers).length} headers`);
  const theirs = String(named)
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);
  if (theirs.length === 0) return bad(`header ${VERSIONS} contains [${named}], but no valid protocols`);
  const protocol = theirs.find((name) => ours.includes(name));
  if (protocol === undefined) {
    const text = `unable to upgrade: unable to negotiate protocol: client supports [${theirs.join(" ")}], server accepts [${ours.join(" ")}]`;
    return { code: 403, text };
  }
  return headers.upgrade?.toLowerCase().includes("spdy/3.1") ? { protocol } : bad("missing upgrade headers in request");
}

/** Upgrades the connection to SPDY. If no protocol matches, sends an error and returns undefined. */
export function openSpdy(
  { reply, request }: StreamCall,
  { socket, head }: UpgradeConnection,
  ours: readonly string[],
): { wire: Duplex; protocol: string } | undefined {
  const agreed = negotiateSpdyProtocol(request.raw.headers, ours);
  if ("text" in agreed) {
    if (agreed.code === 403) reply.header(ACCEPTED, ours);
    void sendPlainText(reply, agreed.code, agreed.text);
    return undefined;
  }
  reply.hijack();
  reply.raw.detachSocket(socket);
  socket.setTimeout(0);
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  if (head.length > 0) socket.unshift(head);
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n${VERSIONS}: ${agreed.protocol}\r\n\r\n`,
  );
  return { wire: socket, protocol: agreed.protocol };
}
