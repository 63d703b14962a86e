import {
  chargeQuotas,
  evaluatorOf,
  type QuotaEvaluationContext,
} from "../../../api/kinds/core/resourcequota/usage/index.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { maskResourceList, resourceListsEqual } from "../../../api/kinds/resource-list.js";
import { DEVICE_CLASSES, PODS, RESOURCE_CLAIMS, RESOURCE_QUOTAS } from "../../../api/kinds/resources.js";
import type { ResourceQuota } from "../../../api/kinds/schema/api/core.v1.js";
import { toStorageVersion } from "../../objects/entries.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices, RequestContext } from "../contracts/types.js";
import { modifyInTransaction } from "../verbs/update.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject, lookupObjectAt, lookupObjects } from "./lookup.js";

/**
 * The request context for updating a quota's usage. That update is made as the API server, not as the requesting user.
 */
const SERVER_CONTEXT: RequestContext = {
  user: { name: "system:apiserver", groups: ["system:authenticated", "system:masters"] },
  userAgent: "kube-apiserver",
  fieldManager: "",
  dryRun: false,
  fieldValidation: "Ignore",
  warn() {},
};

/**
 * Charges a write to the namespace's quotas, or rejects it if it exceeds one. The usage is updated in the same commit
 * as the object. (Upstream updates it first, and corrects failed writes at the next resync.) Source: apiserver
 * pkg/admission/plugin/resourcequota.
 */
export const resourceQuota: AdmissionPlugin = {
  name: "ResourceQuota",
  operations: ["CREATE", "UPDATE"],
  validate(attributes, ctx, services) {
    const { kind, operation, object, oldObject, subresource } = attributes;
    if (!object || !kind.namespaced) return;
    const quotas = lookupObjects(services, RESOURCE_QUOTAS, attributes.namespace);
    const evaluator = quotas.length > 0 ? evaluatorOf(kind.group, kind.resource) : undefined;
    if (!evaluator) return;
    // Quotas only count custom objects, without reading their fields, so those objects need no conversion.
    const toStoredForm = (value: ApiObject): ApiObject =>
      kind.schema.builtIn ? toStorageVersion(kind, value, services) : value;
    const request = {
      operation: operation as "CREATE" | "UPDATE",
      subresource,
      object: toStoredForm(object),
      old: oldObject && toStoredForm(oldObject),
    };
    const context = createEvaluationContext(services);
    const { policiesAt } = ctx;
    if (policiesAt !== undefined) {
      const earlier = chargeQuotas(evaluator, withLimitsAt(services, quotas, policiesAt), request, context);
      if ("refused" in earlier) throw admissionForbidden(attributes, earlier.refused);
    }
    const charges = chargeQuotas(evaluator, quotas, request, context, policiesAt === undefined);
    if ("refused" in charges) throw admissionForbidden(attributes, charges.refused);
    if (ctx.dryRun) return;
    for (const { quota, used } of charges) {
      if (resourceListsEqual(quota.status?.used, used)) continue;
      const { name = "", namespace = "" } = quota.metadata;
      const target = { kind: services.kinds.require(RESOURCE_QUOTAS), namespace, name, subresource: "status" };
      modifyInTransaction(services, SERVER_CONTEXT, target, (current) => ({
        ...current,
        status: { ...current.status, used: { ...used } },
      }));
    }
  },
};

/** Returns the quotas that existed at a revision, with their limits of that time and their current usage. */
const withLimitsAt = (services: DecisionServices, quotas: readonly ResourceQuota[], at: number): ResourceQuota[] =>
  quotas.flatMap(({ metadata, status }) => {
    const earlier = lookupObjectAt(services, RESOURCE_QUOTAS, metadata, at);
    if (!earlier) return [];
    const used = { ...earlier.status?.used, ...status?.used };
    return [{ ...earlier, status: { used, hard: maskResourceList(earlier.spec?.hard ?? {}, Object.keys(used)) } }];
  });

const createEvaluationContext = (services: DecisionServices): QuotaEvaluationContext => ({
  now: services.now(),
  deviceClasses: () => lookupObjects(services, DEVICE_CLASSES),
  pod: (namespace, name) => lookupObject(services, PODS, name, namespace),
  resourceClaims: (namespace) => lookupObjects(services, RESOURCE_CLAIMS, namespace),
});
