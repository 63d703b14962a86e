/**
 * Authenticates users by the client certificate of their connection. Source: apiserver pkg/authentication/request/x509.
 */
import { createHash, X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { type Certificate, readCertificate } from "../../api/kinds/certificates/certificate.js";
import { CLIENT_AUTH, verifyChain } from "../../api/kinds/certificates/chain.js";
import { DerError } from "../../api/kinds/certificates/der.js";
import { pemBlocks } from "../../api/kinds/certificates/pem.js";
import { subjectOf } from "../../api/kinds/certificates/subject.js";
import { type ClientCaBundle, getPeerCertificates } from "../transport/tls.js";
import { InvalidCredentialsError, type RequestAuthenticator } from "./authenticator.js";
import type { UserInfo } from "./user.js";

/** Parses CA certificates from PEM text. Throws if there are none, or if one is malformed. */
export function readAuthorities(text: string): ClientCaBundle {
  const blocks = pemBlocks(Buffer.from(text).toString("base64")).filter(
    ({ type, hasHeaders }) => type === "CERTIFICATE" && !hasHeaders,
  );
  if (blocks.length === 0) throw new Error("data does not contain any valid RSA or ECDSA certificates");
  const certificates = blocks.map(({ bytes }) => new X509Certificate(bytes));
  return { certificates: certificates.map(readCertificate), pem: certificates.map(String).join("") };
}

/** The certificates that a client presented on one connection, and the cached result of verifying them. */
interface ClientCertificate {
  readonly certificate: Certificate;
  readonly intermediates: readonly Certificate[];
  verification?: CertificateVerification;
}

/** A cached result, valid from `from` to `until` while the CA bundle is unchanged. */
interface CertificateVerification {
  readonly user?: UserInfo;
  /** Why the certificate is invalid. */
  readonly fault?: string;
  readonly authorities: ClientCaBundle;
  readonly from: number;
  readonly until: number;
}

/** How long a refusal is cached. */
const FAILURE_CACHE_MS = 1000;

/**
 * Creates an authenticator that identifies users by their TLS client certificate. `authorities` must return the same
 * object until the CAs change, because cached results are compared with it by reference. `now` returns milliseconds
 * since the epoch.
 */
export function clientCertificateAuthenticator(
  authorities: () => ClientCaBundle,
  now: () => number,
): RequestAuthenticator {
  const connections = new WeakMap<Socket, ClientCertificate>();
  return ({ socket }) => {
    const certificates = getPeerCertificates(socket);
    if (!certificates) return undefined;
    let client = connections.get(socket);
    if (!client) {
      client = parsePeerCertificates(certificates);
      connections.set(socket, client);
    }

    const { user, fault } = verifyWithCache(client, now(), authorities());
    if (fault !== undefined) throw new InvalidCredentialsError(fault);
    return user;
  };
}

function verifyWithCache(client: ClientCertificate, now: number, authorities: ClientCaBundle): CertificateVerification {
  const cached = client.verification;
  if (cached?.authorities === authorities && cached.from <= now && now <= cached.until) return cached;
  client.verification = verifyClientCertificate(client, authorities, now);
  return client.verification;
}

function verifyClientCertificate(
  { certificate, intermediates }: ClientCertificate,
  authorities: ClientCaBundle,
  now: number,
): CertificateVerification {
  const verdict = verifyChain({
    certificate,
    intermediates,
    authorities: authorities.certificates,
    extendedKeyUsage: CLIENT_AUTH,
    now,
  });
  // Cache a failure only briefly, because the certificate may become valid later.
  if ("fault" in verdict) return { fault: verdict.fault, authorities, from: now, until: now + FAILURE_CACHE_MS };

  // A success holds for as long as every certificate of the chain is valid.
  const { chain } = verdict;
  const from = Math.max(...chain.map(({ notBefore }) => notBefore));
  const until = Math.min(...chain.map(({ notAfter }) => notAfter));
  return { user: userFromCertificate(certificate), authorities, from, until };
}

const UID_ATTRIBUTE_OID = "1.3.6.1.4.1.57683.2";

/**
 * Extracts the user from a certificate, or returns undefined if it has no common name. Source:
 * CommonNameUserConversion.
 */
function userFromCertificate({ raw, attributes }: Certificate): UserInfo | undefined {
  const { commonName, organization } = subjectOf(attributes);
  if (commonName === "") return undefined;
  const uids = attributes.get(UID_ATTRIBUTE_OID) ?? [];
  if (uids.length > 1) throw new InvalidCredentialsError(`expected 1 UID, but found multiple: [${uids.join(" ")}]`);
  if (uids[0] === "") throw new InvalidCredentialsError("UID cannot be an empty string");
  const id = createHash("sha256").update(raw).digest("hex");
  return {
    name: commonName,
    uid: uids[0],
    groups: organization,
    extra: { "authentication.kubernetes.io/credential-id": [`X509SHA256=${id}`] },
  };
}

function parsePeerCertificates([certificate, ...intermediates]: readonly X509Certificate[]): ClientCertificate {
  try {
    return { certificate: readCertificate(certificate), intermediates: intermediates.map(readCertificate) };
  } catch (error) {
    throw error instanceof DerError ? new InvalidCredentialsError(error.message) : error;
  }
}
