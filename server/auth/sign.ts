import { type KeyObject, randomBytes } from "node:crypto";
import {
  type AlternativeNames,
  SUBJECT_ALT_NAME_OID,
  writeAlternativeNames,
} from "../../api/kinds/certificates/names.js";
import { certificatePem } from "../../api/kinds/certificates/pem.js";
import { checkSignature, parseCertificateRequest } from "../../api/kinds/certificates/request.js";
import { type CertificateSubject, writeSubject } from "../../api/kinds/certificates/subject.js";
import { bitString, context, oid, sequence } from "../../api/kinds/certificates/write.js";
import {
  type CertificateExtension,
  encodeSignedCertificate,
  type Issuer,
  type KeyAndCert,
  parseIssuer,
} from "./certificate.js";

/** The contents of a new certificate. */
interface CertificateTemplate {
  /** Usages with the names of certificates.k8s.io, already validated. */
  readonly usages: readonly string[];
  /** The certificate's lifetime. */
  readonly durationSeconds: number;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** How long before `now` the certificate's validity begins. Defaults to five minutes. */
  readonly backdateMs?: number;
  /** The issuer's details. By default, they are parsed from the CA certificate. */
  readonly issuer?: Issuer;
}

/**
 * A certificate's validity starts this much early, to allow for clock skew. As upstream, a certificate that lasts at
 * least SHORT_LIFETIME_SECONDS also expires this much early.
 */
const BACKDATE_MS = 5 * 60_000;
const SHORT_LIFETIME_SECONDS = 8 * 3600;

/** Bits of KeyUsage. */
const KEY_USAGES: Readonly<Record<string, number>> = {
  signing: 1,
  "digital signature": 1,
  "content commitment": 2,
  "key encipherment": 4,
  "data encipherment": 8,
  "key agreement": 16,
  "cert sign": 32,
  "crl sign": 64,
  "encipher only": 128,
  "decipher only": 256,
};

/** The OIDs of extended key usages, in encoding order. */
const EXTENDED_USAGES: readonly (readonly [usages: readonly string[], identifier: string])[] = [
  [["any"], "2.5.29.37.0"],
  [["server auth"], "1.3.6.1.5.5.7.3.1"],
  [["client auth"], "1.3.6.1.5.5.7.3.2"],
  [["code signing"], "1.3.6.1.5.5.7.3.3"],
  [["email protection", "s/mime"], "1.3.6.1.5.5.7.3.4"],
  [["ipsec end system"], "1.3.6.1.5.5.7.3.5"],
  [["ipsec tunnel"], "1.3.6.1.5.5.7.3.6"],
  [["ipsec user"], "1.3.6.1.5.5.7.3.7"],
  [["timestamping"], "1.3.6.1.5.5.7.3.8"],
  [["ocsp signing"], "1.3.6.1.5.5.7.3.9"],
  [["microsoft sgc"], "1.3.6.1.4.1.311.10.3.3"],
  [["netscape sgc"], "2.16.840.1.113730.4.1"],
];

const KEY_USAGE = "2.5.29.15";
const EXTENDED_KEY_USAGE = "2.5.29.37";
export const BASIC_CONSTRAINTS_OID = "2.5.29.19";
export const AUTHORITY_KEY_ID = "2.5.29.35";
const NO_SUBJECT = sequence([]);

/** Encodes key usages as a DER named bit list, without trailing zeros. */
function keyUsage(bits: number): Buffer {
  const highestUsage = Math.floor(Math.log2(bits));
  const bytes = Buffer.alloc(highestUsage < 8 ? 1 : 2);
  for (let usage = 0; usage <= highestUsage; usage++) {
    // DER puts usage 0 in the most significant bit of the first byte.
    if (bits & (1 << usage)) bytes[Math.floor(usage / 8)] |= 0x80 >> (usage % 8);
  }
  const unusedBits = 7 - (highestUsage % 8);
  return bitString(bytes, unusedBits);
}

/** Builds the extensions for the usages of a certificate. */
export function usagesExtensions(usages: readonly string[]): CertificateExtension[] {
  const bits = usages.reduce((all, usage) => all | (KEY_USAGES[usage] ?? 0), 0);
  const extended = EXTENDED_USAGES.filter(([names]) => names.some((name) => usages.includes(name))).map(
    ([, identifier]) => oid(identifier),
  );
  return [
    ...(bits ? [{ type: KEY_USAGE, critical: true, value: keyUsage(bits) }] : []),
    ...(extended.length ? [{ type: EXTENDED_KEY_USAGE, value: sequence(extended) }] : []),
  ];
}

/** The owner of a certificate. */
export interface CertificateHolder {
  readonly subject: CertificateSubject;
  readonly key: KeyObject;
  readonly alternativeNames?: AlternativeNames;
}

/**
 * Issues a PEM certificate signed by the CA. Sources: pkg/controller/certificates/authority, crypto/x509
 * buildCertExtensions.
 */
export function issueCertificate(
  ca: KeyAndCert,
  holder: CertificateHolder,
  { usages, durationSeconds, now, backdateMs = BACKDATE_MS, issuer: explicitIssuer }: CertificateTemplate,
): string {
  const issuer = explicitIssuer ?? parseIssuer(ca);
  if (issuer.notAfter.getTime() <= now)
    throw new Error(`the signer has expired: NotAfter=${issuer.notAfter.toISOString()}`);

  const end = now + durationSeconds * 1000 - (durationSeconds < SHORT_LIFETIME_SECONDS ? 0 : BACKDATE_MS);
  const subject = writeSubject(holder.subject);
  const names = holder.alternativeNames && writeAlternativeNames(holder.alternativeNames);
  const needsAuthorityKeyId = issuer.keyId.length > 0 && !subject.equals(issuer.name);
  const certificate = encodeSignedCertificate(ca.key, issuer.name, {
    serial: randomBytes(16),
    notBefore: new Date(now - backdateMs),
    notAfter: new Date(Math.min(end, issuer.notAfter.getTime())),
    subject,
    key: holder.key,
    extensions: [
      ...usagesExtensions(usages),
      // The empty sequence means that the holder is not a CA.
      { type: BASIC_CONSTRAINTS_OID, critical: true, value: sequence([]) },
      ...(needsAuthorityKeyId ? [{ type: AUTHORITY_KEY_ID, value: sequence([context(0, issuer.keyId)]) }] : []),
      ...(names ? [{ type: SUBJECT_ALT_NAME_OID, critical: subject.equals(NO_SUBJECT), value: names }] : []),
    ],
  });
  return certificatePem(certificate);
}

/**
 * Signs a CSR. The subject, key and SANs are re-encoded from the validated request, and `terms` supplies the rest. The
 * request and result are base64-encoded PEM.
 */
export async function signRequest(ca: KeyAndCert, request: string, terms: CertificateTemplate): Promise<string> {
  const csr = parseCertificateRequest(request);
  checkSignature(csr);
  return Buffer.from(issueCertificate(ca, csr, terms), "latin1").toString("base64");
}
