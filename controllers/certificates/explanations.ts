/** Explains for `mockube why` what a CertificateSigningRequest is waiting for. */

import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../api/kinds/schema/api/certificates.v1.js";
import type { DecisionStatement } from "../../client/explanations/journal.js";
import { say, verbatim } from "../../client/explanations/phrase.js";

export function explainRequest({ metadata, spec, status }: CertificateSigningRequest): DecisionStatement[] {
  if (status?.certificate || metadata.deletionTimestamp) return [];
  const { name = "" } = metadata;
  const about = { kind: "CertificateSigningRequest", name };
  const state = say`has no certificate`;
  const conditions: readonly CertificateSigningRequestCondition[] = status?.conditions ?? [];
  const rejection = conditions.find(({ type }) => type === "Denied" || type === "Failed");
  if (rejection)
    return [
      {
        about,
        state,
        because: rejection.message ? verbatim(rejection.message) : say`it is ${rejection.type}`,
        rule: rejection.type,
        isFailure: true,
      },
    ];
  if (!conditions.some(({ type }) => type === "Approved"))
    return [{ about, state, because: say`nobody has approved it yet`, rule: "approval", isFailure: true }];
  return [
    {
      about,
      state,
      because: say`signer ${spec.signerName} has not signed it`,
      rule: "spec.signerName",
      unblocks: say`a client writes the certificate into its status`,
    },
  ];
}
