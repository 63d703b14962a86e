import type { DecideWrite, ReadSet, Store, StoreView, WriteDecision, WriteOutcome } from "../../../storage/store.js";
import { decideBatch } from "../../../storage/writes/batch.js";

/** A store that decides every write twice on the same state, and stores the second decision. */
export function decidingTwice(store: Store): Store {
  return writing(store, (key, decide) =>
    store.write(key, (current, draft) => {
      decideOn(draft, store.revision, key, decide);
      return decide(current, draft);
    }),
  );
}

/**
 * A store with optimistic concurrency: other writes can land between a decision and its commit, and a write is retried
 * if its reads changed. `decisions` counts the attempts.
 */
export function committingLater(store: Store, decisions = { count: 0 }): Store {
  return writing(store, async (key, decide) => {
    for (;;) {
      decisions.count++;
      const { revision } = store;
      const { read, changes, verdict } = decideOn(store, revision, key, decide);
      await new Promise((resolve) => setImmediate(resolve));
      if ("error" in verdict) throw verdict.error;
      let stale = false;
      const outcome = await store.write(key, (_, draft) => {
        stale = hasChanged(read, (prefix) => store.list(prefix, { at: revision }), draft);
        const [own, ...along] = stale ? [] : [...changes].reverse();
        for (const change of along.reverse()) draft.alsoWrite(change.key, () => change.decision);
        return own?.decision ?? { action: "none" };
      });
      if (!stale) return outcome;
    }
  });
}

function writing(store: Store, write: Store["write"]): Store {
  return new Proxy(store, {
    get(of, name) {
      if (name === "write") return write;
      const value = Reflect.get(of, name, of) as unknown;
      return typeof value === "function" ? value.bind(of) : value;
    },
  });
}

interface Change {
  readonly key: string;
  readonly decision: WriteDecision;
}

/** Decides on a view, and stores nothing. The write's own change comes last. */
function decideOn(view: StoreView, revision: number, key: string, decide: DecideWrite) {
  let read: ReadSet = { keys: [], prefixes: [] };
  const changes: Change[] = [];
  const noted =
    (at: string, inner: DecideWrite): DecideWrite =>
    (current, draft) => {
      read = draft.read;
      const along = (other: string, then: DecideWrite): void => draft.alsoWrite(other, noted(other, then));
      const decision = inner(current, { read, alsoWrite: along, get: (k) => draft.get(k), list: (p) => draft.list(p) });
      changes.push({ key: at, decision });
      return decision;
    };
  const { outcomes: verdicts } = decideBatch(
    [{ key, decide: noted(key, decide), resolve() {}, reject() {} }],
    view,
    revision,
  );
  return { read, changes, verdict: verdicts[0] as { readonly outcome: WriteOutcome } | { readonly error: unknown } };
}

function hasChanged({ keys, prefixes }: ReadSet, before: StoreView["list"], now: StoreView): boolean {
  const versions = (list: StoreView["list"], prefix: string, exact: boolean): string =>
    list(prefix)
      .entries.filter(({ key }) => !exact || key === prefix)
      .map(({ key, revision }) => `${key} ${revision}`)
      .join();
  const differs = (prefix: string, exact: boolean): boolean =>
    versions(before, prefix, exact) !== versions((p) => now.list(p), prefix, exact);
  return keys.some((key) => differs(key, true)) || prefixes.some((prefix) => differs(prefix, false));
}
