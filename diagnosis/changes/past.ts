/** Reads the versions of objects for one answer. */
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import { type Kind, storedKind } from "../../api/kinds/kind.js";
import type { CheckContext } from "../context.js";
import { NOW, type RevisionSet, type RevisionSpan, unite } from "./spans.js";

/** An object as it was during a span. The first version in the history has the span's start 0. */
interface PastVersion<T = ConventionalObject> extends RevisionSpan {
  readonly object: T;
}

/** The versions of all objects that have had one name, oldest first. */
export type Lifeline<T = ConventionalObject> = readonly PastVersion<T>[];

/** Selects objects by name. A string is the whole name. */
export type NameFilter = string | ((name: string) => boolean);

/** How many of the latest writes one request for lifelines reads. An EndpointSlice is as large as ten pods. */
const MAX_WRITES = { default: 2000, EndpointSlice: 200 };

export const spansWhere = <T>(lifeline: Lifeline<T>, holds: (object: T) => boolean): RevisionSet =>
  unite(lifeline.filter(({ object }) => holds(object)));

/** Lists the versions that have existed at or after a revision. */
export const objectsSince = <T>(lifeline: Lifeline<T>, revision: number): T[] =>
  lifeline.filter(({ to }) => to >= revision).map(({ object }) => object);

export class ClusterPast {
  /** The lifelines are complete after this revision. It rises if a request has had too many writes to read. */
  floor: number;
  readonly #writes = new Map<string, Map<string, number[]>>();
  readonly #lifelines = new Map<string, Lifeline>();

  constructor(readonly context: CheckContext) {
    this.floor = context.objectHistory.floor;
  }

  /** Prefers a built-in kind to a custom one with the same name. */
  findKind(name: string): Kind | undefined {
    const kinds = this.context.kinds.stored.filter(({ kind }) => kind === name);
    return kinds.find(({ schema }) => schema.builtIn) ?? kinds.at(0);
  }

  lifeline<T = ConventionalObject>(kind: Kind | string, namespace: string | undefined, name: string): Lifeline<T> {
    return this.lifelines<T>(kind, namespace, name).at(0) ?? [];
  }

  /** Includes deleted objects. A cluster-scoped kind ignores the namespace. */
  lifelines<T = ConventionalObject>(
    kindOrName: Kind | string,
    namespace = "",
    filter: NameFilter = () => true,
  ): Lifeline<T>[] {
    const kind = typeof kindOrName === "string" ? this.findKind(kindOrName) : storedKind(kindOrName);
    if (!kind) return [];
    const scope = kind.namespaced ? namespace : "";
    const writes = this.#writesIn(kind, scope);
    const names = typeof filter === "string" ? [filter] : this.#listNames(kind, scope).filter(filter);

    const revisions = names.flatMap((name) => writes.get(name) ?? []).sort((a, b) => b - a);
    const firstUnread = revisions.at(kind.kind === "EndpointSlice" ? MAX_WRITES.EndpointSlice : MAX_WRITES.default);
    this.floor = Math.max(this.floor, firstUnread ?? 0);
    const lifelines = names.map((name) =>
      this.#lifelines.getOrInsertComputed(`${kind.group}/${kind.kind}/${scope}/${name}`, () =>
        this.#read(kind, scope, name),
      ),
    );
    return lifelines.filter(({ length }) => length > 0) as Lifeline<T>[];
  }

  #listNames(kind: Kind, namespace: string): string[] {
    const live = this.context.informers.informer(kind).list(namespace || undefined);
    return [
      ...new Set([...live.map(({ metadata }) => metadata.name ?? ""), ...this.#writesIn(kind, namespace).keys()]),
    ];
  }

  #writesIn(kind: Kind, namespace: string): Map<string, number[]> {
    return this.#writes.getOrInsertComputed(`${kind.group}/${kind.kind}/${namespace}`, () => {
      const byName = new Map<string, number[]>();
      for (const { name, revision } of this.context.objectHistory.listWrites(kind, namespace))
        byName.getOrInsert(name, []).push(revision);
      return byName;
    });
  }

  #read(kind: Kind, namespace: string, name: string): Lifeline {
    const { informers, objectHistory } = this.context;
    const revisions =
      this.#writesIn(kind, namespace)
        .get(name)
        ?.filter((revision) => revision > this.floor) ?? [];
    const writes = revisions.map((revision) => objectHistory.read(kind, revision));
    const first = writes.length > 0 ? writes[0].before() : informers.informer(kind).get(namespace, name);
    const starts = [0, ...revisions];
    return [first, ...writes.map(({ after }) => after())].flatMap((object, i) =>
      object ? { from: starts[i], to: starts[i + 1] ?? NOW, object } : [],
    );
  }
}
