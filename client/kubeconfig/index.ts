import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { isProcessRunning, isSameFolder } from "../../host/local-machine.js";
import type { ContextChange, RemovedContexts } from "./edit.js";
import type { IsClusterGone } from "./entries.js";
import { KubeconfigError } from "./error.js";
import { modifyKubeconfig } from "./file.js";
import {
  type AdminConnection,
  type KubeconfigOwner,
  preferredContextName,
  renderKubeconfig,
  type UserCertificate,
} from "./render.js";

export type { ContextChange } from "./edit.js";
export { type AdminConnection, renderKubeconfig, renderUserKubeconfig } from "./render.js";

/** The server URLs of the in-memory clusters that are running in this process. */
const runningServers = new Set<string>();

/** Whether a cluster no longer exists: its state folder was deleted, or, for a cluster in memory, it no longer runs. */
const isClusterGone: IsClusterGone = ({ state, pid }, server) => {
  if (state !== undefined) return !existsSync(path.join(state, "store.db"));
  return pid === process.pid ? !runningServers.has(server) : !isProcessRunning(pid);
};

const SERVER_LINE = /^ {4}server: .*$/m;

/** Whether a kubeconfig is empty, was zeroed by a power failure, or differs from `newText` only in the server URL. */
function hasNothingToPreserve(oldText: string, newText: string): boolean {
  if (/^[\s\0]*$/.test(oldText)) return true;
  const newServerLine = SERVER_LINE.exec(newText)?.[0] ?? "";
  // A power failure can cut the file short, or fill its end with zeros.
  return newText.startsWith(oldText.replaceAll("\0", "").replace(SERVER_LINE, newServerLine));
}

/** Adds a cluster to a kubeconfig that may have other entries. Throws KubeconfigError, or the system's errors. */
export async function writeKubeconfig(
  file: string,
  connection: AdminConnection,
  state: string | undefined,
): Promise<ContextChange> {
  const owner: KubeconfigOwner = state === undefined ? { pid: process.pid } : { state };
  const standalone = renderKubeconfig(connection, owner);
  const context = preferredContextName(state);
  let change: ContextChange = { context };
  if (state === undefined) runningServers.add(connection.server);

  await modifyKubeconfig(file, async (text) => {
    // This callback can run more than once, so discard the result of an earlier run.
    change = { context };
    // Overwriting the whole file avoids loading the YAML library.
    if (hasNothingToPreserve(text, standalone)) return standalone;

    const { putCluster } = await import("./edit.js");
    const { text: changed, ...contextChange } = withFileInError(file, () =>
      putCluster(text, connection, owner, isClusterGone),
    );
    change = contextChange;
    return changed;
  });
  return change;
}

/**
 * Adds a user to the first of `files` that has a current context. Returns the name of the user's new context. Throws
 * KubeconfigError or a system error.
 */
export async function addUser(files: readonly string[], user: UserCertificate, namespace?: string): Promise<string> {
  const { hasCurrentContext, putUser } = await import("./user.js");
  const file =
    files.find((candidate) => existsSync(candidate) && hasCurrentContext(readFileSync(candidate, "utf8"))) ?? files[0];
  let context = "";
  await modifyKubeconfig(file, (text) => {
    const result = withFileInError(file, () => putUser(text, user, namespace));
    context = result.context;
    return result.text;
  });
  return context;
}

/** Records that an in-memory cluster has stopped, so that its kubeconfig entry names can be reused. */
export const forgetKubeconfig = (server: string): void => void runningServers.delete(server);

/**
 * Removes from a kubeconfig the cluster whose state folder is `state`. If `state` is omitted, removes all mockube
 * clusters.
 */
export async function cleanKubeconfig(file: string, state?: string): Promise<RemovedContexts> {
  const { removeClusters } = await import("./edit.js");
  let removed: RemovedContexts = { contexts: [] };
  await modifyKubeconfig(file, (text) => {
    const { text: changed, ...rest } = withFileInError(file, () => removeClusters(text, state, isSameFolder));
    removed = rest;
    return changed;
  });
  return removed;
}

function withFileInError<T>(file: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof KubeconfigError)) throw error;
    throw new KubeconfigError(
      `${file} was left unchanged because it cannot be read as a kubeconfig: ${error.message}. Fix it, or choose another file`,
    );
  }
}
