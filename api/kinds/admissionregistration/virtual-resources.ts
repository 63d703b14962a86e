/**
 * Virtual resources are the token and access reviews, which are never stored. Admission skips them, so that it cannot
 * break authentication. Source: pkg/kubeapiserver/admission/exclusion.
 */

import type { Release } from "../releases/types.js";
import type { RuleWithOperations, ValidatingWebhookConfiguration } from "../schema/api/admissionregistration.v1.js";
import { staticSuffixWarnings } from "./static-names.js";

const VIRTUAL_RESOURCES: ReadonlyMap<string, readonly string[]> = new Map([
  ["authentication.k8s.io", ["selfsubjectreviews", "tokenreviews"]],
  [
    "authorization.k8s.io",
    ["localsubjectaccessreviews", "selfsubjectaccessreviews", "selfsubjectrulesreviews", "subjectaccessreviews"],
  ],
]);

export const isVirtualResource = ({ group, resource }: Readonly<Record<"group" | "resource", string>>): boolean =>
  VIRTUAL_RESOURCES.get(group)?.includes(resource) === true;

type WebhookOwner = Pick<ValidatingWebhookConfiguration, "metadata" | "webhooks">;

export const webhookWarnings = (object: WebhookOwner, _old?: WebhookOwner, release?: Release): string[] => [
  ...staticSuffixWarnings(object),
  ...(release?.features.ExcludeAdmissionWebhookVirtualResources ? virtualResourceWarnings(object) : []),
];

/** Lists the virtual resources that a rule names, as `resource.group`. Rules with wildcards are ignored. */
function virtualResourcesIn(rule: RuleWithOperations): string[] {
  const groups = new Set(rule.apiGroups);
  const resources = new Set(rule.resources);
  if (groups.has("*") || resources.has("*")) return [];
  return [...groups]
    .filter((group) => VIRTUAL_RESOURCES.has(group))
    .flatMap((group) => [...resources].map((resource) => ({ group, resource })))
    .filter(isVirtualResource)
    .map(({ group, resource }) => `${resource}.${group}`);
}

/** Warns about rules that name a virtual resource. Source: pkg/apis/admissionregistration/validation/warnings.go. */
const virtualResourceWarnings = ({ webhooks }: WebhookOwner): string[] =>
  (webhooks ?? []).flatMap(({ rules }, i) =>
    (rules ?? []).flatMap((rule, j) =>
      virtualResourcesIn(rule).map(
        (name) =>
          `webhooks[${i}].rules[${j}]: ${name} is excluded from admission webhooks; this rule will have no effect`,
      ),
    ),
  );
