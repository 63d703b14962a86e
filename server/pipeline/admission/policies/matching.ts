/**
 * Matches requests against policies and bindings. Source: apiserver
 * pkg/admission/plugin/policy/{matching/matching.go,generic/plugin.go}.
 */

import { isVirtualResource } from "../../../../api/kinds/admissionregistration/virtual-resources.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { NAMESPACES } from "../../../../api/kinds/resources.js";
import type { AdmissionAttributes } from "../../contracts/admission.js";
import type { DecisionServices } from "../../contracts/types.js";
import { lookupObject } from "../lookup.js";
import { matchesSelectors, matchRules, toWebhookRequest, type WebhookRequest } from "../webhooks/matching.js";
import type { MatchConstraints } from "./policies.js";

/** The resources of admission policies and their bindings. No policy applies to requests for these. */
const EXEMPT = new Set([
  "admissionregistration.k8s.io/validatingadmissionpolicies",
  "admissionregistration.k8s.io/validatingadmissionpolicybindings",
  "admissionregistration.k8s.io/mutatingadmissionpolicies",
  "admissionregistration.k8s.io/mutatingadmissionpolicybindings",
]);

/** Prepares a request for policy matching, or returns undefined if its resource is exempt. */
export const toPolicyRequest = (attributes: AdmissionAttributes): WebhookRequest | undefined =>
  EXEMPT.has(`${attributes.kind.group}/${attributes.kind.resource}`) || isVirtualResource(attributes.kind)
    ? undefined
    : toWebhookRequest(attributes);

/** Returns the version of the resource that the constraints match, if any. Throws if a selector cannot be evaluated. */
export function matchConstraints(
  constraints: MatchConstraints,
  request: WebhookRequest,
  services: DecisionServices,
): Kind | undefined {
  const { object, kind } = request.attributes;
  const { resourceRules = [], excludeResourceRules = [], matchPolicy } = constraints.resources;
  const matchedKind = resourceRules.length === 0 ? kind : matchRules(resourceRules, matchPolicy, request, services);
  if (!matchedKind || matchRules(excludeResourceRules, matchPolicy, request, services)) return undefined;
  return matchesSelectors(constraints, request, object, services) ? matchedKind : undefined;
}

/**
 * Returns the Namespace that contains the request's object. Undefined for cluster-scoped objects, including Namespaces.
 */
export function getRequestNamespace(
  { attributes, subject }: WebhookRequest,
  services: DecisionServices,
): ApiObject | undefined {
  const { kind, objectType = kind } = attributes;
  if (subject.namespace === "" || (objectType.kind === "Namespace" && objectType.group === "")) return undefined;
  return lookupObject(services, NAMESPACES, subject.namespace);
}
