/**
 * The rules of the kubelet signers for requests. Source: pkg/apis/certificates/helpers.go
 * ValidateKubelet{Client,Serving}CSR.
 */
import type { CertificateRequest } from "./request.js";

const NODES = "system:nodes";
const NODE_PREFIX = "system:node:";
const WITH_RSA = ["digital signature", "key encipherment"];

/** The usage "key encipherment" is optional. */
function validateUsages(usages: readonly string[], purpose: string): string | undefined {
  const given = new Set(usages);
  const all = [purpose, ...WITH_RSA].sort();
  const without = all.filter((usage) => usage !== "key encipherment");
  const fits = [all, without].some(
    (wanted) => wanted.length === given.size && wanted.every((usage) => given.has(usage)),
  );
  return fits ? undefined : `usages did not match [${all.join(" ")}]`;
}

const isOfNodes = ({ subject: { organization } }: CertificateRequest): boolean =>
  organization.length === 1 && organization[0] === NODES;
const NOT_OF_NODES = "subject organization is not system:nodes";
const NO_NODE = "subject common name does not begin with system:node:";
const unwelcome = (what: string): string => `${what} subjectAltNames are not allowed`;

/** Why a request is not valid for a kubelet's client certificate; undefined when it is. */
export function validateKubeletClientCSR(request: CertificateRequest, usages: readonly string[]): string | undefined {
  if (!isOfNodes(request)) return NOT_OF_NODES;
  const { dns, email, ip, uri } = request.names;
  if (dns.length > 0) return unwelcome("DNS");
  if (email.length > 0) return unwelcome("Email");
  if (ip.length > 0) return unwelcome("IP");
  if (uri.length > 0) return unwelcome("URI");
  return request.subject.commonName.startsWith(NODE_PREFIX) ? validateUsages(usages, "client auth") : NO_NODE;
}

/** Why a request is not valid for a kubelet's serving certificate. */
export function validateKubeletServingCSR(request: CertificateRequest, usages: readonly string[]): string | undefined {
  if (!isOfNodes(request)) return NOT_OF_NODES;
  const { dns, email, ip, uri } = request.names;
  if (dns.length === 0 && ip.length === 0) return "DNS or IP subjectAltName is required";
  if (email.length > 0) return unwelcome("Email");
  if (uri.length > 0) return unwelcome("URI");
  return (
    validateUsages(usages, "server auth") ?? (request.subject.commonName.startsWith(NODE_PREFIX) ? undefined : NO_NODE)
  );
}
