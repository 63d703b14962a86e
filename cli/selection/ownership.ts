/**
 * Decides whether a server owns a state folder. Credentials prove nothing: a copied folder has those of the original
 * cluster, and its address too.
 */
import path from "node:path";
import { readKubeconfig } from "../../client/kubeconfig/server-access.js";
import { isFolderInUse } from "../../cluster/state/folder-lock.js";
import { readProcessFile } from "../../cluster/state/process-file.js";
import { hasCluster } from "../../cluster/state/up-options.js";
import { isSameFolder } from "../../host/local-machine.js";
import { formatStateFlag } from "../flags/common.js";
import { controlRequest } from "./control-request.js";
import type { ClusterStatus } from "./status.js";

/** A slower server is verified through the folder's lock instead. */
const STATUS_TIMEOUT_MS = 2000;

export const reportsFolder = (status: ClusterStatus | undefined, state: string): boolean =>
  status?.state !== undefined && isSameFolder(status.state, state);

/** Whether a process holds the folder's lock, and listens at `url`. */
function isLockHolder(url: string, state: string): boolean {
  if (!isFolderInUse(state)) return false;
  const record = readProcessFile(state);
  // A full disk can have prevented the record.
  if (!record) return true;
  if (record.url === undefined) return false;
  const [actual, recorded] = [new URL(url), new URL(record.url)];
  return actual.port === recorded.port && [recorded.hostname, "localhost"].includes(actual.hostname);
}

const readFolderUrl = async (state: string): Promise<string | undefined> =>
  (await readKubeconfig(path.join(state, "kubeconfig")).catch(() => undefined))?.url;

/**
 * Returns the server of a kubeconfig if it does not own the state folder. An unreadable kubeconfig or a closed port
 * leads nowhere, and is left for the command to report.
 */
async function findForeignServer(state: string, file: string): Promise<{ url: string; state?: string } | undefined> {
  const access = await readKubeconfig(file).catch(() => undefined);
  if (!access || !URL.canParse(access.url)) return undefined;
  const { code, body } = await controlRequest(access, "GET", "status", STATUS_TIMEOUT_MS).catch(
    (error: NodeJS.ErrnoException) => ({ code: error.code, body: {} }),
  );
  if (code === "ECONNREFUSED") return undefined;
  const reported = code === 200 ? (body as ClusterStatus) : undefined;
  if (reportsFolder(reported, state)) return undefined;

  // Labs and the library report no folder, and a server in a container knows it by another path. A
  // folder without a store may just hold the kubeconfig of a cluster in memory.
  const isOwner = hasCluster(state)
    ? isLockHolder(access.url, state)
    : !hasCluster(reported?.state) && (await readFolderUrl(state)) === access.url;
  return isOwner ? undefined : { url: access.url, state: reported?.state };
}

/** Returns a message if a command was given a state folder and a kubeconfig of different clusters. */
export async function describeForeignKubeconfig(state: string, file: string): Promise<string | undefined> {
  const server = await findForeignServer(state, file);
  if (!server) return undefined;
  return `the server in ${file}, ${server.url}, is not the cluster in ${state}: pass either --kubeconfig or ${formatStateFlag(state)}`;
}

/** Returns a message if the kubeconfig in a state folder leads to a server that does not own the folder. */
export async function describeForeignServer(state: string): Promise<string | undefined> {
  const file = path.join(state, "kubeconfig");
  const server = await findForeignServer(state, file);
  if (!server) return undefined;

  const other = server.state === undefined ? "" : ` but the one in ${server.state}`;
  const { describeResumeCommand } = await import("../advice/resume-command.js");
  // The other server may have taken the ports of this cluster.
  const advice = isFolderInUse(state)
    ? `wait until the cluster is ready, or switch the current context of ${file}`
    : `start the cluster with ${describeResumeCommand(state, { needsFreePorts: true })}`;
  return `the server in the folder's kubeconfig, ${server.url}, is not the cluster in ${state}${other}: ${advice}`;
}
