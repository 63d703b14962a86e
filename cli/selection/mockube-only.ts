import { type ClusterApi, UnreachableError } from "../../client/remote/cluster-api.js";
import { UserError } from "../../host/user-error.js";

/** Whether the server is mockube. Throws a UserError if it does not respond. */
export async function isMockube(api: ClusterApi): Promise<boolean> {
  // Only mockube serves this path. Other servers fail in various ways, so only connection errors are rethrown.
  const response = await api.request("GET", "/mockube/clock").catch((error: Error) => {
    if (error instanceof UnreachableError) throw error;
    return undefined;
  });
  return response !== undefined && response.code !== 404;
}

/**
 * Throws unless the cluster is mockube, because KUBECONFIG may point to production. The error suggests
 * `alternativeCommand`.
 */
export async function assertMockube(api: ClusterApi, alternativeCommand: string): Promise<void> {
  if (!(await isMockube(api)))
    throw new UserError(`${api.access.url} is not a mockube cluster. For other clusters: ${alternativeCommand}`);
}
