/** Connections to webhooks, kept open between requests. Source: Go's net/http Transport as client-go configures it. */
import { Agent, type ClientRequestArgs } from "node:http";
import { connect, isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { formatGoNetworkError, formatSocketAddresses } from "./go-errors.js";
import { verifyServerCertificate, type WebhookTrust } from "./trust.js";

/** The server to connect to. */
export interface ConnectionPeer {
  readonly host: string;
  readonly port: number;
  /** The name to verify in the server's certificate, which may differ from `host`. Undefined disables TLS. */
  readonly name?: string;
  /** The CAs to verify the server's certificate with. */
  readonly trust?: WebhookTrust;
  /** The proxy for the connection. */
  readonly proxy?: URL;
  /** Opens the connection in place of a direct TCP connection, to reach a simulated pod or go through a proxy. */
  connect?(): Promise<Duplex>;
}

const DIAL_TIMEOUT_MS = 30_000;
const HANDSHAKE_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 90_000;
const MAX_IDLE_SOCKETS = 25;

const peerOf = (options: ClientRequestArgs | undefined): ConnectionPeer =>
  (options as unknown as { readonly peer: ConnectionPeer }).peer;

/** An HTTP agent that connects to the `peer` in the request options. Its connection errors are worded as in Go. */
export class WebhookAgent extends Agent {
  constructor() {
    super({ keepAlive: true, timeout: IDLE_TIMEOUT_MS, maxFreeSockets: MAX_IDLE_SOCKETS });
  }

  /** Returns the key of the connection pool. Only requests with the same key share connections. */
  override getName(options?: ClientRequestArgs): string {
    const { host, port, name, trust, proxy } = peerOf(options);
    return `${host} ${port} ${name} ${trust?.id} ${proxy?.href}`;
  }

  override createConnection(
    options: ClientRequestArgs,
    done: (error: Error | null, socket: Socket) => void = () => {},
  ): undefined {
    dial(peerOf(options)).then(
      (socket) => done(null, socket),
      (error: Error) => done(error, undefined as unknown as Socket),
    );
  }
}

/** An error that already has Go's message. */
export class GoDialError extends Error {}

/** Builds Go's "network is unreachable" error, for clusters that may not connect to other hosts. */
export const networkUnreachableError = (address: string, port: number): GoDialError =>
  new GoDialError(
    formatGoNetworkError(
      Object.assign(new Error(), { code: "ENETUNREACH", syscall: "connect", address, port }),
      address,
      "",
    ),
  );

/** Connects to a webhook. `protocol` is the ALPN protocol. */
export async function dial(
  { host, port, name, trust, connect: customConnect }: ConnectionPeer,
  protocol = "http/1.1",
): Promise<Socket> {
  const customSocket = (await customConnect?.()) as Socket | undefined;
  return new Promise<Socket>((resolve, reject) => {
    let socketAddresses = "";
    const fail = (reason: string): void => {
      clearTimeout(timer);
      socket.destroy();
      reject(new GoDialError(reason));
    };
    const onReady = (): void => {
      clearTimeout(timer);
      socket.off("error", onError);
      resolve(socket);
    };
    const onError = (error: Error): void => fail(formatGoNetworkError(error, host, socketAddresses));

    const useTls = name !== undefined && trust !== undefined;
    const to = customSocket ? { socket: customSocket } : { host, port };
    const socket = useTls
      ? handshake(to, name, trust, protocol, (error) => (error === undefined ? onReady() : fail(error)))
      : (customSocket ?? connect({ host, port }));
    // This timer first limits the time to connect. `onConnected` replaces it with a timer for the TLS handshake.
    let timer = setTimeout(() => fail(`dial tcp ${host}:${port}: i/o timeout`), DIAL_TIMEOUT_MS);
    const onConnected = (): void => {
      socketAddresses = formatSocketAddresses(socket);
      clearTimeout(timer);
      if (useTls) timer = setTimeout(() => fail("net/http: TLS handshake timeout"), HANDSHAKE_TIMEOUT_MS);
      else onReady();
    };

    // Close the socket when the pod's server ends it, so that it leaves the keep-alive pool.
    socket.allowHalfOpen = false;
    socket.on("error", onError);
    if (customSocket) onConnected();
    else socket.once("connect", onConnected);
  }).catch((error) => {
    customSocket?.destroy();
    throw error;
  });
}

/**
 * Performs the TLS handshake. The certificate is verified here rather than by Node, to match Go's checks and messages.
 * `done` receives the error, if any.
 */
function handshake(
  to: ConnectionOptions,
  name: string,
  trust: WebhookTrust,
  protocol: string,
  done: (error?: string) => void,
): TLSSocket {
  const socket = connectTls({
    ...to,
    servername: isIP(name) ? "" : name,
    secureContext: trust.context,
    ALPNProtocols: [protocol],
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  return socket.once("secureConnect", () => {
    const error = trust.skipVerify ? undefined : verifyServerCertificate(socket, name, trust);
    done(error === undefined ? undefined : `tls: failed to verify certificate: ${error}`);
  });
}
