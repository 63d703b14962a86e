/**
 * Entries whose values are read from the file on demand. Loading them all at startup would cost a large store many
 * seconds and much memory.
 */

import type { EntryBytes } from "../entries/entry.js";
import { StorageError } from "../errors.js";
import { CompactedError } from "../store.js";
import type { Database, SqliteStatement } from "./database.js";

/** The columns of a row that SQLite's key index does not cover. */
export interface DiskRow {
  readonly created: number;
  readonly bytes: Buffer;
}

/** Several rows in one result: three JSON arrays of numbers, and the concatenated values. */
type JoinedRows = [revisions: string, created: string, sizes: string, values: Buffer | null];

/** The maximum number of rows in one batch. A single row can be as large as 1.5 MiB. */
const MAX_READ_AHEAD_ROWS = 32;

/**
 * Reads rows by revision. Calling the SQLite driver costs five times as much as fetching one more row, so rows that are
 * requested in sequence are fetched in growing batches.
 */
export class RowReader {
  readonly #selectOne: SqliteStatement;
  readonly #selectMany: SqliteStatement;
  /** The most recently fetched rows, by revision. */
  #lastBatch = new Map<number, DiskRow>();
  /** The revision that a sequential reader would request after the last batch. */
  #next: number | undefined;
  #isClosed = false;

  constructor(db: Database) {
    this.#selectOne = db.prepare("SELECT created, value FROM log WHERE revision = ?").raw();
    // The values are cast to a BLOB, because they are bytes, which need not be valid text.
    this.#selectMany = db
      .prepare(
        `SELECT json_group_array(revision), json_group_array(created), json_group_array(length(log.value)), CAST(group_concat(log.value, '') AS BLOB)
         FROM json_each(?) AS wanted CROSS JOIN log ON revision = wanted.value`,
      )
      .raw();
  }

  /** Reads the row of `revisions[index]`; `revisions` is in key order. Undefined if compaction has removed the row. */
  read(revisions: readonly number[], index: number): DiskRow | undefined {
    const revision = revisions[index];
    const cached = this.#lastBatch.get(revision);
    if (cached) return cached;
    this.checkOpen();

    // While reads are sequential, each batch is four times as large as the last.
    const isSequential = revision === this.#next;
    const count = isSequential ? Math.min(MAX_READ_AHEAD_ROWS, 4 * Math.max(1, this.#lastBatch.size)) : 1;
    const batch = count > 1 ? this.#readMany(revisions.slice(index, index + count)) : undefined;
    this.#lastBatch = batch ?? this.#readOne(revision);
    this.#next = revisions[index + count];
    return this.#lastBatch.get(revision);
  }

  checkOpen(): void {
    if (this.#isClosed) throw new StorageError("closed", "the store is closed");
  }

  close(): void {
    this.#isClosed = true;
  }

  #readOne(revision: number): Map<number, DiskRow> {
    const row = this.#selectOne.get(revision) as [created: number, bytes: Buffer] | undefined;
    if (!row) return new Map();
    const [created, bytes] = row;
    return new Map([[revision, { created, bytes }]]);
  }

  /**
   * Reads several rows in one query. Returns undefined if a value was truncated at a NUL byte, which etcd clients can
   * store.
   */
  #readMany(wanted: readonly number[]): Map<number, DiskRow> | undefined {
    const [revisionsJson, createdJson, sizesJson, joinedValues] = this.#selectMany.get(
      JSON.stringify(wanted),
    ) as JoinedRows;
    const [revisions, created, sizes] = [revisionsJson, createdJson, sizesJson].map(
      (json) => JSON.parse(json) as number[],
    );
    const values = joinedValues ?? Buffer.alloc(0);

    const rows = new Map<number, DiskRow>();
    let end = 0;
    for (const [i, revision] of revisions.entries()) {
      rows.set(revision, { created: created[i], bytes: values.subarray(end, end + sizes[i]) });
      end += sizes[i];
    }
    return end === values.length ? rows : undefined;
  }
}

/** A few thousand on-disk entries with adjacent keys. */
export class DiskEntries implements EntryBytes {
  readonly #reader: Pick<RowReader, "read">;
  readonly #revisions: number[] = [];
  /** The rows, once `load` has read them all into memory. */
  #loaded: (DiskRow | undefined)[] | undefined;

  constructor(reader: Pick<RowReader, "read">) {
    this.#reader = reader;
  }

  /** Adds an entry and returns its index. */
  add(revision: number): number {
    return this.#revisions.push(revision) - 1;
  }

  get isOnDisk(): boolean {
    return this.#loaded === undefined;
  }

  bytesAt(index: number): Buffer {
    return this.#row(index).bytes;
  }

  sizeAt(index: number): number {
    return this.bytesAt(index).length;
  }

  createRevisionAt(index: number): number {
    return this.#row(index).created;
  }

  /** Loads all values into memory, because a fork cannot read the database file. */
  load(): void {
    this.#loaded ??= this.#revisions.map((_, index) => this.#reader.read(this.#revisions, index));
  }

  #row(index: number): DiskRow {
    const row = this.#loaded ? this.#loaded[index] : this.#reader.read(this.#revisions, index);
    // The row is missing only if a compaction removed it while this reader was active.
    if (!row) throw new CompactedError(this.#revisions[index], this.#revisions[index] + 1);
    return row;
  }
}
