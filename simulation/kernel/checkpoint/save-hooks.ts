/** The hooks with which servers write the data in their memory to their volumes, before a stop, a fork or a snapshot. */
import type { UnsavedData } from "../../../containers/contract/index.js";
import type { SystemError } from "../../errors.js";

/** Saves synchronously, so that no other program writes meanwhile. Returns the error that kept it from saving. */
export type SaveData = () => SystemError | undefined;

/** The save hooks of all containers. */
export class DataSaves {
  readonly hooks = new Set<{ readonly pod: string; readonly save: SaveData }>();
  private phase: "ordinary" | "final" = "ordinary";

  constructor(readonly onFailure: (unsaved: UnsavedData) => void = () => {}) {}

  /** A program's memory is gone after a final save, so that may use more of the host's disk than other writes. */
  get isFinal(): boolean {
    return this.phase === "final";
  }

  saveAll(): UnsavedData[] {
    return [...this.hooks].flatMap(({ pod, save }) => {
      const error = save();
      return error ? { pod, error } : [];
    });
  }

  runAsFinal<T>(save: () => T): T {
    this.phase = "final";
    try {
      return save();
    } finally {
      this.phase = "ordinary";
    }
  }
}

/** The save hooks of one container. */
export class SaveHooks {
  private hasReportedFailure = false;

  constructor(
    private readonly pod: string,
    private readonly all = new DataSaves(),
  ) {}

  /** Returns a function that removes the hook. */
  add(save: SaveData): () => void {
    const hook = { pod: this.pod, save };
    this.all.hooks.add(hook);
    return () => this.all.hooks.delete(hook);
  }

  /** Implements `Process.saveBeforeExit`. A stopping cluster reports the failures of `saveAll` instead. */
  saveBeforeExit(save: SaveData, isClusterStopping: boolean): SystemError | undefined {
    const error = this.all.runAsFinal(save);
    if (error && !isClusterStopping && !this.hasReportedFailure) {
      this.hasReportedFailure = true;
      this.all.onFailure({ pod: this.pod, error });
    }
    return error;
  }
}
