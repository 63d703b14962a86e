/** Errors of connections to proxied servers, with Go's message. Sources: net, net/http. */

import { DIAL_ERRORS } from "../../api/http/dial-errors.js";
import { quote } from "../../api/machinery/field.js";
import type { ProxyLocation } from "./location.js";

export const formatHost = ({ address, port }: Pick<ProxyLocation, "address" | "port">): string =>
  `${address.includes(":") ? `[${address}]` : address}${port && `:${port}`}`;

export const portOf = ({ port, isSecure }: ProxyLocation): number => Number(port || (isSecure ? 443 : 80));

interface ProxyFailure {
  readonly code?: string;
  readonly message: string;
  /** The bytes that Node could not parse. */
  readonly rawPacket?: Buffer;
}

/** Formats the error of a failed connection. */
export function dialError(location: ProxyLocation, { code = "", message }: ProxyFailure): string {
  const port = portOf(location);
  if (port > 65535) return `dial tcp: address ${port}: invalid port`;
  return `dial tcp ${formatHost({ ...location, port: String(port) })}: ${DIAL_ERRORS[code] ?? message}`;
}

/** Returns Go's error message for a malformed HTTP status line. Source: net/http ReadResponse. */
function describeMalformed(line: string): string {
  // Split at the first run of spaces: "HTTP/1.1 200 OK" gives "HTTP/1.1" and "200 OK".
  const [protocol = "", rest] = line.split(/ +(.*)/s);
  if (rest === undefined) return `malformed HTTP response ${quote(line)}`;
  const code = rest.split(" ")[0] ?? "";
  return /^\d{3}$/.test(code)
    ? `malformed HTTP version ${quote(protocol)}`
    : `malformed HTTP status code ${quote(code)}`;
}

/** Formats the error of a connection without a valid response. */
export function responseError({ code = "", message, rawPacket }: ProxyFailure): string {
  // The error codes of Node's HTTP parser start with HPE_.
  if (code.startsWith("HPE_")) {
    const statusLine = rawPacket?.toString("latin1").split(/\r?\n/)[0] ?? "";
    return `net/http: HTTP/1.x transport connection broken: ${describeMalformed(statusLine)}`;
  }
  if (code === "EPROTO" || code.startsWith("ERR_SSL")) return "http: server gave HTTP response to HTTPS client";
  return code === "ECONNRESET" ? "EOF" : message;
}
