/** Words the response to a request that is not authorized. */
import { quote } from "../../api/machinery/field.js";
import { ApiError, forbidden } from "../errors.js";
import { type AuthorizationAttributes, isNonResourceRequest } from "./authorizer.js";

export const NO_SNIFF = { "x-content-type-options": "nosniff" } as const;

/** The message repeats text from the request, which a browser must not take for markup. */
const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
const NO_OBJECT = { group: "", resource: "", name: "" } as const;

function describeTarget(attributes: AuthorizationAttributes): string {
  if (isNonResourceRequest(attributes)) return `path ${quote(attributes.path)}`;
  const { group, resource, subresource, namespace } = attributes;
  const scope = namespace ? `in the namespace ${quote(namespace)}` : "at the cluster scope";
  return `resource ${quote(subresource ? `${resource}/${subresource}` : resource)} in API group ${quote(group)} ${scope}`;
}

/** Builds the 403 for a request that an authorizer refused. Source: apiserver responsewriters.ForbiddenStatusError. */
export function forbiddenStatusError(attributes: AuthorizationAttributes, reason: string): ApiError {
  const refusal = `User ${quote(attributes.user.name)} cannot ${attributes.verb} ${describeTarget(attributes)}`;
  const escaped = refusal.replace(/[&<>]/g, (character) => ENTITIES[character]);
  const { group, resource, name } = isNonResourceRequest(attributes) ? NO_OBJECT : attributes;
  const { status } = forbidden({ group, resource }, name, reason ? `${escaped}: ${reason}` : escaped);
  return new ApiError(status, NO_SNIFF);
}
