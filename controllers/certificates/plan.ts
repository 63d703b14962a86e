import { X509Certificate } from "node:crypto";
import { validateKubeletClientCSR, validateKubeletServingCSR } from "../../api/kinds/certificates/kubelet.js";
import { pemBlocks } from "../../api/kinds/certificates/pem.js";
import { parseCertificateRequest } from "../../api/kinds/certificates/request.js";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../api/kinds/schema/api/certificates.v1.js";

const KUBELET_CLIENT = "kubernetes.io/kube-apiserver-client-kubelet";
const KUBELET_SERVING = "kubernetes.io/kubelet-serving";
const CLIENT = "kubernetes.io/kube-apiserver-client";

const HOUR_MS = 3600_000;
const YEAR_SECONDS = 365 * 24 * 3600;
const MIN_SECONDS = 600;

const conditionsOf = (request: CertificateSigningRequest): readonly CertificateSigningRequestCondition[] =>
  request.status?.conditions ?? [];
const hasCondition = (request: CertificateSigningRequest, type: string): boolean =>
  conditionsOf(request).some((condition) => condition.type === type);
const usagesOf = (request: CertificateSigningRequest): readonly string[] => request.spec?.usages ?? [];

/** A permission that auto-approves a CSR, and the message of that approval. */
interface SelfApproval {
  readonly subresource: "selfnodeclient" | "nodeclient";
  readonly message: string;
}

/** The permissions that would auto-approve a pending CSR. Source: approver/sarapprove.go. */
export function planApproval(request: CertificateSigningRequest): readonly SelfApproval[] {
  const { status, spec } = request;
  if (
    status?.certificate ||
    hasCondition(request, "Approved") ||
    hasCondition(request, "Denied") ||
    spec?.signerName !== KUBELET_CLIENT
  )
    return [];
  const parsed = parseCertificateRequest(spec.request);
  if (validateKubeletClientCSR(parsed, usagesOf(request)) !== undefined) return [];
  const node: SelfApproval = {
    subresource: "nodeclient",
    message: "Auto approving kubelet client certificate after SubjectAccessReview.",
  };
  const self: SelfApproval = {
    subresource: "selfnodeclient",
    message: "Auto approving self kubelet client certificate after SubjectAccessReview.",
  };
  return spec.username === parsed.subject.commonName ? [self, node] : [node];
}

/** The certificate's lifetime in seconds, or the reason why the CSR fails. */
type Signing = { readonly seconds: number } | { readonly fault: string };

/** Decides whether a built-in signer signs or fails a CSR. Source: signer/signer.go. */
export function planSigning(request: CertificateSigningRequest): Signing | undefined {
  if (request.status?.certificate || !hasCondition(request, "Approved") || hasCondition(request, "Denied"))
    return undefined;
  if (conditionsOf(request).some((condition) => condition.type === "Failed" && (condition.status ?? "True") === "True"))
    return undefined;
  const rule = RULES[request.spec?.signerName ?? ""];
  if (!rule) return undefined;
  const fault = rule(request);
  if (fault !== undefined) return { fault };
  return { seconds: Math.min(Math.max(request.spec?.expirationSeconds ?? YEAR_SECONDS, MIN_SECONDS), YEAR_SECONDS) };
}

/** Each validator returns an error message, or undefined if the signer accepts the CSR. */
const RULES: Readonly<Record<string, (request: CertificateSigningRequest) => string | undefined>> = {
  [KUBELET_SERVING]: (request) =>
    validateKubeletServingCSR(parseCertificateRequest(request.spec?.request), usagesOf(request)),
  [KUBELET_CLIENT]: (request) =>
    validateKubeletClientCSR(parseCertificateRequest(request.spec?.request), usagesOf(request)),
  [CLIENT]: (request) => validateClientUsages(usagesOf(request)),
};

const PURPOSE = "client auth";

function validateClientUsages(usages: readonly string[]): string | undefined {
  const other = usages.find((usage) => ![PURPOSE, "digital signature", "key encipherment"].includes(usage));
  if (other !== undefined) return `invalid usage for client certificate: ${other}`;
  return usages.includes(PURPOSE) ? undefined : `missing required usage for client certificate: ${PURPOSE}`;
}

/** Whether a request is old enough to be deleted. Source: cleaner/cleaner.go. */
export function isOverdue(request: CertificateSigningRequest, now: number): boolean {
  const olderThan = (time: string | null | undefined, ms: number): boolean => !!time && now - Date.parse(time) > ms;
  const conditions = conditionsOf(request);
  const certificate: string = request.status?.certificate ?? "";
  if (conditions.length === 0) return olderThan(request.metadata.creationTimestamp, 24 * HOUR_MS);
  return conditions.some(({ type, lastUpdateTime }) => {
    if (type === "Denied" || type === "Failed") return olderThan(lastUpdateTime, HOUR_MS);
    if (type !== "Approved") return false;
    if (certificate === "") return olderThan(lastUpdateTime, 24 * HOUR_MS);
    return olderThan(lastUpdateTime, HOUR_MS) || isExpired(certificate, now);
  });
}

function isExpired(certificate: string, now: number): boolean {
  const [first] = pemBlocks(certificate);
  try {
    return first !== undefined && Date.parse(new X509Certificate(first.bytes).validTo) < now;
  } catch {
    return false;
  }
}
