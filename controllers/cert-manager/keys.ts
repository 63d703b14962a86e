/** Generates and encodes private keys, and reads keys and certificates from Secrets. */
import { createPrivateKey, createPublicKey, generateKeyPair, type KeyObject } from "node:crypto";
import { promisify } from "node:util";
import { type Certificate, tryParseCertificate } from "../../api/kinds/certificates/certificate.js";
import { certificatePem, pemBlocks } from "../../api/kinds/certificates/pem.js";
import type { Secret } from "../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

export interface KeyParameters {
  readonly algorithm: string;
  /** In bits. 0 for Ed25519. */
  readonly size: number;
}

export interface SecretKeyPair {
  readonly certificate: Certificate;
  readonly privateKey: KeyObject;
}

export const CURVES: Readonly<Record<number, string>> = { 256: "prime256v1", 384: "secp384r1", 521: "secp521r1" };

/** Runs in the thread pool, because a large RSA key takes seconds. */
export async function generatePrivateKey({ algorithm, size }: KeyParameters): Promise<KeyObject> {
  const generate = promisify(generateKeyPair);
  if (algorithm === "RSA") return (await generate("rsa", { modulusLength: size })).privateKey;
  if (algorithm === "ECDSA") return (await generate("ec", { namedCurve: CURVES[size] })).privateKey;
  return (await generate("ed25519")).privateKey;
}

export function hasParameters(key: KeyObject, { algorithm, size }: KeyParameters): boolean {
  if (algorithm === "RSA") return key.asymmetricKeyType === "rsa" && key.asymmetricKeyDetails?.modulusLength === size;
  if (algorithm === "ECDSA") return key.asymmetricKeyDetails?.namedCurve === CURVES[size];
  return key.asymmetricKeyType === "ed25519";
}

/** cert-manager's default encoding, `PKCS1`, stands for the traditional format of each algorithm. */
export function keyFormat({ asymmetricKeyType }: KeyObject, encoding?: string): "pkcs1" | "sec1" | "pkcs8" {
  if (encoding === "PKCS8" || asymmetricKeyType === "ed25519") return "pkcs8";
  return asymmetricKeyType === "rsa" ? "pkcs1" : "sec1";
}

export const toBase64 = (data: string | Buffer): string => Buffer.from(data).toString("base64");

/** Returns the well-formed certificates in base64-encoded PEM. */
export const decodeCertificates = (data: string | undefined): Certificate[] =>
  pemBlocks(data).flatMap(({ bytes }) => tryParseCertificate(bytes) ?? []);

/** Returns base64-encoded PEM, without duplicates. */
export const encodeCertificates = (certificates: readonly Pick<Certificate, "raw">[]): string =>
  toBase64([...new Set(certificates.map(({ raw }) => certificatePem(raw)))].join(""));

export const readPrivateKey = (secret: Secret | undefined): KeyObject | undefined =>
  unlessThrows(() => createPrivateKey(Buffer.from(secret?.data?.["tls.key"] ?? "", "base64")));

/** Returns undefined unless the Secret has a certificate and its private key. */
export function readKeyPair(secret: Secret | undefined): SecretKeyPair | undefined {
  const [certificate] = decodeCertificates(secret?.data?.["tls.crt"]);
  const privateKey = readPrivateKey(secret);
  // Comparing keys of different types leaves an error in OpenSSL's queue, which fails a later call.
  if (!privateKey || certificate?.key?.asymmetricKeyType !== privateKey.asymmetricKeyType) return undefined;
  return certificate.key?.equals(createPublicKey(privateKey)) ? { certificate, privateKey } : undefined;
}
