/** Verifies signatures. Source: crypto/x509 checkSignature. */
import { constants, type KeyObject, verify } from "node:crypto";
import type { AlgorithmIdentifier } from "./key.js";

interface Scheme {
  readonly key: "RSA" | "ECDSA" | "Ed25519" | "DSA";
  readonly hash?: string;
  /** The name of an algorithm that is known, but too weak. */
  readonly insecure?: string;
}

/** Signature algorithms by OID. */
const SCHEMES: Readonly<Record<string, Scheme>> = {
  "1.2.840.113549.1.1.4": { key: "RSA", insecure: "MD5-RSA" },
  "1.2.840.113549.1.1.5": { key: "RSA", hash: "sha1" },
  "1.3.14.3.2.29": { key: "RSA", hash: "sha1" },
  "1.2.840.113549.1.1.11": { key: "RSA", hash: "sha256" },
  "1.2.840.113549.1.1.12": { key: "RSA", hash: "sha384" },
  "1.2.840.113549.1.1.13": { key: "RSA", hash: "sha512" },
  "1.2.840.10040.4.3": { key: "DSA", hash: "sha1" },
  "2.16.840.1.101.3.4.3.2": { key: "DSA", hash: "sha256" },
  "1.2.840.10045.4.1": { key: "ECDSA", hash: "sha1" },
  "1.2.840.10045.4.3.2": { key: "ECDSA", hash: "sha256" },
  "1.2.840.10045.4.3.3": { key: "ECDSA", hash: "sha384" },
  "1.2.840.10045.4.3.4": { key: "ECDSA", hash: "sha512" },
};
const ED25519 = "1.3.101.112";
const PSS = "1.2.840.113549.1.1.10";
/**
 * Matches the accepted RSA-PSS parameters, as DER in hex. The field that starts with `a0` is a SHA-2 hash
 * (2.16.840.1.101.3.4.2.{1,2,3}), with NULL or no parameters. The `a1` field is the mask function MGF1
 * (1.2.840.113549.1.1.8), which must use the same hash. The `a2` field is the salt length. Source:
 * getSignatureAlgorithmFromAI.
 */
const PSS_PARAMETERS =
  /^30..a0..(30..0609608648016503040(20[123])(?:0500)?)a1..30..06092a864886f70d010108\1a2030201(20|30|40)$/;
/**
 * Maps the last hex digits of a hash's OID, followed by the salt length in hex, to the hash's name. Only salts that are
 * as long as the hash are accepted.
 */
const PSS_HASHES: Readonly<Record<string, string>> = { "201 20": "sha256", "202 30": "sha384", "203 40": "sha512" };

function parseScheme({ oid, parameters }: AlgorithmIdentifier): Scheme | undefined {
  if (oid === ED25519) return parameters.length === 0 ? { key: "Ed25519" } : undefined;
  if (oid !== PSS) return SCHEMES[oid];
  const [, , hashOidSuffix, saltLength] = PSS_PARAMETERS.exec(parameters.toString("hex")) ?? [];
  const name = PSS_HASHES[`${hashOidSuffix} ${saltLength}`];
  return name ? { key: "RSA", hash: name } : undefined;
}

const UNSUPPORTED = "x509: cannot verify signature: algorithm unimplemented";
/** Maps Node's key types to their algorithm, and to the Go type that error messages name. */
const GO_KEYS: Readonly<Record<string, readonly [scheme: Scheme["key"], type: string]>> = {
  rsa: ["RSA", "*rsa.PublicKey"],
  ec: ["ECDSA", "*ecdsa.PublicKey"],
  ed25519: ["Ed25519", "ed25519.PublicKey"],
};
const SHA1_NAMES: Readonly<Partial<Record<Scheme["key"], string>>> = {
  RSA: "SHA1-RSA",
  ECDSA: "ECDSA-SHA1",
  DSA: "DSA-SHA1",
};
const MIN_RSA_BITS = 1024;

/** Returns Go's error message if an RSA key is unusable. Sources: crypto/rsa checkKeySize, checkPublicKey. */
function validateRsaKey(key: KeyObject): string | undefined {
  const { modulusLength: bits = 0, publicExponent = 0n } = key.asymmetricKeyDetails ?? {};
  if (bits < MIN_RSA_BITS)
    return `${bits}-bit keys are insecure (see https://go.dev/pkg/crypto/rsa#hdr-Minimum_key_size)`;
  const modulus = Buffer.from(key.export({ format: "jwk" }).n ?? "", "base64url");
  if ((modulus.at(-1) ?? 0) % 2 === 0) return "public modulus is even";
  if (publicExponent < 2n) return "public exponent too small or negative";
  if (publicExponent % 2n === 0n) return "public exponent is even";
  return publicExponent > 0x7fffffffn ? "public exponent too large" : undefined;
}

export interface SignedContent {
  readonly algorithm: AlgorithmIdentifier;
  /** The bytes that the signature covers. */
  readonly signedBytes: Buffer;
  readonly signature: Buffer;
}

/**
 * Verifies a signature, and returns an error message on failure. `sha1` says whether SHA-1 is accepted, which is the
 * case only for CSRs.
 */
export function verifySignature(
  { algorithm, signedBytes, signature }: SignedContent,
  key: KeyObject | undefined,
  sha1: "sha1" | "no sha1",
): string | undefined {
  const scheme = parseScheme(algorithm);
  if (!scheme) return UNSUPPORTED;
  const isRejectedSha1 = scheme.hash === "sha1" && sha1 === "no sha1";
  const insecureName = isRejectedSha1 ? SHA1_NAMES[scheme.key] : scheme.insecure;
  if (insecureName) return `x509: cannot verify signature: insecure algorithm ${insecureName}`;

  const [keyAlgorithm, type] = GO_KEYS[key?.asymmetricKeyType ?? ""] ?? [];
  if (!key || !keyAlgorithm) return UNSUPPORTED;
  if (keyAlgorithm !== scheme.key)
    return `x509: signature algorithm specifies an ${scheme.key} public key, but have public key of type ${type}`;
  const error = keyAlgorithm === "RSA" ? validateRsaKey(key) : undefined;
  if (error) return `crypto/rsa: ${error}`;

  const padding =
    algorithm.oid === PSS
      ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST }
      : {};
  if (verify(scheme.hash, signedBytes, { key, ...padding }, signature)) return undefined;
  return keyAlgorithm === "RSA" ? "crypto/rsa: verification error" : `x509: ${keyAlgorithm} verification failure`;
}
