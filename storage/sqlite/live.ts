import { StoredEntry } from "../entry.js";
import type { Database } from "./driver.js";
import { FiledEntries, type RowReader } from "./filed.js";

/** The number of keys that are read as one row: returning a row takes SQLite's drivers much longer than reading it. */
const TOGETHER = 4096;

export interface LiveOptions {
  /** The prefix of entries that are hardly ever read. Their values stay in the file. */
  readonly seldomRead?: string | undefined;
  /** If there are more other entries than this, their values stay in the file, too. Default: 20,000, which take half a second to read and parse. */
  readonly readAtOnce?: number | undefined;
}

interface LiveState {
  /** Sorted by key. */
  readonly entries: StoredEntry[];
  /** What stays in the file. */
  readonly filed: readonly FiledEntries[];
}

/** All live entries. The index of keys is enough to find them, so a start reads nothing of the history, which can be several times larger. */
export function readLive(db: Database, reader: RowReader, { seldomRead, readAtOnce = 20_000 }: LiveOptions): LiveState {
  const entries: StoredEntry[] = [];
  const seldom: FiledEntries[] = [];
  const often: FiledEntries[] = [];
  for (const { keys, revisions } of newestRows(db)) {
    const packs = { seldom: new FiledEntries(reader), often: new FiledEntries(reader) };
    seldom.push(packs.seldom);
    often.push(packs.often);
    for (let i = 0; i < keys.length; i++) {
      if (revisions[i] === 0) continue;
      const isSeldom = seldomRead !== undefined && keys[i].startsWith(seldomRead);
      const pack = isSeldom ? packs.seldom : packs.often;
      entries.push(new StoredEntry(keys[i], revisions[i], 0, { pack, place: pack.add(revisions[i]), seldomRead: isSeldom }));
    }
  }
  const needed = entries.filter((entry) => !entry.seldomRead);
  if (needed.length > readAtOnce) return { entries, filed: [...seldom, ...often] };
  for (const entry of needed) entry.fetch();
  return { entries, filed: seldom };
}

/** The keys in their order, each with the revision of its newest row; 0 if that is a tombstone. */
function* newestRows(db: Database): Iterable<{ readonly keys: readonly string[]; readonly revisions: readonly number[] }> {
  // With a single max(), SQLite takes the other columns from the row with the maximum.
  const following = db
    .prepare(
      `SELECT json_group_array(key), json_group_array(CASE deleted WHEN 0 THEN revision ELSE 0 END)
       FROM (SELECT key, max(revision) AS revision, deleted FROM log WHERE key > ? GROUP BY key ORDER BY key LIMIT ${TOGETHER})`,
    )
    .raw();
  for (let after: string | undefined = ""; after !== undefined; ) {
    const [keys, revisions] = (following.get(after) as string[]).map((column) => JSON.parse(column)) as [string[], number[]];
    yield { keys, revisions };
    after = keys[TOGETHER - 1];
  }
}
