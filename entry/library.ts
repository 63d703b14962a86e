/** dist/cluster/index.js, which `import "mockube"` resolves to. It lists every value that cluster/index.ts exports. */
import "./require-node.js";
import { load } from "./load.js";
import { providedLibrary } from "./provided-library.js";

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
