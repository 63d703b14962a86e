import { type Command, Option } from "commander";
import { namedClusterFolder } from "../../client/named-clusters.js";
import { UserError } from "../../client/user-error.js";
import { addStateFlags } from "../flags.js";

/** Flags that select a running or stopped cluster. As with `mockube up`, KUBECONFIG is ignored. */
export interface LifecycleFlags {
  readonly state: string;
  readonly kubeconfig?: string;
}

export const addLifecycleFlags = (command: Command): Command =>
  addStateFlags(command)
    .addOption(
      new Option("--kubeconfig <file>", "kubeconfig of the cluster, for one that uses --memory").conflicts([
        "state",
        "name",
      ]),
    )
    .option("--config <file>", "config file of the cluster, for its name or state folder")
    .hook("preAction", selectFromConfig);

/** Selects the cluster that the `--config` file describes, unless another flag has already selected one. */
async function selectFromConfig(command: Command): Promise<void> {
  const flags = command.opts<{ config?: string; kubeconfig?: string }>();
  const isSelectedByFlag = flags.kubeconfig !== undefined || command.getOptionValueSource("state") === "cli";
  if (flags.config === undefined || isSelectedByFlag) return;

  const { readConfigFile } = await import("../../cluster/options/config-file/read.js");
  const { name, state, memory, kubeconfig } = await readConfigFile(flags.config);
  if (memory) {
    if (!kubeconfig)
      throw new UserError(`${flags.config} describes a cluster in memory: select it with --kubeconfig FILE`);
    // Turn off --delete, which would delete the default state folder. Stopping an in-memory cluster already deletes it.
    command.setOptionValue("kubeconfig", kubeconfig).setOptionValue("delete", false);
  } else if (name ?? state) command.setOptionValue("state", name ? namedClusterFolder(name) : state);
}
