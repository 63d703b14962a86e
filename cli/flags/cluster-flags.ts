/** Adds the cluster flags to the `up` and `exec` commands, based on the shared flag definitions. */
import { type Command, Option } from "commander";
import { FLAG_DEFAULTS, FLAG_GROUPS, FLAGS } from "../../cluster/options/flags/definitions.js";
import type { FlagKey, FlagValues } from "../../cluster/options/flags/types.js";
import { activeKeys, filterFlags, flagKeys, flagName } from "../../cluster/options/flags/values.js";
import { argumentParser } from "./common.js";

export function flagOption(key: FlagKey, defaults: FlagValues = FLAG_DEFAULTS): Option {
  const { type, argument, description, short } = FLAGS[key];
  // A boolean flag that is on by default is offered in its negated form.
  if (defaults[key] === true) return new Option(`--no-${flagName(key)}`, description);
  const shortPrefix = short ? `${short}, ` : "";
  const argumentSuffix = argument ? ` <${argument}>` : "";
  const usage = `${shortPrefix}--${flagName(key)}${argumentSuffix}`;
  const option = new Option(usage, description).default(defaults[key]);
  if (type.schema.enum) return option.choices(type.schema.enum);
  return type.parse ? option.argParser(argumentParser(type.parse)) : option;
}

/** Commander's own check would also count a flag that `--no-` turns off. */
export function refuseConflicts(command: Command): void {
  const active = activeKeys(commandLineFlags(command));
  for (const key of active) {
    const other = FLAGS[key].conflicts?.find((conflicting) => active.includes(conflicting));
    if (other)
      command.error(`error: option '${flagOption(key).flags}' cannot be used with option '${flagOption(other).flags}'`);
  }
}

/** Adds the flags that the command called `like` accepts. */
export function addClusterFlags(command: Command, defaults: FlagValues, like = command.name()): Command {
  command.option(
    "--config <file>",
    "YAML file with options, named as the flags in camelCase; flags override it, and - means stdin",
  );
  for (const [heading, group] of Object.entries(FLAG_GROUPS)) {
    command.optionsGroup(heading);
    for (const key of flagKeys(group)) {
      if (FLAGS[key].isFileOnly || FLAGS[key].ignoredBy?.some((commandName) => commandName === like)) continue;
      const option = flagOption(key, defaults);
      command.addOption(option);
      // A flag that requires no argument is a boolean. Add its hidden opposite, so that the command line can override a
      // config file.
      if (!option.required) {
        const opposite = option.negate ? `--${flagName(key)}` : `--no-${flagName(key)}`;
        command.addOption(new Option(opposite).hideHelp());
      }
    }
  }
  return command.hook("preAction", refuseConflicts);
}

/** Returns the flags that are on the command line, without defaults. */
export const commandLineFlags = (command: Command): FlagValues =>
  filterFlags(command.opts(), (key) => command.getOptionValueSource(key) === "cli");

/** Like kube-apiserver, says so when AlwaysAllow overrides anonymous access. */
export const anonymousAccessWarning = ({ authorization, anonymousAuth }: FlagValues): string[] =>
  authorization === "AlwaysAllow" && anonymousAuth
    ? ["--authorization AlwaysAllow turns anonymous access off, so even health checks need credentials"]
    : [];
