/**
 * TLS for connections between programs. No other file in `simulation` may use node:tls, which opens a host socket
 * unless it is given a connection.
 */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect, createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import { markLayered, trackTlsClose } from "./virtual-network.js";

/** The CAs that a client trusts, and its own certificate. */
export interface TlsTrust {
  /** CA certificates in PEM. Without them, the client trusts no server. */
  readonly ca?: string | Uint8Array | undefined;
  readonly cert?: string | Uint8Array | undefined;
  readonly key?: string | Uint8Array | undefined;
  /** Whether the client skips verification and accepts any server certificate. */
  readonly skipsVerification?: boolean;
  /** Replaces OpenSSL's verification of the server's certificates. Returns an error message to reject them. */
  readonly verify?: (chain: readonly Buffer[]) => string | undefined;
}

/** The TLS handshake has failed. The message is OpenSSL's. */
export class TlsError extends Error {
  constructor(
    message: string,
    /** Why verification failed: the certificate chain is untrusted, or the certificate is for another host name. */
    readonly verifyFailure?: "chain" | "name",
  ) {
    super(message);
  }
}

/**
 * Matches Node's error codes for certificate verification failures. They are OpenSSL's names without the `X509_V_ERR_`
 * prefix.
 */
const VERIFY_ERRORS = /^(UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_|CERT_|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_)/;

function toTlsError(error: NodeJS.ErrnoException): TlsError {
  const { code = "", message } = error;
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return new TlsError(message, "name");
  if (VERIFY_ERRORS.test(code)) return new TlsError(message, "chain");
  // Extract the code and reason from OpenSSL's `error:<code>:SSL routines:<function>:<reason>`.
  const [, opensslCode, reason] = /error:([0-9A-F]{8}):SSL routines:[^:]*:([^:\n]+)/.exec(message) ?? [];
  return new TlsError(opensslCode === undefined ? message : `error:${opensslCode}:SSL routines::${reason}`);
}

/** Starts TLS on a connection to `host`. Throws TlsError. */
export function connectTls(
  stream: Duplex,
  host: string,
  { ca, cert, key, verify, skipsVerification = false }: TlsTrust = {},
): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    // SNI is sent only for host names, not for IP addresses.
    const isHostName = !/^[\d.]+$|:/.test(host);
    const fail = (error: NodeJS.ErrnoException): void => {
      stream.destroy();
      reject(toTlsError(error));
    };
    try {
      // Default to an empty CA list, because Node would otherwise trust its built-in CAs.
      const credentials = { ca: (ca as string | undefined) ?? [], cert: cert as string, key: key as string };
      const socket = connect({
        ...credentials,
        socket: markLayered(stream) as Socket,
        host,
        ...(isHostName ? { servername: host } : {}),
        rejectUnauthorized: !skipsVerification && !verify,
      });
      trackTlsClose(stream, socket);
      socket.once("error", fail);
      // Node reports no error if the connection is destroyed during the handshake.
      socket.once("close", () => reject(new TlsError("error:0A000126:SSL routines::unexpected eof while reading")));
      socket.once("secureConnect", () => {
        const problem = verify?.(peerCertificatesOf(socket));
        if (problem) return fail(new Error(problem));
        socket.off("error", fail);
        resolve(socket);
      });
    } catch (error) {
      // `connect` throws synchronously if a certificate or key is not valid PEM.
      fail(error as Error);
    }
  });
}

/** A server's certificate and key, in PEM. */
export interface TlsIdentity {
  /** The server's certificate, then the chain up to the CA. */
  readonly cert: string | Uint8Array;
  readonly key: string | Uint8Array;
  /** Selects the identity for an SNI name. It must return the same object for the same name. */
  readonly forServerName?: (name: string) => TlsIdentity | undefined;
  /** Asks clients for a certificate, which the program must verify itself. */
  readonly requestsClientCertificate?: boolean;
}

/** Loads a certificate and key. Throws TlsError if either is invalid, or if they do not match. */
export function createTlsContext({ cert, key }: Partial<TlsIdentity>): SecureContext {
  try {
    return createSecureContext({ cert: cert as string, key: key as string });
  } catch (error) {
    throw toTlsError(error as Error);
  }
}

/** Source: net/http server.go. */
const PLAINTEXT_ERROR_RESPONSE = "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

/** The first byte of a TLS handshake. Source: RFC 8446, 5.1. */
const TLS_HANDSHAKE_BYTE = 22;

/** Reads the first byte of a connection, and puts it back. */
function peek(connection: Duplex, onByte: (byte: number) => void): void {
  connection.once("data", (bytes: Uint8Array) => {
    connection.pause();
    connection.unshift(bytes);
    onByte(bytes[0] as number);
  });
}

/** Returns a function that finds the TLS context for an SNI name, or undefined if the default context applies. */
function createSniLookup(identity: TlsIdentity): (name: string) => SecureContext | undefined {
  const sniContexts = new Map<TlsIdentity, SecureContext>();
  return (name) => {
    const sniIdentity = identity.forServerName?.(name);
    if (!sniIdentity || sniIdentity === identity) return undefined;
    return sniContexts.getOrInsertComputed(sniIdentity, () => createTlsContext(sniIdentity));
  };
}

/**
 * Returns a function that accepts TLS on a server's connections, and calls `ready` after each handshake. Plaintext
 * connections go to `onPlaintext` if it is given, and otherwise get the error that a Go server sends. Throws TlsError
 * if the identity is invalid.
 */
export function createTlsAcceptor(
  identity: TlsIdentity,
  ready: (socket: Duplex) => void,
  onPlaintext?: (connection: Duplex) => void,
): (connection: Duplex) => void {
  const secureContext = createTlsContext(identity);
  const contextFor = createSniLookup(identity);

  const startHandshake = (connection: Duplex): void => {
    const socket = new TLSSocket(markLayered(connection) as Socket, {
      isServer: true,
      secureContext,
      requestCert: identity.requestsClientCertificate,
      ALPNProtocols: ["http/1.1"],
      ...(identity.forServerName ? { SNICallback: (name, done) => done(null, contextFor(name)) } : {}),
    });
    trackTlsClose(connection, socket);
    const { remoteAddress, remotePort } = connection as Socket;
    Object.defineProperties(socket, { remoteAddress: { value: remoteAddress }, remotePort: { value: remotePort } });

    const onHandshakeError = ({ code }: NodeJS.ErrnoException): void => {
      if (code === "ERR_SSL_HTTP_REQUEST") connection.end(PLAINTEXT_ERROR_RESPONSE);
      else connection.destroy();
    };
    socket.once("error", onHandshakeError);
    socket.once("secure", () => {
      socket.off("error", onHandshakeError);
      ready(socket);
    });
  };

  if (!onPlaintext) return startHandshake;
  return (connection) =>
    peek(connection, (byte) => {
      if (byte === TLS_HANDSHAKE_BYTE) return startHandshake(connection);
      onPlaintext(connection);
      connection.resume();
    });
}

/** Returns the unverified certificates that the peer has sent, in DER, with the leaf first. */
export function peerCertificatesOf(connection: Duplex): Buffer[] {
  const chain = new Set<Buffer>();
  let certificate = connection instanceof TLSSocket ? connection.getPeerCertificate(true) : undefined;
  // Follow the issuers until one repeats, because a self-signed certificate is its own issuer.
  while (certificate?.raw && !chain.has(certificate.raw)) {
    chain.add(certificate.raw);
    certificate = certificate.issuerCertificate;
  }
  return [...chain];
}
