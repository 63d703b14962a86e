import type { ApiObject } from "../../../api/kinds/object.js";
import { canonicalize } from "../../objects/normalize.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import { objectResponse } from "../contracts/responses.js";
import type { RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { decideWithoutWrite } from "./deciding.js";
import { initializeNewObject, newObjectAttributes } from "./new-object.js";

/** Handles POST for a kind that is never stored, such as SubjectAccessReview. */
export function createReview(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  input: ApiObject,
  evaluate: NonNullable<ResourceHook["review"]>,
): Promise<VerbResponse> {
  return decideWithoutWrite(services, (attempt) => {
    const review = initializeNewObject(attempt, ctx, target, input);
    const attributes = newObjectAttributes(target, review);
    attempt.admission.admit(attributes, ctx, attempt);
    const result = evaluate(review, target, ctx, attempt);
    attempt.admission.validate(attributes, ctx, attempt);
    return objectResponse(201, canonicalize(target.kind, result));
  });
}
