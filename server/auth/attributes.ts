import { FieldSelectorError, parseFieldSelector } from "../../api/kinds/fields.js";
import { nameIsPathSegment } from "../../api/machinery/names.js";
import { decodeIfValid } from "../../api/machinery/url.js";
import { booleanParameter } from "../transport/query-parameters.js";
import { type ApiRequest, type ParsedPath, VERB_BY_METHOD } from "../transport/request-info.js";
import type { MaybePromise } from "./authenticator.js";
import type { AuthorizationAttributes } from "./authorizer.js";
import type { UserInfo } from "./user.js";

const VERBS: Readonly<Record<string, string>> = { ...VERB_BY_METHOD, HEAD: "get" };

/**
 * Computes the attributes that authorizers check. It uses the same parsed path as the dispatcher, so the action that is
 * authorized is the one that runs. Source: apiserver pkg/endpoints/request NewRequestInfo, pkg/endpoints/filters
 * GetAuthorizerAttributes.
 */
export function getAuthorizerAttributes(
  user: UserInfo,
  method: string,
  pathname: string,
  parsed: ParsedPath,
  query: URLSearchParams,
): AuthorizationAttributes {
  if (parsed.type === "other") return { user, verb: method.toLowerCase(), path: decodeIfValid(pathname) };
  const { group, resource, subresource, isLegacyWatch } = parsed.path;
  let { name, namespace } = parsed.path;
  // A request for a Namespace is scoped to that namespace, so a Role there can authorize it.
  if (resource === "namespaces" && name && !parsed.path.inNamespace) namespace = name;

  let verb = isLegacyWatch ? "watch" : (VERBS[method] ?? "");
  if (!name && verb === "get") {
    verb = booleanParameter(query, "watch") === true ? "watch" : "list";
    name = nameFromFieldSelector(query);
  }
  if (!name && verb === "delete") verb = "deletecollection";
  return { user, verb, group, resource, subresource, name, namespace };
}

/**
 * Extracts the name from a `metadata.name` field selector, so that a permission on that name authorizes the list or
 * watch.
 */
function nameFromFieldSelector(query: URLSearchParams): string {
  const text = query.get("fieldSelector");
  if (!text) return "";
  try {
    const name = parseFieldSelector(text).exactValueOf("metadata.name") ?? "";
    return nameIsPathSegment(name, false).length === 0 ? name : "";
  } catch (error) {
    if (error instanceof FieldSelectorError) return "";
    throw error;
  }
}

/** Applies impersonation, flow control and authorization, and returns the effective user. Throws 403 or 429. */
export type RequestAuthorizer = (requestor: UserInfo, apiRequest: ApiRequest) => MaybePromise<UserInfo>;
