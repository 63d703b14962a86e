/** Combines the command of an image mapping with a container's `command` and `args`. docs/reference/programs.md has the rules. Pure. */
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import type { RunContainer } from "../messages.js";

/** The program that a container runs, followed by `args`. */
type CommandPlan = { readonly args: readonly string[] } & (
  | { readonly source: "mapping" }
  /** A file at this path in the container. */
  | { readonly source: "volume"; readonly program: string }
  /** This machine's program of this name. */
  | { readonly source: "machine"; readonly program: string }
);

const SHELL = /^(?:(?:\/usr)?\/bin\/)?(?:ba|da)?sh$/;
/** A name without a folder, or a file in a `bin` folder. Any other program is taken to be the image's own. */
const INSTALLED_PROGRAM = /^[^/]+$|\/s?bin\/[^/]+$/;

export function planCommand(
  mappedProgram: string,
  { command, args, mounts, image }: Pick<RunContainer, "command" | "args" | "mounts" | "image">,
): CommandPlan {
  const [program, ...rest] = [...command, ...args];
  if (program === undefined) return { source: "mapping", args: [] };
  const name = path.posix.basename(program);
  if (SHELL.test(program)) return { source: "machine", program: name, args: rest };

  const file = path.posix.resolve(image?.workingDir ?? "/", program);
  const isInVolume =
    program.includes("/") && mounts.some((mount) => isWithin(file, path.posix.resolve("/", mount.path)));
  const isMappedProgram = !isInVolume && !program.startsWith("-") && name === path.basename(mappedProgram);
  if (isMappedProgram) return { source: "mapping", args: rest };
  if (command.length === 0 && !image?.startsWithProgram) return { source: "mapping", args };
  if (isInVolume) return { source: "volume", program: file, args: rest };
  return INSTALLED_PROGRAM.test(program)
    ? { source: "machine", program: name, args: rest }
    : { source: "mapping", args: rest };
}
