/** The flags and the help of `mockube up`. */
import { Command, Option } from "commander";
import { FLAG_DEFAULTS } from "../../../cluster/options/flags/definitions.js";
import { addClusterFlags } from "../../flags/cluster-flags.js";
import { DEFAULT_STATE_FOLDER } from "../../flags/common.js";
import { withShortHelp } from "../../help/common-flags.js";

export function upCommand(): Command {
  const command = new Command("up")
    .description("start a cluster, and run it until Ctrl-C or `mockube down`")
    .optionsGroup("Process:");
  addClusterFlags(command, { ...FLAG_DEFAULTS, state: DEFAULT_STATE_FOLDER })
    .addOption(new Option("--for-kind", "create a cluster for mockube's kind command").hideHelp())
    .helpOption(true)
    .addHelpText(
      "after",
      `
Examples:
  $ mockube up
  $ mockube up --environment local --detach
  $ mockube up --detach --if-not-running --name e2e --config mockube.yaml
  $ mockube up --memory --port 0 --dns-port 0 --kubeconfig ./kubeconfig
`,
    )
    .action(async () => (await import("./index.js")).runUp(command));
  return withShortHelp(command);
}
