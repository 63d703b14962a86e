/** Connections through a proxy. Source: Go's net/http Transport.dialConn. */
import { STATUS_CODES } from "node:http";
import type { Duplex } from "node:stream";
import { decodeIfValid } from "../../api/machinery/url.js";
import { ProxyResponseReader } from "./reader.js";
import { type EgressTarget, type FindProxy, proxyFromEnvironment } from "./rules.js";
import { socksHandshake } from "./socks.js";

export { type EgressTarget as Target, type FindProxy, proxyFromEnvironment };

/** The proxy's own address, and whether the connection to it uses TLS. */
export interface ProxyEndpoint {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
}

const DEFAULT_PORTS: Readonly<Record<string, number>> = {
  "http:": 80,
  "https:": 443,
  "socks5:": 1080,
  "socks5h:": 1080,
};
const RESPONSE_TIMEOUT_MS = 60_000;
const MAX_HEAD_BYTES = 64 * 1024;

const isSocks = ({ protocol }: URL): boolean => protocol.startsWith("socks5");
const stripBrackets = (host: string): string => host.replace(/^\[|\]$/g, "");
const hostPort = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  `${host.includes(":") ? `[${host}]` : host}:${port}`;

/** Formats a proxy's address for error messages, omitting credentials. */
const formatProxyAddress = ({ protocol, host }: URL): string => `${protocol}//${host}`;

/**
 * Whether a request is forwarded by the proxy rather than tunneled. Plain HTTP requests are forwarded, and must use an
 * absolute URL.
 */
export const isForwarded = (proxy: URL | undefined, { protocol }: Pick<EgressTarget, "protocol">): boolean =>
  proxy !== undefined && protocol === "http:" && !isSocks(proxy);

/** Builds the header that authenticates mockube to a proxy. */
export function proxyHeaders({ username, password }: URL): { "proxy-authorization"?: string } {
  if (username === "" && password === "") return {};
  const credentials = `${decodeIfValid(username)}:${decodeIfValid(password)}`;
  return { "proxy-authorization": `Basic ${Buffer.from(credentials).toString("base64")}` };
}

/**
 * Opens a tunnel to `target` through `proxy`. If the proxy forwards the request instead (see `isForwarded`), returns
 * the plain connection to the proxy. Errors use Go's wording.
 */
export async function connectThrough(
  proxy: URL,
  target: EgressTarget,
  connectToProxy: (proxyEndpoint: ProxyEndpoint) => Promise<Duplex>,
): Promise<Duplex> {
  const { protocol, hostname, port, username, password } = proxy;
  if (!Object.hasOwn(DEFAULT_PORTS, protocol))
    throw new Error(`the proxy ${formatProxyAddress(proxy)} is not supported: it must have http, https or socks5`);
  const proxyEndpoint = {
    host: stripBrackets(hostname),
    port: Number(port) || DEFAULT_PORTS[protocol],
    isSecure: protocol === "https:",
  };
  const socket = await connectToProxy(proxyEndpoint).catch((error: Error) => {
    throw new Error(`proxyconnect tcp: ${error.message}`);
  });
  if (isForwarded(proxy, target)) return socket;

  const reader = new ProxyResponseReader(socket, RESPONSE_TIMEOUT_MS);
  try {
    if (isSocks(proxy)) {
      const credentials = username ? { name: decodeIfValid(username), password: decodeIfValid(password) } : undefined;
      await socksHandshake(socket, reader, target, credentials).catch((error: Error) => {
        throw new Error(`socks connect tcp ${hostPort(proxyEndpoint)}->${hostPort(target)}: ${error.message}`);
      });
    } else {
      await requestTunnel(socket, reader, proxy, hostPort(target));
    }
    reader.release();
    return socket;
  } catch (error) {
    reader.release();
    socket.on("error", () => {}).destroy();
    throw error;
  }
}

async function requestTunnel(
  socket: Duplex,
  reader: ProxyResponseReader,
  proxy: URL,
  authority: string,
): Promise<void> {
  const headers = Object.entries({ host: authority, ...proxyHeaders(proxy) }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  );
  socket.write(`CONNECT ${authority} HTTP/1.1\r\n${headers.join("")}\r\n`);
  const [statusLine = ""] = (await reader.readUntil("\r\n\r\n", MAX_HEAD_BYTES)).split("\r\n");
  const [, code, statusText] = /^HTTP\/1\.\d (\d{3}) ?(.*)$/.exec(statusLine) ?? [];
  if (code === undefined) throw new Error(`malformed HTTP response ${JSON.stringify(statusLine)}`);
  if (code !== "200") throw new Error(statusText || STATUS_CODES[code] || "unknown status code");
}
