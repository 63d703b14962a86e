import { StoredEntry } from "../entries/entry.js";
import { prefixEnd, resourcePrefix } from "../keys.js";
import { LazyKeyRange } from "../large/lazy-key-range.js";
import type { Database, SqliteStatement } from "./database.js";
import { DiskEntries, type RowReader } from "./disk-entries.js";

/** The number of keys aggregated into one result row, because the SQLite drivers have a high cost per row. */
const KEYS_PER_QUERY = 4096;
/**
 * The maximum size of the values that are loaded at startup. These values do not share identical parts in memory, so
 * without a limit a restart could need more memory than the previous run.
 */
const MAX_FETCHED_BYTES = 8 * 1024 * 1024;
/** Greater than every key, because SQLite sorts blobs after text. */
export const BEYOND_ALL_KEYS = Buffer.alloc(0);
const BEFORE_ALL_KEYS = "";
/** Passed as the create revision of an entry, so that the real one is read from disk on demand. */
const CREATE_REVISION_ON_DISK = 0;

export interface LiveOptions {
  /**
   * The key prefix of rarely read entries, whose values are loaded lazily. If the prefix covers exactly one resource,
   * keys are loaded lazily too.
   */
  readonly seldomReadPrefix?: string | undefined;
  /**
   * Values are loaded at startup only if there are at most this many entries outside `seldomReadPrefix`. Default:
   * 20,000, which take half a second to read and parse.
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
  { seldomReadPrefix, readAtOnce = 20_000 }: LiveOptions,
): LiveState {
  const keyReader = new LiveKeyReader(db, reader, seldomReadPrefix);
  const entries = keyReader.readAll();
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

  /** Reads all live entries. Seldom-read keys are only counted, if their prefix lies within one resource. */
  readAll(): LiveState["entries"] {
    const { seldomRead } = this;
    if (seldomRead === undefined || resourcePrefix(seldomRead) === undefined)
      return this.read(BEFORE_ALL_KEYS, BEYOND_ALL_KEYS);

    const leadingEntries: LiveState["entries"] = this.read(BEFORE_ALL_KEYS, seldomRead);
    const { lazyRanges, last } = this.countIntoLazyRanges(seldomRead);
    return leadingEntries.concat(lazyRanges, this.read(last, BEYOND_ALL_KEYS));
  }

  /** Reads the live entries with `lowerBound` < key <= `last`. */
  private read(lowerBound: string, last: string | Buffer): StoredEntry[] {
    this.reader.checkOpen();
    const entries: StoredEntry[] = [];
    let after = lowerBound;
    while (after !== last) {
      const [keysJson, revisionsJson] = this.#selectNextKeys.get(after, last) as string[];
      const keys: string[] = JSON.parse(keysJson);
      this.appendBatch(entries, keys, JSON.parse(revisionsJson));
      if (keys.length < KEYS_PER_QUERY) break;
      after = keys[keys.length - 1];
    }
    return entries;
  }

  private appendBatch(entries: StoredEntry[], keys: readonly string[], revisions: readonly number[]): void {
    const packs = { seldom: new DiskEntries(this.reader), often: new DiskEntries(this.reader) };
    this.onDisk.push(packs.seldom);
    this.frequentlyRead.push(packs.often);

    for (let i = 0; i < keys.length; i++) {
      const isDeleted = revisions[i] === 0;
      if (isDeleted) continue;
      const seldomRead = this.seldomRead !== undefined && keys[i].startsWith(this.seldomRead);
      const pack = seldomRead ? packs.seldom : packs.often;
      const index = pack.add(revisions[i]);
      entries.push(new StoredEntry(keys[i], revisions[i], CREATE_REVISION_ON_DISK, { pack, index, seldomRead }));
    }
  }

  /** Counts the keys under a prefix. `last` is the greatest key, including deleted keys. */
  private countIntoLazyRanges(prefix: string): { readonly lazyRanges: readonly LazyKeyRange[]; readonly last: string } {
    const countStatement = this.db
      .prepare(`SELECT json_quote(max(key)), sum(deleted = 0) FROM (${newestRowsQuery("<")})`)
      .raw();
    const lazyRanges: LazyKeyRange[] = [];
    for (let after = prefix; ;) {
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
