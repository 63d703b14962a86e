import { isUpstreamResource } from "../../../api/kinds/upstream.js";
import { type ApiError, resourceNotImplemented, unknownResource } from "../../errors.js";
import type { ResourcePath } from "../../transport/request-info.js";

/**
 * Builds the 404 for an unknown resource. If kube-apiserver has the resource, the message says that mockube does not
 * implement it.
 */
export function unknownResourceError({ group, version }: ResourcePath, name: string): ApiError {
  return isUpstreamResource(group, version, name)
    ? resourceNotImplemented(group ? `${name}.${group}` : name)
    : unknownResource();
}
