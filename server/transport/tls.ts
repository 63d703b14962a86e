/** Client certificates of TLS connections. */

import { X509Certificate } from "node:crypto";
import type { Server } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket, Server as TlsServer } from "node:tls";
import type { Certificate } from "../../api/kinds/certificates/certificate.js";
import { BoundedMap } from "../../api/machinery/bounded-map.js";

export interface TlsOptions {
  /** `key` and `cert` are PEM-encoded. */
  readonly key: string;
  readonly cert: string;
  /** Returns the trusted client CAs. The object's identity changes only when the CAs do. */
  readonly clientCas: () => ClientCaBundle;
}

const peerCertificates = new WeakMap<Socket, readonly X509Certificate[]>();

/** Returns the client's certificate chain, leaf first, or undefined if it sent none. */
export const getPeerCertificates = (socket: Socket): readonly X509Certificate[] | undefined =>
  peerCertificates.get(socket);

/**
 * Builds the TLS server options. Client certificates are optional, and the CA names are advertised so that clients can
 * pick a certificate. Verification happens per request, where a failure can be reported. Source: apiserver
 * pkg/server/secure_serving.go.
 */
export const tlsSettings = ({ key, cert, clientCas }: TlsOptions): object => ({
  key,
  cert,
  requestCert: true,
  rejectUnauthorized: false,
  // Without an explicit list, Node would advertise the names of all its built-in CAs.
  ca: clientCas().pem || [],
  ALPNProtocols: ["http/1.1"],
});

/** Records each connection's client certificates, and updates the advertised CAs when they change. */
export function trackClientCertificates(server: Server | TlsServer, options: TlsOptions): void {
  let advertised = options.clientCas();
  // Prepend this listener, so that a changed CA list takes effect before the connection's TLS handshake.
  (server as Server).prependListener("connection", () => {
    const current = options.clientCas();
    if (current === advertised) return;
    advertised = current;
    (server as unknown as TlsServer).setSecureContext(tlsSettings(options));
  });
  const chains = new CertificateChainCache();
  // Read the client's certificates right after the handshake. Doing so clears OpenSSL's pending verification error,
  // which would otherwise make the next read from the socket fail.
  (server as TlsServer).on("secureConnection", (socket: TLSSocket) => {
    const certificate = socket.getPeerX509Certificate();
    if (certificate)
      peerCertificates.set(socket, [certificate, ...chains.getIntermediates(certificate, socket.isSessionReused())]);
  });
}

/** A client whose chain was evicted cannot resume its TLS session. Sessions expire after minutes anyway. */
const MAX_CACHED_CHAINS = 1000;

/** Caches clients' intermediate certificates, because a resumed TLS session provides only the leaf. */
class CertificateChainCache {
  readonly #intermediatesByFingerprint = new BoundedMap<string, readonly Buffer[]>(MAX_CACHED_CHAINS);

  getIntermediates(certificate: X509Certificate, resumed: boolean): readonly X509Certificate[] {
    const { fingerprint256 } = certificate;
    if (resumed)
      return (this.#intermediatesByFingerprint.get(fingerprint256) ?? []).map((raw) => new X509Certificate(raw));
    const intermediates: X509Certificate[] = [];
    for (let next = certificate.issuerCertificate; next; next = next.issuerCertificate) intermediates.push(next);

    // Delete any earlier entry first, so that the map stays ordered from the oldest handshake to the newest.
    this.#intermediatesByFingerprint.delete(fingerprint256);
    if (intermediates.length === 0) return intermediates;
    const raw = intermediates.map((other) => other.raw);
    this.#intermediatesByFingerprint.set(fingerprint256, raw);
    return intermediates;
  }
}

/** The CAs that client certificates are verified against. */
export interface ClientCaBundle {
  readonly certificates: readonly Certificate[];
  /** The CA certificates in PEM, for TLS. */
  readonly pem: string;
}
