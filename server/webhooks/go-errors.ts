/**
 * Translates the errors of failed webhook requests from Node's wording into Go's. Sources: Go's net, crypto/tls,
 * net/http ReadResponse.
 */

import { DIAL_ERRORS } from "../../api/http/dial-errors.js";
import { quote } from "../../api/machinery/field.js";

const CONNECT_ERRORS: Readonly<Record<string, string>> = {
  ...DIAL_ERRORS,
  ENETUNREACH: "connect: network is unreachable",
};

/**
 * The extra fields that Node adds to socket errors. If a host name has several addresses, `errors` has one failure per
 * address.
 */
interface SocketFailure extends NodeJS.ErrnoException {
  readonly reason?: string;
  readonly address?: string;
  readonly port?: number;
  readonly errors?: readonly SocketFailure[];
  /** The bytes that the parser did not accept. */
  readonly rawPacket?: Buffer;
}

/** Formats both ends of a connection, as Go prints them. */
export const formatSocketAddresses = (socket: {
  localAddress?: string;
  localPort?: number;
  remoteAddress?: string;
  remotePort?: number;
}): string =>
  socket.remoteAddress === undefined
    ? ""
    : `${formatAddress(socket.localAddress, socket.localPort)}->${formatAddress(socket.remoteAddress, socket.remotePort)}`;

const formatAddress = (address = "", port = 0): string => `${address.includes(":") ? `[${address}]` : address}:${port}`;

/**
 * Translates a network error to Go's message, without the `Post "…": ` prefix. `host` is the resolved name, and
 * `socketAddresses` has the local and remote addresses.
 */
export function formatGoNetworkError(failure: NodeJS.ErrnoException, host: string, socketAddresses: string): string {
  // If the host had several addresses, report the error of the first.
  const first = (failure as SocketFailure).errors?.[0] ?? (failure as SocketFailure);
  return socketErrorText(first, host, socketAddresses) ?? tlsErrorText(first) ?? httpErrorText(first) ?? first.message;
}

function socketErrorText(failure: SocketFailure, host: string, socketAddresses: string): string | undefined {
  const { code = "", syscall, address = host, port } = failure;
  if (syscall === "connect" && Object.hasOwn(CONNECT_ERRORS, code))
    return `dial tcp ${formatAddress(address, port)}: ${CONNECT_ERRORS[code]}`;
  if (syscall === "getaddrinfo") return `dial tcp: lookup ${host}: no such host`;
  if (code === "ECONNRESET" && syscall === "read" && socketAddresses)
    return `read tcp ${socketAddresses}: read: connection reset by peer`;
  if (code === "ECONNRESET" || code === "EPIPE") return "EOF";
  return undefined;
}

function tlsErrorText({ code = "", message, reason }: SocketFailure): string | undefined {
  if (/wrong version number|http request|packet length too long/i.test(message))
    return "http: server gave HTTP response to HTTPS client";
  if (code.startsWith("ERR_SSL_") || code === "EPROTO")
    return `remote error: tls: ${ALERTS[code] ?? (reason ?? message).toLowerCase()}`;
  return undefined;
}

function httpErrorText({ code = "", rawPacket }: SocketFailure): string | undefined {
  // Codes that start with HPE_ come from Node's HTTP parser.
  if (!code.startsWith("HPE_")) return undefined;
  if (code === "HPE_HEADER_OVERFLOW")
    return `${CONNECTION_BROKEN_PREFIX}net/http: server response headers exceeded ${MAX_HEADER_BYTES} bytes; aborted`;
  return CONNECTION_BROKEN_PREFIX + describeMalformedResponse(rawPacket?.toString("latin1") ?? "");
}

const CONNECTION_BROKEN_PREFIX = "net/http: HTTP/1.x transport connection broken: ";

/** The maximum size of a response's headers. Go accepts ten times as much, which would block Node for a second. */
export const MAX_HEADER_BYTES = 1024 * 1024;

/** Go's names of TLS alerts, where OpenSSL's differ. */
const ALERTS: Readonly<Record<string, string>> = {
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION: "protocol version not supported",
  ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL: "no application protocol",
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: "certificate required",
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE: "handshake failure",
  ERR_SSL_TLSV1_UNRECOGNIZED_NAME: "unrecognized name",
  ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR: "internal error",
};

/** Returns Go's error for a malformed status line or header. */
function describeMalformedResponse(text: string): string {
  const [statusLine = "", ...headers] = text.split(/\r?\n/);
  const [, version = "", code = ""] = /^(\S*) +(\S*)/.exec(statusLine) ?? [];
  if (!statusLine.includes(" ")) return `malformed HTTP response ${quote(statusLine)}`;
  if (!/^\d{3}$/.test(code)) return `malformed HTTP status code ${quote(code)}`;
  if (!/^HTTP\/\d\.\d$/.test(version)) return `malformed HTTP version ${quote(version)}`;

  // An empty line ends the headers.
  const lineWithoutColon = headers.slice(0, headers.indexOf("")).find((line) => !line.includes(":"));
  return lineWithoutColon === undefined
    ? `malformed HTTP response ${quote(statusLine)}`
    : `malformed MIME header: missing colon: ${quote(lineWithoutColon)}`;
}
