import type { Database } from "./driver.js";
import { type Migration, migrations } from "./migrations.js";

/**
 * Identifies a mockube database by the application ID and user version in SQLite's header. Both are written with a
 * rollback journal, never through the WAL, so they can be read directly from the main file.
 */
export interface SqliteSchema {
  /** The version that this program writes. Newer files are refused; older ones are migrated. */
  readonly version: number;
  /** Creates the tables in an empty file. Runs inside a transaction. */
  create(db: Database): void;
  readonly migrations: readonly Migration[];
}

/** "mkub" */
export const APPLICATION_ID = 0x6d6b7562;

export const schema: SqliteSchema = { version: 2, create, migrations };

/**
 * log: one row for each write, never changed. `previous` is the revision of the row that it replaces (0: none), so that
 * a compaction finds removable rows by reading the rows since the last one. The index is enough to find the rows of the
 * state at any revision.
 *
 * meta: `compacted` is the floor of readable revisions; `swept` is the revision up to which older rows have been
 * removed.
 */
function create(db: Database): void {
  db.exec(`
    CREATE TABLE log (
      revision INTEGER PRIMARY KEY,
      key      TEXT    NOT NULL,
      created  INTEGER NOT NULL,
      previous INTEGER NOT NULL,
      deleted  INTEGER NOT NULL,
      value    BLOB    NOT NULL
    ) STRICT;
    CREATE INDEX log_by_key ON log (key, revision, deleted);
    CREATE TABLE meta (name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT, WITHOUT ROWID;
    INSERT INTO meta VALUES ('compacted', 0), ('swept', 0);
  `);
}
