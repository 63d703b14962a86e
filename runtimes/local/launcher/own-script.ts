/** Finds out whether a container gives the mapped interpreter another script than the mapping does. */
import { realpathSync, statSync } from "node:fs";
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
  /** `file` is a real path, relative to that of `cwd`. */
  | { readonly place: "project"; readonly file: string }
);

const realPathIn = (folder: string, file: string): string | undefined =>
  unlessThrows(() => realpathSync(path.resolve(folder, file)));

/**
 * `args` are what the container passes to the mapping's program. Returns undefined unless both the mapping and the
 * container give it code. A mapping that is only an interpreter leaves the choice of the script to the container.
 */
export function findNamedScript(start: LocalStart, image: RunImage, args: readonly string[]): NamedScript | undefined {
  const { argv, settings } = start;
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
  if (!real || isInVolume(start, inContainer) || !statSync(real).isFile()) return { index, place: "container" };

  const project = realpathSync(settings.cwd);
  const file = path.relative(project, real);
  const isOutside = path.isAbsolute(file) || file.split(path.sep)[0] === "..";
  return isOutside ? { index, place: "outside" } : { index, place: "project", file };
}
