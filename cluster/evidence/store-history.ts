/** Reads the past of objects from the store's log. The log has no times, so this notes the time of each commit. */
import { type Kind, storagePrefix } from "../../api/kinds/kind.js";
import type { ObjectHistory, PastWrite, WrittenStates } from "../../diagnosis/records/object-history.js";
import { readWrittenObject } from "../../server/objects/entries.js";
import type { Store } from "../../storage/store.js";

/** At this number of marks, the older half is dropped, and the history then begins later. */
const MAX_MARKS = 32_768;

/** It begins when the cluster starts or is forked, because what its programs were refused before that is not known. */
export class StoreHistory implements ObjectHistory {
  /** The first revision of each millisecond that has had a commit. */
  readonly #revisions: number[] = [];
  readonly #times: number[] = [];
  #start: number;

  constructor(
    private readonly store: Store,
    now: () => number,
  ) {
    this.#start = store.revision;
    store.onCommit = (revision) => this.#mark(revision, now());
  }

  get floor(): number {
    return Math.max(this.#start, this.store.compacted);
  }

  listWrites(kind: Kind, namespace: string): PastWrite[] {
    const prefix = storagePrefix(kind) + (kind.namespaced ? `${namespace}/` : "");
    const changes = this.store.listChanges?.(prefix, this.floor) ?? [];
    return changes.map(({ key, revision }) => ({ name: key.slice(prefix.length), revision }));
  }

  read(kind: Kind, revision: number): WrittenStates {
    const { type, entry, previous } = this.store.readChange?.(revision) ?? {};
    return {
      before: () => previous && readWrittenObject(previous, kind),
      after: () => (entry && type === "put" ? readWrittenObject(entry, kind) : undefined),
    };
  }

  timeOf(revision: number): number {
    const index = this.#revisions.findLastIndex((first) => first <= revision);
    return this.#times[Math.max(index, 0)];
  }

  revisionBefore(time: number): number {
    const next = this.#revisions[this.#times.findLastIndex((marked) => marked < time) + 1];
    return Math.max(this.floor, next === undefined ? this.store.revision : next - 1);
  }

  forget(): void {
    this.#start = this.store.revision;
  }

  #mark(revision: number, time: number): void {
    if (this.#times.at(-1) === time) return;
    this.#revisions.push(revision);
    this.#times.push(time);
    if (this.#times.length < MAX_MARKS) return;
    this.#revisions.splice(0, MAX_MARKS / 2);
    this.#times.splice(0, MAX_MARKS / 2);
    this.#start = Math.max(this.#start, this.#revisions[0] - 1);
  }
}
