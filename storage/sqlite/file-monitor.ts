import { type BigIntStats, statSync } from "node:fs";
import { StorageError } from "../errors.js";

type FileState = Pick<BigIntStats, "dev" | "ino" | "size">;

function describeChange(before: FileState, current: FileState | undefined): string | undefined {
  if (!current) return "removed or moved";
  if (before.dev !== current.dev || before.ino !== current.ino) return "replaced";
  return current.size < before.size ? "overwritten" : undefined;
}

/**
 * Detects that an open database file or its WAL was removed, moved or replaced. SQLite does not notice, and would keep
 * committing to files that the next start never reads (sqlite.org/howtocorrupt.html, 1.3 and 2.4).
 */
export class FileMonitor {
  readonly #lastStates = new Map<string, FileState | undefined>();
  #loss: StorageError | undefined;

  constructor(
    file: string,
    wal: string,
    private readonly onLost?: (error: StorageError) => void,
  ) {
    for (const path of [file, wal]) this.#lastStates.set(path, this.#stat(path));
  }

  /** Returns an error if a file was removed, moved or replaced. The error is permanent once detected. */
  findLoss(): StorageError | undefined {
    for (const [path, before] of this.#lastStates) {
      if (this.#loss) break;
      const current = this.#stat(path);
      const change = before && describeChange(before, current);
      if (change) {
        this.#loss = new StorageError("lost", `${path} was ${change} while it was in use`);
        this.onLost?.(this.#loss);
      } else this.#lastStates.set(path, current);
    }
    return this.#loss;
  }

  /** Throws a StorageError with code `lost` if a file was removed, moved or replaced. */
  assertIntact(): void {
    if (this.findLoss()) throw this.#loss;
  }

  /**
   * Forgets the file sizes, so that a smaller file is not reported as overwritten. Call this after a checkpoint, the
   * only time at which SQLite truncates the files.
   */
  allowShrinking(): void {
    for (const [path, state] of this.#lastStates) if (state) this.#lastStates.set(path, { ...state, size: 0n });
  }

  /** Stops monitoring. Call this before closing the database, because closing deletes the WAL. */
  stop(): void {
    this.#lastStates.clear();
  }

  #stat(path: string): FileState | undefined {
    try {
      return statSync(path, { bigint: true, throwIfNoEntry: false });
    } catch (error) {
      // ENOTDIR means that the file is gone. Other errors, such as a missing permission, prove nothing, so keep the
      // last state.
      return (error as NodeJS.ErrnoException).code === "ENOTDIR" ? undefined : this.#lastStates.get(path);
    }
  }
}
