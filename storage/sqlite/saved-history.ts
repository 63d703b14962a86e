import type { SavedHistory } from "../store.js";
import type { Database } from "./database.js";
import type { Wal } from "./wal.js";

/** Keeps the mark of the next compaction in the `meta` table. A store may lack these rows. */
export function createSavedHistory(db: Database, wal: Wal | undefined): SavedHistory {
  const readPragma = (name: string): number => db.pragma(name, { simple: true }) as number;
  const readMeta = (name: string): unknown => db.prepare("SELECT value FROM meta WHERE name = ?").pluck().get(name);
  return {
    usedBytes: () => (readPragma("page_count") - readPragma("freelist_count")) * readPragma("page_size"),
    readMark() {
      const [revision, time] = ["mark_revision", "mark_time"].map(readMeta);
      return typeof revision === "number" && typeof time === "number" ? { revision, time } : undefined;
    },
    writeMark({ revision, time }) {
      wal?.beforeWrite();
      db.prepare("REPLACE INTO meta VALUES ('mark_revision', ?), ('mark_time', ?)").run(revision, Math.floor(time));
      wal?.afterWrite(1, 0);
    },
  };
}
