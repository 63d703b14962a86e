import type { ApiObject } from "../api/kinds/object.js";
import type { TypedResource } from "../api/kinds/resources.js";
import type { Scale } from "../api/kinds/schema/api/autoscaling.v1.js";
import type { PatchType } from "../server/pipeline/verbs/patch.js";

export type { ResourceRef } from "../api/kinds/resources.js";

/** A Scale that may omit its empty spec. */
export type ScaleObject = ApiObject & Partial<Scale>;

export interface WriteOptions {
  /** Overrides the client's field manager for this write. */
  readonly fieldManager?: string;
  /** Validates the write without storing it. */
  readonly dryRun?: boolean;
  /** What to do about unknown fields. Default: `"Ignore"`, which drops them. */
  readonly fieldValidation?: "Ignore" | "Strict";
  /** The revision whose quotas and admission policies judge this write. Default: the latest. */
  readonly policiesAt?: number | undefined;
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

/** A client for one resource. Its contract is described at `PublicResourceClient`, which the library exports. */
export interface ResourceClient<T extends ApiObject = ApiObject> {
  /** Reads an object. */
  get(namespace: string, name: string): Promise<T>;
  /** Lists objects. */
  list(
    namespace: string,
    options?: ClientListOptions,
  ): Promise<{ readonly items: readonly T[]; readonly resourceVersion: string }>;
  /** Creates an object. */
  create(namespace: string, object: T, options?: WriteOptions): Promise<T>;
  /** Replaces an object. If `metadata.resourceVersion` is set, it must be current. */
  update(namespace: string, object: T, options?: WriteOptions): Promise<T>;
  /** Replaces the `status` subresource. */
  updateStatus(namespace: string, object: T, options?: WriteOptions): Promise<T>;
  /**
   * Reads and updates an object atomically, so it never conflicts. `change` receives the current, shared object, and
   * returns a modified copy, or `undefined` for no change. Admission and validation apply as for an update. Resolves to
   * the resulting object, or rejects with 404.
   */
  modify(
    namespace: string,
    name: string,
    change: (current: T) => T | undefined,
    options?: WriteOptions & { readonly subresource?: string },
  ): Promise<T>;
  /** Patches an object or a subresource. `force` takes over conflicting fields in a server-side apply. */
  patch(
    namespace: string,
    name: string,
    type: PatchType,
    patch: unknown,
    options?: WriteOptions & { readonly subresource?: string; readonly force?: boolean },
  ): Promise<T>;
  /** Deletes an object. */
  delete(namespace: string, name: string, options?: ClientDeleteOptions): Promise<void>;
  /** Reads the `scale` subresource, an autoscaling/v1 Scale. Rejects with 404 if the resource has none. */
  getScale(namespace: string, name: string): Promise<ScaleObject>;
  /** Replaces the `scale` subresource. If `metadata.resourceVersion` is set, it must be current. */
  updateScale(namespace: string, scale: ScaleObject, options?: WriteOptions): Promise<ScaleObject>;
  /** Posts to a subresource, such as pods/binding, pods/eviction or serviceaccounts/token. */
  createSubresource(
    namespace: string,
    name: string,
    subresource: string,
    body: ApiObject,
    options?: WriteOptions,
  ): Promise<ApiObject>;
}

/** An in-process client for the Kubernetes API. */
export interface Client {
  /** Returns a client for one resource. */
  resource<T extends ApiObject = ApiObject>(ref: TypedResource<T>): ResourceClient<T>;
  /** Returns a client that acts as another user and field manager. */
  as(user: string, fieldManager: string): Client;
}

export interface InformerHandler<T extends ApiObject> {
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
 * A cache of one resource. It is updated before a write's promise settles, so it always reflects the writes that you
 * have awaited. Objects are shared, so do not modify them. Handlers run synchronously, and must be quick and must not
 * throw.
 */
export interface Informer<T extends ApiObject = ApiObject> {
  /** Returns a cached object. */
  get(namespace: string, name: string): T | undefined;
  /** Returns the objects in a namespace, or in all namespaces if it is omitted or `""`, sorted by key. */
  list(namespace?: string): readonly T[];
  /**
   * Adds an index, unless one with this name exists. An object may have several keys. The index is built on first use,
   * so `keys` must depend only on the object.
   */
  addIndex(name: string, keys: (object: T) => readonly string[]): void;
  /** Returns the objects that have a key in an index. */
  byIndex(name: string, key: string): readonly T[];
  /**
   * Adds a handler, calls its `add` for existing objects, and returns a function that removes it. With `mentioning`,
   * existing objects are skipped without being parsed unless their JSON contains one of the strings.
   */
  handle(handler: InformerHandler<T>, mentioning?: readonly string[]): () => void;
}

/**
 * Pass this as `mentioning` to `Informer.handle` to receive only changes, and not the existing objects. Use it if the
 * keys that the handler would enqueue are reconciled at startup anyway.
 */
export const CHANGES_ONLY: readonly string[] = [];

/** The shared informers of a cluster. */
export interface Informers {
  /** Returns the shared informer for a resource. Its cache is filled on the first call. */
  informer<T extends ApiObject = ApiObject>(ref: TypedResource<T>): Informer<T>;
  /** Stops all informers. */
  stop(): void;
}
