/**
 * Why a store could not be opened or used. `failed`: SQLite refused a commit. `full`: the disk had no room for one.
 * Nothing of such a commit is kept. `lost`: a file of the open store was removed, moved or replaced.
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
 * An error of the store itself. CompactedError and FutureRevisionError are different: they answer requests for a
 * revision. The message is one line and names the file.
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
