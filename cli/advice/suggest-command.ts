import { type ClusterCommandWords, clusterCommandLine } from "../../client/explanations/commands.js";
import { translatorFor } from "../../client/explanations/usage.js";

/** Formats a command for a message of the command line itself. */
export const suggestCommand = (kubeconfig: string, ...words: ClusterCommandWords): string =>
  translatorFor({ caller: "cli", kubeconfig: () => kubeconfig })(clusterCommandLine(...words));
