/** MySQL's AUTO_INCREMENT. The counters are in the table `sqlite_sequence`. */

import { quoteName } from "./tokens.js";
import type { SqlScalar } from "./types.js";

const MAX_BATCH_SIZE = 65_535;

export interface AutoIncrementTarget {
  /** The table's name in SQLite. */
  readonly table: string;
  /**
   * The number of rows after VALUES, which is how many IDs to reserve at first. It is unset for INSERT … SELECT, which
   * reserves IDs in batches of 1, 2, 4 and so on.
   */
  readonly rowCount?: number;
}

/** A batch of consecutive IDs, of which those in the inclusive range `from` to `to` are still free. */
interface ReservedIds {
  from: bigint;
  readonly to: bigint;
  /** The first row that the batch is not meant for. */
  readonly endRow: number;
  /** Which of the statement's batches this is, from 1. */
  readonly ordinal: number;
}

/**
 * Generates the AUTO_INCREMENT values of one statement. InnoDB reserves them in batches, and unused ones leave a gap.
 * Source: handler::update_auto_increment and ha_innobase::get_auto_increment.
 */
export class IdAllocator {
  /** The highest ID that is used or reserved. */
  private counter: bigint;
  private firstGenerated: bigint | undefined;
  private batch: ReservedIds | undefined;
  /** The number of the current row, from 1. */
  private row = 0;

  constructor(
    private readonly connection: { query(sql: string, ...values: SqlScalar[]): SqlScalar[][] },
    private readonly target: AutoIncrementTarget,
  ) {
    // Also check the table's highest ID, because SQLite's counter does not advance when an UPDATE sets an ID.
    const highestId = `SELECT ifnull(max(_rowid_), 0) FROM ${quoteName(target.table)}`;
    const sql = `SELECT max(ifnull(max(seq), 0), (${highestId})) FROM sqlite_sequence WHERE name = ?`;
    this.counter = BigInt(connection.query(sql, target.table)[0][0] ?? 0);
  }

  /** Saves the counter. Returns the first generated ID whose row was not skipped by INSERT IGNORE. */
  finish(): SqlScalar {
    const { connection, target, firstGenerated = "NULL" } = this;
    connection.query(`UPDATE sqlite_sequence SET seq = ${this.counter} WHERE name = ?`, target.table);
    const sql = `SELECT min(_rowid_) FROM ${quoteName(target.table)} WHERE _rowid_ >= ${firstGenerated}`;
    const [[firstInsertedId]] = connection.query(sql);
    return firstInsertedId;
  }

  /** Returns the next row's ID: `explicit` if the row has one, and otherwise a generated ID. */
  next(explicit: bigint | undefined): bigint {
    this.row++;
    const id = explicit ?? this.lowestFreeId();
    if (explicit === undefined) this.firstGenerated ??= id;
    if (this.batch && id >= this.batch.from) this.batch.from = id + 1n;
    if (id > this.counter) this.counter = id;
    return id;
  }

  /** Reserves another batch if the latest one has no ID left. */
  private lowestFreeId(): bigint {
    if (this.batch && this.batch.from <= this.batch.to) return this.batch.from;
    const size = this.nextBatchSize();
    this.batch = {
      from: this.counter + 1n,
      to: this.counter + BigInt(size),
      endRow: this.row + size,
      ordinal: (this.batch?.ordinal ?? 0) + 1,
    };
    this.counter = this.batch.to;
    return this.batch.from;
  }

  private nextBatchSize(): number {
    if (!this.batch) return this.target.rowCount ?? 1;
    // A batch runs out before its rows do if an explicit ID jumps ahead.
    const unservedRows = this.batch.endRow - this.row;
    return unservedRows > 0 ? unservedRows : Math.min(2 ** this.batch.ordinal, MAX_BATCH_SIZE);
  }
}
