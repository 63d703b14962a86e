import type { ApiObject } from "../../api/kinds/object.js";
import { compareKeys } from "../../storage/keys.js";
import type { InformerHandler } from "../client.js";
import { IndexedInformer, type InformerChange } from "../indexed-informer.js";

/**
 * Whether a resourceVersion is later than another. Both are decimal numbers, so the longer one is greater. Source:
 * apimachinery pkg/util/resourceversion CompareResourceVersion.
 */
export const isNewerResourceVersion = (version = "", than = ""): boolean =>
  version.length === than.length ? version > than : version.length > than.length;

const resourceVersionOf = (object: ApiObject | undefined): string | undefined => object?.metadata.resourceVersion;
const keyOf = ({ metadata: { namespace, name } }: ApiObject): string =>
  namespace ? `${namespace}/${name}` : (name ?? "");

const NONE: readonly ApiObject[] = [];

/**
 * A cache of the server's objects. A change can arrive twice and out of order, from the watch and from the response to
 * a local write, so only a newer version replaces an object.
 */
export class RemoteInformer extends IndexedInformer {
  /** The cached objects by namespace and name. Cluster-scoped objects use the namespace "". */
  readonly #objects = new Map<string, Map<string, ApiObject>>();
  /** The sorted objects of each namespace. An entry is dropped when an object in that namespace changes. */
  readonly #listCache = new Map<string, readonly ApiObject[]>();
  /** The sorted objects of all namespaces, until any object changes. */
  #all: readonly ApiObject[] | undefined;

  constructor(protected readonly resource: string) {
    super();
  }

  get(namespace: string, name: string): ApiObject | undefined {
    return this.#objects.get(namespace)?.get(name);
  }

  list(namespace = ""): readonly ApiObject[] {
    if (namespace) return this.#sorted(namespace);
    // The appended slash sorts namespaces in the order of their `namespace/name` keys.
    this.#all ??= [...this.#objects.keys()]
      .sort((a, b) => compareKeys(`${a}/`, `${b}/`))
      .flatMap((eachNamespace) => this.#sorted(eachNamespace));
    return this.#all;
  }

  #sorted(namespace: string): readonly ApiObject[] {
    const byName = this.#objects.get(namespace);
    if (!byName) return NONE;
    return this.#listCache.getOrInsertComputed(namespace, () =>
      [...byName].sort(([a], [b]) => compareKeys(a, b)).map(([, object]) => object),
    );
  }

  protected *entries(): Generator<[string, ApiObject]> {
    for (const byName of this.#objects.values()) {
      for (const object of byName.values()) yield [keyOf(object), object];
    }
  }

  /**
   * Adds a handler, and calls its `add` for each cached object. The handler's `mentioning` filter is ignored, because
   * the objects here are already parsed.
   */
  handle(handler: InformerHandler<ApiObject>): () => void {
    this.handlers.add(handler);
    if (handler.add) {
      for (const object of this.list()) handler.add(object);
    }
    return () => this.handlers.delete(handler);
  }

  /** Stores a new or changed object. With `isReset`, an older version is accepted too. */
  put(object: ApiObject, isReset = false): void {
    const { namespace = "", name = "", uid } = object.metadata;
    const before = this.get(namespace, name);
    const newVersion = resourceVersionOf(object);
    const oldVersion = resourceVersionOf(before);
    const supersedesCached = isReset ? newVersion !== oldVersion : isNewerResourceVersion(newVersion, oldVersion);
    if (before && !supersedesCached) return;

    // A different UID means that the object was recreated, and that the watch missed its deletion.
    const wasRecreated = before !== undefined && before.metadata.uid !== uid;
    if (wasRecreated) this.#drop(before);
    this.#store(object, wasRecreated ? undefined : before);
  }

  /** Removes a deleted or no longer selected object, given its final state. */
  remove(object: ApiObject): void {
    const { namespace = "", name = "" } = object.metadata;
    const cached = this.get(namespace, name);
    if (cached && !isNewerResourceVersion(resourceVersionOf(cached), resourceVersionOf(object))) this.#drop(object);
  }

  /**
   * Replaces the cached objects of a namespace ("" for all) with the result of a list at resourceVersion `version`.
   * Cached objects that are newer than the list are kept, unless `isReset` says that the server's history has
   * restarted.
   */
  replace(namespace: string, objects: readonly ApiObject[], version: string, isReset: boolean): void {
    const listedKeys = new Set(objects.map(keyOf));
    for (const cached of this.list(namespace)) {
      if (listedKeys.has(keyOf(cached))) continue;
      const isNewerThanList = !isReset && isNewerResourceVersion(resourceVersionOf(cached), version);
      if (!isNewerThanList) this.#drop(cached);
    }
    for (const object of objects) this.put(object, isReset);
  }

  /** Removes the cached objects of a namespace ("" for all), and reports them as deleted. */
  clear(namespace: string): void {
    for (const cached of this.list(namespace)) this.#drop(cached);
  }

  stop(): void {
    this.handlers.clear();
  }

  #store(object: ApiObject, oldObject: ApiObject | undefined): void {
    const { namespace = "", name = "" } = object.metadata;
    const byName = this.#objects.get(namespace) ?? new Map<string, ApiObject>();
    byName.set(name, object);
    this.#objects.set(namespace, byName);
    this.#changed({ key: keyOf(object), oldObject, object, isDeleted: false });
  }

  #drop(object: ApiObject): void {
    const { namespace = "", name = "" } = object.metadata;
    const byName = this.#objects.get(namespace);
    const oldObject = byName?.get(name);
    byName?.delete(name);
    if (byName?.size === 0) this.#objects.delete(namespace);
    this.#changed({ key: keyOf(object), oldObject, object, isDeleted: true });
  }

  #changed(change: InformerChange): void {
    this.#listCache.delete(change.object.metadata.namespace ?? "");
    this.#all = undefined;
    this.dispatch([change]);
  }
}
