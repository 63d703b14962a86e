import type { Database } from "./database.js";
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

/** The ASCII bytes of "mkub". */
export const APPLICATION_ID = 0x6d6b7562;

export const schema: SqliteSchema = { version: 2, create, migrations };

/**
 * Creates the tables.
 *
 * `log` has one immutable row per write. `previous` is the revision of the replaced row, or 0, so compaction only needs
 * to scan the rows written since its last run. The index alone identifies the live rows at any revision.
 *
 * `meta` stores `compacted`, the oldest readable revision, and `swept`, the revision up to which obsolete rows have
 * been deleted. saved-history.ts adds the mark of the next compaction.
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
