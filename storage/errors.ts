/**
 * The reason why a store could not be opened or used.
 * - `failed`: SQLite rejected a commit, and nothing of it was stored.
 * - `full`: the disk had no space for a commit, and nothing of it was stored.
 * - `lost`: a file of the open store was removed, moved or replaced.
 */
export type StorageErrorCode =
  | "locked"
  | "unknown-version"
  | "not-ours"
  | "unwritable"
  | "corrupt"
  | "failed"
  | "full"
  | "lost"
  | "closed"
  | "no-sqlite";

/**
 * A failure to open or use the store. The message is a single line that names the file. Requests for an unavailable
 * revision throw CompactedError or FutureRevisionError instead.
 */
export class StorageError extends Error {
  constructor(
    readonly code: StorageErrorCode,
    message: string,
    cause?: unknown,
  ) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = "StorageError";
  }
}

export const hasStorageCode = (error: unknown, ...codes: readonly StorageErrorCode[]): boolean =>
  error instanceof StorageError && codes.includes(error.code);
