import type { Database } from "./database.js";
import type { Wal } from "./wal.js";

/** The number of free pages that stay in the file for later writes. */
const KEPT_PAGES = 512;
/** The number of pages that one vacuum step releases, which takes less than a millisecond. */
const STEP_PAGES = 64;
/** A full VACUUM runs only on files with at most this many used pages, for which it takes up to a tenth of a second. */
const REWRITABLE_PAGES = 8192;
/** The value of the auto_vacuum pragma that lets the file be shrunk step by step. */
const INCREMENTAL = 2;

const readPragma = (db: Database, name: "page_count" | "freelist_count" | "auto_vacuum"): number =>
  db.pragma(name, { simple: true }) as number;

/** Enables incremental vacuum. A file that already has tables needs a VACUUM for this to take effect. */
export function enableIncrementalVacuum(db: Database): void {
  // Check first, because this pragma writes to the file even if the value is unchanged.
  if (readPragma(db, "auto_vacuum") !== INCREMENTAL) db.pragma(`auto_vacuum = ${INCREMENTAL}`);
}

/** Releases a batch of the file's unused pages to the file system. Returns true if it should be called again. */
export function incrementalVacuum(db: Database, wal?: Wal): boolean {
  const free = readPragma(db, "freelist_count");
  const kept = KEPT_PAGES + (wal?.preallocatedPages ?? 0);
  if (free <= kept) return false;

  wal?.beforeWrite();
  db.pragma(`incremental_vacuum(${STEP_PAGES})`);
  wal?.afterWrite(STEP_PAGES, 0);

  const freeAfter = readPragma(db, "freelist_count");
  if (freeAfter === free) return false;
  if (freeAfter > kept) return true;
  // The file only shrinks at a checkpoint.
  wal?.checkpointNow();
  return false;
}

/**
 * Runs a full VACUUM on a mostly empty file that an older mockube created without incremental vacuum. Call this after
 * `enableIncrementalVacuum`. A failure leaves the file unchanged and usable.
 */
export function vacuumIfMostlyFree(db: Database): void {
  if (readPragma(db, "auto_vacuum") === INCREMENTAL) return;
  const free = readPragma(db, "freelist_count");
  const used = readPragma(db, "page_count") - free;
  const isMostlyFree = free > Math.max(used, KEPT_PAGES);
  if (!isMostlyFree || used > REWRITABLE_PAGES) return;
  try {
    // Empty the WAL first. VACUUM changes the schema version, and an existing WAL would then no longer be recognized as
    // this file's (see seal.ts).
    db.pragma("wal_checkpoint(TRUNCATE)");
    db.exec("VACUUM");
  } catch {
    // VACUUM needs space for a copy of the file. If it fails, the file remains usable.
  }
}
