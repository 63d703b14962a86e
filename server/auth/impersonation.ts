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
  aggregateMessages,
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

/** Collects the values of the `Impersonate-Extra-<key>` headers. Returns undefined if there are none. */
function parseExtraHeaders(rawHeaders: readonly string[]): UserExtra | undefined {
  const extraByKey = new Map<string, string[]>();
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const header = rawHeaders[i].toLowerCase();
    if (!header.startsWith(EXTRA_HEADER)) continue;
    const key = decodeExtraKey(header.slice(EXTRA_HEADER.length));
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
  let map = "(nil)";
  if (extra) {
    const keys = Object.keys(extra).sort();
    const entries = keys.map((key) => `${quote(key)}:${list(extra[key])}`);
    map = `{${entries.join(", ")}}`;
  }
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
    const modes = lastMode ? [lastMode, ...MODES.filter((mode) => mode !== lastMode)] : MODES;
    const { user, mode } = tryModes(modes, authorizer, attributes, target);
    if (lastModeByUser.size >= MAX_REMEMBERED_USERS) lastModeByUser.clear();
    lastModeByUser.set(attributes.user.name, mode);
    return { user, constraint: mode.name && `impersonate:${mode.name}` };
  };
}

/**
 * Returns the first mode that allows the impersonation, and the resulting user. Throws the first error if none does.
 */
function tryModes(
  modes: readonly ImpersonationMode[],
  authorizer: Authorizer,
  attributes: AuthorizationAttributes,
  target: UserInfo,
): { mode: ImpersonationMode; user: UserInfo } {
  let firstError: unknown;
  for (const mode of modes) {
    if (!mode.applies(target, attributes.user)) continue;
    try {
      return { mode, user: new ImpersonationCheck(authorizer, mode.name, attributes).authorize(target) };
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      firstError ??= error;
    }
  }
  throw firstError;
}

/** Checks the permissions that a request needs for one impersonation mode. */
class ImpersonationCheck {
  private readonly isConstrained: boolean;

  constructor(
    private readonly authorizer: Authorizer,
    private readonly mode: string,
    private readonly request: AuthorizationAttributes,
  ) {
    this.isConstrained = mode !== "";
  }

  /** Returns the impersonated user, or throws a 403. */
  authorize(target: UserInfo): UserInfo {
    const { mode, request, isConstrained } = this;
    if (isConstrained) this.requirePermission({ ...request, verb: `impersonate-on:${mode}:${request.verb}` });

    const account = splitServiceAccountUsername(target.name);
    const node = isConstrained ? parseNodeUsername(target.name) : undefined;
    if (account)
      this.requirePermission(this.permission("serviceaccounts", account.name, { namespace: account.namespace }));
    else if (node !== undefined)
      this.requirePermission(this.permission("nodes", mode === "associated-node" ? "*" : node));
    else this.requirePermission(this.permission("users", target.name));

    if (target.uid) this.requirePermission(this.permission("uids", target.uid));
    this.checkGroups(target.groups);
    this.checkExtra(target.extra ?? {});

    let { groups } = target;
    if (node !== undefined) groups = ["system:nodes"];
    else if (account && !groups.length)
      groups = ["system:serviceaccounts", `system:serviceaccounts:${account.namespace}`];
    return { ...target, groups: withAuthenticationGroup(target.name, groups) };
  }

  private checkGroups(groups: readonly string[]): void {
    const permission = (name: string): ResourceAttributes => this.permission("groups", name);
    if (this.isConstrained) {
      if (groups.includes(""))
        throw forbiddenStatusError(permission(""), "impersonating the empty string group is not allowed");
      if (groups.includes(PRIVILEGED_GROUP))
        throw forbiddenStatusError(
          permission(PRIVILEGED_GROUP),
          "impersonating the system:masters group is not allowed",
        );
      if (groups.length >= WILDCARD_CHECK_THRESHOLD && this.isAllowed(permission("*"))) return;
    }
    for (const group of groups) this.requirePermission(permission(group));
  }

  private checkExtra(extra: Readonly<Record<string, readonly string[]>>): void {
    const permission = (key: string, value: string): ResourceAttributes =>
      this.permission("userextras", value, { subresource: key });
    const entries = Object.entries(extra);
    if (this.isConstrained && entries.length) {
      const error = validateExtra(entries);
      if (error) throw forbiddenStatusError(permission("", ""), error);
      const valueCount = entries.reduce((sum, [, values]) => sum + values.length, 0);
      const triesWildcard = entries.length >= WILDCARD_CHECK_THRESHOLD || valueCount >= WILDCARD_CHECK_THRESHOLD;
      if (triesWildcard && this.isAllowed(permission("*", "*"))) return;
    }
    for (const [key, values] of entries) {
      for (const value of values) this.requirePermission(permission(key, value));
    }
  }

  /** Describes the permission to impersonate one attribute of a user, such as a group. */
  private permission(resource: string, name: string, { namespace = "", subresource = "" } = {}): ResourceAttributes {
    // Legacy impersonation looks up users, groups and service accounts in the core API group.
    const isCoreGroup = !this.isConstrained && ["users", "groups", "serviceaccounts"].includes(resource);
    return {
      user: this.request.user,
      verb: this.isConstrained ? `impersonate:${this.mode}` : "impersonate",
      group: isCoreGroup ? "" : "authentication.k8s.io",
      resource,
      subresource,
      namespace,
      name,
    };
  }

  private requirePermission(permission: AuthorizationAttributes): void {
    const { allowed, reason } = this.authorizer.authorize(permission);
    if (!allowed) throw forbiddenStatusError(permission, reason);
  }

  private isAllowed(permission: AuthorizationAttributes): boolean {
    try {
      this.requirePermission(permission);
      return true;
    } catch {
      return false;
    }
  }
}

/** Adds the group that marks a user as authenticated or unauthenticated, unless `groups` already settles that. */
function withAuthenticationGroup(username: string, groups: UserInfo["groups"]): UserInfo["groups"] {
  if (groups.includes(UNAUTHENTICATED)) return groups;
  const requiredGroup = username === ANONYMOUS ? UNAUTHENTICATED : AUTHENTICATED;
  return groups.includes(requiredGroup) ? groups : [...groups, requiredGroup];
}

/**
 * Returns an error message if an impersonated extra has an invalid key or an empty value. Keys come from header names,
 * which have already been lower-cased. Source: validateExtra.
 */
function validateExtra(entries: readonly (readonly [string, readonly string[]])[]): string | undefined {
  for (const [key, values] of entries) {
    if (key === "") return "impersonating the empty string key in extra is not allowed";
    const errors = isDomainPrefixedPath("extra.key", key).map((error) => `${error.field}: ${error.message}`);
    if (errors.length) return `impersonating an invalid key in extra is not allowed: ${aggregateMessages(errors)}`;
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
  const hasErrors = isDNS1123Subdomain(name).length > 0 || isDNS1123Label(namespace).length > 0;
  return hasErrors ? undefined : { namespace, name };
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
