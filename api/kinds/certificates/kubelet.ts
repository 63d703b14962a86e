/**
 * Validates CSRs for the kubelet client and serving signers. Source: pkg/apis/certificates/helpers.go
 * ValidateKubelet{Client,Serving}CSR.
 */
import type { CertificateRequest } from "./request.js";

const NODES_GROUP = "system:nodes";
const NODE_PREFIX = "system:node:";
const RSA_KEY_USAGES = ["digital signature", "key encipherment"];

/**
 * Returns an error message unless the usages are `purpose`, "digital signature" and, optionally, "key encipherment".
 */
function validateUsages(usages: readonly string[], purpose: string): string | undefined {
  const actual = new Set(usages);
  const rsaUsages = [purpose, ...RSA_KEY_USAGES].sort();
  const otherKeyUsages = rsaUsages.filter((usage) => usage !== "key encipherment");
  const matches = [rsaUsages, otherKeyUsages].some(
    (wanted) => wanted.length === actual.size && wanted.every((usage) => actual.has(usage)),
  );
  return matches ? undefined : `usages did not match [${rsaUsages.join(" ")}]`;
}

const hasNodesOrganization = ({ subject: { organization } }: CertificateRequest): boolean =>
  organization.length === 1 && organization[0] === NODES_GROUP;
const WRONG_ORGANIZATION = "subject organization is not system:nodes";
const WRONG_COMMON_NAME = "subject common name does not begin with system:node:";
const sanNotAllowed = (sanType: string): string => `${sanType} subjectAltNames are not allowed`;

/** Returns an error message if a CSR is invalid for a kubelet client certificate. */
export function validateKubeletClientCSR(request: CertificateRequest, usages: readonly string[]): string | undefined {
  if (!hasNodesOrganization(request)) return WRONG_ORGANIZATION;
  const { dns, email, ip, uri } = request.alternativeNames;
  if (dns.length > 0) return sanNotAllowed("DNS");
  if (email.length > 0) return sanNotAllowed("Email");
  if (ip.length > 0) return sanNotAllowed("IP");
  if (uri.length > 0) return sanNotAllowed("URI");
  return request.subject.commonName.startsWith(NODE_PREFIX) ? validateUsages(usages, "client auth") : WRONG_COMMON_NAME;
}

/** Returns an error message if a CSR is invalid for a kubelet serving certificate. */
export function validateKubeletServingCSR(request: CertificateRequest, usages: readonly string[]): string | undefined {
  if (!hasNodesOrganization(request)) return WRONG_ORGANIZATION;
  const { dns, email, ip, uri } = request.alternativeNames;
  if (dns.length === 0 && ip.length === 0) return "DNS or IP subjectAltName is required";
  if (email.length > 0) return sanNotAllowed("Email");
  if (uri.length > 0) return sanNotAllowed("URI");
  return (
    validateUsages(usages, "server auth") ??
    (request.subject.commonName.startsWith(NODE_PREFIX) ? undefined : WRONG_COMMON_NAME)
  );
}
