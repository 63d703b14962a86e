import { aggregateMessages } from "../../../api/kinds/go-fmt.js";
import { storagePrefix } from "../../../api/kinds/kind.js";
import { clusterRole } from "../../../api/kinds/rbac/clusterrole/index.js";
import { clusterRoleBinding } from "../../../api/kinds/rbac/clusterrolebinding/index.js";
import { RBAC_GROUP } from "../../../api/kinds/rbac/common.js";
import { role } from "../../../api/kinds/rbac/role/index.js";
import { roleBinding } from "../../../api/kinds/rbac/rolebinding/index.js";
import { allowsPath, allowsResource } from "../../../api/kinds/rbac/rules.js";
import type { PolicyRule } from "../../../api/kinds/schema/api/rbac.v1.js";
import { quote } from "../../../api/machinery/field.js";
import type { Store } from "../../../storage/store.js";
import {
  type AuthorizationAttributes,
  type AuthorizationDecision,
  type Authorizer,
  isNonResourceRequest,
  type UserRules,
} from "../authorizer.js";
import type { UserInfo } from "../user.js";
import { clusterRules, describeBinding, type MissingRole, namespaceRules, type ResolvedRule } from "./resolver.js";

/** How many users (and pairs of user and namespace) are cached. */
const MAX_CACHE_SIZE = 500;

const missingRoleMessage = ({ missing, name }: MissingRole): string =>
  `${missing.toLowerCase()}.${RBAC_GROUP} ${quote(name)} not found`;

/**
 * Creates the RBAC authorizer. It caches each user's rules, and clears the cache when a role or binding changes. The
 * store reports such changes synchronously with the commit, so the next request already sees them. The store is watched
 * from the first request on. Source: plugin/pkg/auth/authorizer/rbac.
 */
export function rbacAuthorizer(store: Store): Authorizer {
  const cache = new Map<string, readonly ResolvedRule[]>();
  let isWatching = false;

  const startWatching = (): void => {
    isWatching = true;
    const onEvents = (): void => cache.clear();
    for (const kind of [role, roleBinding, clusterRole, clusterRoleBinding])
      store.watch({ prefix: storagePrefix(kind), afterRevision: store.revision, onEvents });
  };
  const cached = (key: string, find: () => readonly ResolvedRule[]): readonly ResolvedRule[] => {
    let rules = cache.get(key);
    if (!rules) {
      if (!isWatching) startWatching();
      if (cache.size >= MAX_CACHE_SIZE) cache.clear();
      rules = find();
      cache.set(key, rules);
    }
    return rules;
  };
  const resolveCachedRules: RbacRuleResolver = (user, namespace) => {
    const userKey = JSON.stringify([user.name, user.groups]);
    const clusterWide = cached(userKey, () => clusterRules(store, user));
    if (!namespace) return [clusterWide];
    return [clusterWide, cached(`${namespace} ${userKey}`, () => namespaceRules(store, user, namespace))];
  };
  return createRuleAuthorizer(resolveCachedRules, createUncachedAuthorizer);
}

/** Creates the authorizer for use during a write, whose store view may contain uncommitted roles. */
const createUncachedAuthorizer: Authorizer["withStoreView"] = (view) =>
  createRuleAuthorizer((user, namespace) => [
    clusterRules(view, user),
    namespace ? namespaceRules(view, user, namespace) : [],
  ]);

/** Returns the lists of a user's rules in a namespace, cluster-wide rules first. */
type RbacRuleResolver = (user: UserInfo, namespace: string) => readonly (readonly ResolvedRule[])[];

const allowsRequest = (rule: PolicyRule, attributes: AuthorizationAttributes): boolean =>
  isNonResourceRequest(attributes)
    ? allowsPath(rule, attributes.verb, attributes.path)
    : allowsResource(rule, attributes);

function decide(attributes: AuthorizationAttributes, resolveRules: RbacRuleResolver): AuthorizationDecision {
  const namespace = isNonResourceRequest(attributes) ? "" : attributes.namespace;
  const errors: string[] = [];
  for (const list of resolveRules(attributes.user, namespace)) {
    for (const resolved of list) {
      if ("missing" in resolved) errors.push(missingRoleMessage(resolved));
      else if (allowsRequest(resolved.rule, attributes))
        return { allowed: true, reason: `RBAC: allowed by ${describeBinding(resolved)}` };
    }
  }
  return { allowed: false, reason: errors.length ? `RBAC: ${aggregateMessages(errors)}` : "" };
}

function createRuleAuthorizer(resolveRules: RbacRuleResolver, forStoreView?: Authorizer["withStoreView"]): Authorizer {
  return {
    withStoreView: forStoreView,
    authorize: (attributes) => decide(attributes, resolveRules),
    rulesFor(user, namespace): UserRules {
      const effectiveRules = resolveRules(user, namespace).flat();
      return {
        rules: effectiveRules.flatMap((resolved) => ("missing" in resolved ? [] : [resolved.rule])),
        errors: effectiveRules.flatMap((resolved) => ("missing" in resolved ? [missingRoleMessage(resolved)] : [])),
      };
    },
  };
}
