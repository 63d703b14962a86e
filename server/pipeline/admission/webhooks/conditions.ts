import { forbidden } from "../../../errors.js";
import { resourceName } from "../../objects.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import { createMatchConditionScope, RequestValues } from "../scope.js";
import type { WebhookAccessor } from "./accessors.js";
import type { VersionedAttributes } from "./call.js";
import type { WebhookRequest } from "./matching.js";

/** Evaluates a webhook's matchConditions. Evaluation errors are subject to its failurePolicy. */
export function matchesConditions(
  { conditions, isOptional }: WebhookAccessor,
  request: WebhookRequest,
  ctx: RequestContext,
  services: DecisionServices,
  versioned: VersionedAttributes,
): boolean {
  const { kind } = request.attributes;
  const result =
    conditions?.evaluate(createMatchConditionScope(new RequestValues(request, ctx, services, versioned), kind)) ?? true;
  if (typeof result === "boolean") return result;
  if (isOptional) return false;
  throw forbidden(resourceName(kind), request.name, result);
}
