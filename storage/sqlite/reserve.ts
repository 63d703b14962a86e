import { closeSync, existsSync, openSync, statfsSync, statSync, unlinkSync, writeFile } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import type { DiskReserve } from "../writes/reserve.js";
import { sqliteErrorCode } from "./driver.js";
import type { FileMonitor } from "./file-monitor.js";
import type { Wal } from "./wal.js";

/** Freed when the disk fills up, so that objects can still be updated and deleted. */
const RESERVE_BYTES = 4 * 1024 * 1024;
/** With this much free space the disk no longer counts as full. */
const MIN_FREE_BYTES = 4 * RESERVE_BYTES;

const write = promisify(writeFile);

const reservePath = (database: string): string => `${database}-reserve`;

/** Whether an error of the store, SQLite or Node, or its cause, is that the disk is full. */
export function isDiskFullError(error: unknown): boolean {
  if (typeof error !== "object" || error === null) return false;
  const { code, cause } = error as NodeJS.ErrnoException;
  // "full" is the code of a StorageError.
  return (
    code === "ENOSPC" ||
    code === "EDQUOT" ||
    code === "full" ||
    sqliteErrorCode(error) === "SQLITE_FULL" ||
    isDiskFullError(cause)
  );
}

/** Deletes the reserve file. Returns whether it existed. */
export function removeReserve(database: string): boolean {
  if (!statSync(reservePath(database), { throwIfNoEntry: false })) return false;
  unlinkSync(reservePath(database));
  return true;
}

/** Reserves space with a file of zeros next to the database. */
export class FileReserve implements DiskReserve {
  readonly #file: string;

  constructor(
    private readonly database: string,
    private readonly wal: Wal,
    private readonly monitor?: FileMonitor,
  ) {
    this.#file = reservePath(database);
  }

  /** Creates the reserve file in the background, unless it exists or the disk is nearly full. */
  async fill(): Promise<void> {
    if (this.monitor?.findLoss()) return;
    const isFilled = statSync(this.#file, { throwIfNoEntry: false })?.size === RESERVE_BYTES;
    if (isFilled || !this.#hasFreeSpace()) return;
    try {
      // Write directly to the final name instead of a temporary one, so that `release` can delete the file at any time.
      // If the write is interrupted, the next `fill` repeats it.
      const descriptor = openSync(this.#file, "w", 0o600);
      await write(descriptor, Buffer.alloc(RESERVE_BYTES)).finally(() => closeSync(descriptor));
    } catch {
      if (existsSync(this.#file)) unlinkSync(this.#file);
    }
  }

  isFull(error: unknown): boolean {
    return isDiskFullError(error);
  }

  release(): boolean {
    if (!removeReserve(this.database)) return false;
    this.wal.isDiskFull = true;
    return true;
  }

  refill(): boolean {
    if (!this.#hasFreeSpace()) return false;
    this.wal.isDiskFull = false;
    void this.fill();
    return true;
  }

  #hasFreeSpace(): boolean {
    try {
      const { bavail, bsize } = statfsSync(path.dirname(this.#file));
      return bavail * bsize >= MIN_FREE_BYTES;
    } catch {
      // The file system does not report its free space. Assume there is some, and let a write fail otherwise.
      return true;
    }
  }
}
