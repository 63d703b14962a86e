/** Combines the command of an image mapping with a container's `command` and `args`. docs/local-programs.md has the rules. Pure. */
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import type { RunContainer } from "../messages.js";
import { findCode, suppliesCode } from "./interpreters.js";
import { findSingleCommand } from "./single-command.js";

/** The program that a container runs, followed by `args`. `namesProgram` is set if the container names the mapping's program. */
export type CommandPlan = { readonly args: readonly string[] } & (
  | { readonly source: "mapping"; readonly namesProgram?: true }
  /** A file at this path in the container. */
  | { readonly source: "volume"; readonly program: string }
  /** This machine's program of this name. */
  | { readonly source: "machine"; readonly program: string }
);

const SHELL = /^(?:(?:\/usr)?\/bin\/)?(?:ba|da)?sh$/;
const WRAPPER = /^(?:env|nice|timeout|npx|uv|poetry|pipenv|bundle)$/;
/** A name without a folder, or a file in a `bin` folder. Any other program is taken to be the image's own. */
export const INSTALLED_PROGRAM = /^[^/]+$|\/s?bin\/[^/]+$/;

const isMounted = (mounts: RunContainer["mounts"], file: string): boolean =>
  mounts.some((mount) => isWithin(file, path.posix.resolve("/", mount.path)));

export function planCommand(
  mappedProgram: string,
  { command, args, mounts, image }: Pick<RunContainer, "command" | "args" | "mounts" | "image">,
): CommandPlan {
  const [program, ...rest] = [...command, ...args];
  if (program === undefined) return { source: "mapping", args: [] };
  const name = path.posix.basename(program);
  if (SHELL.test(program)) return { source: "machine", program: name, args: rest };

  const file = path.posix.resolve(image?.workingDir ?? "/", program);
  const isInVolume = program.includes("/") && isMounted(mounts, file);
  const isMappedProgram = !isInVolume && !program.startsWith("-") && name === path.basename(mappedProgram);
  if (isMappedProgram) return { source: "mapping", namesProgram: true, args: rest };
  if (command.length === 0 && !image?.startsWithProgram) return { source: "mapping", args };
  if (isInVolume) return { source: "volume", program: file, args: rest };
  return INSTALLED_PROGRAM.test(program)
    ? { source: "machine", program: name, args: rest }
    : { source: "mapping", args: rest };
}

/** What only the machine's files can tell about the arguments of the user's program. */
export interface ArgumentChecks {
  namesProgram(args: readonly string[]): boolean;
  namesOtherScript(args: readonly string[]): boolean;
}

/** Whether a plan runs only code that the user chose with `usersCommand`, and so may work on the user's files. */
export function isUsersCommand(
  plan: CommandPlan,
  usersCommand: readonly string[],
  { mounts, image, env }: Pick<RunContainer, "mounts" | "image" | "env">,
  { namesProgram, namesOtherScript }: ArgumentChecks,
): boolean {
  const isInVolume = (file: string): boolean => isMounted(mounts, path.posix.resolve(image?.workingDir ?? "/", file));
  const sources = { isInVolume, hasStdin: image?.hasStdin ?? false };
  if (plan.source === "mapping") return !suppliesCode(usersCommand, plan.args, sources) && !namesProgram(plan.args);
  if (plan.source === "volume" || !SHELL.test(plan.program)) return false;

  const [program, ...args] = findSingleCommand(plan.program, plan.args, env) ?? [];
  if (program === undefined || (program.includes("/") && isInVolume(program))) return false;
  if (path.posix.basename(program) !== path.basename(usersCommand[0]) || namesOtherScript(args)) return false;
  const repeatsUsersCommand = usersCommand.slice(1).every((word, i) => word === args[i]);
  const added = args.slice(usersCommand.length - 1);
  // With a wrapper such as `env` as the program, the script's arguments could be any command.
  if (WRAPPER.test(path.posix.basename(program))) {
    return repeatsUsersCommand && !suppliesCode(usersCommand, added, sources) && !namesProgram(added);
  }
  return !suppliesCode([program], args, sources) && !namesProgram(repeatsUsersCommand ? added : args);
}

/** Prepares the user's command for reports, which often end up in CI logs, by hiding what may be a password. */
export function maskUsersCommand(words: readonly string[]): string[] {
  const code = findCode(words);
  return words.map((word, i) => {
    if (i === 0) return path.basename(word);
    if (/^(--[\w-]*|-\w)$/.test(word)) return word;
    const isValue = /^-[^=]+$/.test(words[i - 1]);
    const isScript = i === code?.index && !code.isInline;
    if (/^[\w./\\-]+$/.test(word) && !word.startsWith("-") && (isScript || !isValue)) return word;
    return `${/^(--[\w-]+=|-\w)/.exec(word)?.[0] ?? ""}***`;
  });
}
