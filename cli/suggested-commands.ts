/** Decides which kubeconfig the commands in a report name, so that they act on the cluster that it is about. */
import { type ClusterCommandWords, clusterCommandLine } from "../client/component/commands.js";
import { translatorFor } from "../client/component/usage.js";
import type { ClusterApi } from "../client/remote/cluster-api.js";
import { setVariableCommands } from "../testing/process/shell-quote.js";
import { findTemporaryCluster } from "./lifecycle/find.js";
import { warn } from "./print.js";
import { isKubectlDefault } from "./target.js";

/**
 * Returns "" if kubectl uses these files anyway. Under `mockube exec` and in a test, that holds only for this process,
 * and not for the shell into which the user pastes a command.
 */
export const kubeconfigToName = async (files: readonly string[]): Promise<string> =>
  isKubectlDefault(files) && !(await findTemporaryCluster()) ? "" : files[0];

/** Returns the parameter `kubeconfig` for a request whose answer has advice. */
export async function kubeconfigParameter(api: ClusterApi, files: readonly string[]): Promise<string> {
  const kubeconfig = await kubeconfigToName(files);
  // A cluster keeps running while mockube is upgraded, and an older one ignores the parameter.
  if (kubeconfig && (await api.request("GET", "/mockube/problems/kubeconfig-flag?kubeconfig=")).code === 404) {
    const [select] = setVariableCommands("KUBECONFIG", kubeconfig);
    warn(`this cluster's commands name no kubeconfig until you restart it. Before you use one, run: ${select}`);
  }
  return kubeconfig;
}

/** Formats a command for a message of the command line itself. */
export const suggestCommand = (kubeconfig: string, ...words: ClusterCommandWords): string =>
  translatorFor({ caller: "cli", kubeconfig: () => kubeconfig })(clusterCommandLine(...words));
