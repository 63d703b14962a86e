import { quote } from "../../api/machinery/field.js";
import { ApiError, forbidden } from "../errors.js";
import { type AuthorizationAttributes, isNonResourceRequest } from "./authorizer.js";

/** HTML escapes for error messages, which must not be mistaken for markup. */
const HTML: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
export const NO_SNIFF = { "x-content-type-options": "nosniff" } as const;

/** Builds the 403 for a request that an authorizer refused. Source: apiserver responsewriters.ForbiddenStatusError. */
export function forbiddenStatusError(attributes: AuthorizationAttributes, reason: string): ApiError {
  const message = forbiddenMessage(attributes).replace(/[&<>]/g, (c) => HTML[c]);
  const { group, resource, name } = isNonResourceRequest(attributes)
    ? { group: "", resource: "", name: "" }
    : attributes;
  const error = forbidden({ group, resource }, name, reason ? `${message}: ${reason}` : message);
  return new ApiError(error.status, NO_SNIFF);
}

function forbiddenMessage(attributes: AuthorizationAttributes): string {
  const prefix = `User ${quote(attributes.user.name)} cannot ${attributes.verb}`;
  if (isNonResourceRequest(attributes)) return `${prefix} path ${quote(attributes.path)}`;
  const resource = attributes.subresource ? `${attributes.resource}/${attributes.subresource}` : attributes.resource;
  const scope = attributes.namespace ? `in the namespace ${quote(attributes.namespace)}` : "at the cluster scope";
  return `${prefix} resource ${quote(resource)} in API group ${quote(attributes.group)} ${scope}`;
}
