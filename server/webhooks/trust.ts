/**
 * Verifies the certificates of webhooks, with Go's order of checks and error messages. Sources: client-go transport
 * rootCertPool; Go's crypto/x509 Certificate.Verify.
 */
import { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { quote } from "../../api/machinery/field.js";
import { WebhookConfigError } from "./errors.js";
import { verifyHostname } from "./hostname.js";

/** The CAs to trust, from a caBundle or the system. */
export interface WebhookTrust {
  /** A unique ID, so that pooled connections are not shared between different trust settings. */
  readonly id: number;
  readonly context: SecureContext;
  /** The certificates of the caBundle. Empty if the system's CAs are used. */
  readonly bundle: readonly X509Certificate[];
  /** Whether every certificate is accepted. */
  readonly skipVerify?: boolean;
}

import type { KeyAndCert } from "../auth/certificate.js";

/** Matches a PEM certificate. As in Go, the BEGIN and END markers must be on lines of their own. */
const PEM = /^-----BEGIN CERTIFICATE-----\s+[\sA-Za-z0-9+/=]+^-----END CERTIFICATE-----\s*$/gm;

function splitPemCertificates(pem: string): readonly string[] {
  const found = pem.match(PEM) ?? [];
  if (found.length === 0)
    throw new WebhookConfigError("unable to load root certificates: unable to parse bytes as PEM block");
  return found;
}

/** The maximum number of cached CA bundles. A typical cluster has fewer webhooks than this. */
const MAX_CACHED = 200;

/** Caches a TLS context per CA bundle, because loading the system CAs takes several milliseconds. */
export class TrustCache {
  readonly #cache = new Map<string, WebhookTrust>();
  #nextId = 0;

  constructor(private readonly identity?: () => KeyAndCert | undefined) {}

  /**
   * Returns the trust settings for a base64-encoded CA bundle, or for the system's CAs if `caBundle` is empty. Throws
   * WebhookConfigError if the bundle contains no certificates.
   */
  forBundle(caBundle = "", skipVerify = false): WebhookTrust {
    const cached = this.#cache.get(caBundle);
    if (cached?.skipVerify === skipVerify) return cached;
    const certificates =
      caBundle === "" ? undefined : splitPemCertificates(Buffer.from(caBundle, "base64").toString("latin1"));
    const trust = {
      id: this.#nextId++,
      // Go trusts every certificate in the bundle, even one that is not a CA. `allowPartialTrustChain` makes Node do so
      // too.
      context: createSecureContext({
        ...this.identity?.(),
        ca: certificates && [...certificates],
        allowPartialTrustChain: true,
      }),
      bundle: (certificates ?? []).map((pem) => new X509Certificate(pem)),
      skipVerify,
    };
    if (this.#cache.size >= MAX_CACHED) this.#cache.clear();
    this.#cache.set(caBundle, trust);
    return trust;
  }
}

/** Formats a time as RFC 3339 with second precision. */
const timeText = (time: Date): string => time.toISOString().replace(/\.\d+/, "");

/** Verifies a webhook's certificate for `host`, and returns Go's error message, if any. */
export function verifyServerCertificate(
  socket: TLSSocket,
  host: string,
  { bundle }: WebhookTrust,
  now = new Date(),
): string | undefined {
  const { raw, subjectaltname, subject } = socket.getPeerCertificate();
  const certificate = new X509Certificate(raw);
  const error =
    validateValidityPeriod(certificate, now) ?? verifyHostname(host, subjectaltname, String(subject.CN ?? ""));
  if (error !== undefined || socket.authorized) return error;

  const reason = String(socket.authorizationError);
  // If a certificate has the same subject as its CA, OpenSSL rejects it as self-signed, while Go checks the signature.
  // Knative issues such certificates.
  const isSignedByBundle =
    reason === "DEPTH_ZERO_SELF_SIGNED_CERT" && bundle.some((authority) => hasSigned(authority, certificate, now));
  if (isSignedByBundle && allowsServerAuth(certificate)) return undefined;
  if (isSignedByBundle || reason === "INVALID_PURPOSE") return "x509: certificate specifies an incompatible key usage";
  return `x509: certificate signed by unknown authority${wrongAuthorityHint(certificate, bundle, now)}`;
}

/** The OIDs of the extended key usages `serverAuth` and `anyExtendedKeyUsage`. */
const SERVER_USAGES = ["1.3.6.1.5.5.7.3.1", "2.5.29.37.0"];

/** A certificate without extended key usages may be used for any purpose. */
const allowsServerAuth = ({ keyUsage }: X509Certificate): boolean =>
  keyUsage?.some((purpose) => SERVER_USAGES.includes(purpose)) ?? true;

const hasSigned = (authority: X509Certificate, certificate: X509Certificate, now: Date): boolean =>
  authority.ca &&
  authority.subject === certificate.issuer &&
  validateValidityPeriod(authority, now) === undefined &&
  certificate.verify(authority.publicKey);

function validateValidityPeriod({ validFrom, validTo }: X509Certificate, now: Date): string | undefined {
  const from = new Date(validFrom);
  const to = new Date(validTo);
  if (now >= from && now <= to) return undefined;
  const violatedBound = now > to ? `after ${timeText(to)}` : `before ${timeText(from)}`;
  return `x509: certificate has expired or is not yet valid: current time ${timeText(now)} is ${violatedBound}`;
}

const SIGNATURE_ERRORS_BY_KEY_TYPE: Readonly<Record<string, string>> = {
  ec: "x509: ECDSA verification failure",
  ed25519: "x509: Ed25519 verification failure",
};

/** Returns Go's reason why `authority` cannot vouch for `certificate`, or undefined if it can. */
function authorityError(authority: X509Certificate, certificate: X509Certificate, now: Date): string | undefined {
  if (!authority.ca) return "x509: invalid signature: parent certificate cannot sign this kind of certificate";
  if (certificate.verify(authority.publicKey)) return validateValidityPeriod(authority, now);
  return SIGNATURE_ERRORS_BY_KEY_TYPE[authority.publicKey.asymmetricKeyType ?? ""] ?? "crypto/rsa: verification error";
}

/** Returns Go's hint for a CA with the right name but the wrong key, which indicates an outdated caBundle. */
function wrongAuthorityHint(certificate: X509Certificate, bundle: readonly X509Certificate[], now: Date): string {
  const candidate = bundle.find(({ subject }) => subject === certificate.issuer);
  if (!candidate) return "";
  const reason = authorityError(candidate, certificate, now);
  if (reason === undefined) return "";
  // The CA is named by its common name or its organization, whichever comes first in the subject.
  const name = /^(?:CN|O)=(.*)$/m.exec(candidate.subject)?.[1] ?? "";
  return ` (possibly because of ${quote(reason)} while trying to verify candidate authority certificate ${quote(name)})`;
}
