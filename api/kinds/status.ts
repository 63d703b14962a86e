/** Helpers for status subresources. */
import type { ViewSubresource } from "./kind.js";
import type { ApiObject, SpecAndStatus } from "./object.js";

const RESET_METADATA_FIELDS = [
  "generation",
  "selfLink",
  "labels",
  "annotations",
  "finalizers",
  "ownerReferences",
  "deletionTimestamp",
];

/**
 * Resets metadata, including labels and annotations, to the stored values. The request's managedFields are kept.
 * Source: metav1.ResetObjectMetaForStatus.
 */
export function resetMetadataForStatus(object: ApiObject, old: ApiObject): void {
  const meta = object.metadata as Record<string, unknown>;
  const stored = old.metadata as Record<string, unknown>;
  for (const field of RESET_METADATA_FIELDS) {
    if (stored[field] === undefined) delete meta[field];
    else meta[field] = stored[field];
  }
}

/** Resets the status to the stored one, for strategies that write all other fields. */
export function keepStatus<T extends SpecAndStatus>(object: T, old: T): void {
  if (old.status === undefined) delete object.status;
  else object.status = old.status;
}

/** The paths of the fields that a status subresource resets to their stored values, if it may not write metadata. */
export const SPEC_AND_METADATA = [["spec"], ["metadata"]] as const;

/** Options for a status subresource that ignores metadata changes. */
export const FIXED_METADATA = { resetFields: SPEC_AND_METADATA, prepareForUpdate: resetMetadataForStatus } as const;

export function clearStatus(object: SpecAndStatus): void {
  object.status = {};
}

/** The verbs of subresources that are views of an object. */
export const VIEW_VERBS = ["get", "patch", "update"] as const;

/** Creates a `/status` subresource that cannot change the spec. `prepareForUpdate` can reset more fields. */
export const statusView = <T extends SpecAndStatus>({
  prepareForUpdate,
  ...view
}: StatusRules<T>): ViewSubresource<T> => ({
  name: "status",
  verbs: VIEW_VERBS,
  ...view,
  prepareForUpdate(object, old, ctx) {
    object.spec = old.spec;
    prepareForUpdate?.(object, old, ctx);
  },
});

type StatusRules<T extends ApiObject> = Pick<
  ViewSubresource<T>,
  "validateUpdate" | "warningsOnUpdate" | "resetFields" | "tableless"
> &
  Partial<Pick<ViewSubresource<T>, "prepareForUpdate">>;
