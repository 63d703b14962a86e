/** Client certificates of TLS connections. */
import { X509Certificate } from "node:crypto";
import type { Server } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket, Server as TlsServer } from "node:tls";
import type { ClientCaBundle } from "../auth/client-certificates.js";

export interface TlsOptions {
  /** `key` and `cert` are PEM-encoded. */
  readonly key: string;
  readonly cert: string;
  /** Returns the trusted client CAs. The object's identity changes only when the CAs do. */
  readonly clients: () => ClientCaBundle;
}

const peerCertificates = new WeakMap<Socket, readonly X509Certificate[]>();

/** The client's certificate, then the intermediate ones that it sent; undefined without one. */
export const getPeerCertificates = (socket: Socket): readonly X509Certificate[] | undefined =>
  peerCertificates.get(socket);

/**
 * Client certificates are optional. Clients with several certificates choose by the names of the authorities. The
 * certificate is verified with each request, where a refusal can be explained. Source: apiserver
 * pkg/server/secure_serving.go.
 */
export const tlsSettings = ({ key, cert, clients }: TlsOptions): object => ({
  key,
  cert,
  requestCert: true,
  rejectUnauthorized: false,
  // without a list, Node would send the names of all authorities that it knows
  ca: clients().pem || [],
  ALPNProtocols: ["http/1.1"],
});

/** Stores the certificates of clients, and sends new clients the changed list of authorities. */
export function trackClientCertificates(server: Server | TlsServer, options: TlsOptions): void {
  let advertised = options.clients();
  // before the TLS handshake
  (server as Server).prependListener("connection", () => {
    const current = options.clients();
    if (current === advertised) return;
    advertised = current;
    (server as unknown as TlsServer).setSecureContext(tlsSettings(options));
  });
  const chains = new CertificateChainCache();
  // read the certificates immediately. This clears OpenSSL's verification error, which would otherwise fail the next
  // read
  (server as TlsServer).on("secureConnection", (socket: TLSSocket) => {
    const certificate = socket.getPeerX509Certificate();
    if (certificate) peerCertificates.set(socket, [certificate, ...chains.of(certificate, socket.isSessionReused())]);
  });
}

/** Intermediate certificates that clients sent. A resumed session has only the client's own certificate. */
class CertificateChainCache {
  readonly #sent = new Map<string, readonly Buffer[]>();
  /** With more clients than this, some resumed sessions are refused. Sessions last for minutes. */
  static readonly #MAX_ENTRIES = 1000;

  of(certificate: X509Certificate, resumed: boolean): readonly X509Certificate[] {
    const { fingerprint256 } = certificate;
    if (resumed) return (this.#sent.get(fingerprint256) ?? []).map((raw) => new X509Certificate(raw));
    const others: X509Certificate[] = [];
    for (let next = certificate.issuerCertificate; next; next = next.issuerCertificate) others.push(next);
    this.#sent.delete(fingerprint256);
    if (others.length === 0) return others;
    const raw = others.map((other) => other.raw);
    this.#sent.set(fingerprint256, raw);
    if (this.#sent.size > CertificateChainCache.#MAX_ENTRIES)
      this.#sent.delete(this.#sent.keys().next().value as string);
    return others;
  }
}
