import { forbidden } from "../../../errors.js";
import { resourceName } from "../../objects.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import { createMatchConditionScope, RequestValues } from "../scope.js";
import type { WebhookAccessor } from "./accessors.js";
import type { VersionedAttributes } from "./call.js";
import type { WebhookRequest } from "./matching.js";

/**
 * Whether the match conditions of a webhook allow the call. If an error prevents the decision, the failurePolicy
 * decides.
 */
export function matchesConditions(
  { conditions, isOptional }: WebhookAccessor,
  asked: WebhookRequest,
  ctx: RequestContext,
  services: DecisionServices,
  shown: VersionedAttributes,
): boolean {
  const { kind } = asked.attributes;
  const judgement =
    conditions?.judge(createMatchConditionScope(new RequestValues(asked, ctx, services, shown), kind)) ?? true;
  if (typeof judgement === "boolean") return judgement;
  if (isOptional) return false;
  throw forbidden(resourceName(kind), asked.name, judgement);
}
