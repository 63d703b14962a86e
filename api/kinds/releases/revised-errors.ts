/** Lets a rule state how a feature changed its error, so that the release need not be passed to every validator. */
import type { FieldError } from "../../machinery/field.js";
import type { Feature, Features } from "./types.js";

type ErrorReplacement = () => FieldError | FieldError[];

/** The replacement for each error. A side table keeps the errors themselves plain data. */
const revisions = new WeakMap<FieldError, { readonly feature: Feature; readonly replace: ErrorReplacement }>();

/** Returns `error`, which `applyRevisions` replaces in releases that have `feature`. */
export function revisedBy(feature: Feature, error: FieldError, replace: ErrorReplacement): FieldError {
  revisions.set(error, { feature, replace });
  return error;
}

export const applyRevisions = (features: Features, errors: readonly FieldError[]): FieldError[] =>
  errors.flatMap((error) => {
    const revision = revisions.get(error);
    return revision && features[revision.feature] ? revision.replace() : error;
  });
