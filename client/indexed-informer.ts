import type { KubeObject } from "../api/kinds/object.js";
import { contains } from "../api/machinery/lists.js";
import type { Informer, InformerHandler } from "./client.js";

class InformerIndex {
  readonly byKey = new Map<string, Map<string, KubeObject>>();
  constructor(readonly keys: (object: KubeObject) => readonly string[]) {}

  change(key: string, before: KubeObject | undefined, after: KubeObject | undefined): void {
    const was = before ? this.keys(before) : [];
    const is = after ? this.keys(after) : [];
    for (const k of was) {
      if (contains(is, k)) continue;
      const bucket = this.byKey.get(k);
      bucket?.delete(key);
      if (bucket?.size === 0) this.byKey.delete(k);
    }
    for (const k of is) {
      let bucket = this.byKey.get(k);
      if (!bucket) {
        bucket = new Map();
        this.byKey.set(k, bucket);
      }
      bucket.set(key, after as KubeObject);
    }
  }
}

export interface InformerChange {
  readonly key: string;
  readonly before: KubeObject | undefined;
  /** The new object, or the last state of a deleted one. */
  readonly object: KubeObject;
  readonly isDeleted: boolean;
}

/** What all informers have in common: indexes and handlers. */
export abstract class IndexedInformer implements Informer {
  protected readonly handlers = new Set<InformerHandler<KubeObject>>();
  readonly #keysOf = new Map<string, (object: KubeObject) => readonly string[]>();
  /** Those that were used: most clusters never ask most of them. */
  readonly #indexes = new Map<string, InformerIndex>();

  abstract get(namespace: string, name: string): KubeObject | undefined;
  abstract list(namespace?: string): readonly KubeObject[];
  abstract handle(handler: InformerHandler<KubeObject>, mentioning?: readonly string[]): () => void;
  protected abstract readonly resource: string;
  /** The key of an object, and the object. */
  protected abstract entries(): Iterable<readonly [key: string, object: KubeObject]>;

  addIndex(name: string, keys: (object: KubeObject) => readonly string[]): void {
    if (!this.#keysOf.has(name)) this.#keysOf.set(name, keys);
  }

  byIndex(name: string, key: string): readonly KubeObject[] {
    const bucket = (this.#indexes.get(name) ?? this.#fill(name)).byKey.get(key);
    return bucket ? [...bucket.values()] : [];
  }

  #fill(name: string): InformerIndex {
    const keys = this.#keysOf.get(name);
    if (!keys) throw new Error(`informer of ${this.resource} has no index ${name}`);
    const index = new InformerIndex(keys);
    for (const [key, object] of this.entries()) index.change(key, undefined, object);
    this.#indexes.set(name, index);
    return index;
  }

  /** Updates the indexes for all changes first, so that handlers see a consistent state. */
  protected dispatch(changes: readonly InformerChange[]): void {
    for (const { key, before, object, isDeleted } of changes)
      for (const index of this.#indexes.values()) index.change(key, before, isDeleted ? undefined : object);
    for (const { before, object, isDeleted } of changes)
      for (const handler of this.handlers) {
        if (isDeleted) handler.delete?.(object);
        else if (before) handler.update?.(object, before);
        else handler.add?.(object);
      }
  }
}
