/** The flags that select a cluster by its state folder. */
import { type Command, Option } from "commander";
import { clusterName } from "../../cluster/options/flags/value-types.js";
import { namedClusterFolder } from "../../host/named-clusters.js";
import { argumentParser, DEFAULT_STATE_FOLDER } from "../flags/common.js";

/**
 * Adds `--state`, `--name` and `--config`. Before the action runs, the last two are converted to the cluster's `--state`
 * folder. `selectsByKubeconfig` says whether the command's `--kubeconfig` also selects a cluster.
 */
export const addStateFlags = (command: Command, { selectsByKubeconfig = true } = {}): Command =>
  command
    .option("--state <dir>", "state folder of the cluster", DEFAULT_STATE_FOLDER)
    .addOption(
      new Option("--name <name>", "name of the cluster, instead of --state")
        .argParser(argumentParser(clusterName.parse))
        .conflicts("state"),
    )
    .option("--config <file>", "config file of the cluster, for its name or state folder")
    .hook("preAction", async () => {
      const { name, config, kubeconfig } = command.opts<{ name?: string; config?: string; kubeconfig?: string }>();
      if (name !== undefined) command.setOptionValueWithSource("state", namedClusterFolder(name), "cli");
      const isSelected =
        command.getOptionValueSource("state") === "cli" || (selectsByKubeconfig && kubeconfig !== undefined);
      if (config === undefined || isSelected) return;
      const { selectFromConfig } = await import("./config-selection.js");
      await selectFromConfig(command, config, selectsByKubeconfig);
    });

/** Flags that select a running or stopped cluster. As with `mockube up`, KUBECONFIG selects none. */
export interface LifecycleFlags {
  readonly state: string;
  readonly kubeconfig?: string;
}

export const addLifecycleFlags = (command: Command): Command =>
  addStateFlags(command).addOption(
    new Option("--kubeconfig <file>", "kubeconfig of the cluster, for one that uses --memory").conflicts([
      "state",
      "name",
    ]),
  );

export const hasSelection = (command: Command, { kubeconfig }: LifecycleFlags): boolean =>
  kubeconfig !== undefined || command.getOptionValueSource("state") === "cli";
