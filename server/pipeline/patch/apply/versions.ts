/**
 * Supports server-side apply on objects whose field managers use different API versions. Source:
 * managedfields/internal/versionconverter.go, structured-merge-diff merge/update.go prune.
 */
import type { ApiObject } from "../../../../api/kinds/object.js";
import { ApiError } from "../../../errors.js";
import type { MergeType } from "./types.js";
import { formatTypeErrors, validate } from "./walks.js";

/** An object in another version of its kind. */
export interface VersionedObject {
  readonly type: MergeType;
  readonly object: ApiObject;
}

/** Thrown when a version conversion fails, because of a schema mismatch or a webhook error. */
export class VersionConversionError extends Error {}

/**
 * Converts an object to another API version, or returns undefined if that version no longer exists. `errorContext` is
 * upstream's prefix for error messages.
 */
export type VersionConverter = (
  object: ApiObject,
  apiVersion: string,
  errorContext: string,
) => VersionedObject | undefined;

/** Calls `run`. If it throws a VersionConversionError, prefixes the message with `errorContext`. */
function withErrorContext<T>(errorContext: string, run: () => T): T {
  if (errorContext === "") return run();
  try {
    return run();
  } catch (error) {
    throw error instanceof VersionConversionError
      ? new VersionConversionError(`${errorContext}: ${error.message}`)
      : error;
  }
}

/** Wraps a converter to type-check its results. Only custom objects can fail the check. */
export const checkedConverter =
  (convert: (object: ApiObject, apiVersion: string) => VersionedObject | undefined): VersionConverter =>
  (object, apiVersion, errorContext) =>
    withErrorContext(errorContext, () => {
      let converted: VersionedObject | undefined;
      try {
        converted = convert(object, apiVersion);
      } catch (error) {
        throw error instanceof ApiError ? new VersionConversionError(error.message) : error;
      }
      if (!converted || converted.type.go) return converted;
      const errors = validate(converted.type, converted.object, /* allowDuplicates */ false);
      if (errors.length > 0) throw new VersionConversionError(formatTypeErrors(errors));
      return converted;
    });
