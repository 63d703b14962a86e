/**
 * Lets a validator attach an alternative to an error, for releases that have a given feature. The alternative is
 * substituted afterwards, so validators do not need to know the release.
 */
import type { FieldError } from "../../machinery/field.js";
import type { Feature, Features } from "./types.js";

type ErrorReplacement = () => FieldError | FieldError[];

/** The replacement for each error. A side table keeps the errors themselves plain data. */
const revisions = new WeakMap<FieldError, { readonly feature: Feature; readonly replace: ErrorReplacement }>();

/**
 * Registers a replacement for `error`, and returns `error` itself. `applyRevisions` uses the replacement if the release
 * has `feature`.
 */
export function withFeatureRevision(feature: Feature, error: FieldError, replace: ErrorReplacement): FieldError {
  revisions.set(error, { feature, replace });
  return error;
}

export const applyRevisions = (features: Features, errors: readonly FieldError[]): FieldError[] =>
  errors.flatMap((error) => {
    const revision = revisions.get(error);
    return revision && features[revision.feature] ? revision.replace() : error;
  });
