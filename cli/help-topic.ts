/** `mockube help TOPIC`. */
import { Command } from "commander";
import { findClosestWord } from "../api/kinds/nearest.js";
import { formatKubeconfigFlag } from "../client/explanations/commands.js";
import { UserError } from "../host/user-error.js";
import { markdownLines, plainStyle } from "../labs/text/terminal-text.js";
import { findHelpTopic, HELP_TOPICS, topicTextFor } from "../ui/help/topics.js";
import { terminalStyle } from "./output/markdown.js";
import { print, usesColors } from "./output/print.js";
import { printUsageError } from "./output/print-error.js";
import { COMMAND_NAMES } from "./program.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "./selection/target.js";

/** Without a flag, a recipe is for kubectl's current cluster. It can be read after its cluster has gone. */
async function readKubeconfigFlag(name: string, args: readonly string[]): Promise<string> {
  let kubeconfig = "";
  await addTargetFlags(new Command(`mockube help ${name}`))
    .exitOverride()
    .configureOutput({ outputError: printUsageError })
    .action((flags: TargetFlags, self: Command) => {
      const selectsFolder = self.getOptionValueSource("state") === "cli";
      kubeconfig = selectsFolder ? resolveKubeconfig(self, flags)[0] : (flags.kubeconfig ?? "");
    })
    .parseAsync(args, { from: "user" });
  return formatKubeconfigFlag(kubeconfig);
}

export async function printHelpTopic(name: string, args: readonly string[]): Promise<void> {
  const topic = findHelpTopic(name);
  if (!topic) {
    const topics = HELP_TOPICS.map((known) => known.name);
    const similar = findClosestWord(name, [...topics, ...COMMAND_NAMES]);
    const advice = similar ? `Did you mean ${similar}?` : `The topics are ${topics.join(", ")}`;
    throw new UserError(`unknown command or help topic '${name}'. ${advice}`);
  }
  const text = topicTextFor(topic, await readKubeconfigFlag(name, args));
  const style = terminalStyle();
  print(...markdownLines(text, usesColors ? style : plainStyle(style.width)));
}
