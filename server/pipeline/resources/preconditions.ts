import type { ApiObject } from "../../../api/kinds/object.js";
import { conflict, type GroupResource } from "../../errors.js";
import type { DeleteParameters } from "../options/delete-options.js";

/** Checks delete preconditions, with the messages that Namespaces and CRDs use. */
export function checkPreconditions(
  resource: GroupResource,
  { metadata }: ApiObject,
  { preconditions = {} }: DeleteParameters,
  prefix = "Precondition failed",
): void {
  const checkPrecondition = (part: string, expected: string, actual = ""): void => {
    if (expected !== actual)
      throw conflict(
        resource,
        metadata.name ?? "",
        `${prefix}: ${part} in precondition: ${expected}, ${part} in object meta: ${actual}`,
      );
  };
  if (preconditions.uid !== undefined) checkPrecondition("UID", preconditions.uid, metadata.uid);
  if (preconditions.resourceVersion !== undefined)
    checkPrecondition("ResourceVersion", preconditions.resourceVersion, metadata.resourceVersion);
}
