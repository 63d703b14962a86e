import { CertificateRequestError, parseCertificateRequest } from "../../../api/kinds/certificates/request.js";
import { CLUSTER_TRUST_BUNDLES, SIGNING_REQUESTS } from "../../../api/kinds/resources.js";
import type { CertificateSigningRequest } from "../../../api/kinds/schema/api/certificates.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { quote } from "../../../api/machinery/field.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices, RequestContext } from "../contracts/types.js";
import { admissionForbidden } from "./errors.js";
import { isOnlyMutatingGCFields } from "./owner-references.js";
import { isWriteOf } from "./request.js";

/**
 * Whether the user has a permission on a signer, or on all signers of its domain. Source: pkg/certauthorization
 * IsAuthorizedForSignerName.
 */
export function isAuthorizedForSigner(
  verb: string,
  signer: string,
  { user, trusted }: RequestContext,
  { authorizer }: DecisionServices,
): boolean {
  if (trusted) return true;
  const attributes = { user, verb, group: "certificates.k8s.io", resource: "signers", subresource: "", namespace: "" };
  const wildcard = `${signer.split("/")[0]}/*`;
  return (
    authorizer.authorize({ ...attributes, name: signer }).allowed ||
    authorizer.authorize({ ...attributes, name: wildcard }).allowed
  );
}

/**
 * Requires the `approve` permission on a CSR's signer to approve or deny it. The signer name is taken from the stored
 * CSR, not from the update. Source: plugin/pkg/admission/certificates/approval.
 */
export const certificateApproval: AdmissionPlugin = {
  name: "CertificateApproval",
  operations: ["UPDATE"],
  validate(attributes, ctx, services) {
    if (!isWriteOf(attributes, SIGNING_REQUESTS, "approval") || !attributes.oldObject) return;
    const signer = attributes.oldObject.spec?.signerName ?? "";
    if (!isAuthorizedForSigner("approve", signer, ctx, services))
      throw admissionForbidden(attributes, `user not permitted to approve requests with signerName ${quote(signer)}`);
  },
};

/**
 * Requires the `sign` permission on a CSR's signer to change its certificate or conditions. Source:
 * plugin/pkg/admission/certificates/signing.
 */
export const certificateSigning: AdmissionPlugin = {
  name: "CertificateSigning",
  operations: ["UPDATE"],
  validate(attributes, ctx, services) {
    if (!isWriteOf(attributes, SIGNING_REQUESTS, "status") || !attributes.oldObject) return;
    const oldStatus = attributes.oldObject.status;
    const newStatus = attributes.object.status;
    const hasSameCertificate = (oldStatus?.certificate ?? "") === (newStatus?.certificate ?? "");
    if (hasSameCertificate && semanticEqual(oldStatus?.conditions, newStatus?.conditions)) return;

    const signer = attributes.oldObject.spec?.signerName ?? "";
    if (!isAuthorizedForSigner("sign", signer, ctx, services))
      throw admissionForbidden(attributes, `user not permitted to sign requests with signerName ${quote(signer)}`);
  },
};

/**
 * Writing a signer's ClusterTrustBundle needs the `attest` verb. Source: plugin/pkg/admission/certificates/ctbattest.
 */
export const clusterTrustBundleAttest: AdmissionPlugin = {
  name: "ClusterTrustBundleAttest",
  operations: ["CREATE", "UPDATE"],
  validate(attributes, ctx, services) {
    if (!isWriteOf(attributes, CLUSTER_TRUST_BUNDLES)) return;
    const signer = attributes.object.spec?.signerName;
    if (!signer) return;
    // Changing only the owner references or finalizers needs no permission on the signer.
    if (attributes.oldObject && isOnlyMutatingGCFields(attributes.object, attributes.oldObject)) return;
    if (!isAuthorizedForSigner("attest", signer, ctx, services))
      throw admissionForbidden(attributes, `user not permitted to attest for signerName ${quote(signer)}`);
  },
};

const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";
const MASTERS = "system:masters";

/**
 * Prevents CSRs from requesting a client certificate for system:masters. Source:
 * plugin/pkg/admission/certificates/subjectrestriction.
 */
export const certificateSubjectRestriction: AdmissionPlugin = {
  name: "CertificateSubjectRestriction",
  operations: ["CREATE"],
  validate(attributes) {
    if (!isWriteOf(attributes, SIGNING_REQUESTS) || attributes.object.spec?.signerName !== CLIENT_SIGNER) return;
    if (requestedOrganizations(attributes).includes(MASTERS))
      throw admissionForbidden(attributes, `use of ${CLIENT_SIGNER} signer with ${MASTERS} group is not allowed`);
  },
};

function requestedOrganizations(attributes: AdmissionAttributes<CertificateSigningRequest>): readonly string[] {
  try {
    return parseCertificateRequest(attributes.object?.spec?.request).subject.organization;
  } catch (error) {
    if (error instanceof CertificateRequestError)
      throw admissionForbidden(attributes, `failed to parse CSR: ${error.message}`);
    throw error;
  }
}
