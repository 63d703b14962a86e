/** MySQL's AUTO_INCREMENT. The counters are in the table `sqlite_sequence`. */
import type { SqlConnection } from "./connection.js";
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

/**
 * Generates the AUTO_INCREMENT values of one statement. InnoDB reserves them in batches, and unused ones leave a gap.
 * Source: handler::update_auto_increment and ha_innobase::get_auto_increment.
 */
export class IdAllocator {
  /** The highest ID that is used or reserved. */
  private counter: bigint;
  private firstGenerated: bigint | undefined;
  /** The highest ID that this statement has used. */
  private highestUsed = 0n;
  /** The last ID of the current batch. */
  private batchEnd = 0n;
  private batchCount = 0;
  /**
   * How many more rows the current batch was reserved for. If an explicit ID skips past the end of the batch, the next
   * batch is reserved for this many rows.
   */
  private expectedRows = 0;

  constructor(
    private readonly connection: SqlConnection,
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
    const id = explicit ?? this.generate();
    if (id > this.highestUsed) this.highestUsed = id;
    if (id > this.counter) this.counter = id;
    if (this.expectedRows > 0) this.expectedRows--;
    return id;
  }

  private generate(): bigint {
    if (this.highestUsed < this.batchEnd) return this.highestUsed + 1n;

    // The current batch is used up, so reserve the next one.
    const id = this.counter + 1n;
    if (this.expectedRows === 0) this.expectedRows = this.nextBatchSize();
    this.batchCount++;
    this.counter += BigInt(this.expectedRows);
    this.batchEnd = this.counter;
    this.firstGenerated ??= id;
    return id;
  }

  private nextBatchSize(): number {
    if (this.batchCount === 0) return this.target.rowCount ?? 1;
    return Math.min(2 ** this.batchCount, MAX_BATCH_SIZE);
  }
}
