import type { ApiObject } from "../../../api/kinds/object.js";
import { conflict, type GroupResource } from "../../errors.js";
import type { DeleteParameters } from "../delete.js";

/** The same check as for other kinds, with the errors of registries that delete in two steps. */
export function checkPreconditions(
  resource: GroupResource,
  { metadata }: ApiObject,
  { preconditions = {} }: DeleteParameters,
): void {
  const refuse = (part: string, expected: string, actual = ""): void => {
    if (expected !== actual)
      throw conflict(
        resource,
        metadata.name ?? "",
        `Precondition failed: ${part} in precondition: ${expected}, ${part} in object meta: ${actual}`,
      );
  };
  if (preconditions.uid !== undefined) refuse("UID", preconditions.uid, metadata.uid);
  if (preconditions.resourceVersion !== undefined)
    refuse("ResourceVersion", preconditions.resourceVersion, metadata.resourceVersion);
}
