/** Computes and commits the changes that make one store's objects match another's. */

import { KindCatalogue } from "../../api/kinds/catalogue.js";
import { type Kind, storagePrefix } from "../../api/kinds/kind.js";
import { getRelease, NEWEST_VERSION } from "../../api/kinds/releases/index.js";
import { syncCatalogueWithCrds } from "../../server/bootstrap/definitions.js";
import { encodeAtRevision, readWrittenObject } from "../../server/objects/entries.js";
import { sameContent } from "../../server/objects/normalize.js";
import type { EncodedValue, KeyValue, Store, StoreView, WriteDecision } from "../../storage/index.js";

/** A store, and the kinds of the objects in it. */
export interface StoredObjects {
  readonly store: StoreView;
  readonly kinds: readonly Kind[];
}

interface SnapshotEntry {
  readonly entry: KeyValue;
  readonly kind: Kind;
}

/** Indexes a store's objects by storage key. */
const entriesByKey = ({ store, kinds }: StoredObjects): Map<string, SnapshotEntry> =>
  new Map(
    kinds.flatMap((kind) =>
      store.list(storagePrefix(kind)).entries.map((entry) => [entry.key, { entry, kind }] as const),
    ),
  );

/**
 * Returns a function that encodes the object at a new revision. A custom object is encoded with a copy of its schema,
 * so that later reads decode it with the current CRD instead of the snapshot's.
 */
const reencode =
  ({ entry, kind }: SnapshotEntry) =>
  (revision: number): EncodedValue =>
    encodeAtRevision(readWrittenObject(entry, kind), revision, kind.schema.builtIn ? kind.schema : { ...kind.schema });

function isSame(a: SnapshotEntry, b: SnapshotEntry): boolean {
  if (a.entry === b.entry) return true;
  // Packed entries are created anew by each read, and parsing them costs far more than comparing their bytes. The
  // revision alone proves nothing, because a snapshot may come from another history.
  if (a.entry.revision === b.entry.revision && a.entry.bytes.equals(b.entry.bytes)) return true;
  return sameContent(readWrittenObject(a.entry, a.kind), readWrittenObject(b.entry, b.kind));
}

/** Computes the changes that turn `current` into `desired`, by key. */
export function diffObjects(current: StoredObjects, desired: StoredObjects): Map<string, WriteDecision> {
  const currentEntries = entriesByKey(current);
  const desiredEntries = entriesByKey(desired);
  const changes = new Map<string, WriteDecision>();
  for (const [key, found] of desiredEntries) {
    const existing = currentEntries.get(key);
    if (!existing || !isSame(existing, found)) changes.set(key, { action: "put", encode: reencode(found) });
  }
  for (const [key, found] of currentEntries) {
    if (!desiredEntries.has(key)) changes.set(key, { action: "delete", encode: reencode(found) });
  }
  return changes;
}

/**
 * Commits the changes atomically. Each change must really modify the store: if the last one is a no-op, the store drops
 * the whole batch.
 */
export async function commitAll(
  store: Store,
  changes: Iterable<readonly [key: string, decision: WriteDecision]>,
): Promise<void> {
  // The store's API takes one main write, to which further writes can be attached.
  const otherChanges = [...changes];
  const last = otherChanges.pop();
  if (!last) return;
  const [lastKey, lastDecision] = last;
  await store.write(lastKey, (_current, draft) => {
    for (const [key, decision] of otherChanges) draft.alsoWrite(key, () => decision);
    return lastDecision;
  });
}

/**
 * Lists the kinds in a snapshot, including those of its CRDs. Objects are read in their stored version, so the
 * conversion webhook is a stub.
 */
export function readStoredKinds(store: Store) {
  const kinds = new KindCatalogue(undefined, getRelease(NEWEST_VERSION));
  const createConverter = () => () => Promise.reject(new Error("a snapshot converts nothing"));
  // Starting registers the stored CRDs in `kinds`. A snapshot never changes, so stop at once.
  syncCatalogueWithCrds(store, kinds, createConverter).stop();
  return kinds.stored;
}
