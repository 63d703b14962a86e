/**
 * Matches requests against the rules and selectors of webhooks and policies. Source: apiserver
 * pkg/admission/plugin/webhook/generic/webhook.go ShouldCallHook.
 */
import {
  type AdmissionSubject,
  isExemptFromAdmission,
  matchesRule,
} from "../../../../api/kinds/admissionregistration/matching.js";
import { isVirtualResource } from "../../../../api/kinds/admissionregistration/virtual-resources.js";
import { apiVersionOf, type Kind, storedKind } from "../../../../api/kinds/kind.js";
import { labelSelectorAsSelector, type Selector, SelectorError } from "../../../../api/kinds/labels.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { Release } from "../../../../api/kinds/releases/types.js";
import { NAMESPACES } from "../../../../api/kinds/resources.js";
import type {
  MatchResources,
  NamedRuleWithOperations as Rule,
} from "../../../../api/kinds/schema/api/admissionregistration.v1.js";
import { ApiError, internalError, notFound } from "../../../errors.js";
import type { AdmissionAttributes } from "../../contracts/admission.js";
import type { DecisionServices } from "../../contracts/types.js";
import { hasSubresource } from "../../write/strategy.js";
import { lookupObject } from "../lookup.js";

/** The label selectors of a webhook or policy. They are parsed when the first request needs them. */
export class WebhookSelectors {
  #namespaces: Selector | undefined;
  #objects: Selector | undefined;

  constructor(private readonly selectors: Pick<MatchResources, "namespaceSelector" | "objectSelector">) {}

  get namespaces(): Selector {
    this.#namespaces ??= labelSelectorAsSelector(this.selectors.namespaceSelector);
    return this.#namespaces;
  }

  get objects(): Selector {
    this.#objects ??= labelSelectorAsSelector(this.selectors.objectSelector);
    return this.#objects;
  }
}

/** A request as webhooks see it. */
export interface WebhookRequest {
  readonly attributes: AdmissionAttributes;
  readonly name: string;
  readonly subject: AdmissionSubject;
}

const isNamespaceRequest = ({ kind }: AdmissionAttributes): boolean =>
  kind.resource === "namespaces" && kind.group === "";

/** Prepares a request for webhook matching, or returns undefined if its resource is exempt. */
export function toNonExemptRequest(attributes: AdmissionAttributes, { features }: Release): WebhookRequest | undefined {
  if (isExemptFromAdmission(attributes.objectType ?? attributes.kind)) return undefined;
  if (features.ExcludeAdmissionWebhookVirtualResources && isVirtualResource(attributes.kind)) return undefined;
  return toWebhookRequest(attributes);
}

export function toWebhookRequest(attributes: AdmissionAttributes): WebhookRequest {
  const { operation, kind, subresource, object } = attributes;
  const { group, version, resource } = kind;
  // A create request has the name in its object. With generateName, the name is still empty at this point.
  const name = operation === "CREATE" && subresource === "" ? (object?.metadata.name ?? "") : attributes.name;
  const namespace = isNamespaceRequest(attributes) ? name : attributes.namespace;
  return { attributes, name, subject: { operation, group, version, resource, subresource, namespace } };
}

/** Returns the same resource in its other versions and groups, including versions that are not served. */
function equivalentResources({ kind, subresource }: AdmissionAttributes, { kinds }: DecisionServices): readonly Kind[] {
  let versions: readonly Kind[] = [];
  if (kind.versions) versions = kind.versions.all;
  else if (kinds.hasMultipleVersions(kind))
    versions = kinds.all.filter((other) => storedKind(other) === storedKind(kind));
  return versions.filter((other) => apiVersionOf(other) !== apiVersionOf(kind) && hasSubresource(other, subresource));
}

/**
 * Returns the version of the resource that the rules match, if any. The request's own version is tried first. With the
 * Equivalent match policy, each rule is then tried in turn against the resource's other versions.
 */
export function matchRules(
  rules: readonly Rule[],
  matchPolicy: string | undefined,
  { attributes, name, subject }: WebhookRequest,
  services: DecisionServices,
): Kind | undefined {
  // Only the rules of policies can have `resourceNames`.
  const matches = (rule: Rule, candidate: AdmissionSubject): boolean =>
    matchesRule(rule, candidate) && (!rule.resourceNames?.length || rule.resourceNames.includes(name));
  if (rules.some((rule) => matches(rule, subject))) return attributes.kind;
  if (matchPolicy !== "Equivalent" || rules.length === 0) return undefined;

  const equivalents = equivalentResources(attributes, services);
  for (const rule of rules) {
    const matchedKind = equivalents.find(({ group, version, resource }) =>
      matches(rule, { ...subject, group, version, resource }),
    );
    if (matchedKind) return matchedKind;
  }
  return undefined;
}

/** Evaluates a selector. Evaluation errors are returned rather than thrown. */
function matchSelector(
  selectorOf: () => Selector,
  matches: (selector: Selector) => boolean | ApiError,
): boolean | ApiError {
  try {
    const selector = selectorOf();
    return selector.isEmpty || matches(selector);
  } catch (error) {
    if (error instanceof SelectorError) return internalError(error.message);
    throw error;
  }
}

/**
 * Evaluates the namespaceSelector. A write to a Namespace is matched against its new labels. Source:
 * predicates/namespace.
 */
function matchesNamespaceSelector(
  selectors: WebhookSelectors,
  { attributes, subject }: WebhookRequest,
  object: ApiObject | undefined,
  services: DecisionServices,
): boolean | ApiError {
  const { resource, namespace, operation, subresource } = subject;
  if (namespace === "" && resource !== "namespaces") return true;
  return matchSelector(
    () => selectors.namespaces,
    (selector) => {
      if (resource === "namespaces" && subresource === "" && operation !== "DELETE")
        return selector.matches(object?.metadata.labels ?? {});
      const namespaceObject =
        isNamespaceRequest(attributes) && attributes.oldObject
          ? attributes.oldObject
          : lookupObject(services, NAMESPACES, namespace);
      return namespaceObject
        ? selector.matches(namespaceObject.metadata.labels ?? {})
        : notFound({ group: "", resource: "namespaces" }, namespace);
    },
  );
}

/**
 * Whether the objectSelector matches the new or the old object. An object without metadata, such as the options of a
 * CONNECT request, matches only an empty selector. Source: predicates/object.
 */
const matchesObjectSelector = (
  selectors: WebhookSelectors,
  object: ApiObject | undefined,
  old: ApiObject | undefined,
): boolean | ApiError =>
  matchSelector(
    () => selectors.objects,
    (selector) =>
      [object, old].some((item) => item?.metadata !== undefined && selector.matches(item.metadata.labels ?? {})),
  );

/**
 * Whether the namespace and object selectors both match. An evaluation error is thrown only if neither selector rules
 * the request out.
 */
export function matchesSelectors(
  selectors: WebhookSelectors,
  webhookRequest: WebhookRequest,
  object: ApiObject | undefined,
  services: DecisionServices,
): boolean {
  const results = [
    matchesNamespaceSelector(selectors, webhookRequest, object, services),
    matchesObjectSelector(selectors, object, webhookRequest.attributes.oldObject),
  ];
  if (results.includes(false)) return false;
  for (const result of results) if (result instanceof ApiError) throw result;
  return true;
}
