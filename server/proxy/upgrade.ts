/**
 * Proxies requests that upgrade to another protocol, such as WebSocket. If the backend accepts the upgrade, bytes are
 * piped between it and the client. Source: UpgradeAwareHandler.tryUpgrade.
 */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { bareInternalError } from "../errors.js";
import type { UpgradeConnection } from "../transport/upgrade.js";
import { responseError } from "./errors.js";
import { ProxyDialError, type ProxyTransport, sendProxyRequest } from "./exchange.js";
import { parseRawHeaders, readRequestHeaders, removeHopByHop } from "./headers.js";
import type { ProxyCall } from "./response.js";

const throwBackendError = (error: Error): never => {
  throw bareInternalError(
    error instanceof ProxyDialError ? `error dialing backend: ${error.message}` : responseError(error),
  );
};

export async function proxyUpgrade(
  call: ProxyCall,
  transport: ProxyTransport,
  { socket, head }: UpgradeConnection,
  target: string,
): Promise<void> {
  const { request, reply, openStreams } = call;
  const headers = readRequestHeaders(request.raw);
  if (!headers.has("User-Agent")) headers.set("User-Agent", ["Go-http-client/1.1"]);
  transport.addHeaders?.(headers);
  const connection = await transport.connect().catch(throwBackendError);
  socket.once("close", () => connection.destroy());
  const send = async () =>
    sendProxyRequest(connection, { method: request.method, target, headers, allowsUpgrade: true }).reply;
  const { response, upgradeHead } = await send().catch(throwBackendError);
  const { statusCode = 0 } = response;
  if (statusCode !== 101 && statusCode < 400) {
    connection.destroy();
    throw bareInternalError(`invalid upgrade response: status code ${statusCode}`);
  }

  reply.hijack();
  reply.raw.detachSocket(socket);
  const stop = (): void => {
    socket.destroy();
    connection.destroy();
  };
  openStreams.add(stop);
  socket.on("close", () => openStreams.delete(stop));

  // If the backend switched protocols, pipe both directions. Otherwise, relay its error response.
  if (upgradeHead) {
    socket.write(Buffer.concat([serializeResponseHead(response, response.rawHeaders), upgradeHead]));
    pipeConnections(socket, head, connection);
  } else {
    socket.write(serializeResponseHead(response, withoutFraming(response.rawHeaders)));
    response.on("error", stop).pipe(socket);
  }
}

const serializeResponseHead = ({ statusCode, statusMessage }: IncomingMessage, raw: readonly string[]): Buffer => {
  // In Node's raw headers, names and values alternate.
  const lines = raw.flatMap((name, i) => (i % 2 === 0 ? [`${name}: ${raw[i + 1]}\r\n`] : []));
  return Buffer.from(`HTTP/1.1 ${statusCode} ${statusMessage}\r\n${lines.join("")}\r\n`, "latin1");
};

/**
 * Removes hop-by-hop headers such as Transfer-Encoding, and sets `Connection: close`. Closing the connection then marks
 * the end of the body.
 */
function withoutFraming(raw: readonly string[]): string[] {
  const headers = parseRawHeaders(raw);
  removeHopByHop(headers);
  headers.set("Connection", ["close"]);
  return [...headers].flatMap(([name, values]) => values.flatMap((value) => [name, value]));
}

/** Pipes data both ways until one side ends. `receivedBytes` is data that was already read from the client. */
export function pipeConnections(client: Duplex, receivedBytes: Buffer, connection: Duplex): void {
  if (receivedBytes.length > 0) connection.write(receivedBytes);
  connection.on("error", () => client.destroy());
  connection.on("close", () => client.end());
  client.on("end", () => connection.end());
  connection.pipe(client);
  client.pipe(connection);
}
