/** Decides which kubeconfig the commands in a report name, so that they act on the cluster that it is about. */
import type { ClusterApi } from "../../client/remote/cluster-api.js";
import { UserError } from "../../host/user-error.js";
import { areGuardsOff, findOwnClusters, serversIn } from "../../testing/guard/own-clusters.js";
import { findTemporaryCluster } from "./find.js";
import { isMockube } from "./mockube-only.js";
import { isKubectlDefault } from "./target.js";

/** After `KUBECONFIG=FILE mockube why`, the user's shell still leads to one of their other clusters, if they have any. */
function mayShellUseOtherCluster(files: readonly string[]): boolean {
  const { env } = process;
  if (!env.KUBECONFIG || files.length > 1 || env.MOCKUBE_LAB_KUBECONFIG || areGuardsOff(env)) return false;
  const addresses = serversIn(files[0]).map(([address]) => address);
  return [...findOwnClusters({ HOME: env.HOME }).servers.keys()].some((address) => !addresses.includes(address));
}

/**
 * Returns "" if kubectl uses these files anyway. Under `mockube exec` and in a test, that holds only for this process,
 * and not for the shell into which the user pastes a command.
 */
export const kubeconfigToName = async (files: readonly string[]): Promise<string> =>
  isKubectlDefault(files) && !mayShellUseOtherCluster(files) && !(await findTemporaryCluster()) ? "" : files[0];

/** Returns the parameter `kubeconfig` for a request whose answer has advice. */
export async function kubeconfigParameter(api: ClusterApi, files: readonly string[]): Promise<string> {
  const kubeconfig = await kubeconfigToName(files);
  if (!kubeconfig) return kubeconfig;
  // A cluster keeps running while mockube is upgraded, and an older one ignores the parameter.
  const { code } = await api.request("GET", "/mockube/problems/kubeconfig-flag?kubeconfig=");
  if (code === 404 && (await isMockube(api)))
    throw new UserError("this cluster runs an older mockube, whose advice could act on another cluster. Restart it");
  return kubeconfig;
}
