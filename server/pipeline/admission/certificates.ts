import { parseCertificateRequest, RequestError } from "../../../api/kinds/certificates/request.js";
import type { KubeObject } from "../../../api/kinds/object.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { quote } from "../../../api/machinery/field.js";
import type { DecisionServices, RequestContext } from "../types.js";
import { admissionForbidden } from "./errors.js";
import type { AdmissionAttributes, AdmissionPlugin } from "./types.js";

const isSigningRequest = ({ kind }: AdmissionAttributes): boolean =>
  kind.group === "certificates.k8s.io" && kind.resource === "certificatesigningrequests";

/** The old object of an update; undefined for other kinds and for other subresources. */
const getOldObject = (a: AdmissionAttributes, subresource: string): KubeObject | undefined =>
  a.subresource === subresource && isSigningRequest(a) ? a.old : undefined;

/**
 * Whether the user has a right on a signer, or on all signers of its domain. Source: pkg/certauthorization
 * IsAuthorizedForSignerName.
 */
function isAuthorizedForSigner(
  verb: string,
  signer: string,
  { user, trusted }: RequestContext,
  { authorizer }: DecisionServices,
): boolean {
  if (trusted) return true;
  const asks = { user, verb, group: "certificates.k8s.io", resource: "signers", subresource: "", namespace: "" };
  const all = `${signer.split("/")[0]}/*`;
  return (
    authorizer.authorize({ ...asks, name: signer }).allowed || authorizer.authorize({ ...asks, name: all }).allowed
  );
}

/**
 * To approve or deny a request, a user needs a right on its signer. The signer is that of the stored request. Source:
 * plugin/pkg/admission/certificates/approval.
 */
export const certificateApproval: AdmissionPlugin = {
  name: "CertificateApproval",
  operations: ["UPDATE"],
  validate(a, ctx, services) {
    const old = getOldObject(a, "approval");
    if (!old) return;
    const signer: string = old.spec?.signerName ?? "";
    if (!isAuthorizedForSigner("approve", signer, ctx, services))
      throw admissionForbidden(a, `user not permitted to approve requests with signerName ${quote(signer)}`);
  },
};

/**
 * To add the certificate or conditions to a request, a user needs the right to sign for its signer. Source:
 * plugin/pkg/admission/certificates/signing.
 */
export const certificateSigning: AdmissionPlugin = {
  name: "CertificateSigning",
  operations: ["UPDATE"],
  validate(a, ctx, services) {
    const old = getOldObject(a, "status");
    if (!old) return;
    const [was, is] = [old.status, a.object?.status];
    if ((was?.certificate ?? "") === (is?.certificate ?? "") && semanticEqual(was?.conditions, is?.conditions)) return;
    const signer: string = old.spec?.signerName ?? "";
    if (!isAuthorizedForSigner("sign", signer, ctx, services))
      throw admissionForbidden(a, `user not permitted to sign requests with signerName ${quote(signer)}`);
  },
};

const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";
const MASTERS = "system:masters";

/**
 * A certificate cannot make its user an administrator. Source: plugin/pkg/admission/certificates/subjectrestriction.
 */
export const certificateSubjectRestriction: AdmissionPlugin = {
  name: "CertificateSubjectRestriction",
  operations: ["CREATE"],
  validate(a) {
    if (a.subresource !== "" || !isSigningRequest(a) || a.object?.spec?.signerName !== CLIENT_SIGNER) return;
    if (organizations(a).includes(MASTERS))
      throw admissionForbidden(a, `use of ${CLIENT_SIGNER} signer with ${MASTERS} group is not allowed`);
  },
};

function organizations(a: AdmissionAttributes): readonly string[] {
  try {
    return parseCertificateRequest(a.object?.spec?.request).subject.organization;
  } catch (error) {
    if (error instanceof RequestError) throw admissionForbidden(a, `failed to parse CSR: ${error.message}`);
    throw error;
  }
}
