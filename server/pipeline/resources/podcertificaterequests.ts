import {
  outcomeOf,
  validateRequestStatusUpdate,
} from "../../../api/kinds/certificates/podcertificaterequest/status.js";
import type { PodCertificateRequest } from "../../../api/kinds/schema/api/certificates.v1.js";
import { collectErrors, forbidden, quote } from "../../../api/machinery/field.js";
import { isAuthorizedForSigner } from "../admission/certificates.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";

/**
 * Returns the cluster's time or the machine's, whichever is closer to the certificate's notBefore. A signer may use
 * either clock, and they differ once the cluster's clock has been advanced.
 */
function signerTime({ status }: PodCertificateRequest, clusterTime: number): number {
  const notBefore = Date.parse(status?.notBefore ?? "");
  const machineTime = Date.now();
  return Math.abs(machineTime - notBefore) < Math.abs(clusterTime - notBefore) ? machineTime : clusterTime;
}

/**
 * Validates status updates. Issuing, denying or failing a request needs the `sign` verb on its signer. Source:
 * pkg/registry/certificates/podcertificaterequest StatusStrategy.
 */
export const podCertificateRequests: ResourceHook<PodCertificateRequest> = {
  validate(request, old, { kind, subresource }, ctx, services) {
    if (!old || subresource !== "status" || !kind.schema.builtIn) return [];
    const errors = collectErrors(() => validateRequestStatusUpdate(request, old, signerTime(request, services.now())));
    // The permission is needed only if this update gives a pending request its outcome. No other status change is
    // valid.
    if (errors.length > 0 || outcomeOf(old) || !outcomeOf(request)) return errors;
    const { signerName } = old.spec;
    if (isAuthorizedForSigner("sign", signerName, ctx, services)) return [];
    return [
      forbidden(
        "spec.signerName",
        `User ${quote(ctx.user.name)} is not permitted to "sign" for signer ${quote(signerName)}`,
      ),
    ];
  },
};
