/** The events of the binary log, each of which describes the effect of one statement. */
import { hash } from "node:crypto";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { SqlEvent } from "./connection.js";
import type { SqlRowChange, SqlRowObserver } from "./preupdate.js";
import type { SqlTable, SqlTableName } from "./tables.js";
import type { SqlDialect } from "./tokens.js";
import { formatType, type SqlScalar } from "./types.js";

/** The maximum size of the row changes that a transaction logs. Beyond it, each statement is logged as a BulkEvent. */
export const MAX_ROW_BYTES = 2 * 1024 * 1024;

interface TableEvent {
  readonly table: SqlTableName;
  readonly columnTypes: string;
  readonly checksForeignKeys: boolean;
}

/**
 * The rows that a statement changed. As in InnoDB, changes that cascade through foreign keys are not logged, because
 * the replica's own foreign keys cause the same changes.
 */
export interface RowsEvent extends TableEvent {
  readonly rows: readonly SqlRowChange[];
}

/** A statement that changed too many rows to log. A replica repeats it, and must arrive at the same checksum. */
export interface BulkEvent extends TableEvent, SqlEvent {
  readonly checksum: number;
  /** The table's AUTO_INCREMENT counter before the statement. */
  readonly counter?: SqlScalar;
}

/** A statement such as CREATE TABLE or GRANT, which real servers also log as text. */
export interface DefinitionEvent extends Omit<SqlEvent, "statements"> {
  readonly sql: string;
  readonly dialect: SqlDialect;
  readonly database?: string;
  /** The variables that the statement read. */
  readonly constants: Readonly<Record<string, SqlScalar | undefined>>;
}

/** An event in the binary log. A plain SqlEvent occurs only in logs written by earlier mockube releases. */
export type BinlogEvent = RowsEvent | BulkEvent | DefinitionEvent | SqlEvent;

/**
 * Serializes a value as JSON. Bigints become strings, which SQLite converts back when it stores them in an integer
 * column.
 */
export function toLogText(value: unknown): string {
  // Bigints are rare, and a replacer makes serialization several times slower.
  const replacer = (_: string, item: unknown): unknown => (typeof item === "bigint" ? String(item) : item);
  return unlessThrows(() => JSON.stringify(value)) ?? JSON.stringify(value, replacer);
}

/** Lists a table's column types, without the display widths of integers. */
export const columnTypesOf = ({ columns }: SqlTable): string =>
  columns.map(({ type }) => (type.kind === "integer" ? type.name : formatType(type))).join(", ");

/** Collects the rows that one statement changes. */
export class RowRecorder implements SqlRowObserver {
  /**
   * A checksum of the changes that does not depend on their order. Each written row adds its hash, and each deleted row
   * adds 1, modulo 2^32.
   */
  checksum = 0;
  private readonly rows: SqlRowChange[] = [];

  constructor(
    readonly table: SqlTable,
    /** How many more bytes of row changes may be logged. */
    private bytesLeft: number,
    /** The table's AUTO_INCREMENT counter before the statement. */
    private readonly counter?: SqlScalar,
  ) {}

  get needsOldValues(): boolean {
    return this.bytesLeft > 0;
  }

  onChange(change: SqlRowChange): void {
    const rowHash = change.after ? Number.parseInt(hash("sha1", toLogText(change.after)).slice(0, 8), 16) : 1;
    this.checksum = (this.checksum + rowHash) >>> 0;
    if (this.bytesLeft <= 0) return;
    this.bytesLeft -= Buffer.byteLength(toLogText(change));
    this.rows.push(change);
  }

  /**
   * Returns a RowsEvent, or a BulkEvent if the rows used up the byte budget. Returns undefined if there is nothing to
   * log.
   */
  toEvent(statement: SqlEvent): RowsEvent | BulkEvent | undefined {
    const { table, rows, checksum, counter } = this;
    const target = { table: { database: table.database, name: table.name }, columnTypes: columnTypesOf(table) };
    if (this.bytesLeft <= 0) return { ...target, ...statement, checksum, counter };
    return rows.length > 0 ? { ...target, checksForeignKeys: statement.checksForeignKeys, rows } : undefined;
  }
}
