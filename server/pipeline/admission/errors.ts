import { ApiError, forbidden, type StatusCause } from "../../errors.js";
import type { AdmissionAttributes } from "../contracts/admission.js";
import { groupResourceOf } from "../contracts/responses.js";

/**
 * Builds the 403 of a plugin. An object without a name appears with its generateName, or as "Unknown". Source:
 * admission.NewForbidden, extractResourceName.
 */
export function admissionForbidden(
  { kind, name, object }: AdmissionAttributes,
  reason: string,
  causes?: StatusCause[],
): ApiError {
  const { name: objectName, generateName: prefix } = object?.metadata ?? {};
  const error = forbidden(groupResourceOf(kind), name || objectName || prefix || "Unknown", reason);
  return causes ? new ApiError({ ...error.status, details: { ...error.status.details, causes } }) : error;
}
