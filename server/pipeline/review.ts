import type { ApiObject } from "../../api/kinds/object.js";
import { decideWithoutWrite } from "./deciding.js";
import { initializeNewObject, newObjectAttributes } from "./new-object.js";
import { canonicalize, objectResponse } from "./objects.js";
import type { ResourceHook } from "./resources/types.js";
import type { RequestContext, RequestTarget, Services, VerbResponse } from "./types.js";

/** POST on a kind that is answered and not stored, such as SubjectAccessReview. */
export function createReview(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  given: ApiObject,
  answer: NonNullable<ResourceHook["answer"]>,
): Promise<VerbResponse> {
  return decideWithoutWrite(services, (deciding) => {
    const review = initializeNewObject(deciding, ctx, target, given);
    const attributes = newObjectAttributes(target, review);
    deciding.admission.admit(attributes, ctx, deciding);
    const answered = answer(review, target, ctx, deciding);
    deciding.admission.validate(attributes, ctx, deciding);
    return objectResponse(201, canonicalize(target.kind, answered));
  });
}
