/** Writes certificates in DER. Source: crypto/x509 CreateCertificate. */
import { type KeyObject, sign, X509Certificate } from "node:crypto";
import { readCertificate } from "../../api/kinds/certificates/certificate.js";
import { TAG } from "../../api/kinds/certificates/der.js";
import { bitString, context, element, oid, sequence, TRUE, unsigned } from "../../api/kinds/certificates/write.js";

export interface CertificateExtension {
  readonly type: string;
  readonly critical?: boolean;
  /** The DER-encoded extension value. */
  readonly value: Buffer;
}

interface CertificateFields {
  readonly serial: Buffer;
  readonly notBefore: Date;
  readonly notAfter: Date;
  /** The DER-encoded subject name. */
  readonly subject: Buffer;
  readonly key: KeyObject;
  readonly extensions: readonly CertificateExtension[];
}

/** The CA's fields that appear in the certificates that it signs. */
export interface Issuer {
  /** The subject in the authority's own certificate. */
  readonly name: Buffer;
  /** The CA's subject key identifier, or an empty buffer if its certificate has none. */
  readonly keyId: Buffer;
  readonly notAfter: Date;
}

export interface CertificateSignatureScheme {
  /** The DER-encoded AlgorithmIdentifier. */
  readonly identifier: Buffer;
  /** Null for Ed25519, which has no choice of digest. */
  readonly digest: string | null;
}

const ECDSA_WITH_SHA256: CertificateSignatureScheme = {
  identifier: sequence([oid("1.2.840.10045.4.3.2")]),
  digest: "sha256",
};
/** The context-specific tags of a certificate's optional fields. */
const VERSION_TAG = 0;
const EXTENSIONS_TAG = 3;
/** Marks an element that contains other elements. */
const IS_COMPOUND = true;
/** X.509 encodes version 3 as the number 2. */
const VERSION_3 = context(VERSION_TAG, unsigned(Buffer.from([2])), IS_COMPOUND);

export function parseIssuer({ cert }: KeyAndCert): Issuer {
  const { subject, keyId, notAfter } = readCertificate(new X509Certificate(cert));
  return { name: subject, keyId, notAfter: new Date(notAfter) };
}

/** Encodes a time as `YYYYMMDDhhmmssZ`, or with a two-digit year until 2049 (RFC 5280). */
function encodeTime(date: Date): Buffer {
  const text = date.toISOString().replace(/\.\d+|[-:T]/g, "");
  if (date.getUTCFullYear() < 2050) return element(TAG.utcTime, [Buffer.from(text.slice(2))]);
  return element(TAG.generalizedTime, [Buffer.from(text)]);
}

const encodeExtension = ({ type, critical, value }: CertificateExtension): Buffer =>
  sequence([oid(type), ...(critical ? [TRUE] : []), element(TAG.octetString, [value])]);

/** Encodes and signs a certificate. `key` is the CA's private key, and `issuer` is the CA's subject. */
export function encodeSignedCertificate(
  key: string | KeyObject,
  issuer: Buffer,
  contents: CertificateFields,
  { identifier, digest } = ECDSA_WITH_SHA256,
): Buffer {
  const toBeSigned = sequence([
    VERSION_3,
    unsigned(contents.serial),
    identifier,
    issuer,
    sequence([encodeTime(contents.notBefore), encodeTime(contents.notAfter)]),
    contents.subject,
    contents.key.export({ format: "der", type: "spki" }),
    context(EXTENSIONS_TAG, sequence(contents.extensions.map(encodeExtension)), IS_COMPOUND),
  ]);
  return sequence([toBeSigned, identifier, bitString(sign(digest, toBeSigned, key))]);
}

/** A private key and its certificate, both as PEM. */
export interface KeyAndCert {
  /** The private key, in PEM. */
  readonly key: string;
  /** The certificate, in PEM. */
  readonly cert: string;
}
