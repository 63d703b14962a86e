/**
 * The root of dist/bundle/mockube.cjs, the only copy of the product in the package. The other files in this folder are
 * thin entry points that load it. `require` delays the evaluation of each part until an entry point asks for it.
 */
export interface Bundle {
  /** Runs `mockube` with the arguments of the process. */
  cli(): void;
  library(): typeof import("../cluster/index.js");
  /** Runs clusters in the current worker thread. */
  runClusterThread(): void;
  /** Runs an API server replica in the current worker thread. */
  runReplicaThread(): void;
  onMilestone: typeof import("../cluster/milestones.js").onMilestone;
}

export const { cli, library, runClusterThread, runReplicaThread, onMilestone }: Bundle = {
  cli: () => require("../cli/main.js"),
  library: () => require("../cluster/index.js"),
  runClusterThread: () => require("../cluster/worker/main.js"),
  runReplicaThread: () => require("../server/replica/main.js"),
  onMilestone: (listener) => require("../cluster/milestones.js").onMilestone(listener),
};
