// Generates a self-signed certificate. Webhook configurations can name such a certificate as their caBundle.
import { execFileSync } from "node:child_process";

const PEM = /-----BEGIN (PRIVATE KEY|CERTIFICATE)-----.*?-----END \1-----\n/gs;

export function makeCertificate(name: string): { key: string; cert: string } {
  const kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "365"];
  const options = [...kind, "-subj", `/CN=${name}`, "-addext", `subjectAltName=DNS:${name}`, "-keyout", "-"];
  const [key = "", cert = ""] =
    execFileSync("openssl", ["req", ...options], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).match(
      PEM,
    ) ?? [];
  return { key, cert };
}
