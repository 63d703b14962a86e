/**
 * Parses the fields of an X.509 certificate that are needed to verify a client. Source: crypto/x509 parseCertificate.
 */
import { type KeyObject, X509Certificate } from "node:crypto";
import { type DerElement, DerError, DerReader, parseOid, TAG } from "./der.js";
import { readAlgorithm, readKey } from "./key.js";
import { ALTERNATIVE_NAMES, type AlternativeNames, parseGeneralNames } from "./names.js";
import type { SignedContent } from "./signature.js";
import { type NameAttributes, readAttributes } from "./subject.js";

export interface Certificate extends SignedContent {
  /** The whole certificate in DER. */
  readonly raw: Buffer;
  /** The issuer's raw DER name. It is kept unparsed, because issuers and subjects are matched byte for byte. */
  readonly issuer: Buffer;
  readonly subject: Buffer;
  readonly attributes: NameAttributes;
  /** Milliseconds since the epoch. */
  readonly notBefore: number;
  readonly notAfter: number;
  /** Absent for a key that cannot sign or has an unknown algorithm. */
  readonly key?: KeyObject;
  /** Whether the certificate may sign others. Always true before X.509 version 3. */
  readonly canSign: boolean;
  /** Whether the certificate says that it is a certificate authority. */
  readonly isAuthority: boolean;
  /** The maximum number of intermediate CAs between this certificate and the leaf. */
  readonly maxPath: number;
  /** The OIDs of the extended key usages. An empty list allows any usage. */
  readonly purposes: readonly string[];
  /** The key identifier, or an empty buffer if there is none. */
  readonly keyId: Buffer;
  /** The unparsed subjectAltName extension. */
  readonly rawNames: Buffer | undefined;
  /** Critical extensions that are not understood. */
  readonly unhandledExtensions: readonly string[];
}

const KEY_ID = "2.5.29.14";
const KEY_USAGE = "2.5.29.15";
const BASIC_CONSTRAINTS = "2.5.29.19";
const EXTENDED_KEY_USAGE = "2.5.29.37";
/** The OIDs of the certificate extensions that Go recognizes. None affects the authenticated user name. */
const KNOWN_EXTENSIONS = new Set([
  KEY_ID,
  KEY_USAGE,
  BASIC_CONSTRAINTS,
  EXTENDED_KEY_USAGE,
  ...[17, 30, 31, 32, 33, 35, 36, 54].map((last) => `2.5.29.${last}`),
]);
/** The bit of KeyUsage that lets a key sign certificates. */
const CERT_SIGN = 0x04;

/** Parses an X.509 certificate. Throws DerError if it is malformed. */
export function readCertificate({ raw, validFrom, validTo }: X509Certificate): Certificate {
  const outer = new DerReader(raw).sequence("certificate").reader;
  const { reader: toBeSigned, encoded: signed } = outer.sequence("tbsCertificate");
  const algorithm = readAlgorithm(outer);
  const signature = outer.bits();
  const fields = toBeSigned.rest();
  // The version field has a context-specific tag (class 2), and is absent from version 1 certificates. Its value is
  // zero-based, so 2 means version 3.
  const version =
    fields[0]?.class === 2 ? (new DerReader((fields.shift() as DerElement).content).integer("int").at(-1) ?? 0) : 0;
  const notBefore = Date.parse(validFrom);
  const notAfter = Date.parse(validTo);
  // The skipped fields are the serial number, the signature algorithm and the validity.
  const [, , issuer, , subject, publicKey, ...optionalFields] = fields;
  if (!issuer || !subject || !publicKey || Number.isNaN(notBefore + notAfter))
    throw new DerError("x509: malformed certificate");
  const publicKeyInfo = new DerReader(publicKey.content);
  const key = readKey(readAlgorithm(publicKeyInfo), publicKeyInfo.bits());
  // Called only to reject a malformed issuer.
  readAttributes(issuer.encoded, "refuse");
  // The extensions have the context-specific tag [3].
  const extensions = readExtensions(optionalFields.find((field) => field.class === 2 && field.tag === 3));
  return {
    ...{
      raw,
      issuer: issuer.encoded,
      subject: subject.encoded,
      attributes: readAttributes(subject.encoded, "refuse"),
      notBefore,
      notAfter,
      signed,
      signature,
      algorithm,
      key,
    },
    ...parseConstraints(extensions, version),
    purposes:
      extensions
        .get(EXTENDED_KEY_USAGE)
        ?.value.sequence("")
        .reader.rest()
        .map(({ content }) => parseOid(content)) ?? [],
    keyId: extensions.get(KEY_ID)?.value.octets() ?? Buffer.alloc(0),
    rawNames: extensions.get(ALTERNATIVE_NAMES)?.raw,
    unhandledExtensions: [...extensions]
      .filter(([type, { critical }]) => critical && !KNOWN_EXTENSIONS.has(type))
      .map(([type]) => type),
  };
}

/** Parses a certificate in DER, including its alternative names. Returns undefined if it is malformed. */
export function tryParseCertificate(der: Buffer): (Certificate & { readonly names: AlternativeNames }) | undefined {
  try {
    const certificate = readCertificate(new X509Certificate(der));
    // Unlike Go, OpenSSL also accepts PEM and trailing data.
    return certificate.raw.equals(der) ? { ...certificate, names: parseGeneralNames(certificate.rawNames) } : undefined;
  } catch {
    return undefined;
  }
}

interface DerExtension {
  readonly critical: boolean;
  readonly raw: Buffer;
  readonly value: DerReader;
}

function readExtensions(field: DerElement | undefined): ReadonlyMap<string, DerExtension> {
  const result = new Map<string, DerExtension>();
  for (const { content } of field ? new DerReader(field.content).sequence("").reader.rest(TAG.sequence) : []) {
    const reader = new DerReader(content);
    const type = reader.oid();
    if (result.has(type)) throw new DerError(`x509: certificate contains duplicate extension with OID "${type}"`);
    const critical = reader.optionalBoolean();
    const raw = reader.octets();
    result.set(type, { critical, raw, value: new DerReader(raw) });
  }
  return result;
}

/**
 * Derives a certificate's signing permissions from its BasicConstraints and KeyUsage extensions. `version` is
 * zero-based, so 2 means X.509 version 3. Sources: parseBasicConstraintsExtension, parseKeyUsageExtension,
 * CheckSignatureFrom.
 */
function parseConstraints(
  extensions: ReadonlyMap<string, DerExtension>,
  version: number,
): Pick<Certificate, "canSign" | "isAuthority" | "maxPath"> {
  const constraints = extensions.get(BASIC_CONSTRAINTS)?.value.sequence("").reader;
  const isAuthority = constraints?.optionalBoolean() ?? false;
  const maxPath =
    constraints && !constraints.atEnd
      ? Number.parseInt(constraints.integer("int").toString("hex"), 16)
      : Number.POSITIVE_INFINITY;
  // The first byte of a bit string counts its padding bits, so the KeyUsage bits start at index 1.
  const usage = extensions.get(KEY_USAGE)?.value.expect(TAG.bitString, false, "BitString").content;
  // A key without any usage bits is unrestricted.
  const usageAllowsSigning = !usage?.subarray(1).some((byte) => byte !== 0) || ((usage[1] ?? 0) & CERT_SIGN) !== 0;
  return { canSign: usageAllowsSigning && (isAuthority || (!constraints && version < 2)), isAuthority, maxPath };
}
