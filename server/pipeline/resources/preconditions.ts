import type { ApiObject } from "../../../api/kinds/object.js";
import { conflict, type GroupResource } from "../../errors.js";
import type { DeleteParameters } from "../delete.js";

/** The same check as for other kinds, with the errors of registries that delete in two steps. */
export function checkPreconditions(
  what: GroupResource,
  { metadata }: ApiObject,
  { preconditions = {} }: DeleteParameters,
): void {
  const refuse = (part: string, wanted: string, is = ""): void => {
    if (wanted !== is)
      throw conflict(
        what,
        metadata.name ?? "",
        `Precondition failed: ${part} in precondition: ${wanted}, ${part} in object meta: ${is}`,
      );
  };
  if (preconditions.uid !== undefined) refuse("UID", preconditions.uid, metadata.uid);
  if (preconditions.resourceVersion !== undefined)
    refuse("ResourceVersion", preconditions.resourceVersion, metadata.resourceVersion);
}
