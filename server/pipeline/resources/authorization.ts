/**
 * Implements the SubjectAccessReview kinds and SelfSubjectRulesReview, which tell a client what a user may do.
 * Sources: pkg/registry/authorization/<kind>/rest.go, pkg/registry/authorization/util.
 */

import { parseFieldSelector } from "../../../api/kinds/fields.js";
import { aggregateMessages } from "../../../api/kinds/go-fmt.js";
import { labelSelectorAsSelector, parseLabelSelector } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Release } from "../../../api/kinds/releases/types.js";
import type * as v1 from "../../../api/kinds/schema/api/authorization.v1.js";
import type { LabelSelectorRequirement } from "../../../api/kinds/schema/api/meta.v1.js";
import { withDeclarativeErrors } from "../../../api/kinds/validation/declarative/index.js";
import { collectErrors } from "../../../api/machinery/field.js";
import { succeeds } from "../../../api/machinery/unless-throws.js";
import type { AuthorizationAttributes } from "../../auth/authorizer.js";
import type { UserInfo } from "../../auth/user.js";
import { badRequest, invalid } from "../../errors.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import type { DecisionServices, RequestTarget } from "../contracts/types.js";

const GROUP = "authorization.k8s.io";

/** Implements the three SubjectAccessReview kinds, which differ only in whose access is checked. */
const createAccessReviewHook = (
  userOf: (spec: v1.SubjectAccessReviewSpec, requester: UserInfo) => UserInfo,
): ResourceHook<v1.SubjectAccessReview> => ({
  review(object, target, ctx, services) {
    // ConditionalAuthorization is off in every release.
    delete object.spec?.authorizationOptions;
    validate(object, target, services.kinds.release);
    const spec = object.spec;
    const { allowed, reason } = services.authorizer.authorize(attributesFromSpec(spec, userOf(spec, ctx.user)));
    const evaluationError = selectorErrors(spec.resourceAttributes);
    return {
      ...object,
      status: { allowed, ...(reason ? { reason } : {}), ...(evaluationError ? { evaluationError } : {}) },
    };
  },
});

/**
 * Validates a review. The error has an empty kind, because upstream validates its internal form of the object, in which
 * the kind is not set.
 */
function validate(object: ApiObject, { kind }: RequestTarget, release: Release): void {
  const handwritten = collectErrors(() => kind.validate?.(object, release) ?? []);
  const errors = release.features.ExtendedDeclarativeValidation
    ? withDeclarativeErrors(release, handwritten, kind.schema.name, object)
    : handwritten;
  if (errors.length) throw invalid({ group: GROUP, kind: "" }, "", errors);
}

const userFromSpec = ({ user = "", uid, groups = [], extra }: v1.SubjectAccessReviewSpec): UserInfo => ({
  name: user,
  ...(uid ? { uid } : {}),
  groups,
  ...(extra ? { extra } : {}),
});

function attributesFromSpec(
  { resourceAttributes, nonResourceAttributes: attributes }: v1.SubjectAccessReviewSpec,
  user: UserInfo,
): AuthorizationAttributes {
  if (!resourceAttributes) return { user, verb: attributes?.verb ?? "", path: attributes?.path ?? "" };
  const { verb = "", group = "", resource = "", subresource = "", name = "", namespace = "" } = resourceAttributes;
  return { user, verb, group, resource, subresource, name, namespace };
}

/**
 * Describes a review's invalid selectors. They are ignored for authorization, and reported in `evaluationError`.
 * Source: BuildEvaluationError.
 */
function selectorErrors({ fieldSelector, labelSelector }: v1.ResourceAttributes = {}): string {
  const invalidInFields = findInvalidPortion(fieldSelector, parseFieldSelector, ({ operator, values }) => {
    if (values?.length !== 1 || !["In", "NotIn"].includes(operator)) throw new Error("not supported");
  });
  const invalidInLabels = findInvalidPortion(labelSelector, parseLabelSelector, (requirement) =>
    labelSelectorAsSelector({ matchExpressions: [requirement] }),
  );

  const warnings: string[] = [];
  if (invalidInFields) warnings.push(describeIgnoredSelector("fieldSelector", invalidInFields));
  if (invalidInLabels) warnings.push(describeIgnoredSelector("labelSelector", invalidInLabels));
  return warnings.join("; ");
}

function describeIgnoredSelector(name: string, invalidPortion: "all" | "some"): string {
  const outcome = invalidPortion === "some" ? "partially ignored" : "ignored";
  return `spec.resourceAttributes.${name} ${outcome} due to parse error`;
}

/**
 * Returns whether "all" or only "some" of a selector's requirements are invalid, or undefined for a valid selector.
 * `parse` and `check` must throw on invalid input.
 */
function findInvalidPortion(
  selector: { rawSelector?: string; requirements?: readonly LabelSelectorRequirement[] } | undefined,
  parse: (raw: string) => unknown,
  check: (requirement: LabelSelectorRequirement) => unknown,
): "all" | "some" | undefined {
  const requirements = selector?.requirements ?? [];
  if (!requirements.length) {
    const rawSelector = selector?.rawSelector;
    return rawSelector && !succeeds(() => parse(rawSelector)) ? "all" : undefined;
  }
  const invalidCount = requirements.filter((requirement) => !succeeds(() => check(requirement))).length;
  if (invalidCount === 0) return undefined;
  return invalidCount === requirements.length ? "all" : "some";
}

const rulesReview: ResourceHook<v1.SelfSubjectRulesReview> = {
  review(object, _target, { user }, services: DecisionServices) {
    const namespace: string = object.spec?.namespace ?? "";
    if (namespace === "") throw badRequest("no namespace on request");
    const { rules, errors } = services.authorizer.rulesFor(user, namespace);
    const resourceRules = rules
      .filter((rule) => rule.resources?.length)
      .map(({ verbs, apiGroups, resources, resourceNames }) => ({ verbs, apiGroups, resources, resourceNames }));
    const nonResourceRules = rules
      .filter((rule) => rule.nonResourceURLs?.length)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs }));
    const evaluationError = errors.length ? { evaluationError: aggregateMessages(errors) } : {};
    // Unlike the other reviews, this response does not repeat the request's metadata and spec.
    return {
      metadata: {},
      spec: {},
      status: { resourceRules, nonResourceRules, incomplete: false, ...evaluationError },
    };
  },
};

export const authorizationReviews: readonly (readonly [string, ResourceHook])[] = [
  [`${GROUP}/subjectaccessreviews`, createAccessReviewHook(userFromSpec)],
  [`${GROUP}/localsubjectaccessreviews`, createAccessReviewHook(userFromSpec)],
  [`${GROUP}/selfsubjectaccessreviews`, createAccessReviewHook((_spec, requester) => requester)],
  [`${GROUP}/selfsubjectrulesreviews`, rulesReview],
];
