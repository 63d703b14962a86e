/** Runs the commands of `--prepare` and `--render`, each in a temporary copy of a revision. */
import type { RevisionTree } from "./trees.js";
import type { PathRun } from "./types.js";

/** Returns a tree in which `--prepare` has run in `folder`. It runs once for each tree and folder. */
export async function prepareFolder(run: PathRun, tree: RevisionTree, folder: string): Promise<RevisionTree> {
  throw new Error("todo");
}

/** Returns the standard output of `--render` for the path `root`. */
export async function runRenderCommand(run: PathRun, tree: RevisionTree, root: string): Promise<Buffer> {
  throw new Error("todo");
}
