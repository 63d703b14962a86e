import type { Database } from "./database.js";

/** Migrates the schema from version `toVersion - 1` to version `toVersion`. */
export interface Migration {
  readonly toVersion: number;
  /** Runs in one transaction with all other migrations, so that a file is migrated completely or not at all. */
  up(db: Database): void;
}

/**
 * The migrations in order, starting at version 2. Never change a released migration, because files of that version
 * exist.
 */
export const migrations: readonly Migration[] = [
  {
    // Adds `deleted` to the index on (key, revision). Without it, a read at an old revision had to open every row to
    // find the deletions. Also adds the `swept` counter, which version 1 lacked because it removed old rows at once.
    // Starting that counter at 0 is harmless.
    toVersion: 2,
    up(db) {
      db.exec(`
        DROP INDEX log_by_key;
        CREATE INDEX log_by_key ON log (key, revision, deleted);
        INSERT INTO meta VALUES ('swept', 0);
      `);
    },
  },
];
