import type { OpenedStore } from "../../../storage/index.js";
import { LogStore } from "../../../storage/log-store.js";
import { SqliteLog } from "../../../storage/sqlite/log.js";
import { type OpenOptions, openDatabase } from "../../../storage/sqlite/open.js";
import { schema } from "../../../storage/sqlite/schema.js";

/** Opens a store that checkpoints its WAL every few writes, as on a full disk. */
export function openFolding(file: string, options: OpenOptions = {}): OpenedStore {
  const database = openDatabase(file, schema, options);
  if (database.wal) database.wal.isDiskFull = true;
  return new LogStore(new SqliteLog(database), {
    name: file,
    ringLimits: { maxEvents: 10, maxBytes: 1000 },
    onWatcherError(error) {
      throw error;
    },
  });
}
