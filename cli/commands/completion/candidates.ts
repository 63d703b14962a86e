import type { Command, Option } from "commander";
import { HELP_TOPICS } from "../../../ui/help/topics.js";

export interface CompletionCandidate {
  readonly word: string;
  readonly description?: string;
}

const findOption = (command: Command, flag: string): Option | undefined =>
  command.options.find(({ long, short }) => flag === long || flag === short);

const toCandidates = (values: readonly string[] = [], prefix = ""): CompletionCandidate[] =>
  values.map((value) => ({ word: prefix + value }));

/** Returns the completions for the last of `words`, from the command definitions. */
export function completeWords(program: Command, words: readonly string[]): CompletionCandidate[] {
  const current = words.at(-1) ?? "";
  return candidatesAfter(program, words.slice(0, -1), current).filter(({ word }) => word.startsWith(current));
}

/** What the command line expects at the cursor. */
interface CompletionPosition {
  /** The innermost subcommand so far. */
  readonly command: Command;
  /** The index of the next positional argument. */
  readonly argumentIndex: number;
  /** The option whose value comes next. */
  readonly pendingOption: Option | undefined;
}

function findPosition(program: Command, before: readonly string[]): CompletionPosition {
  let command = program;
  let argumentIndex = 0;
  let pendingOption: Option | undefined;
  for (const word of before) {
    const subcommand = command.commands.find((child) => [child.name(), ...child.aliases()].includes(word));
    const isHelpCommand = word === "help" && command.commands.length > 0;
    if (pendingOption) {
      // This word is the option's value.
      pendingOption = undefined;
    } else if (word.startsWith("-")) {
      const option = findOption(command, word);
      // In Commander, `required` means that the option takes a value.
      pendingOption = option?.required ? option : undefined;
    } else if (subcommand) {
      command = subcommand;
    } else if (!isHelpCommand) {
      argumentIndex++;
    }
  }
  return { command, argumentIndex, pendingOption };
}

/**
 * Returns every word that may come next. The words before the cursor (`before`) determine the subcommand, and which
 * argument or option value is expected.
 */
function candidatesAfter(program: Command, before: readonly string[], current: string): CompletionCandidate[] {
  // Everything after `--` belongs to the user's command.
  if (before.includes("--")) return [];
  const { command, argumentIndex, pendingOption } = findPosition(program, before);
  if (pendingOption) return toCandidates(pendingOption.argChoices);

  // Complete the value in `--flag=value`.
  const [, flag] = /^(--[^=]+)=/.exec(current) ?? [];
  if (flag) return toCandidates(findOption(command, flag)?.argChoices, `${flag}=`);

  const help = command.createHelp();
  if (current.startsWith("-"))
    return help.visibleOptions(command).flatMap(({ flags, description }) => {
      // Offer the name that the help shows, because an option's `long` can be a hidden alias.
      const word = flags.match(/--[\w-]+/g)?.at(-1);
      return word ? { word, description } : [];
    });
  const subcommands = argumentIndex === 0 ? help.visibleCommands(command) : [];
  const topics = before.join(" ") === "help" ? HELP_TOPICS : [];
  return [
    ...subcommands.map((child) => ({ word: child.name(), description: child.description() })),
    ...topics.map(({ name, summary }) => ({ word: name, description: summary })),
    ...toCandidates(command.registeredArguments[argumentIndex]?.argChoices),
  ];
}
