import type { SystemError } from "../errors.js";

/** A pod whose program could not write the data that it holds in memory to its volume. */
export interface UnsavedData {
  /** As `namespace/name`. */
  readonly pod: string;
  readonly error: SystemError;
}

/** Runs a callback of `Process.onCheckpoint`. */
export type CheckpointHandler = () => UnsavedData | undefined;

/** Marks the saves after which a program's memory is gone. They may use more of the host's disk than other writes. */
export class FinalSaves {
  isActive = false;

  constructor(readonly onFailure: (unsaved: UnsavedData) => void = () => {}) {}

  /** `save` must be synchronous, so that no other program writes meanwhile. */
  run<T>(save: () => T): T {
    this.isActive = true;
    try {
      return save();
    } finally {
      this.isActive = false;
    }
  }
}
