/** Parses public keys with Go's rules. Source: crypto/x509 parsePublicKey. */
import { createPublicKey, type KeyObject } from "node:crypto";
import { DerError, DerReader, withErrorMessage } from "./der.js";
import { bitString, NULL, oid, sequence, unsigned } from "./write.js";

/** An algorithm's OID and its DER-encoded parameters. `parameters` is an empty buffer if the algorithm has none. */
export interface AlgorithmIdentifier {
  readonly oid: string;
  readonly parameters: Buffer;
}

export function readAlgorithm(reader: DerReader): AlgorithmIdentifier {
  const fields = reader.sequence("AlgorithmIdentifier").reader;
  const type = fields.oid();
  return { oid: type, parameters: fields.atEnd ? Buffer.alloc(0) : fields.readAny().encoded };
}

// The OIDs of the key algorithms.
const RSA = "1.2.840.113549.1.1.1";
const EC = "1.2.840.10045.2.1";
const ED25519 = "1.3.101.112";
const X25519 = "1.3.101.110";

const CURVE25519_KEY_BYTES = 32;

/** The supported elliptic curves, by OID. */
const CURVES: Readonly<Record<string, readonly [name: string, pointBytes: number]>> = {
  "1.3.132.0.33": ["P224", 57],
  "1.2.840.10045.3.1.7": ["P256", 65],
  "1.3.132.0.34": ["P384", 97],
  "1.3.132.0.35": ["P521", 133],
};

/**
 * Parses a public key. Returns undefined if the key cannot sign or its algorithm is unknown. Throws DerError if it is
 * malformed.
 */
export function readPublicKey({ oid: type, parameters }: AlgorithmIdentifier, bits: Buffer): KeyObject | undefined {
  if (type === RSA) return parseRsaKey(parameters, bits);
  if (type === EC) return parseEcKey(parameters, bits);
  if (type === ED25519) return parseEd25519Key(parameters, bits);
  if (type === X25519) checkX25519Key(parameters, bits);
  return undefined;
}

function parseEd25519Key(parameters: Buffer, bits: Buffer): KeyObject {
  if (parameters.length > 0) throw new DerError("x509: Ed25519 key encoded with illegal parameters");
  const wrongSize = "x509: wrong Ed25519 public key size";
  if (bits.length !== CURVE25519_KEY_BYTES) throw new DerError(wrongSize);
  return buildPublicKey([oid(ED25519)], bits, wrongSize);
}

/** An X25519 key cannot sign, so it is only checked for errors. */
function checkX25519Key(parameters: Buffer, bits: Buffer): void {
  if (parameters.length > 0) throw new DerError("x509: X25519 key encoded with illegal parameters");
  if (bits.length !== CURVE25519_KEY_BYTES) throw new DerError("crypto/ecdh: invalid public key");
}

function parseRsaKey(parameters: Buffer, bits: Buffer): KeyObject {
  if (!parameters.equals(NULL)) throw new DerError("x509: RSA key missing NULL parameters");
  const numbers = withErrorMessage("x509: invalid RSA public key", () => new DerReader(bits).sequence("").reader);
  const modulus = withErrorMessage("x509: invalid RSA modulus", () => numbers.integer(""));
  const exponent = withErrorMessage("x509: invalid RSA public exponent", () => numbers.int64(""));
  // DER integers are in two's complement, so the highest bit is the sign.
  const isPositive = (number: Buffer): boolean => number[0] < 0x80 && number.some((byte) => byte !== 0);
  if (!isPositive(modulus)) throw new DerError("x509: RSA modulus is not a positive number");
  if (!isPositive(exponent)) throw new DerError("x509: RSA public exponent is not a positive number");
  return buildPublicKey(
    [oid(RSA), NULL],
    sequence([unsigned(modulus), unsigned(exponent)]),
    "x509: invalid RSA public key",
  );
}

function parseEcKey(parameters: Buffer, bits: Buffer): KeyObject {
  const name = withErrorMessage("x509: invalid ECDSA parameters", () => new DerReader(parameters).oid());
  const [curve, size] = CURVES[name] ?? [];
  if (!curve) throw new DerError("x509: unsupported elliptic curve");
  // An uncompressed point starts with the byte 4.
  if (bits[0] !== 4) throw new DerError("ecdsa: invalid uncompressed public key");
  if (bits.length !== size) throw new DerError(`invalid ${curve} point encoding`);
  return buildPublicKey([oid(EC), oid(name)], bits, `${curve} point not on curve`);
}

/** Creates a key from the parsed values rather than the original bytes, so that it contains only validated data. */
function buildPublicKey(algorithm: readonly Buffer[], bits: Buffer, message: string): KeyObject {
  try {
    return createPublicKey({ key: sequence([sequence(algorithm), bitString(bits)]), format: "der", type: "spki" });
  } catch {
    throw new DerError(message);
  }
}
