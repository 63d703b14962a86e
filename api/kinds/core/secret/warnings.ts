/**
 * Warns about a TLS key pair that Go's tls.X509KeyPair rejects. Source: pkg/registry/core/secret warningsForSecret, Go
 * crypto/tls.
 */
import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { unlessThrows } from "../../../machinery/unless-throws.js";
import { type PemBlock, pemBlocks } from "../../certificates/pem.js";
import { validateCertificateStructure } from "./x509.js";

const formatBlockTypes = (blocks: readonly PemBlock[]): string => `[${blocks.map(({ type }) => type).join(" ")}]`;

function missingCertificateWarning(blocks: readonly PemBlock[]): string {
  if (blocks.length === 0) return "tls: failed to find any PEM data in certificate input";
  if (blocks.length === 1 && blocks[0].type.endsWith("PRIVATE KEY"))
    return "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched";
  return `tls: failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: ${formatBlockTypes(blocks)}`;
}

function missingKeyWarning(blocks: readonly PemBlock[]): string {
  if (blocks.length === 0) return "tls: failed to find any PEM data in key input";
  if (blocks.length === 1 && blocks[0].type === "CERTIFICATE")
    return "tls: found a certificate rather than a key in the PEM for the private key";
  return `tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: ${formatBlockTypes(blocks)}`;
}

/** Returns a warning for the first problem in a TLS key pair. Both arguments are base64-encoded. */
export function tlsKeyPairWarnings(certificate: string | undefined, key: string | undefined): string[] {
  const certs = pemBlocks(certificate);
  const cert = certs.find(({ type }) => type === "CERTIFICATE");
  if (!cert) return [missingCertificateWarning(certs)];

  const keys = pemBlocks(key);
  const keyBlock = keys.find(({ type }) => type === "PRIVATE KEY" || type.endsWith(" PRIVATE KEY"));
  if (!keyBlock) return [missingKeyWarning(keys)];

  const error = validateCertificateStructure(cert.bytes);
  if (error !== undefined) return [error];
  const publicKey = unlessThrows(() => new X509Certificate(cert.bytes).publicKey);
  if (!publicKey) return ["x509: malformed certificate"];

  const parsedKey = parsePrivateKey(keyBlock.bytes);
  if (!parsedKey) return ["tls: failed to parse private key"];
  if (parsedKey.asymmetricKeyType !== publicKey.asymmetricKeyType)
    return ["tls: private key type does not match public key type"];
  return createPublicKey(parsedKey).equals(publicKey) ? [] : ["tls: private key does not match public key"];
}

/**
 * Parses a private key in PKCS#1, PKCS#8 or SEC 1 format. Each format is tried, regardless of the PEM block's type.
 * Source: parsePrivateKey.
 */
function parsePrivateKey(der: Buffer): KeyObject | undefined {
  for (const type of ["pkcs1", "pkcs8", "sec1"] as const) {
    const key = unlessThrows(() => createPrivateKey({ key: der, format: "der", type }));
    if (key) return key;
  }
  return undefined;
}
