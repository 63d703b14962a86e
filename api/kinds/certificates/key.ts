/** Parses public keys with Go's rules. Source: crypto/x509 parsePublicKey. */
import { createPublicKey, type KeyObject } from "node:crypto";
import { DerError, DerReader } from "./der.js";
import { bitString, NULL, oid, sequence, unsigned } from "./write.js";

/** An algorithm's OID and its DER-encoded parameters. `parameters` is an empty buffer if the algorithm has none. */
export interface AlgorithmIdentifier {
  readonly oid: string;
  readonly parameters: Buffer;
}

export function readAlgorithm(reader: DerReader): AlgorithmIdentifier {
  const fields = reader.sequence("AlgorithmIdentifier").reader;
  const type = fields.oid();
  return { oid: type, parameters: fields.atEnd ? Buffer.alloc(0) : fields.any().encoded };
}

const RSA = "1.2.840.113549.1.1.1";
const EC = "1.2.840.10045.2.1";
const ED25519 = "1.3.101.112";
const X25519 = "1.3.101.110";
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
export function readKey({ oid: type, parameters }: AlgorithmIdentifier, bits: Buffer): KeyObject | undefined {
  if (type === RSA) return parseRsaKey(parameters, bits);
  if (type === EC) return parseEcKey(parameters, bits);
  if (type !== ED25519 && type !== X25519) return undefined;
  if (parameters.length > 0)
    throw new DerError(`x509: ${type === ED25519 ? "Ed25519" : "X25519"} key encoded with illegal parameters`);
  if (bits.length !== 32)
    throw new DerError(type === ED25519 ? "x509: wrong Ed25519 public key size" : "crypto/ecdh: invalid public key");
  return type === ED25519 ? buildPublicKey([oid(type)], bits, "x509: wrong Ed25519 public key size") : undefined;
}

function parseRsaKey(parameters: Buffer, bits: Buffer): KeyObject {
  if (!parameters.equals(NULL)) throw new DerError("x509: RSA key missing NULL parameters");
  const numbers = withErrorMessage("x509: invalid RSA public key", () => new DerReader(bits).sequence("").reader);
  const modulus = withErrorMessage("x509: invalid RSA modulus", () => numbers.integer(""));
  const exponent = withErrorMessage("x509: invalid RSA public exponent", () => numbers.int64(""));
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

function withErrorMessage<T>(message: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof DerError ? new DerError(message) : error;
  }
}

/** Creates a key from the parsed values rather than the original bytes, so that it contains only validated data. */
function buildPublicKey(algorithm: readonly Buffer[], bits: Buffer, message: string): KeyObject {
  try {
    return createPublicKey({ key: sequence([sequence(algorithm), bitString(bits)]), format: "der", type: "spki" });
  } catch {
    throw new DerError(message);
  }
}
