/**
 * The table columns of CertificateSigningRequests. Source: pkg/printers/internalversion printCertificateSigningRequest.
 */
import { AGE_COLUMN, column, humanDuration, objectPrinter } from "../../printing.js";
import type { CertificateSigningRequest } from "../../schema/api/certificates.v1.js";

/** Formats a CSR's status. Denied takes precedence over Approved, and Failed and Issued are appended. */
function formatStatus(object: CertificateSigningRequest): string {
  const types = new Set((object.status?.conditions ?? []).map((condition) => condition.type));
  const decision = ["Denied", "Approved"].find((type) => types.has(type)) ?? "Pending";
  const parts = [decision];
  if (types.has("Failed")) parts.push("Failed");
  if (object.status?.certificate) parts.push("Issued");
  return parts.join(",");
}

export const certificateSigningRequestPrinter = objectPrinter<CertificateSigningRequest>(
  [
    AGE_COLUMN,
    column(
      "SignerName",
      "string",
      'Requested signer for the request. It is a qualified name in the form: `scope-hostname.io/name`. If empty, it will be defaulted:\n 1. If it\'s a kubelet client certificate, it is assigned\n    "kubernetes.io/kube-apiserver-client-kubelet".\n 2. If it\'s a kubelet serving certificate, it is assigned\n    "kubernetes.io/kubelet-serving".\n 3. Otherwise, it is assigned "kubernetes.io/legacy-unknown".\nDistribution of trust for signers happens out of band. You can select on this field using `spec.signerName`.',
    ),
    column("Requestor", "string", "Base64-encoded PKCS#10 CSR data"),
    column(
      "RequestedDuration",
      "string",
      "expirationSeconds is the requested duration of validity of the issued certificate. The certificate signer may issue a certificate with a different validity duration so a client must check the delta between the notBefore and and notAfter fields in the issued certificate to determine the actual duration.\n\nThe v1.22+ in-tree implementations of the well-known Kubernetes signers will honor this field as long as the requested duration is not greater than the maximum duration they will honor per the --cluster-signing-duration CLI flag to the Kubernetes controller manager.\n\nCertificate signers may not honor this field for various reasons:\n\n  1. Old signer that is unaware of the field (such as the in-tree\n     implementations prior to v1.22)\n  2. Signer whose configured maximum is shorter than the requested duration\n  3. Signer whose configured minimum is longer than the requested duration\n\nThe minimum valid value for expirationSeconds is 600, i.e. 10 minutes.",
    ),
    column("Condition", "string", "Conditions applied to the request, such as approval or denial."),
  ],
  (request) => [
    request.spec?.signerName || "<none>",
    request.spec?.username ?? "",
    typeof request.spec?.expirationSeconds === "number"
      ? humanDuration(request.spec.expirationSeconds * 1000)
      : "<none>",
    formatStatus(request),
  ],
);
