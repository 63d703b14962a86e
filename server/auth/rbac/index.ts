import { storagePrefix } from "../../../api/kinds/kind.js";
import { clusterRole } from "../../../api/kinds/rbac/clusterrole/index.js";
import { clusterRoleBinding } from "../../../api/kinds/rbac/clusterrolebinding/index.js";
import { RBAC_GROUP } from "../../../api/kinds/rbac/common.js";
import { role } from "../../../api/kinds/rbac/role/index.js";
import { roleBinding } from "../../../api/kinds/rbac/rolebinding/index.js";
import { allowsPath, allowsResource } from "../../../api/kinds/rbac/rules.js";
import { quote } from "../../../api/machinery/field.js";
import type { Store } from "../../../storage/store.js";
import type { UserInfo } from "../../pipeline/types.js";
import {
  type AuthorizationDecision,
  type Authorizer,
  aggregate,
  isNonResourceRequest,
  type UserRules,
} from "../authorizer.js";
import { clusterRules, describeBinding, type MissingRole, namespaceRules, type ResolvedRule } from "./resolver.js";

/** How many users (and pairs of user and namespace) are cached. */
const LIMIT = 500;

const missingRoleMessage = ({ missing, name }: MissingRole): string =>
  `${missing.toLowerCase()}.${RBAC_GROUP} ${quote(name)} not found`;

/**
 * Authorizes by roles and bindings. The rules of a user are cached until a role or a binding changes; the store reports
 * changes in the turn of the commit, so the next request sees them. The first question begins to read and watch.
 * Source: plugin/pkg/auth/authorizer/rbac.
 */
export function rbacAuthorizer(store: Store): Authorizer {
  const known = new Map<string, readonly ResolvedRule[]>();
  let following = false;

  const follow = (): void => {
    following = true;
    const onEvents = (): void => known.clear();
    for (const kind of [role, roleBinding, clusterRole, clusterRoleBinding])
      store.watch({ prefix: storagePrefix(kind), after: store.revision, onEvents });
  };
  const remembered = (key: string, find: () => readonly ResolvedRule[]): readonly ResolvedRule[] => {
    let found = known.get(key);
    if (!found) {
      if (!following) follow();
      if (known.size >= LIMIT) known.clear();
      found = find();
      known.set(key, found);
    }
    return found;
  };
  return createRuleAuthorizer(
    (user, namespace) => {
      const who = JSON.stringify([user.name, user.groups]);
      const everywhere = remembered(who, () => clusterRules(store, user));
      return namespace
        ? [everywhere, remembered(`${namespace} ${who}`, () => namespaceRules(store, user, namespace))]
        : [everywhere];
    },
    // for a write the rules are not cached: its view may have roles that are not committed yet
    (view) =>
      createRuleAuthorizer((user, namespace) => [
        clusterRules(view, user),
        namespace ? namespaceRules(view, user, namespace) : [],
      ]),
  );
}

/** `resolveRules`: the rules for a user in a namespace, cluster-wide ones first. */
function createRuleAuthorizer(
  resolveRules: (user: UserInfo, namespace: string) => readonly (readonly ResolvedRule[])[],
  on?: Authorizer["on"],
): Authorizer {
  return {
    on,
    authorize(attributes): AuthorizationDecision {
      const errors: string[] = [];
      for (const list of resolveRules(attributes.user, isNonResourceRequest(attributes) ? "" : attributes.namespace))
        for (const one of list) {
          if ("missing" in one) errors.push(missingRoleMessage(one));
          else if (
            isNonResourceRequest(attributes)
              ? allowsPath(one.rule, attributes.verb, attributes.path)
              : allowsResource(one.rule, attributes)
          )
            return { allowed: true, reason: `RBAC: allowed by ${describeBinding(one)}` };
        }
      return { allowed: false, reason: errors.length ? `RBAC: ${aggregate(errors)}` : "" };
    },
    rulesFor(user, namespace): UserRules {
      const all = resolveRules(user, namespace).flat();
      return {
        rules: all.flatMap((one) => ("missing" in one ? [] : [one.rule])),
        errors: all.flatMap((one) => ("missing" in one ? [missingRoleMessage(one)] : [])),
      };
    },
  };
}
