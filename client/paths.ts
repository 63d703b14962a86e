import { quote } from "../api/machinery/field.js";
import { nameIsPathSegment } from "../api/machinery/names.js";
import { badRequest } from "../server/errors.js";
import type { ResourceRef } from "./client.js";

function validatePathSegment(description: string, text: string): string {
  const errors = nameIsPathSegment(text, false);
  if (errors.length > 0) throw badRequest(`invalid ${description} ${quote(text)}: [${errors.join(" ")}]`);
  return text;
}

/**
 * Rejects a name that is not a valid path segment. An empty name is rejected too, because it would address the entire
 * collection. Source: client-go rest/request.go Name.
 */
export function validateResourceName(name = ""): string {
  if (name === "") throw badRequest("resource name may not be empty");
  return validatePathSegment("resource name", name);
}

/** Validates a namespace, which may be empty. Source: client-go rest/request.go Namespace. */
export const validateNamespaceSegment = (namespace: string): string => validatePathSegment("namespace", namespace);

/** Returns the path of one object in a collection, such as `/api/v1/nodes`. */
export const objectPath = (collection: string, name: string | undefined): string =>
  `${collection}/${encodeURIComponent(validateResourceName(name))}`;

/** Builds the URL path of a collection, an object or a subresource. An empty namespace means all namespaces. */
export function resourcePath(
  { group, version, resource }: ResourceRef,
  namespace: string,
  name = "",
  subresource = "",
): string {
  const parts = [
    version,
    ...(namespace ? ["namespaces", validateNamespaceSegment(namespace)] : []),
    resource,
    name,
    subresource,
  ].filter(Boolean);
  return [group ? `/apis/${group}` : "/api", ...parts.map(encodeURIComponent)].join("/");
}
