import { X509Certificate } from "node:crypto";
import { validateKubeletClientCSR, validateKubeletServingCSR } from "../../api/kinds/certificates/kubelet.js";
import { pemBlocks } from "../../api/kinds/certificates/pem.js";
import { parseCertificateRequest } from "../../api/kinds/certificates/request.js";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../api/kinds/schema/api/certificates.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

const KUBELET_CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client-kubelet";
const KUBELET_SERVING_SIGNER = "kubernetes.io/kubelet-serving";
const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";

const HOUR_MS = 3600_000;
const YEAR_SECONDS = 365 * 24 * 3600;
const MIN_LIFETIME_SECONDS = 600;

const conditionsOf = (request: CertificateSigningRequest): readonly CertificateSigningRequestCondition[] =>
  request.status?.conditions ?? [];
const hasCondition = (request: CertificateSigningRequest, type: string): boolean =>
  conditionsOf(request).some((condition) => condition.type === type);
const usagesOf = (request: CertificateSigningRequest): readonly string[] => request.spec?.usages ?? [];

/**
 * One way for a CSR to be approved automatically: the requester needs permission to create `subresource`. `message`
 * goes into the Approved condition.
 */
interface AutoApproval {
  readonly subresource: "selfnodeclient" | "nodeclient";
  readonly message: string;
}

/**
 * Lists the permissions that qualify a pending CSR for automatic approval. The requester needs only one of them.
 * Source: approver/sarapprove.go.
 */
export function planApproval(request: CertificateSigningRequest): readonly AutoApproval[] {
  const { status, spec } = request;
  const isDecided = hasCondition(request, "Approved") || hasCondition(request, "Denied");
  if (status?.certificate || isDecided || spec?.signerName !== KUBELET_CLIENT_SIGNER) return [];
  const parsed = parseCertificateRequest(spec.request);
  if (validateKubeletClientCSR(parsed, usagesOf(request)) !== undefined) return [];

  const nodeApproval: AutoApproval = {
    subresource: "nodeclient",
    message: "Auto approving kubelet client certificate after SubjectAccessReview.",
  };
  const selfApproval: AutoApproval = {
    subresource: "selfnodeclient",
    message: "Auto approving self kubelet client certificate after SubjectAccessReview.",
  };
  return spec.username === parsed.subject.commonName ? [selfApproval, nodeApproval] : [nodeApproval];
}

/** The certificate's lifetime in seconds, or the reason why the CSR fails. */
type SigningPlan = { readonly durationSeconds: number } | { readonly fault: string };

/**
 * Decides whether a built-in signer signs or fails a CSR. Returns undefined if there is nothing to do. Source:
 * signer/signer.go.
 */
export function planSigning(request: CertificateSigningRequest): SigningPlan | undefined {
  const isApproved = hasCondition(request, "Approved") && !hasCondition(request, "Denied");
  if (request.status?.certificate || !isApproved) return undefined;
  const hasFailed = conditionsOf(request).some(
    ({ type, status }) => type === "Failed" && (status ?? "True") === "True",
  );
  if (hasFailed) return undefined;

  const validate = VALIDATORS_BY_SIGNER[request.spec?.signerName ?? ""];
  if (!validate) return undefined;
  const fault = validate(request);
  if (fault !== undefined) return { fault };

  const requestedSeconds = request.spec?.expirationSeconds ?? YEAR_SECONDS;
  return { durationSeconds: Math.min(Math.max(requestedSeconds, MIN_LIFETIME_SECONDS), YEAR_SECONDS) };
}

/** Each validator returns an error message, or undefined if the signer accepts the CSR. */
const VALIDATORS_BY_SIGNER: Readonly<Record<string, (request: CertificateSigningRequest) => string | undefined>> = {
  [KUBELET_SERVING_SIGNER]: (request) =>
    validateKubeletServingCSR(parseCertificateRequest(request.spec?.request), usagesOf(request)),
  [KUBELET_CLIENT_SIGNER]: (request) =>
    validateKubeletClientCSR(parseCertificateRequest(request.spec?.request), usagesOf(request)),
  [CLIENT_SIGNER]: (request) => validateClientUsages(usagesOf(request)),
};

const CLIENT_AUTH_USAGE = "client auth";

function validateClientUsages(usages: readonly string[]): string | undefined {
  const invalidUsage = usages.find(
    (usage) => ![CLIENT_AUTH_USAGE, "digital signature", "key encipherment"].includes(usage),
  );
  if (invalidUsage !== undefined) return `invalid usage for client certificate: ${invalidUsage}`;
  return usages.includes(CLIENT_AUTH_USAGE)
    ? undefined
    : `missing required usage for client certificate: ${CLIENT_AUTH_USAGE}`;
}

/** Whether a request is old enough to be deleted. Source: cleaner/cleaner.go. */
export function isDueForDeletion(request: CertificateSigningRequest, now: number): boolean {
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
  return unlessThrows(() => first !== undefined && Date.parse(new X509Certificate(first.bytes).validTo) < now) ?? false;
}
