import { StoredEntry } from "../entry.js";
import { prefixEnd, resourcePrefix } from "../keys.js";
import { DiskEntries, type RowReader } from "../large/disk-entries.js";
import { LazyKeyRange } from "../large/lazy-key-range.js";
import type { Database, SqliteStatement } from "./driver.js";

/** The number of keys aggregated into one result row, because the SQLite drivers have a high cost per row. */
const KEYS_PER_QUERY = 4096;
/**
 * The maximum size of the values that are loaded at startup. These values do not share identical parts in memory, so
 * without a limit a restart could need more memory than the previous run.
 */
const MAX_FETCHED_BYTES = 8 * 1024 * 1024;
/** Greater than every key, because SQLite sorts blobs after text. */
export const BEYOND_ALL_KEYS = Buffer.alloc(0);

export interface LiveOptions {
  /**
   * The key prefix of rarely read entries, whose values are loaded lazily. If the prefix covers exactly one resource,
   * keys are loaded lazily too.
   */
  readonly seldomRead?: string | undefined;
  /**
   * Values are loaded at startup only if there are at most this many entries outside `seldomRead`. Default: 20,000,
   * which take half a second to read and parse.
   */
  readonly readAtOnce?: number | undefined;
}

interface LiveState {
  /** Sorted by key. */
  readonly entries: (StoredEntry | LazyKeyRange)[];
  /** The entries whose values stay in the file. The list grows as lazy ranges are loaded. */
  readonly onDisk: readonly DiskEntries[];
}

/** Loads the live entries using only the key index, so that startup never reads the much larger history. */
export function readLiveEntries(
  db: Database,
  reader: RowReader,
  { seldomRead, readAtOnce = 20_000 }: LiveOptions,
): LiveState {
  const keyReader = new LiveKeyReader(db, reader, seldomRead);
  let entries: LiveState["entries"];
  if (seldomRead === undefined || resourcePrefix(seldomRead) === undefined)
    entries = keyReader.read("", BEYOND_ALL_KEYS);
  else {
    const leadingEntries: LiveState["entries"] = keyReader.read("", seldomRead);
    const { lazyRanges, last } = keyReader.countIntoLazyRanges(seldomRead);
    entries = leadingEntries.concat(lazyRanges, keyReader.read(last, BEYOND_ALL_KEYS));
  }
  const frequentEntries = entries.filter(
    (entry): entry is StoredEntry => entry instanceof StoredEntry && !entry.seldomRead,
  );
  const areAllLoaded = frequentEntries.length <= readAtOnce && loadValues(frequentEntries);
  if (!areAllLoaded) keyReader.onDisk.push(...keyReader.frequentlyRead);
  return { entries, onDisk: keyReader.onDisk };
}

/** Loads the entries' values into memory. Returns false if it stopped at the size limit. */
function loadValues(entries: readonly StoredEntry[]): boolean {
  let bytes = 0;
  for (const entry of entries) {
    if (bytes > MAX_FETCHED_BYTES) return false;
    entry.loadFromDisk();
    bytes += entry.size;
  }
  return true;
}

/**
 * Builds the query for the newest row of each key. With a single max(), SQLite takes the other columns from the row
 * with the maximum.
 */
const newestRowsQuery = (upTo: "<" | "<="): string =>
  `SELECT key, max(revision) AS revision, deleted FROM log WHERE key > ? AND key ${upTo} ? GROUP BY key ORDER BY key LIMIT ${KEYS_PER_QUERY}`;

class LiveKeyReader {
  /** The on-disk values of seldom-read entries. */
  readonly onDisk: DiskEntries[] = [];
  /** The on-disk values of all other entries. */
  readonly frequentlyRead: DiskEntries[] = [];
  /** Selects the next batch as two JSON arrays: the keys and their revisions. Revision 0 marks a deleted key. */
  readonly #selectNextKeys: SqliteStatement;

  constructor(
    private readonly db: Database,
    private readonly reader: RowReader,
    private readonly seldomRead: string | undefined,
  ) {
    this.#selectNextKeys = db
      .prepare(
        `SELECT json_group_array(key), json_group_array(CASE deleted WHEN 0 THEN revision ELSE 0 END) FROM (${newestRowsQuery("<=")})`,
      )
      .raw();
  }

  /** Reads the live entries with `lowerBound` < key <= `last`. */
  read(lowerBound: string, last: string | Buffer): StoredEntry[] {
    this.reader.checkOpen();
    const entries: StoredEntry[] = [];
    for (let after: string | undefined = lowerBound; after !== undefined && after !== last; ) {
      const [keys, revisions] = (this.#selectNextKeys.get(after, last) as string[]).map((column) =>
        JSON.parse(column),
      ) as [string[], number[]];
      const packs = { seldom: new DiskEntries(this.reader), often: new DiskEntries(this.reader) };
      this.onDisk.push(packs.seldom);
      this.frequentlyRead.push(packs.often);
      for (let i = 0; i < keys.length; i++) {
        if (revisions[i] === 0) continue;
        const seldomRead = this.seldomRead !== undefined && keys[i].startsWith(this.seldomRead);
        const pack = seldomRead ? packs.seldom : packs.often;
        // A create revision of 0 means that it is read from disk on demand.
        entries.push(new StoredEntry(keys[i], revisions[i], 0, { pack, index: pack.add(revisions[i]), seldomRead }));
      }
      // This is undefined after a partial batch, which ends the loop.
      after = keys[KEYS_PER_QUERY - 1];
    }
    return entries;
  }

  /** Counts the keys under a prefix. `last` is the greatest key, including deleted keys. */
  countIntoLazyRanges(prefix: string): { readonly lazyRanges: readonly LazyKeyRange[]; readonly last: string } {
    const countStatement = this.db
      .prepare(`SELECT json_quote(max(key)), sum(deleted = 0) FROM (${newestRowsQuery("<")})`)
      .raw();
    const lazyRanges: LazyKeyRange[] = [];
    for (let after = prefix; ; ) {
      const [lastKeyJson, liveCount] = countStatement.get(after, prefixEnd(prefix)) as [string, number];
      // The key is selected as JSON, because some drivers truncate strings at a NUL byte.
      const last = JSON.parse(lastKeyJson) as string | null;
      if (last === null) return { lazyRanges, last: after };
      const lowerBound = after;
      if (liveCount > 0) lazyRanges.push(new LazyKeyRange(liveCount, last, () => this.read(lowerBound, last)));
      after = last;
    }
  }
}
