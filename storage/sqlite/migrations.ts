import type { Database } from "./driver.js";

/** Migrates the schema from version `to - 1` to version `to`. */
export interface Migration {
  readonly to: number;
  /** Runs in one transaction with all other migrations, so that a file is migrated completely or not at all. */
  up(db: Database): void;
}

/**
 * The migrations in order, starting at version 2. Never change a released migration, because files of that version
 * exist.
 */
export const migrations: readonly Migration[] = [
  {
    // The index of version 1 on (key, revision) did not say whether a row was a deletion, so a read at an old revision
    // opened every row. Version 1 also had no `swept`, because it removed old rows at once; starting from 0 is
    // harmless.
    to: 2,
    up(db) {
      db.exec(`
        DROP INDEX log_by_key;
        CREATE INDEX log_by_key ON log (key, revision, deleted);
        INSERT INTO meta VALUES ('swept', 0);
      `);
    },
  },
];
