/** Where kubectl looks for its configuration. */
import path from "node:path";
import { homeFolder } from "../../host/local-machine.js";

/**
 * Splits a `KUBECONFIG` value into distinct, non-empty paths. Source: client-go tools/clientcmd/loader.go
 * NewDefaultClientConfigLoadingRules.
 */
export const kubeconfigFiles = (variable = ""): string[] => [
  ...new Set(variable.split(path.delimiter).filter(Boolean)),
];

export const homeKubeconfig = (): string => path.join(homeFolder(), ".kube/config");

/** Returns these files, by default those in `KUBECONFIG`, or ~/.kube/config if there are none. */
export const kubectlFiles = (files = kubeconfigFiles(process.env.KUBECONFIG)): string[] =>
  files.length > 0 ? files : [homeKubeconfig()];
