import type { ApiObject } from "../api/kinds/object.js";
import { contains } from "../api/machinery/lists.js";
import type { Informer, InformerHandler } from "./client.js";

class InformerIndex {
  /** Maps each index key to its objects, which are keyed by their cache key. */
  readonly byKey = new Map<string, Map<string, ApiObject>>();
  constructor(readonly keys: (object: ApiObject) => readonly string[]) {}

  /** Moves the object with the cache key `key` from the buckets of its old state to those of its new state. */
  update(key: string, before: ApiObject | undefined, after: ApiObject | undefined): void {
    const oldKeys = before ? this.keys(before) : [];
    const newKeys = after ? this.keys(after) : [];
    for (const indexKey of oldKeys) {
      if (contains(newKeys, indexKey)) continue;
      const bucket = this.byKey.get(indexKey);
      bucket?.delete(key);
      if (bucket?.size === 0) this.byKey.delete(indexKey);
    }
    for (const indexKey of newKeys) {
      let bucket = this.byKey.get(indexKey);
      if (!bucket) {
        bucket = new Map();
        this.byKey.set(indexKey, bucket);
      }
      bucket.set(key, after as ApiObject);
    }
  }
}

export interface InformerChange {
  readonly key: string;
  /** The previously cached object. Undefined if the object is new. */
  readonly oldObject: ApiObject | undefined;
  /** The new object, or the last state of a deleted one. */
  readonly object: ApiObject;
  readonly isDeleted: boolean;
}

function notify(handler: InformerHandler<ApiObject>, { oldObject, object, isDeleted }: InformerChange): void {
  if (isDeleted) handler.delete?.(object);
  else if (oldObject) handler.update?.(object, oldObject);
  else handler.add?.(object);
}

/** The base class of informers, which manages indexes and handlers. */
export abstract class IndexedInformer implements Informer {
  protected readonly handlers = new Set<InformerHandler<ApiObject>>();
  /** For each index name, the function that returns an object's index keys. */
  readonly #indexers = new Map<string, (object: ApiObject) => readonly string[]>();
  /** The indexes built so far. Each is built on first use, because most are never queried. */
  readonly #indexes = new Map<string, InformerIndex>();

  abstract get(namespace: string, name: string): ApiObject | undefined;
  abstract list(namespace?: string): readonly ApiObject[];
  abstract handle(handler: InformerHandler<ApiObject>, mentioning?: readonly string[]): () => void;
  protected abstract readonly resource: string;
  /** Iterates over the cached objects and their keys. */
  protected abstract entries(): Iterable<readonly [key: string, object: ApiObject]>;

  addIndex(name: string, keys: (object: ApiObject) => readonly string[]): void {
    if (!this.#indexers.has(name)) this.#indexers.set(name, keys);
  }

  byIndex(name: string, key: string): readonly ApiObject[] {
    const bucket = (this.#indexes.get(name) ?? this.#buildIndex(name)).byKey.get(key);
    return bucket ? [...bucket.values()] : [];
  }

  #buildIndex(name: string): InformerIndex {
    const keys = this.#indexers.get(name);
    if (!keys) throw new Error(`informer of ${this.resource} has no index ${name}`);
    const index = new InformerIndex(keys);
    for (const [key, object] of this.entries()) index.update(key, undefined, object);
    this.#indexes.set(name, index);
    return index;
  }

  /**
   * Applies changes to the indexes, and then notifies the handlers. In this order, handlers never see a partly updated
   * index.
   */
  protected dispatch(changes: readonly InformerChange[]): void {
    for (const { key, oldObject, object, isDeleted } of changes) {
      for (const index of this.#indexes.values()) index.update(key, oldObject, isDeleted ? undefined : object);
    }
    for (const change of changes) {
      for (const handler of this.handlers) notify(handler, change);
    }
  }
}
