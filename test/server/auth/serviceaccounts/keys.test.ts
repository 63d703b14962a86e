import { createPrivateKey, createPublicKey, generateKeyPairSync, verify } from "node:crypto";
import { describe, expect, it } from "vitest";
import { generateCertificates } from "../../../../server/auth/ca.js";
import { generateSigningKey, parsePublicKeys, parseSigningKey } from "../../../../server/auth/serviceaccounts/keys.js";

const pem = (key: string, type: "pkcs1" | "pkcs8" | "sec1" = "pkcs8") =>
  createPrivateKey(key).export({ format: "pem", type }).toString();
const open = (key: string, type: "pkcs1" | "spki" = "spki") =>
  createPublicKey(key).export({ format: "pem", type }).toString();
const ec = (namedCurve: string) =>
  generateKeyPairSync("ec", { namedCurve }).privateKey.export({ format: "pem", type: "sec1" }).toString();
const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 })
  .privateKey.export({ format: "pem", type: "pkcs8" })
  .toString();
const [p256, p384, p521] = ["prime256v1", "secp384r1", "secp521r1"].map(ec) as [string, string, string];
const edwards = generateKeyPairSync("ed25519").privateKey.export({ format: "pem", type: "pkcs8" }).toString();
const NO_PUBLIC = "data does not contain any valid RSA or ECDSA public keys";
const NO_PRIVATE = "data does not contain a valid RSA or ECDSA private key";

describe("service account signing keys", () => {
  it.each([
    ["RSA", rsa, "RS256", "sha256"],
    ["RSA in PKCS #1", pem(rsa, "pkcs1"), "RS256", "sha256"],
    ["P-256", p256, "ES256", "sha256"],
    ["P-256 in PKCS #8", pem(p256), "ES256", "sha256"],
    ["P-384", p384, "ES384", "sha384"],
    ["P-521", p521, "ES512", "sha512"],
    [
      "P-256 after an EC PARAMETERS block",
      `-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n${p256}`,
      "ES256",
      "sha256",
    ],
    ["a generated key", generateSigningKey(), "ES256", "sha256"],
  ])("signs with the matching algorithm for %s", (_name, text, algorithm, hash) => {
    const key = parseSigningKey(text);
    expect(key.algorithm).toBe(algorithm);
    expect(
      verify(hash, Buffer.from("text"), { key: createPublicKey(text), dsaEncoding: "ieee-p1363" }, key.sign("text")),
    ).toBe(true);
  });
  it.each([
    ["a public key", open(rsa), NO_PRIVATE],
    ["an Ed25519 key", edwards, NO_PRIVATE],
    ["an empty file", "", NO_PRIVATE],
    ["a truncated key", rsa.slice(0, -10), NO_PRIVATE],
    ["an unsupported curve", ec("secp256k1"), "unknown private key curve, must be 256, 384, or 521"],
  ])("rejects %s as a signing key", (_name, text, message) => expect(() => parseSigningKey(text)).toThrow(message));

  it("derives the same key ID from the private and the public key", () => {
    const { id } = parseSigningKey(rsa);
    expect(id).toMatch(/^[\w-]{43}$/);
    expect(parsePublicKeys(open(rsa)).map((key) => key.id)).toEqual([id]);
  });
  it.each([
    ["public keys", open(rsa) + open(p384), ["RS256", "ES384"]],
    ["private keys", pem(rsa) + pem(rsa, "pkcs1") + p521, ["RS256", "RS256", "ES512"]],
    [
      "unrelated text and PEM blocks",
      `note\n${edwards}${open(p256)}-----BEGIN X-----\nAAAA\n-----END X-----\n`,
      ["ES256"],
    ],
  ])("reads verification keys from a file with %s", (_name, text, algorithms) =>
    expect(parsePublicKeys(text).map((key) => key.algorithm)).toEqual(algorithms),
  );
  it("reads the public key from a certificate", async () => {
    const { ca } = await generateCertificates([], [], Date.now());
    expect(parsePublicKeys(ca.cert).map(({ id }) => id)).toEqual(parsePublicKeys(open(ca.key)).map(({ id }) => id));
  });
  it.each([
    ["an empty file", ""],
    ["a public key in PKCS #1", open(rsa, "pkcs1")],
    ["a private EC key in PKCS #8", pem(p256)],
    ["an Ed25519 key", edwards],
  ])("rejects %s as a verification key, as upstream does", (_name, text) =>
    expect(() => parsePublicKeys(text)).toThrow(NO_PUBLIC),
  );
});
