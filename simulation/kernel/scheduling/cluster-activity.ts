import type { WorkLength } from "../../../api/machinery/budgets.js";

/** The part of the cluster's `ActivityTracker` that programs need. */
export interface ClusterActivity {
  begin(length?: WorkLength): void;
  end(length?: WorkLength): void;
  recordProgress(tasks: number): void;
  readonly idleCount: number;
  readonly isRepeatable: boolean;
  awaitHost<T>(operation: Promise<T>, length?: WorkLength): Promise<T>;
  whenBlocked(group: "component" | "endlessTurn"): Promise<unknown>;
}

/** For programs outside a cluster. NaN differs from itself, so their count always starts over. */
export const NO_ACTIVITY: ClusterActivity = {
  begin() {},
  end() {},
  recordProgress() {},
  idleCount: Number.NaN,
  isRepeatable: false,
  awaitHost: (operation) => operation,
  whenBlocked: async () => {},
};
