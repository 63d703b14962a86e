/** Selects the cluster that `mockube up --config FILE` starts. */
import type { Command } from "commander";
import { readContexts } from "../../client/kubeconfig/contexts.js";
import { readConfigFile } from "../../cluster/options/config-file/read.js";
import { namedClusterFolder } from "../../host/named-clusters.js";
import { UserError } from "../../host/user-error.js";
import { suggestCommand } from "../advice/suggest-command.js";

/** Sets the command's `--state`, or its `--kubeconfig` for a cluster in memory. */
export async function selectFromConfig(command: Command, file: string, selectsByKubeconfig: boolean): Promise<void> {
  const { name, state = command.opts().state, memory, kubeconfig } = await readConfigFile(file);
  if (!memory) {
    // Even the default folder counts as chosen, so that kubectl's current context does not take its place.
    command.setOptionValueWithSource("state", name ? namedClusterFolder(name) : state, "cli");
    return;
  }

  const subject = `${file} describes a cluster in memory`;
  if (!selectsByKubeconfig)
    throw new UserError(
      `${subject}, which has no state folder${kubeconfig ? `: its kubeconfig is ${kubeconfig}` : ""}`,
    );
  if (!kubeconfig) throw new UserError(`${subject}: select it with --kubeconfig FILE`);

  // The kubeconfig may be shared with other clusters. Only one in memory has a process as the owner of a context.
  const { current, contexts } = readContexts(kubeconfig);
  const currentCluster = contexts.find((context) => context.name === current)?.cluster;
  if (currentCluster !== undefined && !contexts.some(({ cluster, owner }) => cluster === currentCluster && owner?.pid))
    throw new UserError(
      `${subject}, but the current context of ${kubeconfig}, ${current}, points to another cluster: switch with \`${suggestCommand(kubeconfig, "kubectl", "config", "use-context")}\``,
    );
  // Turn off --delete, which would delete the default state folder. Stopping an in-memory cluster already deletes it.
  command.setOptionValue("kubeconfig", kubeconfig).setOptionValue("delete", false);
}
