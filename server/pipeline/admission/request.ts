import type { ApiObject } from "../../../api/kinds/object.js";
import type { TypedResource } from "../../../api/kinds/resources.js";
import type { AdmissionAttributes } from "./types.js";

/** Whether a request writes an object of this resource, through `subresource` if given. */
export const isWriteOf = <T extends ApiObject>(
  a: AdmissionAttributes,
  { group, resource }: TypedResource<T>,
  subresource = "",
): a is AdmissionAttributes<T> & { readonly object: T } =>
  a.object !== undefined && a.kind.resource === resource && a.kind.group === group && a.subresource === subresource;
