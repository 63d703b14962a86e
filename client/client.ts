import type { KubeObject } from "../api/kinds/object.js";
import type { PatchType } from "../server/pipeline/patch.js";

/** A resource: `{ group: "apps", version: "v1", resource: "statefulsets" }`. */
export interface ResourceRef {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

export interface WriteOptions {
  /** Replaces the client's field manager for this write. */
  readonly fieldManager?: string;
  readonly dryRun?: boolean;
  /** Called with the annotations that admission adds to the request's audit event. */
  readonly annotate?: (key: string, value: string, level?: "Request") => void;
}

export interface ClientDeleteOptions extends WriteOptions {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: "Background" | "Foreground" | "Orphan";
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}

export interface ClientListOptions {
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/**
 * One resource, as an API client sees it. Every call takes the same path as an external request, with admission,
 * validation and events for watchers. Returned objects are shared and must not be changed. Errors are ApiErrors
 * (client/index.ts exports predicates for them). `namespace` is "" for cluster-scoped resources, and for lists over all
 * namespaces. Integers are numbers up to 2^53 and bigints beyond, so that an object can be written back without loss.
 */
export interface ResourceClient<T extends KubeObject = KubeObject> {
  get(namespace: string, name: string): Promise<T>;
  list(
    namespace: string,
    options?: ClientListOptions,
  ): Promise<{ readonly items: readonly T[]; readonly resourceVersion: string }>;
  create(namespace: string, object: T, options?: WriteOptions): Promise<T>;
  /** PUT; checks metadata.resourceVersion if it is set. */
  update(namespace: string, object: T, options?: WriteOptions): Promise<T>;
  /** PUT on the `status` subresource. */
  updateStatus(namespace: string, object: T, options?: WriteOptions): Promise<T>;
  /**
   * Reads and writes an object in one step inside the commit, so there is never a conflict. `change` gets the current
   * object (shared: copy what you change), and returns the new one, or undefined for no change. Admission and
   * validation apply as for an update. `subresource`: "", "status" or another view. Resolves to the current object.
   * Throws 404 if it does not exist.
   */
  modify(
    namespace: string,
    name: string,
    change: (current: T) => T | undefined,
    options?: WriteOptions & { readonly subresource?: string },
  ): Promise<T>;
  patch(
    namespace: string,
    name: string,
    type: PatchType,
    patch: unknown,
    options?: WriteOptions & { readonly subresource?: string; readonly force?: boolean },
  ): Promise<T>;
  delete(namespace: string, name: string, options?: ClientDeleteOptions): Promise<void>;
  /** GET on `scale`, which returns an autoscaling/v1 Scale. Throws 404 if the resource has none. */
  getScale(namespace: string, name: string): Promise<KubeObject>;
  /** PUT on `scale`; checks metadata.resourceVersion if it is set. */
  updateScale(namespace: string, scale: KubeObject, options?: WriteOptions): Promise<KubeObject>;
  /** POST to a subresource such as pods/binding, pods/eviction, serviceaccounts/token. */
  createSubresource(
    namespace: string,
    name: string,
    subresource: string,
    body: KubeObject,
    options?: WriteOptions,
  ): Promise<KubeObject>;
}

export interface Client {
  resource<T extends KubeObject = KubeObject>(ref: ResourceRef): ResourceClient<T>;
  /**
   * The same API as another user and field manager:
   * `system:serviceaccount:kube-system:statefulset-controller`, manager `kube-controller-manager`.
   */
  as(user: string, fieldManager: string): Client;
}

export interface InformerHandler<T extends KubeObject> {
  add?(object: T): void;
  update?(object: T, old: T): void;
  delete?(object: T): void;
  /**
   * Declares that `add` only enqueues keys. When a large cluster restarts, `add` may then be delayed for unchanged
   * objects, even until after `update`.
   */
  readonly canWait?: true;
}

/**
 * A cache of one resource. It changes in the turn of each commit, before the write's promise settles, so a caller that
 * has awaited a write finds it here. Objects are parsed once, shared by all, and must not be changed. Handlers run
 * synchronously, must be short (enqueue a key) and must not throw.
 */
export interface Informer<T extends KubeObject = KubeObject> {
  get(namespace: string, name: string): T | undefined;
  /** The objects of a namespace, or of all with "" or undefined, sorted by key. */
  list(namespace?: string): readonly T[];
  /**
   * Adds an index, once for each name; an object may have several keys. It is filled at its first use, so `keys` must
   * depend on the object alone.
   */
  addIndex(name: string, keys: (object: T) => readonly string[]): void;
  byIndex(name: string, key: string): readonly T[];
  /**
   * Adds a handler, and calls its `add` for the existing objects. Returns a function that removes it. `mentioning`: of
   * the existing objects, only those whose JSON contains one of these texts, so that the others need not be parsed.
   */
  handle(handler: InformerHandler<T>, mentioning?: readonly string[]): () => void;
}

/**
 * Pass this as `mentioning` to `Informer.handle` to skip the existing objects, when everything that depends on them is
 * synced at startup anyway.
 */
export const CHANGES_ONLY: readonly string[] = [];

export interface Informers {
  /** The shared informer of a resource, which is filled at the first call. */
  informer<T extends KubeObject = KubeObject>(ref: ResourceRef): Informer<T>;
  stop(): void;
}
