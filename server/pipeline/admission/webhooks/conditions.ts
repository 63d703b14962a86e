import { forbidden } from "../../../errors.js";
import { groupResourceOf } from "../../contracts/responses.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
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
  if (!conditions) return true;
  const { kind } = request.attributes;
  const values = new RequestCelValues(request, ctx, services, versioned);
  const result = conditions.evaluate(createMatchConditionScope(values, kind));
  if (typeof result === "boolean") return result;
  // Evaluation failed, and `result` is the error message.
  if (isOptional) return false;
  throw forbidden(groupResourceOf(kind), request.name, result);
}
