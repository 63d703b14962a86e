import { quote } from "../../api/machinery/field.js";
import { ApiError, forbidden } from "../errors.js";
import { type AuthorizationAttributes, isNonResourceRequest } from "./authorizer.js";

/** HTML escapes for error messages, which must not be mistaken for markup. */
const HTML: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
export const NO_SNIFF = { "x-content-type-options": "nosniff" } as const;

/** Builds the 403 for a request that an authorizer refused. Source: apiserver responsewriters.ForbiddenStatusError. */
export function forbiddenStatusError(a: AuthorizationAttributes, reason: string): ApiError {
  const message = forbiddenMessage(a).replace(/[&<>]/g, (c) => HTML[c]);
  const about = isNonResourceRequest(a) ? { group: "", resource: "" } : { group: a.group, resource: a.resource };
  const error = forbidden(about, isNonResourceRequest(a) ? "" : a.name, reason ? `${message}: ${reason}` : message);
  return new ApiError(error.status, NO_SNIFF);
}

function forbiddenMessage(a: AuthorizationAttributes): string {
  const who = `User ${quote(a.user.name)} cannot ${a.verb}`;
  if (isNonResourceRequest(a)) return `${who} path ${quote(a.path)}`;
  const what = a.subresource ? `${a.resource}/${a.subresource}` : a.resource;
  return `${who} resource ${quote(what)} in API group ${quote(a.group)} ${a.namespace ? `in the namespace ${quote(a.namespace)}` : "at the cluster scope"}`;
}
