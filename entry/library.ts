/** dist/cluster/index.js, which `import "mockube"` resolves to. It lists every value that cluster/index.ts exports. */
import { unsupportedNodeMessage } from "../cluster/options/node-version.js";
import { load } from "./load.js";
import { providedLibrary } from "./provided-library.js";

const refusal = unsupportedNodeMessage(process.versions.node);
if (refusal) throw new Error(refusal);

export const {
  ApiError,
  AUTHORIZATION_MODES,
  ENVIRONMENTS,
  IMAGE_MODES,
  manualClock,
  PACES,
  startCluster,
  startClusterInThread,
  systemClock,
  assertValidOptions,
  WaitError,
} = providedLibrary() ?? load().library();
