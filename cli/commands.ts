/** The commands in the order of the help. Each is loaded on demand, so that it does not wait for the others. */
import type { Command } from "commander";
import { UserError } from "../client/user-error.js";
import { warn } from "./print.js";

type LoadCommand = () => Promise<Command>;

const COMMANDS: Readonly<Record<string, LoadCommand>> = {
  up: async () => (await import("./up.js")).upCommand(),
  exec: async () => (await import("./exec.js")).execCommand(),
  run: async () => (await import("./run.js")).runCommand(),
  kubeconfig: async () => (await import("./kubeconfig.js")).kubeconfigCommand(),
  node: async () => (await import("./node.js")).nodeCommand(),
  nodes: async () => (await import("./nodes/index.js")).nodesCommand(),
  image: async () => (await import("./image.js")).imageCommand(),
  user: async () => (await import("./user.js")).userCommand(),
  clock: async () => (await import("./clock.js")).clockCommand(),
  why: async () => (await import("./why.js")).whyCommand(),
  requests: async () => (await import("./requests.js")).requestsCommand(),
  load: async () => (await import("./load/index.js")).loadCommand(),
  fault: async () => (await import("./fault.js")).faultCommand(),
  snapshot: async () => (await import("./snapshot.js")).snapshotCommand(),
  ui: async () => (await import("./ui.js")).uiCommand(),
  lab: async () => (await import("./lab/index.js")).labCommand(),
  class: async () => (await import("./class/index.js")).classCommand(),
  export: async () => (await import("./data/export.js")).exportCommand(),
  import: async () => (await import("./data/import.js")).importCommand(),
  record: async () => (await import("./data/record.js")).recordCommand(),
  dns: async () => (await import("./dns/index.js")).dnsCommand(),
  "envtest-assets": async () => (await import("./envtest-assets.js")).envtestAssetsCommand(),
};

/**
 * An empty argument is usually an unset shell variable. As a name it could select every object, and as a folder the
 * working directory.
 */
function refuseEmptyArguments(_top: Command, command: Command): void {
  if (command.opts().state === "") throw new UserError("--state may not be empty");
  for (const [i, argument] of command.registeredArguments.entries()) {
    // the user's own command is passed on as it is
    if (!argument.required || argument.name() === "command") continue;
    if ([command.processedArgs[i]].flat().includes("")) throw new UserError(`<${argument.name()}> may not be empty`);
  }
}

/**
 * The last value of a repeated option wins, which surprises those who know `kubectl apply -f a -f b`. Options that can
 * be repeated have their own parser.
 */
function warnOfIgnoredFiles(command: Command): Command {
  for (const option of command.options) {
    if (option.parseArg || !(option.flags.endsWith("<file>") || option.flags === "--from <dir>")) continue;
    let earlier: string | undefined;
    command.on(`option:${option.name()}`, (value: string) => {
      if (earlier !== undefined && earlier !== value) warn(`${option.long} takes one path, so ${earlier} is ignored`);
      earlier = value;
    });
  }
  for (const subcommand of command.commands) warnOfIgnoredFiles(subcommand);
  return command;
}

/**
 * The command that the first word names, or all commands if it names none: the help and the error for a mistyped
 * command list them.
 */
export async function commandsFor(word = ""): Promise<readonly Command[]> {
  const asked = Object.hasOwn(COMMANDS, word) ? [COMMANDS[word]] : Object.values(COMMANDS);
  return Promise.all(
    asked.map(async (load) => warnOfIgnoredFiles(await load()).hook("preAction", refuseEmptyArguments)),
  );
}
