import { StoredEntry } from "../entries/entry.js";
import { ChangeEvent } from "../entries/event.js";
import { compareKeys, resourcePrefix } from "../keys.js";
import type { DecideWrite, Draft, KeyValue, StoreView, WriteOutcome } from "../store.js";

export interface PendingWrite {
  readonly key: string;
  readonly decide: DecideWrite;
  resolve(outcome: WriteOutcome): void;
  reject(error: unknown): void;
}

/** The result of one write in a batch: an outcome, or the error thrown by its `decide` callback. */
type BatchOutcome = { readonly outcome: WriteOutcome } | { readonly error: unknown };

interface WriteBatch {
  /** The batch's events, with consecutive revisions. */
  readonly events: ChangeEvent[];
  /** One per write, in the same order. */
  readonly outcomes: BatchOutcome[];
}

/**
 * Runs each write's `decide` callback in order. Later writes see the changes of earlier ones. The committed state is
 * not modified, so a failed commit needs no rollback.
 */
export function decideBatch(writes: readonly PendingWrite[], live: StoreView, revision: number): WriteBatch {
  const latest = new BatchState(live);
  const events: ChangeEvent[] = [];
  const outcomes: BatchOutcome[] = [];
  for (const { key, decide } of writes) {
    const draft = new WriteDraft(latest, revision + events.length);
    try {
      const outcome = draft.applyWrite(key, decide);
      if (outcome.changed) {
        for (const event of draft.changes) {
          latest.add(event);
          events.push(event);
        }
      }
      outcomes.push({ outcome });
    } catch (error) {
      outcomes.push({ error });
    }
  }
  return { events, outcomes };
}

/** The committed state with the changes of the current batch. */
class BatchState {
  /** The latest entry of each changed key, or undefined if the key was deleted. */
  readonly #entries = new Map<string, KeyValue | undefined>();
  /**
   * The changed keys, grouped by resource, possibly with duplicates. With this index, listing one resource need not
   * scan the changes to others.
   */
  readonly #keys = new Map<string, string[]>();

  constructor(readonly live: StoreView) {}

  get(key: string): KeyValue | undefined {
    return this.#entries.has(key) ? this.#entries.get(key) : this.live.get(key);
  }

  add({ key, type, entry }: ChangeEvent): void {
    this.#entries.set(key, type === "put" ? entry : undefined);
    const resource = resourcePrefix(key) ?? "";
    const keys = this.#keys.get(resource);
    if (keys) keys.push(key);
    else this.#keys.set(resource, [key]);
  }

  /**
   * Returns the changed keys of the resource that the prefix belongs to, or all changed keys if it names no single
   * resource.
   */
  changedKeysOfResource(prefix: string): readonly string[] | undefined {
    const resource = resourcePrefix(prefix);
    return resource === undefined ? [...this.#entries.keys()] : this.#keys.get(resource);
  }
}

const NO_KEYS: ReadonlySet<string> = new Set();

/** The view of the store that one `decide` callback gets. It records the callback's reads and collects its changes. */
class WriteDraft implements Draft {
  readonly read = { keys: [] as string[], prefixes: [] as string[] };
  /** The changes of this write so far, which are only used if it succeeds. */
  readonly changes: ChangeEvent[] = [];
  /** An index of `changes` by key. It is built lazily, because it is needed only after `alsoWrite`. */
  #changed: Map<string, ChangeEvent> | undefined;

  constructor(
    private readonly latest: BatchState,
    /** The revision before this write's first change. */
    private readonly revision: number,
  ) {}

  get(key: string): KeyValue | undefined {
    this.read.keys.push(key);
    return this.#lookup(key);
  }

  list(prefix: string): { readonly entries: readonly KeyValue[] } {
    this.read.prefixes.push(prefix);
    const committed = this.latest.live.list(prefix);
    const changed = this.#changedUnder(prefix);
    if (changed.size === 0) return committed;

    const unchanged = committed.entries.filter((entry) => !changed.has(entry.key));
    // Deleted keys have no entry, and are left out.
    const written = [...changed].flatMap((key) => this.#lookup(key) ?? []);
    const entries = [...unchanged, ...written];
    return { entries: entries.sort((a, b) => compareKeys(a.key, b.key)) };
  }

  /** Adds a write of another key, which is committed together with the main write. */
  alsoWrite(key: string, decide: DecideWrite): void {
    const { changed } = this.applyWrite(key, decide);
    if (!changed) return;
    this.#changed ??= new Map();
    this.#changed.set(key, this.changes[this.changes.length - 1]);
  }

  applyWrite(key: string, decide: DecideWrite): WriteOutcome {
    const current = this.get(key);
    const decision = decide(current, this);
    if (decision.action === "none" || (decision.action === "delete" && current === undefined))
      return { changed: false, entry: current, previous: current, revision: this.revision };

    const revision = this.revision + this.changes.length + 1;
    const entry = new StoredEntry(key, revision, current?.created ?? revision, decision.encode(revision));
    this.changes.push(new ChangeEvent(decision.action, entry, current));
    return { changed: true, entry, previous: current, revision };
  }

  /** Returns the keys with this prefix that this write, or an earlier write of the batch, has changed. */
  #changedUnder(prefix: string): ReadonlySet<string> {
    const changedKeys = this.latest.changedKeysOfResource(prefix);
    if (!changedKeys && this.changes.length === 0) return NO_KEYS;
    const candidates = [...(changedKeys ?? []), ...this.changes.map(({ key }) => key)];
    return new Set(candidates.filter((key) => key.startsWith(prefix)));
  }

  #lookup(key: string): KeyValue | undefined {
    const change = this.#changed?.get(key);
    if (!change) return this.latest.get(key);
    return change.type === "put" ? change.entry : undefined;
  }
}
