/**
 * Reads the past of objects from the store's log. The log has no times, so this notes the time of each commit. Compaction
 * leaves five to ten minutes, which a rollout's deadline alone takes, so this also keeps the latest of the compacted writes.
 */
import { type Kind, storagePrefix } from "../../api/kinds/kind.js";
import type { ObjectHistory, PastWrite, WrittenStates } from "../../diagnosis/records/object-history.js";
import { readWrittenObject } from "../../server/objects/entries.js";
import { entrySize } from "../../storage/entries/entry.js";
import type { Store, StoreEvent } from "../../storage/store.js";

/** At this number of marks, the older half is dropped, and the history then begins later. */
const MAX_MARKS = 32_768;
/** The limits of the compacted writes that are kept, and of those that one compaction looks at. */
const MAX_RETAINED = { bytes: 4 * 1024 * 1024, revisions: 4000 };
/** Nothing depends on these, and they are most of the writes. */
const UNRETAINED_PREFIXES = ["/registry/events/", "/registry/leases/"];
const WRITE_OVERHEAD_BYTES = 300;

/** Unlike the event, it does not hold the encodings for watchers. */
type RetainedWrite = Pick<StoreEvent, "type" | "entry" | "previous">;

const sizeOf = ({ entry, previous }: RetainedWrite): number =>
  WRITE_OVERHEAD_BYTES + entrySize(entry) + entrySize(previous);

/** It begins when the cluster starts or is forked, because what its programs were refused before that is not known. */
export class StoreHistory implements ObjectHistory {
  /** The first revision of each millisecond that has had a commit. */
  readonly #revisions: number[] = [];
  readonly #times: number[] = [];
  #start: number;
  /** By revision, in order. */
  readonly #retained = new Map<number, RetainedWrite>();
  #retainedBytes = 0;
  #retainedUpTo = 0;

  constructor(
    private readonly store: Store,
    now: () => number,
  ) {
    this.#start = store.revision;
    store.onCommit = (revision) => this.#mark(revision, now());
  }

  get floor(): number {
    // A log in memory also drops writes when it is full, and a client of etcd's API can compact it.
    const { compacted } = this.store;
    return compacted > this.#retainedUpTo ? Math.max(this.#start, compacted) : this.#start;
  }

  listWrites(kind: Kind, namespace: string): PastWrite[] {
    const prefix = storagePrefix(kind) + (kind.namespaced ? `${namespace}/` : "");
    const { floor } = this;
    const retained = [...this.#retained.values()]
      .map(({ entry }) => entry)
      .filter(({ key, revision }) => revision > floor && key.startsWith(prefix));
    const logged = this.store.listChanges?.(prefix, Math.max(floor, this.#retainedUpTo)) ?? [];
    return [...retained, ...logged].map(({ key, revision }) => ({ name: key.slice(prefix.length), revision }));
  }

  read(kind: Kind, revision: number): WrittenStates {
    const { type, entry, previous } = this.#retained.get(revision) ?? this.store.readChange?.(revision) ?? {};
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

  retain(upTo: number): void {
    this.#start = this.floor;
    const after = Math.max(this.#start, this.#retainedUpTo);
    const writes: RetainedWrite[] = [];
    let bytes = 0;
    let revision = upTo;
    for (; revision > Math.max(after, upTo - MAX_RETAINED.revisions) && bytes < MAX_RETAINED.bytes; revision--) {
      const event = this.store.readChange?.(revision);
      if (!event || UNRETAINED_PREFIXES.some((prefix) => event.key.startsWith(prefix))) continue;
      writes.push({ type: event.type, entry: event.entry, previous: event.previous });
      bytes += sizeOf(event);
    }

    if (revision > after) this.#start = revision;
    for (const write of writes.reverse()) this.#retained.set(write.entry.revision, write);
    this.#retainedBytes += bytes;
    this.#retainedUpTo = Math.max(this.#retainedUpTo, upTo);
    this.#dropOldest();
  }

  #dropOldest(): void {
    for (const [revision, write] of this.#retained) {
      if (revision > this.#start && this.#retainedBytes <= MAX_RETAINED.bytes) return;
      this.#retained.delete(revision);
      this.#retainedBytes -= sizeOf(write);
      this.#start = Math.max(this.#start, revision);
    }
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
