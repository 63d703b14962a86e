import type { Kind, KindHook } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { FieldError } from "../../../api/machinery/field.js";
import type { DeleteParameters } from "../delete.js";
import type { Selection } from "../selection.js";
import type {
  DecisionServices,
  ReadServices,
  RequestContext,
  RequestTarget,
  Services,
  VerbResponse,
} from "../types.js";

/** The selection of a read of a computed kind. */
export interface ComputedQuery {
  readonly services: Services;
  /** "" for all namespaces, and for cluster-scoped kinds. */
  readonly namespace: string;
  /** The name of a single object; absent for lists. */
  readonly name?: string;
  readonly selection: Selection;
}

/**
 * Special behaviour of some resources, whose registries upstream do more than the generic store
 * (pkg/registry/core/<resource>/storage): a Service allocates addresses, a Namespace is deleted in two steps. Hooks
 * with `DecisionServices` are part of the decision, between admission and the strategy: synchronous, with the latest
 * state. They throw ApiErrors.
 */
export interface ResourceHook<T extends ApiObject = ApiObject> {
  /**
   * Further authorization of a create, because roles and bindings grant permissions. Runs before a name is generated.
   */
  authorizeCreate?(object: T, target: RequestTarget, ctx: RequestContext, services: DecisionServices): void;
  /** The same for an update; `old` is shared. */
  authorizeUpdate?(object: T, old: T, target: RequestTarget, ctx: RequestContext, services: DecisionServices): void;
  /**
   * For kinds that are not stored (with the verb create only): the response to a POST. The object is defaulted and
   * admitted, and may be edited.
   */
  review?(object: T, target: RequestTarget, ctx: RequestContext, services: DecisionServices): T;
  /** The current objects of a computed kind: all, or only the selected ones. */
  computed?(query: ComputedQuery): readonly T[];
  /**
   * For a POST on a kind that is not stored: acts and returns the response. `object` is decoded and has its namespace.
   */
  create?(object: T, target: RequestTarget, ctx: RequestContext, services: Services): Promise<VerbResponse>;
  /** Runs before a deletion by name (not for collections), and may refuse it, whether or not the object exists. */
  beforeDelete?(target: RequestTarget): void;
  /**
   * Adds fields that upstream stores but hides from reads, before an update. Returns a new object, or `current` itself.
   */
  restoreHiddenFields?(current: T): T;
  /** Runs before a new object is prepared and validated. May edit it. */
  beginCreate?(object: T, ctx: RequestContext, services: DecisionServices): void;
  /** Runs before a changed object is prepared and validated; `subresource` is "" for the object itself. May edit it. */
  beginUpdate?(object: T, old: T, subresource: string, ctx: RequestContext, services: DecisionServices): void;
  /** Further errors of the strategy's validation, which come first; `old` is set on updates. */
  validate?(
    object: T,
    old: T | undefined,
    target: RequestTarget,
    ctx: RequestContext,
    services: DecisionServices,
  ): FieldError[];
  /**
   * Further writes in the same commit, before the object's own. `next` is absent on deletions. Not called for dry
   * runs and unchanged objects.
   */
  writeRelated?(old: T | undefined, next: T | undefined, services: DecisionServices): void;
  /**
   * Replaces the generic deletion: returns the object to store instead (the current object to leave it unchanged), or
   * undefined for the generic deletion. `options`: as admission plugins get them.
   */
  beginDelete?(
    current: T,
    options: DeleteParameters,
    ctx: RequestContext,
    services: DecisionServices,
  ): { readonly put: T; readonly options?: DeleteParameters } | undefined;
  /**
   * Runs after an object was removed (not for dry runs). The client does not get its errors, because the object is
   * already gone.
   */
  afterDelete?(object: T, ctx: RequestContext, services: Services): Promise<void>;
  /**
   * Whether an object that is being deleted, without finalizers, may be removed (for namespaces spec.finalizers must be
   * empty too).
   */
  canDelete?(object: T): boolean;
  /** The functions for a POST to subresources that are not views, by name. */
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

/** The hooks' keys for each kind, cached because each write needs them several times. */
const hookKeys = new WeakMap<object, string>();

/** The hook of a kind's resource, if it has one. */
export function getResourceHook(
  { resources }: ReadServices,
  kind: Pick<Kind, "group" | "resource">,
): ResourceHook | undefined {
  let key = hookKeys.get(kind);
  if (key === undefined) {
    key = `${kind.group}/${kind.resource}`;
    hookKeys.set(kind, key);
  }
  return resources.get(key);
}

/** Hooks by `group/resource` (`/pods`, `apps/statefulsets`). */
export type ResourceHooks = ReadonlyMap<string, ResourceHook>;
