/**
 * Makes the commands that start one cluster take turns, so that each finds it either ready or not running. The folder's
 * lock cannot do that: it is taken after the options were decided, and a cluster in memory has none.
 */
import { createHash } from "node:crypto";
import path from "node:path";
import { canonicalPath } from "../../cluster/state/folder-lock.js";
import { UserError } from "../../host/user-error.js";
import { tryLockName } from "../../storage/index.js";
import type { Launcher } from "./detach.js";
import { LIFECYCLE_TIMEOUT_MS, waitUntil } from "./wait.js";

/**
 * Waits for the lock of a state folder, or of the kubeconfig of a cluster in memory. Returns a function that releases
 * it. The end of the process does that too.
 */
export async function acquireStartLock(location: string | undefined, launcher?: Launcher): Promise<() => void> {
  if (!location) return () => {};
  const hash = createHash("sha256").update(canonicalPath(path.resolve(location)));
  const name = `mockube-start-${hash.digest("hex").slice(0, 32)}`;
  let release: (() => void) | undefined;
  await waitUntil(async () => {
    if (launcher?.isAbandoned()) throw new UserError("the start was interrupted");
    release = tryLockName(name);
    return release !== undefined;
  }, LIFECYCLE_TIMEOUT_MS);
  if (release) return release;
  throw new UserError(
    `another \`mockube up\` is still starting the cluster in ${location} after ${LIFECYCLE_TIMEOUT_MS / 1000} s`,
  );
}
