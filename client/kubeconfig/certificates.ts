import { X509Certificate } from "node:crypto";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

/** Parses the value of a field such as `client-certificate-data`. Returns undefined unless it is one certificate. */
export function parseCertificateData(data: unknown): X509Certificate | undefined {
  const pem = Buffer.from(String(data), "base64").toString();
  return unlessThrows(() => (pem.split("-----BEGIN ").length === 2 ? new X509Certificate(pem) : undefined));
}

/** Whether a certificate has expired or is not yet valid, by the machine's clock. */
export const isOutOfDate = (certificate: X509Certificate | undefined): boolean =>
  certificate !== undefined &&
  (Date.now() < Date.parse(certificate.validFrom) || Date.now() > Date.parse(certificate.validTo));
