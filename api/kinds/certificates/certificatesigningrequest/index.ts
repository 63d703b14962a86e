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

type SigningCondition = CertificateSigningRequestCondition;
const conditionsOf = (object: CertificateSigningRequest): SigningCondition[] => object.status?.conditions ?? [];

/** Undoes edits of the Approved and Denied conditions. Additions and removals stay, for validation to reject. */
function withStoredDecisions(
  sent: readonly SigningCondition[],
  stored: readonly SigningCondition[],
): SigningCondition[] {
  const originals = new Map<string, SigningCondition[]>();
  for (const type of ["Approved", "Denied"]) {
    const [before, after] = [stored, sent].map((list) => list.filter((condition) => condition.type === type));
    if (before.length === after.length) originals.set(type, before);
  }
  return sent.map((condition) => originals.get(condition.type)?.shift() ?? condition);
}

/** Fills in missing times. A condition whose status is unchanged keeps its transition time. */
function withTimes(
  conditions: readonly SigningCondition[],
  stored: readonly SigningCondition[],
  { now }: PrepareContext,
): SigningCondition[] {
  const stateOf = (condition: SigningCondition): string => JSON.stringify([condition.type, condition.status]);
  // The list is reversed so that the first of equal states wins.
  const since = new Map([...stored].reverse().map((condition) => [stateOf(condition), condition.lastTransitionTime]));
  const time = formatTime(now);
  return conditions.map((condition) => ({
    ...condition,
    lastUpdateTime: condition.lastUpdateTime ?? time,
    lastTransitionTime: condition.lastTransitionTime || since.get(stateOf(condition)) || time,
  }));
}

const status = statusView<CertificateSigningRequest>({
  resetFields: [["spec"], ["status", "conditions"]],
  prepareForUpdate(object, old, ctx) {
    if (!object.status?.conditions) return;
    const stored = conditionsOf(old);
    object.status.conditions = withTimes(withStoredDecisions(conditionsOf(object), stored), stored, ctx);
  },
  validateUpdate: (object, old) => validateCertificateSigningRequestUpdate(object, old, { canSetCertificate: true }),
});

const approval: ViewSubresource<CertificateSigningRequest> = {
  name: "approval",
  tableless: true,
  resetFields: [["spec"], ["status", "certificate"]],
  verbs: VIEW_VERBS,
  prepareForUpdate(object, old, ctx) {
    const sent = object.status?.conditions;
    object.spec = old.spec;
    object.status = { ...old.status };
    if (sent) object.status.conditions = withTimes(sent, conditionsOf(old), ctx);
    else delete object.status.conditions;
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
