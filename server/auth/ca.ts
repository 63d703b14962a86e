import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
} from "node:crypto";
import { TAG } from "../../api/kinds/certificates/der.js";
import { certificatePem } from "../../api/kinds/certificates/pem.js";
import { subjectOf, writeSubject } from "../../api/kinds/certificates/subject.js";
import { element, sequence, TRUE } from "../../api/kinds/certificates/write.js";
import { parseIPSloppy } from "../../api/machinery/ip.js";
import { encodeSignedCertificate, type Issuer, type KeyAndCert, parseIssuer } from "./certificate.js";
import { BASIC_CONSTRAINTS_OID, issueCertificate, usagesExtensions } from "./sign.js";

/** A cluster's certificate authority, and the server certificate that it signed. */
export interface Certificates {
  readonly ca: KeyAndCert;
  readonly server: KeyAndCert;
}

const HOUR_MS = 3600_000;
const TEN_YEARS_SECONDS = 10 * 365 * 24 * 3600;
const COMMON_NAME_OID = "2.5.4.3";
const SUBJECT_KEY_ID_OID = "2.5.29.14";
const P256_PUBLIC_KEY_BYTES = 65;

const subjectWithCommonName = (name: string) => subjectOf(new Map([[COMMON_NAME_OID, [name]]]));

/** Creates a new authority, and a server certificate for these names and addresses. `now` is in milliseconds. */
export function generateCertificates(
  names: readonly string[],
  addresses: readonly string[],
  now: number,
): Certificates {
  const { key, privateKey, publicKey } = generateKey();
  // The key ID is the SHA-1 of the raw public key (RFC 5280, 4.2.1.2), which is at the end of the key's DER encoding.
  const rawPublicKey = publicKey.export({ format: "der", type: "spki" }).subarray(-P256_PUBLIC_KEY_BYTES);
  const keyId = createHash("sha1").update(rawPublicKey).digest();
  const issuer = {
    name: writeSubject(subjectWithCommonName("mockube-ca")),
    keyId,
    notAfter: new Date(now + TEN_YEARS_SECONDS * 1000),
  };
  const ca = { key, cert: createAuthorityCertificate(privateKey, issuer, now) };
  return { ca, server: issueServerCertificate(ca, names, addresses, now, issuer) };
}

/**
 * Renews the authority's certificate for ten years. The key stays the same, so existing certificates stay valid, and
 * clients with the old CA certificate accept new ones.
 */
export const renewAuthority = (ca: KeyAndCert, now: number): KeyAndCert => ({
  ...ca,
  cert: createAuthorityCertificate(createPrivateKey(ca.key), parseIssuer(ca), now),
});

/**
 * Issues a new key and certificate for the server, from an existing authority. Passing `issuer` saves parsing the
 * authority's certificate.
 */
export function issueServerCertificate(
  ca: KeyAndCert,
  names: readonly string[],
  addresses: readonly string[],
  now: number,
  issuer?: Issuer,
): KeyAndCert {
  const { key, publicKey } = generateKey();
  const ip = addresses.map((address) => Buffer.from(parseIPSloppy(address)?.bytes ?? []));
  const holder = {
    subject: subjectWithCommonName("kube-apiserver"),
    key: publicKey,
    alternativeNames: { dns: names, ip, email: [], uri: [] },
  };
  return {
    key,
    cert: issueCertificate(ca, holder, {
      usages: ["digital signature", "server auth"],
      durationSeconds: TEN_YEARS_SECONDS,
      now,
      backdateMs: HOUR_MS,
      issuer,
    }),
  };
}

/** Generates a key pair. `key` is the private key in PEM. */
function generateKey(): { readonly key: string; readonly privateKey: KeyObject; readonly publicKey: KeyObject } {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return { key: privateKey.export({ type: "pkcs8", format: "pem" }) as string, privateKey, publicKey };
}

/** Creates a self-signed CA certificate, as PEM. It is backdated by one hour to allow for clock skew. */
function createAuthorityCertificate(
  key: KeyObject,
  { name, keyId }: Pick<Issuer, "name" | "keyId">,
  now: number,
): string {
  const certificate = encodeSignedCertificate(key, name, {
    serial: randomBytes(16),
    notBefore: new Date(now - HOUR_MS),
    notAfter: new Date(now + TEN_YEARS_SECONDS * 1000),
    subject: name,
    key: createPublicKey(key),
    extensions: [
      ...usagesExtensions(["digital signature", "cert sign", "crl sign"]),
      // TRUE marks the certificate as that of a CA.
      { type: BASIC_CONSTRAINTS_OID, critical: true, value: sequence([TRUE]) },
      { type: SUBJECT_KEY_ID_OID, value: element(TAG.octetString, [keyId]) },
    ],
  });
  return certificatePem(certificate);
}
