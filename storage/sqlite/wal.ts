/**
 * Manages SQLite's write-ahead log (WAL). A "seal" is a marker with an ID, written at the start of each WAL, that ties
 * the WAL to its database file (see seal.ts). To "rotate" is to checkpoint the WAL into the file and begin it again
 * with a new seal.
 */

import { statSync } from "node:fs";
import type { Database } from "./database.js";
import { sqliteErrorCode } from "./driver.js";
import type { FileMonitor } from "./file-monitor.js";
import { sealOnlyWalBytes } from "./inspect-wal.js";
import { PREALLOCATED_BYTES, preallocate } from "./preallocation.js";
import { newSealId, readSeal, writeSeal } from "./seal.js";

/**
 * The WAL size that triggers a checkpoint. It is large enough to make the cost of the checkpoint's fsync negligible,
 * and small enough for a quick restart after a crash.
 */
const WAL_BYTES = 16 * 1024 * 1024;
/** The checkpoint threshold on a full disk. It is lower, so that the WAL's space is reused sooner. */
const WAL_BYTES_WHEN_FULL = 256 * 1024;
/** A cluster schedules a checkpoint while it starts. This delay postpones the checkpoint until startup is over. */
const CHECKPOINT_DELAY_MS = 1000;

/** RESTART keeps the WAL file's size, which is faster than growing it again. TRUNCATE empties the file. */
type CheckpointMode = "RESTART" | "TRUNCATE";

interface WalOptions {
  readonly walFile: string;
  readonly monitor: FileMonitor;
  /** The id of the seal at the beginning of an existing WAL. */
  readonly sealId?: string;
  readonly fsync: boolean;
  /** See `preallocation.ts`. */
  readonly preallocates?: boolean | undefined;
}

/** Runs WAL checkpoints. SQLite's automatic checkpoints are off, because each new WAL must begin with a new seal. */
export class Wal {
  readonly #pageSize: number;
  /** The ID of the seal at the start of the WAL, or undefined while the WAL is empty. */
  #sealId: string | undefined;
  /** Whether the seal comes before all other data in the WAL. */
  #isSealed = false;
  /** The estimated bytes written since the seal. SQLite does not report this, and the WAL's file size overstates it. */
  #bytesSinceSeal = 0;
  isDiskFull = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly db: Database,
    private readonly options: WalOptions,
  ) {
    this.#sealId = options.sealId;
    this.#pageSize = db.pragma("page_size", { simple: true }) as number;
    db.pragma("wal_autocheckpoint = 0");
  }

  /** The free pages that a vacuum must leave. */
  get preallocatedPages(): number {
    return this.options.preallocates ? PREALLOCATED_BYTES / this.#pageSize : 0;
  }

  get #limit(): number {
    if (this.isDiskFull) return WAL_BYTES_WHEN_FULL;
    // A preallocated WAL must restart before it would have to grow.
    return this.options.preallocates ? PREALLOCATED_BYTES / 4 : WAL_BYTES;
  }

  /**
   * Call this before each write. Renews the WAL's seal if needed. Sealing is delayed until a write, so that merely
   * reading a store does not change its files. Throws if the database files were removed or replaced.
   */
  beforeWrite(): void {
    this.options.monitor.assertIntact();
    if (!this.#isSealed) this.#rotate("RESTART");
    if (this.options.preallocates && this.#isSealed && this.#bytesSinceSeal === 0) this.#preallocate();
  }

  #preallocate(): void {
    try {
      if (!preallocate(this.db, this.options.walFile)) return;
    } catch (error) {
      // On a full disk, the write itself may still fit.
      if (sqliteErrorCode(error) === undefined) throw error;
      return;
    }
    this.#rotate("RESTART");
  }

  /** Call this after a successful write. It checkpoints if the WAL is large, and ignores a failure to do so. */
  afterWrite(rows: number, bytes: number): void {
    // Estimate the overhead as two pages per commit, plus half a page per row.
    this.#bytesSinceSeal += bytes + (2 + rows / 2) * this.#pageSize;
    if (this.#bytesSinceSeal >= this.#limit) this.#tryToRotate("RESTART");
  }

  /** Copies the whole WAL into the file, and truncates the WAL. Then a copy of the file alone is complete. */
  checkpointNow(): void {
    if (!this.#isSealed || this.#bytesSinceSeal > 0)
      this.#tryToRotate(this.options.preallocates ? "RESTART" : "TRUNCATE");
  }

  scheduleCheckpoint(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.checkpointNow();
    }, CHECKPOINT_DELAY_MS).unref();
  }

  /** To be called before the database is closed; closing copies the WAL into the file. */
  close(): void {
    clearTimeout(this.#timer);
    if (this.#areFilesLost()) return;
    try {
      // Finish a rotation that was interrupted after the checkpoint, but before the new seal was written.
      const seal = readSeal(this.db);
      if (seal && !seal.isWhole) writeSeal(this.db, { ...seal, isWhole: true });
    } catch {
      // Ignore the failure, which can be caused by a full disk. The next start then warns that data may be missing.
    }
  }

  /** Whether the database file or its WAL was removed, moved or replaced. */
  #areFilesLost(): boolean {
    return this.options.monitor.findLoss() !== undefined;
  }

  #tryToRotate(mode: CheckpointMode): void {
    if (this.#areFilesLost()) return;
    try {
      this.#rotate(mode);
    } catch {
      // The next write tries again, and reports the error.
    }
  }

  /**
   * Checkpoints the WAL, and begins it again with a new seal. A seal's `isWhole` tells whether the database file is
   * complete without its WAL.
   */
  #rotate(mode: CheckpointMode): void {
    this.#isSealed = false;
    const id = newSealId();
    const storedSealId = readSeal(this.db)?.id ?? id;

    // The checkpoint copies this seal into the database file, which marks the file as incomplete without its WAL.
    writeSeal(this.db, { id, before: this.#sealId ?? storedSealId, isWhole: false });
    // If the WAL was empty, it now starts with that seal.
    this.#sealId ??= id;

    // After an incomplete checkpoint, the WAL does not restart, so it keeps its ID.
    const isCheckpointComplete = this.#checkpoint(mode);
    if (isCheckpointComplete) this.#sealId = id;

    // This seal reaches the database file only with the next checkpoint, at which point the file is complete.
    writeSeal(this.db, { id: this.#sealId, before: this.#sealId, isWhole: true });
    this.#isSealed = isCheckpointComplete;
    this.#bytesSinceSeal = 0;
  }

  #holdsOnlySeal(): boolean {
    const size = statSync(this.options.walFile, { throwIfNoEntry: false })?.size ?? 0;
    return size <= sealOnlyWalBytes(this.#pageSize);
  }

  /** Runs a checkpoint. Returns true if the entire WAL was copied to the database file, so that the WAL restarts. */
  #checkpoint(mode: CheckpointMode): boolean {
    // Skip fsync if the WAL holds nothing but a seal. If a power cut loses that seal, the only data lost with it are
    // the writes of about the next half minute.
    const skipsSync = !this.options.fsync && this.#holdsOnlySeal();
    try {
      if (skipsSync) this.db.pragma("synchronous = OFF");
      const busyFlag = this.db.pragma(`wal_checkpoint(${mode})`, { simple: true });
      return busyFlag === 0;
    } catch {
      // The checkpoint can fail if the disk is full. No data is lost, because it is still in the WAL.
      return false;
    } finally {
      this.options.monitor.allowShrinking();
      if (skipsSync) this.db.pragma("synchronous = NORMAL");
    }
  }
}
