import type { ResourceAccess } from "../../api/kinds/rbac/rules.js";
import type { PolicyRule } from "../../api/kinds/schema/api/rbac.v1.js";
import type { StoreView } from "../../storage/store.js";
import type { UserInfo } from "./user.js";

/** An action on a resource. */
export interface ResourceAttributes extends ResourceAccess {
  readonly user: UserInfo;
  /** "" for cluster-scoped resources. */
  readonly namespace: string;
}

/** An action on a non-resource path. */
export interface NonResourceAuthAttributes {
  readonly user: UserInfo;
  readonly verb: string;
  readonly path: string;
}

export type AuthorizationAttributes = ResourceAttributes | NonResourceAuthAttributes;

export const isNonResourceRequest = (attributes: AuthorizationAttributes): attributes is NonResourceAuthAttributes =>
  "path" in attributes;

export interface AuthorizationDecision {
  readonly allowed: boolean;
  /** The reason for the decision, often "". If the request is denied, the reason is included in the 403 response. */
  readonly reason: string;
}

/** The rules that apply to a user, and any errors that occurred while looking them up. */
export interface UserRules {
  readonly rules: readonly PolicyRule[];
  readonly errors: readonly string[];
}

/** Decides what users may do. Source: apiserver pkg/authorization/authorizer. */
export interface Authorizer {
  authorize(attributes: AuthorizationAttributes): AuthorizationDecision;
  /** Returns the rules for a user in a namespace, cluster-wide ones included. */
  rulesFor(user: UserInfo, namespace: string): UserRules;
  /** Returns an authorizer that reads roles from `view`. Authorizers that use no roles omit this method. */
  withStoreView?(view: StoreView): Authorizer;
}

/** Members of this group may do everything, whatever roles say, so the administrator cannot be locked out. */
export const PRIVILEGED_GROUP = "system:masters";
export const isPrivileged = (user: UserInfo): boolean => user.groups.includes(PRIVILEGED_GROUP);

const ALLOWED: AuthorizationDecision = { allowed: true, reason: "" };

/** Allows every user everything. */
export const ALWAYS_ALLOW: Authorizer = {
  authorize: () => ALLOWED,
  rulesFor: () => ({
    rules: [
      { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
      { verbs: ["*"], nonResourceURLs: ["*"] },
    ],
    errors: [],
  }),
};

/**
 * Wraps an authorizer so that members of `system:masters` are always allowed, without asking `inner`. Source:
 * pkg/kubeapiserver/authorizer.
 */
export const withPrivileged = (inner: Authorizer): Authorizer => ({
  authorize: (attributes) => (isPrivileged(attributes.user) ? ALLOWED : inner.authorize(attributes)),
  rulesFor: (user, namespace) => inner.rulesFor(user, namespace),
  withStoreView: inner.withStoreView && ((view) => withPrivileged(inner.withStoreView?.(view) ?? inner)),
});

/** Prefixes the reason of a refusal with the authorizer's name. Source: apiserver pkg/authorization/union. */
export const withNamedReasons = (name: string, inner: Authorizer): Authorizer => ({
  authorize(attributes) {
    const decision = inner.authorize(attributes);
    return decision.allowed || !decision.reason ? decision : { allowed: false, reason: `${name}: ${decision.reason}` };
  },
  rulesFor: (user, namespace) => inner.rulesFor(user, namespace),
  withStoreView: inner.withStoreView && ((view) => withNamedReasons(name, inner.withStoreView?.(view) ?? inner)),
});
