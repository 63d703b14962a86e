/** The guard for the children of a test's process, which writes their scripts unless it has inherited some. */
import { withoutGuardVariables } from "../../client/kubeconfig/guards.js";
import { type ChildStart, guardChild, HIDDEN_KUBECONFIG } from "./children.js";
import { type GuardFolder, readGuardFolder } from "./environment.js";
import { writeGuardFolder } from "./folder.js";
import { chosenServers, HOW_TO_ALLOW, type OwnClusters } from "./own-clusters.js";

const ADVICE = `To reach the test's cluster, pass on the KUBECONFIG that the test has while it runs. ${HOW_TO_ALLOW}`;

export function createChildGuard(own: OwnClusters): (child: ChildStart) => NodeJS.ProcessEnv {
  const usersEnv = { ...process.env };
  let written: string | undefined;
  function getFolder(): GuardFolder {
    const inherited = readGuardFolder(usersEnv.MOCKUBE_GUARD_FOLDER);
    if (inherited) return inherited;
    const existing = readGuardFolder(written);
    // The first child can start before the stale servers are dropped.
    if (existing?.own.servers.size === own.servers.size) return existing;
    const folder = writeGuardFolder(own, HIDDEN_KUBECONFIG, usersEnv);
    written = folder.path;
    return folder;
  }
  return (child) =>
    chosenServers(own, child.testEnv.KUBECONFIG).length > 0
      ? withoutGuardVariables(child.env)
      : guardChild(child, own, getFolder, ADVICE);
}
