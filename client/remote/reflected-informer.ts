import type { ApiObject } from "../../api/kinds/object.js";
import type { ClientListOptions, ResourceRef } from "../client.js";
import { RemoteInformer } from "./informer.js";
import { Reflector, type ReflectorOptions } from "./reflector.js";

/** Which objects of a resource the informers hold. */
export interface InformerSelection extends ClientListOptions {
  readonly ref: ResourceRef;
  /** Restricts the informer to this namespace. */
  readonly namespace?: string;
  /**
   * Watches only the namespaces that contain objects of another, "primary" resource. For example, Secrets are watched
   * only in namespaces that have pods. If `counts` is given, only the primary objects that it accepts are considered. A
   * primary object is cached only after this informer has synced its namespace. Each namespace has its own watch and
   * connection.
   */
  readonly inNamespacesOf?: { readonly ref: ResourceRef; counts?(object: ApiObject): boolean };
  /**
   * Drops `fieldsV1` from the managedFields of cached objects, where it can take half of the memory. Writing such an
   * object back does not change the server's managedFields.
   */
  readonly dropsFieldsV1?: boolean;
}

export interface InformerOptions extends Pick<ReflectorOptions, "server" | "send" | "sleep" | "random"> {
  readonly userAgent: string;
  /** Called when a list or watch fails, before it is retried. */
  onError(error: Error, ref: ResourceRef): void;
}

/** How long a namespace stays watched after its last primary object is deleted, because a replacement often follows. */
const NAMESPACE_LINGER_MS = 300_000;

const stripManagedFieldSets = (object: ApiObject): ApiObject => {
  const managedFields = object.metadata.managedFields?.map(({ fieldsV1: _, ...entry }) => entry);
  return managedFields ? { ...object, metadata: { ...object.metadata, managedFields } } : object;
};
const identity = (object: ApiObject): ApiObject => object;
const namespaceOf = ({ metadata }: ApiObject): string => metadata.namespace ?? "";

/** An informer and the reflectors that fill it. It has either a single reflector or one per needed namespace. */
export class ReflectedInformer {
  readonly informer: RemoteInformer;
  /** The reflectors by namespace. One that watches all namespaces has the key "". */
  readonly #reflectors = new Map<string, Reflector>();
  /** The informers that use this informer as their primary resource. See `InformerSelection.inNamespacesOf`. */
  readonly #dependents: ReflectedInformer[] = [];
  /**
   * The namespaces whose watches are about to close. Each has its own AbortController, because Node warns about more
   * than ten listeners on a signal.
   */
  readonly #closing = new Map<string, AbortController>();
  readonly #transform: (object: ApiObject) => ApiObject;

  constructor(
    private readonly options: InformerOptions,
    private readonly selection: InformerSelection,
    private readonly primary: ReflectedInformer | undefined,
  ) {
    this.informer = new RemoteInformer(selection.ref.resource);
    this.#transform = selection.dropsFieldsV1 ? stripManagedFieldSets : identity;
    if (!primary) {
      this.#startReflector(selection.namespace ?? "");
      return;
    }
    primary.#dependents.push(this);
    primary.informer.handle({ delete: (object) => this.#closeWhenUnused(namespaceOf(object)) });
    void this.#openNamespacesOf(primary.informer.list());
  }

  /** Resolves when the initial list has been cached. */
  get whenSynced(): Promise<unknown> {
    const waitForReflectors = () => Promise.all([...this.#reflectors.values()].map(({ whenSynced }) => whenSynced));
    return this.primary ? this.primary.whenSynced.then(waitForReflectors) : waitForReflectors();
  }

  /** Caches the result of a write, which often arrives before its watch event. */
  cacheWriteResult(object: ApiObject): void {
    const { namespace = "", name = "", resourceVersion } = object.metadata;
    const watchesAllNamespaces = !this.primary && !this.selection.namespace;
    const reflector = this.#reflectors.get(watchesAllNamespaces ? "" : namespace);
    // Skip the object if the watch has already reached its version. It may have been deleted since, and caching it
    // would bring it back.
    if (!reflector?.hasNotReached(resourceVersion)) return;

    // Only the server evaluates selectors. If the informer has a selector, an object is known to match only if it is
    // already cached.
    const hasSelector = Boolean(this.selection.fieldSelector || this.selection.labelSelector);
    const isSelected = !hasSelector || this.informer.get(namespace, name) !== undefined;
    if (isSelected) this.informer.put(this.#transform(object));
  }

  reconnect(): void {
    for (const reflector of this.#reflectors.values()) reflector.reconnect();
  }

  stop(): void {
    for (const closing of this.#closing.values()) closing.abort();
    for (const reflector of this.#reflectors.values()) reflector.stop();
    this.informer.stop();
  }

  #startReflector(namespace: string): Reflector {
    const { userAgent, onError, ...options } = this.options;
    const { ref, labelSelector, fieldSelector } = this.selection;
    const reflector = new Reflector({
      ...options,
      request: { ref, namespace, labelSelector, fieldSelector, userAgent, transform: this.#transform },
      informer: this.informer,
      beforeCaching: (objects) =>
        Promise.all(this.#dependents.map((dependent) => dependent.#openNamespacesOf(objects))),
      onError: (error) => onError(error, ref),
    });
    this.#reflectors.set(namespace, reflector);
    return reflector;
  }

  /**
   * Starts watching the namespaces of these primary objects. Resolves when each has synced or was rejected by the
   * server.
   */
  async #openNamespacesOf(objects: readonly ApiObject[]): Promise<void> {
    const { counts = () => true } = this.selection.inNamespacesOf ?? {};
    const namespaces = new Set(objects.filter(counts).map(namespaceOf));
    const reflectors = [...namespaces].map(
      (namespace) => this.#reflectors.get(namespace) ?? this.#startReflector(namespace),
    );
    await Promise.all(reflectors.map(({ whenSynced }) => whenSynced.catch(() => {})));
  }

  /** Stops watching a namespace some time after its last primary object is deleted. */
  async #closeWhenUnused(namespace: string): Promise<void> {
    const { counts = () => true } = this.selection.inNamespacesOf ?? {};
    const isNeeded = (): boolean => this.primary?.informer.list(namespace).some(counts) === true;
    if (!this.#reflectors.has(namespace) || this.#closing.has(namespace) || isNeeded()) return;

    const closing = new AbortController();
    this.#closing.set(namespace, closing);
    await this.options.sleep(NAMESPACE_LINGER_MS, closing.signal);
    this.#closing.delete(namespace);
    if (closing.signal.aborted || isNeeded()) return;

    this.#reflectors.get(namespace)?.stop();
    this.#reflectors.delete(namespace);
    this.informer.clear(namespace);
  }
}
