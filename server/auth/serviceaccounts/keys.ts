/** The keys of service account tokens. Sources: client-go util/keyutil, pkg/serviceaccount/{jwt,openidmetadata}.go. */
import { createHash, createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";

type SigningAlgorithm = "RS256" | "ES256" | "ES384" | "ES512";

/** A key that verifies signatures. */
export interface PublicKey {
  /** The key's ID in the header of tokens. It does not reveal the key. */
  readonly id: string;
  readonly algorithm: SigningAlgorithm;
  readonly key: KeyObject;
}

export interface SigningKey extends PublicKey {
  sign(text: string): Buffer;
}

const CURVES: Readonly<Record<string, SigningAlgorithm>> = {
  prime256v1: "ES256",
  secp384r1: "ES384",
  secp521r1: "ES512",
};
const HASHES: Readonly<Record<SigningAlgorithm, string>> = {
  RS256: "sha256",
  ES256: "sha256",
  ES384: "sha384",
  ES512: "sha512",
};

/** Generates a signing key in PEM format. It is a P-256 key, which is fast to generate; every new cluster needs one. */
export const generateSigningKey = (): string =>
  generateKeyPairSync("ec", {
    namedCurve: "P-256",
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
    publicKeyEncoding: { type: "spki", format: "pem" },
  }).privateKey;

/** Derives a key's ID and signing algorithm. Throws for an unsupported curve. */
function publicKey(key: KeyObject): PublicKey {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  const algorithm = type === "rsa" ? "RS256" : CURVES[details?.namedCurve ?? ""];
  if (!algorithm) throw new Error("unknown private key curve, must be 256, 384, or 521");
  const id = createHash("sha256").update(key.export({ format: "der", type: "spki" }));
  return { id: id.digest("base64url"), algorithm, key };
}

interface KeyBlock {
  readonly label: string;
  readonly pem: string;
}

/** Extracts the PEM blocks from a string, ignoring the text between them. */
function parsePemBlocks(text: string): KeyBlock[] {
  return text
    .split("-----BEGIN ")
    .slice(1)
    .flatMap((part) => {
      const label = part.slice(0, part.indexOf("-----"));
      const end = part.indexOf(`-----END ${label}-----`);
      return end < 0 ? [] : [{ label, pem: `-----BEGIN ${part.slice(0, end)}-----END ${label}-----\n` }];
    });
}

function tryParseKey(read: () => KeyObject): KeyObject | undefined {
  const key = unlessThrows(read);
  return key?.asymmetricKeyType === "rsa" || key?.asymmetricKeyType === "ec" ? key : undefined;
}

const PRIVATE_KEY_LABELS = ["EC PRIVATE KEY", "RSA PRIVATE KEY", "PRIVATE KEY"];

/**
 * Parses the first private key in a PEM text. Throws when there is none, or when it cannot sign tokens. Source:
 * keyutil.ParsePrivateKeyPEM.
 */
export function parseSigningKey(text: string): SigningKey {
  for (const { label, pem } of parsePemBlocks(text)) {
    const key = PRIVATE_KEY_LABELS.includes(label) ? tryParseKey(() => createPrivateKey(pem)) : undefined;
    if (!key) continue;
    const publicPart = publicKey(createPublicKey(pem));
    return {
      ...publicPart,
      sign: (data) => sign(HASHES[publicPart.algorithm], Buffer.from(data), { key, dsaEncoding: "ieee-p1363" }),
    };
  }
  throw new Error("data does not contain a valid RSA or ECDSA private key");
}

/**
 * Parses all keys in a PEM text: from public keys, certificates and private keys. Throws when there are none. Source:
 * keyutil.ParsePublicKeysPEM.
 */
export function parsePublicKeys(text: string): PublicKey[] {
  const keys = parsePemBlocks(text).flatMap(({ label, pem }) => {
    const key = tryParseKey(() => createPublicKey(pem));
    // Upstream reads public keys only in PKIX format, and EC private keys only as `EC PRIVATE KEY`. So ignore RSA
    // public keys in PKCS#1 format, and EC private keys in PKCS#8 format.
    const isUnsupported = label === "RSA PUBLIC KEY" || (label === "PRIVATE KEY" && key?.asymmetricKeyType === "ec");
    return key && !isUnsupported ? [publicKey(key)] : [];
  });
  if (keys.length === 0) throw new Error("data does not contain any valid RSA or ECDSA public keys");
  return keys;
}
