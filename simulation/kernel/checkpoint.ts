import type { SystemError } from "../errors.js";

/** A pod whose program could not write the data that it holds in memory to its volume. */
export interface UnsavedData {
  /** As `namespace/name`. */
  readonly pod: string;
  readonly error: SystemError;
}

/** Runs a callback of `Process.onCheckpoint`. */
export type CheckpointHandler = () => UnsavedData | undefined;
