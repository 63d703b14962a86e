/** Finds out whether a container gives the mapped interpreter another script than the mapping does. */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { RunImage } from "../messages.js";
import type { LocalStart } from "./description.js";
import { findCode } from "./interpreters.js";
import { isInVolume } from "./pod-context.js";

/** The script that a container names. `index` is its position among the program's arguments. */
export type NamedScript = { readonly index: number } & (
  | { readonly place: "mapping" | "outside" | "container" }
  /** `file` is a real path, relative to that of `cwd`. It is absent if the program finds the script by its name. */
  | { readonly place: "project"; readonly file?: string }
);

export type WorkingDir = Pick<RunImage, "workingDir" | "hasWorkingDir">;

const PACKAGE_MANAGER = /^(?:npm|pnpm|yarn)$/;

const realPathIn = (folder: string, file: string): string | undefined =>
  unlessThrows(() => realpathSync(path.resolve(folder, file)));

/** Finds the word of a command that names a script of package.json. */
function findPackageScript([program, ...args]: readonly string[]): number {
  if (!PACKAGE_MANAGER.test(path.basename(program))) return -1;
  return args.findIndex((word) => !word.startsWith("-") && !/^run(?:-script)?$/.test(word));
}

function hasPackageScript(folder: string, name: string): boolean {
  const { scripts = {} } =
    unlessThrows(() => JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8").trim())) ?? {};
  return Object.hasOwn(scripts, name);
}

function hasPythonModule(folder: string, name: string): boolean {
  const base = path.join(folder, ...name.split("."));
  return /^[\w.]+$/.test(name) && [`${base}.py`, path.join(base, "__main__.py")].some(existsSync);
}

/**
 * `args` are what the container passes to the mapping's program. Returns undefined unless both the mapping and the
 * container give it code. A mapping that is only an interpreter leaves the choice of the script to the container.
 */
export function findNamedScript(
  start: LocalStart,
  image: WorkingDir,
  args: readonly string[],
): NamedScript | undefined {
  const { argv, settings } = start;
  const [ownTask, task] = [findPackageScript(argv), findPackageScript([argv[0], ...args])];
  if (ownTask >= 0 && task >= 0 && hasPackageScript(settings.cwd, args[task]))
    return { index: task, place: args[task] === argv[ownTask + 1] ? "mapping" : "project" };

  const own = findCode(argv);
  const named = findCode([argv[0], ...args]);
  if (!own || !named || named.isInline) return undefined;

  const index = named.index - 1;
  const inContainer = path.posix.resolve(image.workingDir, args[index]);
  // The project stands for the container's working directory.
  const isInWorkingDir = image.hasWorkingDir && isWithin(inContainer, image.workingDir);
  const word = isInWorkingDir ? path.posix.relative(image.workingDir, inContainer) : args[index];
  const real = path.isAbsolute(word) ? undefined : realPathIn(settings.cwd, word);
  const ownWord = own.isInline ? undefined : argv[own.index];
  if (ownWord && (args[index] === ownWord || (real && real === realPathIn(settings.cwd, ownWord))))
    return { index, place: "mapping" };
  if (args[index - 1] === "-m" && hasPythonModule(settings.cwd, word)) return { index, place: "project" };
  if (!real || isInVolume(start, inContainer) || !statSync(real).isFile()) return { index, place: "container" };

  const project = realpathSync(settings.cwd);
  const file = path.relative(project, real);
  const isOutside = path.isAbsolute(file) || file.split(path.sep)[0] === "..";
  return isOutside ? { index, place: "outside" } : { index, place: "project", file };
}
