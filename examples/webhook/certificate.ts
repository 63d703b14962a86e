// Generates a self-signed certificate. Webhook configurations can name such a certificate as their caBundle.
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmdirSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

export function makeCertificate(name: string): { key: string; cert: string } {
  // Node generates the key, because the options for that differ between OpenSSL and macOS's LibreSSL.
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const key = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  const folder = mkdtempSync(path.join(tmpdir(), "webhook-"));
  const keyFile = path.join(folder, "tls.key");
  writeFileSync(keyFile, key);
  try {
    const subject = ["-subj", `/CN=${name}`, "-addext", `subjectAltName=DNS:${name}`];
    const args = ["req", "-new", "-x509", "-sha256", "-days", "365", "-key", keyFile, ...subject];
    return { key, cert: execFileSync("openssl", args, { encoding: "utf8" }) };
  } finally {
    unlinkSync(keyFile);
    rmdirSync(folder);
  }
}
