/** Makes certificate authorities for tests, and the certificates that they issue. */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { bitString, element, oid, sequence, set, TRUE, unsigned } from "../../api/kinds/certificates/write.js";
import type { KeyAndCert } from "../../server/auth/certificate.js";
import { type CertificateExtension, encodeSignedCertificate, parseIssuer } from "../../server/auth/certificate.js";

const TYPES: Readonly<Record<string, string>> = {
  CN: "2.5.4.3",
  O: "2.5.4.10",
  OU: "2.5.4.11",
  UID: "1.3.6.1.4.1.57683.2",
};
const PURPOSES: Readonly<Record<string, string>> = {
  client: "1.3.6.1.5.5.7.3.2",
  server: "1.3.6.1.5.5.7.3.1",
  any: "2.5.29.37.0",
  other: "1.2.3.4",
};

export interface CertificateOptions {
  /** In milliseconds since the epoch; by default valid from an hour ago until tomorrow. */
  readonly from?: number;
  readonly until?: number;
  /** Default: client authentication. */
  readonly purposes?: readonly string[];
  /** Whether it is a certificate authority; a number limits the authorities below it. */
  readonly authority?: boolean | number;
  readonly extensions?: readonly CertificateExtension[];
  /** The type of a new key, or the key of another certificate; default: P-256. */
  readonly key?: "ec" | "ed25519" | "rsa" | KeyAndCert;
}

/** Encodes a name such as `CN=jane O=dev O=ops`, with the attributes in this order; a `_` becomes a space. */
const nameOf = (text: string): Buffer =>
  sequence(
    text.split(" ").map((part) => {
      const [type = "", value = ""] = part.split(/=(.*)/s);
      return set([sequence([oid(TYPES[type] as string), element(12, [Buffer.from(value.replaceAll("_", " "))])])]);
    }),
  );

function keysOf(type: CertificateOptions["key"]): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } {
  if (typeof type === "object") return { publicKey: createPublicKey(type.key), privateKey: createPrivateKey(type.key) };
  if (type === "rsa") return generateKeyPairSync("rsa", { modulusLength: 2048 });
  return type === "ed25519" ? generateKeyPairSync("ed25519") : generateKeyPairSync("ec", { namedCurve: "P-256" });
}

/**
 * A certificate for this name and its key, in PEM. Without `signer`, it is self-signed. The keys of authorities use P-256.
 */
export function issueCertificate(name: string, options: CertificateOptions = {}, signer?: KeyAndCert): KeyAndCert {
  const {
    from = Date.now() - 3_600_000,
    until = Date.now() + 86_400_000,
    purposes = ["client"],
    authority,
    extensions = [],
  } = options;
  const { publicKey, privateKey } = keysOf(options.key);
  const key = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
  const subject = nameOf(name);
  const issuer = signer ? parseIssuer(signer) : { name: subject };
  const path = typeof authority === "number" ? [unsigned(Buffer.from([authority]))] : [];
  const der = encodeSignedCertificate(signer?.key ?? key, issuer.name, {
    serial: Buffer.from([1]),
    notBefore: new Date(from),
    notAfter: new Date(until),
    subject,
    key: publicKey,
    extensions: [
      ...(authority === undefined
        ? []
        : [{ type: "2.5.29.19", critical: true, value: sequence(authority === false ? [] : [TRUE, ...path]) }]),
      ...(purposes.length
        ? [{ type: "2.5.29.37", value: sequence(purposes.map((purpose) => oid(PURPOSES[purpose] as string))) }]
        : []),
      ...extensions,
    ],
  });
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return { key, cert: `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n` };
}

/** A valid certificate authority, unless its terms say otherwise. */
export const issueCa = (name: string, options: CertificateOptions = {}, signer?: KeyAndCert): KeyAndCert =>
  issueCertificate(name, { purposes: [], authority: true, ...options }, signer);

/** The KeyUsage extension; the first usage is the highest bit. */
export const keyUsage = (bits: number): CertificateExtension => ({
  type: "2.5.29.15",
  critical: true,
  value: element(3, [Buffer.from([0, bits])]),
});
/** A certificate request as in the API's objects, and its key in PEM. */
export function certificateRequest(name: string): { readonly key: string; readonly request: string } {
  const { publicKey, privateKey } = keysOf("ec");
  const tbs = sequence([
    unsigned(Buffer.from([0])),
    nameOf(name),
    publicKey.export({ type: "spki", format: "der" }),
    element(0xa0, []),
  ]);
  const der = sequence([tbs, sequence([oid("1.2.840.10045.4.3.2")]), bitString(sign("sha256", tbs, privateKey))]);
  const text = `-----BEGIN CERTIFICATE REQUEST-----\n${der.toString("base64")}\n-----END CERTIFICATE REQUEST-----\n`;
  return {
    key: privateKey.export({ type: "pkcs8", format: "pem" }) as string,
    request: Buffer.from(text).toString("base64"),
  };
}
