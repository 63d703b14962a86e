/** A container's output and terminal. */

export interface ByteSink {
  /**
   * Calls `done` once, possibly synchronously: with true when more can be written, or false if the reader has closed.
   * The returned function cancels the wait.
   */
  write(bytes: Uint8Array, done: (isOpen: boolean) => void): () => void;
}

export interface WindowSize {
  readonly columns: number;
  readonly rows: number;
}
