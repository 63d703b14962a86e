/**
 * Authorizes impersonation. A "constrained" mode needs two permissions: one to impersonate the user, such as
 * `impersonate:user-info`, and one to make this request while impersonating. These modes are tried before the legacy
 * verb `impersonate`. Upstream caches a success for ten seconds; mockube checks every request. Source: apiserver
 * pkg/endpoints/filters/impersonation (gate ConstrainedImpersonation, on in 1.36).
 */

import { aggregateMessages } from "../../api/kinds/go-fmt.js";
import { quote } from "../../api/machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain, isDomainPrefixedPath } from "../../api/machinery/names.js";
import { decodeIfValid } from "../../api/machinery/url.js";
import { ApiError, badRequest } from "../errors.js";
import {
  type AuthorizationAttributes,
  type Authorizer,
  PRIVILEGED_GROUP,
  type ResourceAttributes,
} from "./authorizer.js";
import { forbiddenStatusError, NO_SNIFF } from "./forbidden.js";
import type { UserInfo } from "./user.js";

const AUTHENTICATED = "system:authenticated";
const UNAUTHENTICATED = "system:unauthenticated";
const ANONYMOUS = "system:anonymous";
const NODE_PREFIX = "system:node:";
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

/** Collects the values of the `Impersonate-Extra-<key>` headers. Returns undefined if there are none. */
function parseExtraHeaders(rawHeaders: readonly string[]): UserExtra | undefined {
  const extraByKey = new Map<string, string[]>();
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const header = rawHeaders[i].toLowerCase();
    if (!header.startsWith(EXTRA_HEADER)) continue;
    const key = decodeIfValid(header.slice(EXTRA_HEADER.length));
    const existingValues = extraByKey.get(key);
    if (existingValues) existingValues.push(rawHeaders[i + 1]);
    else extraByKey.set(key, [rawHeaders[i + 1]]);
  }
  return extraByKey.size > 0 ? Object.fromEntries(extraByKey) : undefined;
}

/** Parses the impersonation headers from Node's `rawHeaders` list. Throws a 400 if the user name is missing. */
export function parseImpersonatedUser(rawHeaders: readonly string[]): UserInfo | undefined {
  // `rawHeaders` alternates names and values.
  const values = (headerName: string): string[] =>
    rawHeaders.filter((_, i) => i % 2 === 1 && rawHeaders[i - 1]?.toLowerCase() === headerName);
  const name = values("impersonate-user")[0] ?? "";
  const uid = values("impersonate-uid")[0] ?? "";
  const groups = values("impersonate-group");
  const extra = parseExtraHeaders(rawHeaders);
  if (name) return { name, ...(uid ? { uid } : {}), groups, ...(extra ? { extra } : {}) };
  if (!uid && !groups.length && !extra) return undefined;

  const error = badRequest(`requested ${formatGoUser(uid, groups, extra)} without impersonating a user name`);
  throw new ApiError(error.status, NO_SNIFF);
}

/** Formats a user like Go's `%#v`. */
function formatGoUser(uid: string, groups: readonly string[], extra: UserExtra | undefined): string {
  const list = (values: readonly string[]): string =>
    values.length ? `[]string{${values.map(quote).join(", ")}}` : "[]string(nil)";
  let map = "(nil)";
  if (extra) {
    const keys = Object.keys(extra).sort();
    const entries = keys.map((key) => `${quote(key)}:${list(extra[key])}`);
    map = `{${entries.join(", ")}}`;
  }
  return `&user.DefaultInfo{Name:"", UID:${quote(uid)}, Groups:${list(groups)}, Extra:map[string][]string${map}}`;
}

interface ImpersonatedUser {
  readonly user: UserInfo;
  /**
   * The verb that allowed a constrained impersonation, such as `impersonate:user-info`. It is "" for legacy
   * impersonation.
   */
  readonly constraint: string;
}

type ImpersonationMode = "associated-node" | "arbitrary-node" | "serviceaccount" | "user-info" | "legacy";

interface ImpersonationRefusal {
  readonly permission: AuthorizationAttributes;
  readonly reason: string;
}

/** Permissions that are all needed, unless `wildcard` is granted; or a refusal that no permission lifts. */
type ImpersonationRequirement =
  { readonly all: readonly AuthorizationAttributes[]; readonly wildcard?: ResourceAttributes } | ImpersonationRefusal;

/**
 * Creates the impersonation filter of one server. As upstream, it first tries the mode that last succeeded for the
 * user. The order is visible to clients: if every mode refuses, they get the first mode's error.
 */
export function createImpersonation(
  authorizer: Authorizer,
): (attributes: AuthorizationAttributes, target: UserInfo) => ImpersonatedUser {
  const lastModes = new Map<string, ImpersonationMode>();
  return (attributes, target) => {
    const requester = attributes.user;
    const modes = modesFor(requester, target);
    const lastMode = lastModes.get(requester.name);
    if (lastMode && modes.includes(lastMode)) modes.unshift(lastMode);

    const refusals: ImpersonationRefusal[] = [];
    for (const mode of new Set(modes)) {
      const refusal = findRefusal(authorizer, requirementsOf(mode, attributes, target));
      if (!refusal) {
        if (lastModes.size >= MAX_REMEMBERED_USERS) lastModes.clear();
        lastModes.set(requester.name, mode);
        return {
          user: { ...target, groups: effectiveGroups(mode, target) },
          constraint: mode === "legacy" ? "" : `impersonate:${mode}`,
        };
      }
      refusals.push(refusal);
    }
    throw forbiddenStatusError(refusals[0].permission, refusals[0].reason);
  };
}

/** Lists the modes in which a target can be impersonated, the narrowest first. */
function modesFor(requester: UserInfo, { name, uid, groups, extra }: UserInfo): ImpersonationMode[] {
  const node = name.slice(NODE_PREFIX.length);
  const isNode = name.startsWith(NODE_PREFIX) && isDNS1123Subdomain(node).length === 0;
  if (!isNode && !splitServiceAccountUsername(name)) return ["user-info", "legacy"];
  if (uid || groups.length > 0 || extra) return ["legacy"];
  if (!isNode) return ["serviceaccount", "legacy"];
  return associatedNode(requester) === node
    ? ["associated-node", "arbitrary-node", "legacy"]
    : ["arbitrary-node", "legacy"];
}

/** Returns the node to which a service account's token is bound, if any. */
export function associatedNode({ name, extra }: UserInfo): string | undefined {
  const nodes = extra?.[NODE_KEY];
  return nodes?.length === 1 && splitServiceAccountUsername(name) ? nodes[0] : undefined;
}

/** Returns the object that stands for a user name in authorization rules. */
function identityOf(mode: ImpersonationMode, name: string): Partial<ResourceAttributes> {
  if (mode === "associated-node") return { resource: "nodes", name: "*" };
  if (mode === "arbitrary-node") return { resource: "nodes", name: name.slice(NODE_PREFIX.length) };
  const account = splitServiceAccountUsername(name);
  return account ? { resource: "serviceaccounts", ...account } : { resource: "users", name };
}

/** Lists what a mode requires, in the order in which refusals take precedence. */
function requirementsOf(
  mode: ImpersonationMode,
  request: AuthorizationAttributes,
  target: UserInfo,
): ImpersonationRequirement[] {
  const verb = mode === "legacy" ? "impersonate" : `impersonate:${mode}`;
  const permissionFor = (object: Partial<ResourceAttributes>): ResourceAttributes => ({
    user: request.user,
    verb,
    group: "authentication.k8s.io",
    resource: "",
    subresource: "",
    namespace: "",
    name: "",
    ...object,
  });
  const extraEntries = Object.entries(target.extra ?? {});
  const identity = permissionFor(identityOf(mode, target.name));
  const uids = target.uid ? [permissionFor({ resource: "uids", name: target.uid })] : [];
  const groups = target.groups.map((name) => permissionFor({ resource: "groups", name }));
  const extras = extraEntries.flatMap(([subresource, values]) =>
    values.map((name) => permissionFor({ resource: "userextras", subresource, name })),
  );
  if (mode === "legacy") return [{ all: [inCoreGroup(identity), ...uids, ...groups.map(inCoreGroup), ...extras] }];

  const bannedGroups = ["", PRIVILEGED_GROUP].filter((name) => target.groups.includes(name));
  const extraProblems = extraEntries.flatMap(([key, values]) => findExtraProblem(key, values) ?? []);
  const wildcardFor = (count: number, resource: string, subresource = ""): ResourceAttributes | undefined =>
    count >= WILDCARD_CHECK_THRESHOLD ? permissionFor({ resource, subresource, name: "*" }) : undefined;
  return [
    { all: [{ ...request, verb: `impersonate-on:${mode}:${request.verb}` }, identity, ...uids] },
    ...bannedGroups.map((name) => ({
      permission: permissionFor({ resource: "groups", name }),
      reason: `impersonating the ${name || "empty string"} group is not allowed`,
    })),
    { all: groups, wildcard: wildcardFor(groups.length, "groups") },
    ...extraProblems.map((reason) => ({ permission: permissionFor({ resource: "userextras" }), reason })),
    { all: extras, wildcard: wildcardFor(Math.max(extraEntries.length, extras.length), "userextras", "*") },
  ];
}

const inCoreGroup = (permission: ResourceAttributes): ResourceAttributes => ({ ...permission, group: "" });

function findExtraProblem(key: string, values: readonly string[]): string | undefined {
  const keyErrors = isDomainPrefixedPath("extra.key", key).map(({ field, message }) => `${field}: ${message}`);
  if (key === "") return "impersonating the empty string key in extra is not allowed";
  if (keyErrors.length > 0)
    return `impersonating an invalid key in extra is not allowed: ${aggregateMessages(keyErrors)}`;
  if (key !== key.toLowerCase()) return `impersonating a non-lowercase key in extra is not allowed: ${quote(key)}`;
  if (values.includes("")) return "impersonating the empty string value in extra is not allowed";
  return undefined;
}

function findRefusal(
  authorizer: Authorizer,
  requirements: readonly ImpersonationRequirement[],
): ImpersonationRefusal | undefined {
  for (const requirement of requirements) {
    if ("reason" in requirement) return requirement;
    if (requirement.wildcard && authorizer.authorize(requirement.wildcard).allowed) continue;
    for (const permission of requirement.all) {
      const { allowed, reason } = authorizer.authorize(permission);
      if (!allowed) return { permission, reason };
    }
  }
  return undefined;
}

/** Completes the target's groups with those that authentication would have given it. */
function effectiveGroups(mode: ImpersonationMode, { name, groups }: UserInfo): readonly string[] {
  if (mode === "associated-node" || mode === "arbitrary-node") return ["system:nodes", AUTHENTICATED];
  const account = splitServiceAccountUsername(name);
  if (account && groups.length === 0)
    return ["system:serviceaccounts", `system:serviceaccounts:${account.namespace}`, AUTHENTICATED];
  const implied = name === ANONYMOUS ? UNAUTHENTICATED : AUTHENTICATED;
  return groups.includes(implied) || groups.includes(UNAUTHENTICATED) ? groups : [...groups, implied];
}

/**
 * Parses `system:serviceaccount:<namespace>:<name>`. Returns undefined for any other user name. Source:
 * serviceaccount.SplitUsername.
 */
function splitServiceAccountUsername(
  username: string,
): { readonly namespace: string; readonly name: string } | undefined {
  const parts = username.split(":");
  if (parts.length !== 4 || !username.startsWith("system:serviceaccount:")) return undefined;
  const [, , namespace = "", name = ""] = parts;
  const hasErrors = isDNS1123Subdomain(name).length > 0 || isDNS1123Label(namespace).length > 0;
  return hasErrors ? undefined : { namespace, name };
}
