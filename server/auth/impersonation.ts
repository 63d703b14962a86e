/**
 * Authorizes impersonation. A "constrained" mode needs two permissions: one to impersonate the user, such as
 * `impersonate:user-info`, and one to make this request while impersonating. These modes are tried before the legacy
 * verb `impersonate`. Upstream caches a success for ten seconds; mockube checks every request. Source: apiserver
 * pkg/endpoints/filters/impersonation (gate ConstrainedImpersonation, on in 1.36).
 */
import { quote } from "../../api/machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain, isDomainPrefixedPath } from "../../api/machinery/names.js";
import { ApiError, badRequest } from "../errors.js";
import type { UserInfo } from "../pipeline/types.js";
import {
  type AuthorizationAttributes,
  type Authorizer,
  aggregate,
  PRIVILEGED_GROUP,
  type ResourceAttributes,
} from "./authorizer.js";
import { forbiddenStatusError, NO_SNIFF } from "./forbidden.js";

const AUTHENTICATED = "system:authenticated";
const UNAUTHENTICATED = "system:unauthenticated";
const ANONYMOUS = "system:anonymous";
const EXTRA_HEADER = "impersonate-extra-";
const NODE_KEY = "authentication.kubernetes.io/node-name";
/**
 * If a request impersonates at least this many groups or extra values, the permission for `*` is tried before they are
 * checked one by one.
 */
const WILDCARD_CHECK_THRESHOLD = 4;
const MAX_REMEMBERED_USERS = 10_000;

type UserExtra = Record<string, string[]>;

/** Whether a request has any impersonation header. This is a cheap first check, because most requests have none. */
export function hasImpersonationHeaders(headers: object): boolean {
  for (const name in headers) if (name.startsWith("impersonate-")) return true;
  return false;
}

/** Parses the impersonation headers from Node's `rawHeaders` list. Throws a 400 if the user name is missing. */
export function parseImpersonatedUser(rawHeaders: readonly string[]): UserInfo | undefined {
  // `rawHeaders` alternates names and values.
  const values = (headerName: string): string[] =>
    rawHeaders.filter((_, i) => i % 2 === 1 && rawHeaders[i - 1]?.toLowerCase() === headerName);
  const name = values("impersonate-user")[0] ?? "";
  const uid = values("impersonate-uid")[0] ?? "";
  const groups = values("impersonate-group");
  const extraByKey = new Map<string, string[]>();
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const header = rawHeaders[i].toLowerCase();
    if (!header.startsWith(EXTRA_HEADER)) continue;
    const key = decodeExtraKey(header.slice(EXTRA_HEADER.length));
    const existingValues = extraByKey.get(key);
    if (existingValues) existingValues.push(rawHeaders[i + 1]);
    else extraByKey.set(key, [rawHeaders[i + 1]]);
  }
  const extra: UserExtra = Object.fromEntries(extraByKey);
  const hasExtra = extraByKey.size > 0;
  if (name) return { name, ...(uid ? { uid } : {}), groups, ...(hasExtra ? { extra } : {}) };
  if (!uid && !groups.length && !hasExtra) return undefined;
  const error = badRequest(
    `requested ${formatGoUser(uid, groups, hasExtra ? extra : undefined)} without impersonating a user name`,
  );
  throw new ApiError(error.status, NO_SNIFF);
}

function decodeExtraKey(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

/** Formats a user like Go's `%#v`. */
function formatGoUser(uid: string, groups: readonly string[], extra: UserExtra | undefined): string {
  const list = (values: readonly string[]): string =>
    values.length ? `[]string{${values.map(quote).join(", ")}}` : "[]string(nil)";
  const map = extra
    ? `{${Object.keys(extra)
        .sort()
        .map((key) => `${quote(key)}:${list(extra[key])}`)
        .join(", ")}}`
    : "(nil)";
  return `&user.DefaultInfo{Name:"", UID:${quote(uid)}, Groups:${list(groups)}, Extra:map[string][]string${map}}`;
}

interface ImpersonationMode {
  /** The mode's name in verbs, or "" for legacy impersonation. */
  readonly name: string;
  /** Whether this mode can apply to the target and requestor. */
  applies(target: UserInfo, requestor: UserInfo): boolean;
}

const MODES: readonly ImpersonationMode[] = [
  { name: "associated-node", applies: (target, requestor) => hasOnlyName(target) && isOwnNode(requestor, target.name) },
  { name: "arbitrary-node", applies: (target) => hasOnlyName(target) && parseNodeUsername(target.name) !== undefined },
  {
    name: "serviceaccount",
    applies: (target) => hasOnlyName(target) && splitServiceAccountUsername(target.name) !== undefined,
  },
  {
    name: "user-info",
    applies: (target) =>
      parseNodeUsername(target.name) === undefined && splitServiceAccountUsername(target.name) === undefined,
  },
  { name: "", applies: () => true },
];

interface ImpersonatedUser {
  readonly user: UserInfo;
  /**
   * The verb that allowed a constrained impersonation, such as `impersonate:user-info`. It is "" for legacy
   * impersonation.
   */
  readonly constraint: string;
}

/**
 * Creates the impersonation filter of one server. As upstream, it first tries the mode that last succeeded for the
 * user. The order is visible to clients: if every mode refuses, they get the first mode's error.
 */
export function createImpersonation(
  authorizer: Authorizer,
): (attributes: AuthorizationAttributes, target: UserInfo) => ImpersonatedUser {
  const lastModeByUser = new Map<string, ImpersonationMode>();
  return (attributes, target) => {
    const lastMode = lastModeByUser.get(attributes.user.name);
    let firstError: unknown;
    for (const mode of lastMode ? [lastMode, ...MODES.filter((mode) => mode !== lastMode)] : MODES) {
      if (!mode.applies(target, attributes.user)) continue;
      try {
        const user = authorizeImpersonation(authorizer, mode.name, attributes, target);
        if (lastModeByUser.size >= MAX_REMEMBERED_USERS) lastModeByUser.clear();
        lastModeByUser.set(attributes.user.name, mode);
        return { user, constraint: mode.name && `impersonate:${mode.name}` };
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        firstError ??= error;
      }
    }
    throw firstError;
  };
}

/** Checks one mode: returns the impersonated user, or throws a 403. */
function authorizeImpersonation(
  authorizer: Authorizer,
  mode: string,
  attributes: AuthorizationAttributes,
  target: UserInfo,
): UserInfo {
  const requirePermission = (attributes: AuthorizationAttributes): void => {
    const { allowed, reason } = authorizer.authorize(attributes);
    if (!allowed) throw forbiddenStatusError(attributes, reason);
  };
  const isConstrained = mode !== "";
  if (isConstrained) requirePermission({ ...attributes, verb: `impersonate-on:${mode}:${attributes.verb}` });
  const permission = (
    resource: string,
    name: string,
    overrides: Partial<ResourceAttributes> = {},
  ): ResourceAttributes => ({
    user: attributes.user,
    verb: isConstrained ? `impersonate:${mode}` : "impersonate",
    group: "authentication.k8s.io",
    resource,
    subresource: "",
    namespace: "",
    name,
    ...overrides,
  });
  // legacy impersonation looks up users, groups and service accounts in the core API group
  const legacyOverrides = isConstrained ? {} : { group: "" };

  const account = splitServiceAccountUsername(target.name);
  const node = isConstrained ? parseNodeUsername(target.name) : undefined;
  if (account)
    requirePermission(
      permission("serviceaccounts", account.name, { ...legacyOverrides, namespace: account.namespace }),
    );
  else if (node !== undefined) requirePermission(permission("nodes", mode === "associated-node" ? "*" : node));
  else requirePermission(permission("users", target.name, legacyOverrides));
  if (target.uid) requirePermission(permission("uids", target.uid));
  checkGroups(target.groups, isConstrained, (name) => permission("groups", name, legacyOverrides), requirePermission);
  checkExtra(
    target.extra ?? {},
    isConstrained,
    (name, subresource) => permission("userextras", name, { subresource }),
    requirePermission,
  );

  let { groups } = target;
  if (node !== undefined) groups = ["system:nodes"];
  else if (account && !groups.length)
    groups = ["system:serviceaccounts", `system:serviceaccounts:${account.namespace}`];
  let requiredGroup: string | undefined;
  if (target.name === ANONYMOUS) requiredGroup = UNAUTHENTICATED;
  else if (!groups.includes(UNAUTHENTICATED)) requiredGroup = AUTHENTICATED;
  return requiredGroup && !groups.includes(requiredGroup)
    ? { ...target, groups: [...groups, requiredGroup] }
    : { ...target, groups };
}

const passesCheck = (
  requirePermission: (attributes: AuthorizationAttributes) => void,
  attributes: AuthorizationAttributes,
): boolean => {
  try {
    requirePermission(attributes);
    return true;
  } catch {
    return false;
  }
};

function checkGroups(
  groups: readonly string[],
  constrained: boolean,
  permission: (name: string) => AuthorizationAttributes,
  requirePermission: (attributes: AuthorizationAttributes) => void,
): void {
  if (constrained) {
    if (groups.includes(""))
      throw forbiddenStatusError(permission(""), "impersonating the empty string group is not allowed");
    if (groups.includes(PRIVILEGED_GROUP))
      throw forbiddenStatusError(permission(PRIVILEGED_GROUP), "impersonating the system:masters group is not allowed");
    if (groups.length >= WILDCARD_CHECK_THRESHOLD && passesCheck(requirePermission, permission("*"))) return;
  }
  for (const group of groups) requirePermission(permission(group));
}

function checkExtra(
  extra: Readonly<Record<string, readonly string[]>>,
  constrained: boolean,
  permission: (name: string, key: string) => AuthorizationAttributes,
  requirePermission: (attributes: AuthorizationAttributes) => void,
): void {
  const entries = Object.entries(extra);
  if (constrained && entries.length) {
    const error = validateExtra(entries);
    if (error) throw forbiddenStatusError(permission("", ""), error);
    const triesWildcard =
      entries.length >= WILDCARD_CHECK_THRESHOLD ||
      entries.reduce((sum, [, values]) => sum + values.length, 0) >= WILDCARD_CHECK_THRESHOLD;
    if (triesWildcard && passesCheck(requirePermission, permission("*", "*"))) return;
  }
  for (const [key, values] of entries) for (const value of values) requirePermission(permission(value, key));
}

/**
 * Returns an error message if an impersonated extra has an invalid key or an empty value. Keys come from header names,
 * which have already been lower-cased. Source: validateExtra.
 */
function validateExtra(entries: readonly (readonly [string, readonly string[]])[]): string | undefined {
  for (const [key, values] of entries) {
    if (key === "") return "impersonating the empty string key in extra is not allowed";
    const errors = isDomainPrefixedPath("extra.key", key).map((error) => `${error.field}: ${error.message}`);
    if (errors.length) return `impersonating an invalid key in extra is not allowed: ${aggregate(errors)}`;
    if (key !== key.toLowerCase()) return `impersonating a non-lowercase key in extra is not allowed: ${quote(key)}`;
    if (values.includes("")) return "impersonating the empty string value in extra is not allowed";
  }
  return undefined;
}

const hasOnlyName = ({ uid, groups, extra }: UserInfo): boolean => !uid && groups.length === 0 && !extra;

/**
 * Parses `system:serviceaccount:<namespace>:<name>`. Returns undefined for any other user name. Source:
 * serviceaccount.SplitUsername.
 */
export function splitServiceAccountUsername(
  username: string,
): { readonly namespace: string; readonly name: string } | undefined {
  const parts = username.split(":");
  if (parts.length !== 4 || !username.startsWith("system:serviceaccount:")) return undefined;
  const [, , namespace = "", name = ""] = parts;
  return isDNS1123Subdomain(name).length || isDNS1123Label(namespace).length ? undefined : { namespace, name };
}

function parseNodeUsername(username: string): string | undefined {
  const name = username.startsWith("system:node:") ? username.slice("system:node:".length) : "";
  return name && isDNS1123Subdomain(name).length === 0 ? name : undefined;
}

/** Whether the requestor is a service account whose token is bound to the node that `username` names. */
function isOwnNode(requestor: UserInfo, username: string): boolean {
  const boundNodeNames = requestor.extra?.[NODE_KEY];
  return (
    splitServiceAccountUsername(requestor.name) !== undefined &&
    boundNodeNames?.length === 1 &&
    parseNodeUsername(username) === boundNodeNames[0]
  );
}
