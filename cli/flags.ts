/** Argument parsers and flags that several commands share. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { clusterName, parseHostName, parseInteger } from "../cluster/options/flags/value-types.js";
import { clusterNameOf, mockubeHome, namedClusterFolder } from "../host/named-clusters.js";
import { quoteForHostShell } from "../testing/process/shell-quote.js";

export { parseNameList } from "../cluster/options/flags/value-types.js";

/** The default state folder of a cluster. The Docker image sets MOCKUBE_STATE. */
export const DEFAULT_STATE_FOLDER = process.env.MOCKUBE_STATE || mockubeHome();

/** Wraps a parser, so that Commander reports its errors with the flag and its argument. */
export const argumentParser =
  <T>(parse: (text: string, previous?: unknown) => T) =>
  (text: string, previous?: unknown): T => {
    try {
      return parse(text, previous);
    } catch (error) {
      throw new InvalidArgumentError((error as Error).message);
    }
  };

/** Returns a parser for an integer from 0 to `max`. */
export const integerParser = (max: number): ((text: string) => number) =>
  argumentParser((text) => parseInteger(text, max));

/** Parses an IP address or hostname. */
export const parseHost = argumentParser(parseHostName);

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

/**
 * Returns `--name NAME` or `--state DIR` for the cluster in a state folder, for use in commands that messages suggest.
 */
export function formatStateFlag(state: string): string {
  const name = clusterNameOf(state);
  return name === undefined ? `--state ${quoteForHostShell(state)}` : `--name ${name}`;
}
