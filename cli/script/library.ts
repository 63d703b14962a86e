/**
 * What `import "mockube"` gives: all exports of cluster/index.ts. The package's script is loaded with the first cluster, because a test file may need only a
 * type or an error.
 */
import { isNodeTooOld, unsupportedNodeMessage } from "../../cluster/node-version.js";
import { load } from "./load.js";
import { withRealTimers } from "./timers.js";

export { ApiError, AUTHORIZATION_MODES, ENVIRONMENTS, IMAGES, manualClock, PACES, systemClock, WaitError } from "./shared.js";

type MockubeLibrary = typeof import("../../cluster/index.js");

function library(): MockubeLibrary {
  if (isNodeTooOld(process.versions.node)) throw new Error(unsupportedNodeMessage(process.versions.node));
  return withRealTimers(() => load(import.meta.url).library());
}

export const startCluster: MockubeLibrary["startCluster"] = async (options) => library().startCluster(options);
export const startClusterInThread: MockubeLibrary["startClusterInThread"] = async (options) => library().startClusterInThread(options);
