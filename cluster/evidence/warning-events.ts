/** Reads Warning Events for the diagnosis. */
import { storagePrefix } from "../../api/kinds/kind.js";
import type { Event } from "../../client/api.js";
import { decodeEntry } from "../../server/objects/entries.js";
import type { Services } from "../../server/pipeline/contracts/types.js";

/** The result of searching a namespace's Events at a revision of the store. */
interface WarningSearch {
  readonly revision: number;
  /** The revisions of the Events that may be warnings. */
  readonly matches: ReadonlySet<number>;
}

/** The limit keeps the searches of deleted namespaces from accumulating. */
const MAX_KEPT_SEARCHES = 100;
const searchesByStore = new WeakMap<Services["store"], Map<string, WarningSearch>>();

/**
 * Most Events are Normal, and there are several for each pod. An informer or a field selector would parse them all, so
 * this searches their stored text first, and only if they were written since the last search.
 */
export function listWarningEvents({ kinds, store }: Services, namespace = ""): Event[] {
  const kind = kinds.findKind("", "v1", "Event");
  if (!kind) return [];
  const searches = searchesByStore.getOrInsertComputed(store, () => new Map());
  const last = searches.get(namespace);

  const { entries, revision } = store.list(storagePrefix(kind) + (namespace && `${namespace}/`));
  const candidates = entries.filter((entry) =>
    last && entry.revision <= last.revision
      ? last.matches.has(entry.revision)
      : (entry.content ?? entry.bytes).includes('"Warning"'),
  );
  if (searches.size >= MAX_KEPT_SEARCHES) searches.clear();
  searches.set(namespace, { revision, matches: new Set(candidates.map((entry) => entry.revision)) });
  return candidates.map((entry) => decodeEntry(entry, kind) as Event).filter(({ type }) => type === "Warning");
}
