import { forbidden } from "../../../errors.js";
import { groupResourceOf } from "../../objects.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import { createMatchConditionScope, RequestCelValues } from "../scope.js";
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
    conditions?.evaluate(createMatchConditionScope(new RequestCelValues(request, ctx, services, versioned), kind)) ??
    true;
  if (typeof result === "boolean") return result;
  if (isOptional) return false;
  throw forbidden(groupResourceOf(kind), request.name, result);
}
