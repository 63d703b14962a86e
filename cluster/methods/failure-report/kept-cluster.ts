import type { ControlPlane } from "../../plane/types.js";

/** Returns the line that says how to open a failed test's cluster, if there is a way. */
export async function describeKeptCluster(plane: ControlPlane): Promise<string | undefined> {
  // A state folder outlasts its test anyway, and a learner in a class must not write to the teacher's home folder.
  if (plane.storage.kind !== "memory" || plane.config.options.outside === false) return undefined;
  if (process.env.MOCKUBE_KEEP_ON_FAILURE !== "1")
    return "To open this test's cluster with kubectl, run the test again with MOCKUBE_KEEP_ON_FAILURE=1";

  // One failure can be reported several times, as when a hook fails for all tests of a suite.
  const { revision } = plane.storage.store;
  if (plane.copies.kept?.revision !== revision)
    plane.copies.kept = {
      revision,
      line: import("../../copies/kept/index.js").then(({ keepFailedCluster }) => keepFailedCluster(plane)),
    };
  return plane.copies.kept.line;
}
