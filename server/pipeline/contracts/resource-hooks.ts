import type { Kind, KindHook } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { FieldError } from "../../../api/machinery/field.js";
import type { DeleteParameters } from "../options/delete-options.js";
import type { Selection } from "../options/selection.js";
import type { DecisionServices, ReadServices, RequestContext, RequestTarget, Services, VerbResponse } from "./types.js";

/** The query for a virtual resource, whose objects are computed per request. */
export interface ComputedQuery {
  readonly services: Services;
  /** "" for all namespaces, and for cluster-scoped kinds. */
  readonly namespace: string;
  /** The name of a single object; absent for lists. */
  readonly name?: string;
  readonly selection: Selection;
}

/**
 * Resource-specific behaviour beyond the generic store, such as Service IP allocation (upstream:
 * pkg/registry/core/<resource>/storage). Hooks that take `DecisionServices` run synchronously on the latest state,
 * between admission and the strategy. Hooks throw ApiError.
 */
export interface ResourceHook<T extends ApiObject = ApiObject> {
  /** Runs extra authorization for a create, such as RBAC escalation checks, before a name is generated. */
  authorizeCreate?(object: T, target: RequestTarget, ctx: RequestContext, services: DecisionServices): void;
  /** Runs extra authorization for an update. `old` must not be modified. */
  authorizeUpdate?(object: T, old: T, target: RequestTarget, ctx: RequestContext, services: DecisionServices): void;
  /**
   * Computes the response for a kind that is never stored, such as SubjectAccessReview. `object` has passed defaulting
   * and admission, and may be modified.
   */
  review?(object: T, target: RequestTarget, ctx: RequestContext, services: DecisionServices): T;
  /** Lists the objects of a kind that is computed instead of stored. Filtering by the query's selectors is optional. */
  listComputed?(query: ComputedQuery): readonly T[];
  /**
   * Handles a POST for a kind that is not stored, and returns the response. `object` is already decoded, and its
   * namespace is set.
   */
  create?(object: T, target: RequestTarget, ctx: RequestContext, services: Services): Promise<VerbResponse>;
  /**
   * Runs before a single object is deleted by name, even if the object does not exist. Throws to refuse the deletion.
   * Deleting a collection skips this hook.
   */
  beforeDelete?(target: RequestTarget): void;
  /**
   * Runs before an update, and adds the fields that upstream stores but hides from reads. Returns a new object, or
   * `current` if there is nothing to add.
   */
  restoreHiddenFields?(current: T): T;
  /** Runs before a new object is prepared and validated. May modify the object. */
  beginCreate?(object: T, ctx: RequestContext, services: DecisionServices): void;
  /**
   * Runs before an updated object is prepared and validated. May modify `object`. `subresource` is "" for the main
   * resource.
   */
  beginUpdate?(object: T, old: T, subresource: string, ctx: RequestContext, services: DecisionServices): void;
  /** Returns extra validation errors, which are listed before the strategy's. `old` is set on updates. */
  validate?(
    object: T,
    old: T | undefined,
    target: RequestTarget,
    ctx: RequestContext,
    services: DecisionServices,
  ): FieldError[];
  /**
   * Adds related writes to the same commit, ahead of the object's write. `next` is undefined for deletions. Dry runs
   * and no-op writes skip this hook.
   */
  writeRelated?(old: T | undefined, next: T | undefined, services: DecisionServices): void;
  /**
   * Can turn a deletion into an update. Return `{ put }` to store that object instead of deleting, `{ put: current }`
   * to change nothing, or undefined to delete normally. The returned `options` are passed to admission.
   */
  beginDelete?(
    current: T,
    options: DeleteParameters,
    ctx: RequestContext,
    services: DecisionServices,
  ): { readonly objectToStore: T; readonly options?: DeleteParameters } | undefined;
  /**
   * Runs after an object was removed, except in a dry run. Errors from this hook are not reported to the client,
   * because the object is already gone.
   */
  afterDelete?(object: T, ctx: RequestContext, services: Services): Promise<void>;
  /**
   * Whether a terminating object may be removed once its metadata has no finalizers left. A Namespace, for example,
   * also needs an empty spec.finalizers.
   */
  canDelete?(object: T): boolean;
  /** The POST handlers of subresources that perform an action, such as `token`, keyed by subresource name. */
  readonly connect?: Readonly<
    Record<
      string,
      KindHook<
        [body: ApiObject, target: RequestTarget<T>, ctx: RequestContext, services: Services],
        Promise<VerbResponse>
      >
    >
  >;
}

/** Caches the `group/resource` string of each kind, because every write looks up its hook several times. */
const hookKeys = new WeakMap<object, string>();

/** Returns the hook of a kind's resource, if it has one. */
export function getResourceHook(
  { resourceHooks }: ReadServices,
  kind: Pick<Kind, "group" | "resource">,
): ResourceHook | undefined {
  let key = hookKeys.get(kind);
  if (key === undefined) {
    key = `${kind.group}/${kind.resource}`;
    hookKeys.set(kind, key);
  }
  return resourceHooks.get(key);
}

/** Hooks by `group/resource` (`/pods`, `apps/statefulsets`). */
export type ResourceHooks = ReadonlyMap<string, ResourceHook>;
