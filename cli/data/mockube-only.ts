import type { ClusterApi } from "../../client/remote/cluster-api.js";
import { UserError } from "../../client/user-error.js";

/** Whether the server is mockube. Throws a UserError if it does not respond. */
export async function isMockube(api: ClusterApi): Promise<boolean> {
  // other servers do not have this path, and refuse it in different ways
  const response = await api.ask("GET", "/mockube/clock").catch((error: Error) => {
    if (error instanceof UserError && error.message.includes("cannot connect to")) throw error;
    return undefined;
  });
  return response !== undefined && response.code !== 404;
}

/**
 * Refuses clusters that are not mockube's, because KUBECONFIG may name a cluster in production. `instead` is the
 * command for such clusters.
 */
export async function assertMockube(api: ClusterApi, instead: string): Promise<void> {
  if (!(await isMockube(api)))
    throw new UserError(`${api.access.url} is not a mockube cluster. For other clusters: ${instead}`);
}
