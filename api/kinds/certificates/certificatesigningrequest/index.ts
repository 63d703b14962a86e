/** CertificateSigningRequest. Source: pkg/registry/certificates/certificates. */

import { builtInKind } from "../../builtin.js";
import type { Kind, PrepareContext, ViewSubresource } from "../../kind.js";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../schema/api/certificates.v1.js";
import { keepStatus, statusView, VIEW_VERBS } from "../../status.js";
import { formatTime } from "../../time.js";
import { certificateSigningRequestPrinter } from "./printer.js";
import { validateCertificateSigningRequest, validateCertificateSigningRequestUpdate } from "./validate.js";

type SigningCondition = Partial<CertificateSigningRequestCondition>;
const conditionsOf = (object: CertificateSigningRequest): SigningCondition[] => object.status?.conditions ?? [];

/**
 * Fills in the missing timestamps of conditions. A condition whose status has not changed keeps its stored transition
 * time. Source: populateConditionTimestamps.
 */
function populateTimestamps(
  object: CertificateSigningRequest,
  old: CertificateSigningRequest,
  { now }: PrepareContext,
): void {
  for (const condition of conditionsOf(object)) {
    condition.lastUpdateTime ??= formatTime(now);
    if (condition.lastTransitionTime) continue;
    const existing = conditionsOf(old).find(
      (oldCondition) =>
        oldCondition.type === condition.type &&
        oldCondition.status === condition.status &&
        oldCondition.lastTransitionTime,
    );
    condition.lastTransitionTime = existing?.lastTransitionTime ?? formatTime(now);
  }
}

/**
 * Replaces the conditions of one type with the stored ones. Does nothing if the update adds or removes such a
 * condition, so that validation can reject the update. Source: preserveConditionInstances.
 */
function preserveConditions(object: CertificateSigningRequest, old: CertificateSigningRequest, type: string): void {
  const storedConditions = conditionsOf(old).filter((condition) => condition.type === type);
  const conditions = conditionsOf(object);
  if (storedConditions.length !== conditions.filter((condition) => condition.type === type).length) return;
  for (const [i, condition] of conditions.entries())
    if (condition.type === type) conditions[i] = storedConditions.shift() as SigningCondition;
}

const status = statusView<CertificateSigningRequest>({
  resetFields: [["spec"], ["status", "conditions"]],
  prepareForUpdate(object, old, ctx) {
    preserveConditions(object, old, "Approved");
    preserveConditions(object, old, "Denied");
    populateTimestamps(object, old, ctx);
  },
  validateUpdate: (object, old) => validateCertificateSigningRequestUpdate(object, old, { canSetCertificate: true }),
});

const approval: ViewSubresource<CertificateSigningRequest> = {
  name: "approval",
  tableless: true,
  resetFields: [["spec"], ["status", "certificate"]],
  verbs: VIEW_VERBS,
  prepareForUpdate(object, old, ctx) {
    populateTimestamps(object, old, ctx);
    const conditions = object.status?.conditions;
    object.spec = old.spec;
    object.status = { ...old.status, conditions };
    if (conditions === undefined) delete object.status.conditions;
  },
  validateUpdate: (object, old) => validateCertificateSigningRequestUpdate(object, old, { canSetApproval: true }),
};

export const certificateSigningRequest: Kind<CertificateSigningRequest> = {
  ...builtInKind("certificates.k8s.io/v1", "CertificateSigningRequest"),
  shortNames: ["csr"],
  namespaced: false,
  validateName: () => [],
  prepareForCreate(object, { user, uid, groups, extra }) {
    // Replace any identity that the client has sent with that of the authenticated user.
    const spec = { ...object.spec };
    for (const key of ["username", "uid", "groups", "extra"] as const) delete spec[key];
    if (user) spec.username = user;
    if (uid) spec.uid = uid;
    if (groups?.length) spec.groups = [...groups];
    if (extra && Object.keys(extra).length)
      spec.extra = Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, [...values]]));
    object.spec = spec;
    object.status = {};
  },
  prepareForUpdate(object, old) {
    object.spec = old.spec;
    keepStatus(object, old);
  },
  validate: validateCertificateSigningRequest,
  validateUpdate: (object, old) => validateCertificateSigningRequestUpdate(object, old, {}),
  selectable: { "spec.signerName": (object) => object.spec?.signerName ?? "" },
  resetFields: [["spec"], ["status"]],
  status,
  views: [approval],
  printer: certificateSigningRequestPrinter,
};
