/** Writes the X.509 certificates of the simulated cert-manager. */
import { createHash, createPublicKey, type KeyObject, randomBytes } from "node:crypto";
import { TAG } from "../../api/kinds/certificates/der.js";
import { SUBJECT_ALT_NAME_OID } from "../../api/kinds/certificates/names.js";
import { context, element, NULL, oid, sequence, TRUE } from "../../api/kinds/certificates/write.js";
import type { CertificateSigningInput } from "../../controllers/cert-manager/types.js";
import { type CertificateSignatureScheme, encodeSignedCertificate } from "../../server/auth/certificate.js";
import { AUTHORITY_KEY_ID, BASIC_CONSTRAINTS_OID, usagesExtensions } from "../../server/auth/sign.js";

const SUBJECT_KEY_ID = "2.5.29.14";
/** The OIDs of signature algorithms, by digest (RFC 4055 and RFC 5758). */
const SIGNATURE_OIDS: Readonly<Record<string, { rsa: string; ec: string }>> = {
  sha256: { rsa: "1.2.840.113549.1.1.11", ec: "1.2.840.10045.4.3.2" },
  sha384: { rsa: "1.2.840.113549.1.1.12", ec: "1.2.840.10045.4.3.3" },
  sha512: { rsa: "1.2.840.113549.1.1.13", ec: "1.2.840.10045.4.3.4" },
};
const CURVE_DIGESTS: Readonly<Record<string, string>> = { secp384r1: "sha384", secp521r1: "sha512" };

function signatureScheme(key: KeyObject, requestedDigest: string | undefined): CertificateSignatureScheme {
  if (key.asymmetricKeyType === "ed25519") return { identifier: sequence([oid("1.3.101.112")]), digest: null };
  const digest = requestedDigest ?? CURVE_DIGESTS[key.asymmetricKeyDetails?.namedCurve ?? ""] ?? "sha256";
  const { rsa, ec } = SIGNATURE_OIDS[digest];
  return { identifier: sequence(key.asymmetricKeyType === "rsa" ? [oid(rsa), NULL] : [oid(ec)]), digest };
}

export function signCertificate(input: CertificateSigningInput): Buffer {
  const { subject, alternativeNames, isCA, privateKey, ca } = input;
  const key = createPublicKey(privateKey);
  const extensions = usagesExtensions(input.usages);
  extensions.push({ type: BASIC_CONSTRAINTS_OID, critical: true, value: sequence(isCA ? [TRUE] : []) });
  if (isCA) {
    const keyId = createHash("sha256")
      .update(key.export({ format: "der", type: "spki" }))
      .digest()
      .subarray(0, 20);
    extensions.push({ type: SUBJECT_KEY_ID, value: element(TAG.octetString, [keyId]) });
  }
  if (ca?.certificate.keyId.length)
    extensions.push({ type: AUTHORITY_KEY_ID, value: sequence([context(0, ca.certificate.keyId)]) });
  if (alternativeNames)
    extensions.push({ type: SUBJECT_ALT_NAME_OID, critical: subject.equals(sequence([])), value: alternativeNames });

  const signingKey = ca?.privateKey ?? privateKey;
  const validity = { notBefore: new Date(input.notBefore), notAfter: new Date(input.notAfter) };
  const fields = { serial: randomBytes(16), ...validity, subject, key, extensions };
  return encodeSignedCertificate(
    signingKey,
    ca?.certificate.subject ?? subject,
    fields,
    signatureScheme(signingKey, input.digest),
  );
}
