/** Decides how much surrounds a path in the temporary copy of a revision, since renderers refer to `../`. */
import { realpathSync, statSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { homeFolder } from "../../../host/local-machine.js";
import { findRepository, isBelow, type RevisionSource } from "../trees.js";

/** Resolves the links in a path, even if its end does not exist. */
export function realPathOf(file: string): string {
  const real = unlessThrows(() => realpathSync(file));
  if (real !== undefined || path.dirname(file) === file) return real ?? file;
  return path.join(realPathOf(path.dirname(file)), path.basename(file));
}

/** Returns the place at which a revision has a path of the working tree. */
export const locate = ({ base, place }: Pick<RevisionSource, "base" | "place">, file: string): string =>
  path.resolve(place, path.relative(base, file));

/** The reverse of `locate`. */
export const toWorkingPath = ({ base, place }: RevisionSource, file: string): string =>
  locate({ base: place, place: base }, file);

const folderOf = (file: string): string => (unlessThrows(() => statSync(file).isFile()) ? path.dirname(file) : file);

/** Returns the first candidate that has `file`, but is neither a home folder, one above it, nor the temporary folder. */
function chooseTop(file: string, ...preferred: (string | undefined)[]): string | undefined {
  const [home, temporary] = [homeFolder(), os.tmpdir()].map(realPathOf);
  const candidates = [...preferred, process.cwd(), folderOf(file)].filter((folder) => folder !== undefined);
  return candidates.find((folder) => isBelow(file, folder) && !isBelow(home, folder) && folder !== temporary);
}

export function describeWorkingSource(root: string, repository: string | undefined): RevisionSource {
  const top = chooseTop(root, repository);
  return { top, workingTop: top, base: top ?? root, place: top ?? root };
}

/** `place` is the old copy of `base`, which is the checked path `root` or a folder above it. */
export function describeFolderSource(root: string, base: string, place: string): RevisionSource {
  const workingTop = chooseTop(root, findRepository(root));
  const oldRoot = locate({ base, place }, root);
  const oldTop = workingTop && locate({ base, place }, workingTop);
  const hasSameLayout = oldTop && path.relative(oldTop, oldRoot) === path.relative(workingTop, root);
  const top = chooseTop(oldRoot, hasSameLayout ? oldTop : undefined, findRepository(oldRoot));
  return { top, workingTop, base, place };
}
