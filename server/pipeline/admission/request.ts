import type { ApiObject } from "../../../api/kinds/object.js";
import type { TypedResource } from "../../../api/kinds/resources.js";
import type { AdmissionAttributes } from "../contracts/admission.js";

/** Whether a request writes an object of this resource, through `subresource` if given. */
export const isWriteOf = <T extends ApiObject>(
  attributes: AdmissionAttributes,
  { group, resource }: TypedResource<T>,
  subresource = "",
): attributes is AdmissionAttributes<T> & { readonly object: T } =>
  attributes.object !== undefined &&
  attributes.kind.resource === resource &&
  attributes.kind.group === group &&
  attributes.subresource === subresource;
