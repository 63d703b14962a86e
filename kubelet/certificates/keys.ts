/** Generates the keys of pod certificates. Source: pkg/kubelet/podcertificate generateKeyAndProof. */
import { generateKeyPair, type KeyObject, sign } from "node:crypto";
import { promisify } from "node:util";
import { bitString, context, NULL, oid, sequence, unsigned } from "../../api/kinds/certificates/write.js";

interface PodKeyType {
  generate(): Promise<{ readonly publicKey: KeyObject; readonly privateKey: KeyObject }>;
  readonly hash?: string;
  /** The fields of the signature's AlgorithmIdentifier. */
  readonly algorithm: readonly Buffer[];
}

const generate = promisify(generateKeyPair);

const rsa = (modulusLength: number): PodKeyType => ({
  generate: () => generate("rsa", { modulusLength }),
  hash: "sha256",
  // sha256WithRSAEncryption
  algorithm: [oid("1.2.840.113549.1.1.11"), NULL],
});

const ecdsa = (namedCurve: string, hash: string, signatureOid: string): PodKeyType => ({
  generate: () => generate("ec", { namedCurve }),
  hash,
  algorithm: [oid(signatureOid)],
});

const KEY_TYPES: Readonly<Record<string, PodKeyType>> = {
  RSA3072: rsa(3072),
  RSA4096: rsa(4096),
  ECDSAP256: ecdsa("P-256", "sha256", "1.2.840.10045.4.3.2"),
  ECDSAP384: ecdsa("P-384", "sha384", "1.2.840.10045.4.3.3"),
  ECDSAP521: ecdsa("P-521", "sha512", "1.2.840.10045.4.3.4"),
  ED25519: { generate: () => generate("ed25519"), algorithm: [oid("1.3.101.112")] },
};

/**
 * Generates a private key in PEM format. Also returns an empty PKCS#10 request in base64, which is signed with the key
 * to prove possession of it.
 */
export async function generateKeyAndProof(
  keyType: string,
): Promise<{ readonly privateKey: string; readonly stubPKCS10Request: string }> {
  const type = KEY_TYPES[keyType];
  const { publicKey, privateKey } = await type.generate();

  const version = unsigned(Buffer.of(0));
  const subject = sequence([]);
  const isConstructed = true;
  const attributes = context(0, Buffer.of(), isConstructed);
  const content = sequence([version, subject, publicKey.export({ type: "spki", format: "der" }), attributes]);
  const request = sequence([content, sequence(type.algorithm), bitString(sign(type.hash, content, privateKey))]);
  return {
    privateKey: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
    stubPKCS10Request: request.toString("base64"),
  };
}
