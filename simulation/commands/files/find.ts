import { tryCall, unlessFailsWith } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { printError, tryOrReport } from "../../lib/command-line/complain.js";
import { refuse } from "../../lib/command-line/options.js";
import { withRegexLimit } from "../../lib/regex/index.js";
import { join } from "./copying.js";
import { type FindPredicate, type FindWalk, readExpression } from "./find/expression.js";
import { type FolderVisit, visitFolder } from "./loops.js";

interface VisitContext {
  readonly process: Process;
  /** The options and state of the search, which the expression can change. */
  readonly walk: FindWalk;
  readonly predicate: FindPredicate;
  readonly startPath: string;
  readonly followLinks: boolean;
  /** Folders that the search does not enter. */
  readonly excluded: ReadonlySet<string>;
}

async function visit(context: VisitContext, path: string, depth: number, parent?: FolderVisit): Promise<void> {
  const { process, walk, predicate, startPath, followLinks, excluded } = context;
  const { files } = process;
  await process.turn();
  const stat = await tryOrReport(
    process,
    path,
    () => (followLinks && unlessFailsWith("ENOENT", () => files.stat(path))) || files.lstat(path),
  );
  if (!stat) {
    walk.exitCode = 1;
    return;
  }

  const folder = followLinks && stat.kind === "directory" ? visitFolder(files, path, parent) : undefined;
  if (folder?.loopStart) {
    walk.exitCode = 1;
    return printError(
      process,
      `File system loop detected; '${path}' is part of the same file system loop as '${folder.loopStart}'.`,
    );
  }

  const evaluate = async (): Promise<void> => {
    if (depth >= walk.minDepth) await predicate({ path, stat, depth, startPath });
  };

  // Evaluating `-prune` sets this flag.
  walk.isPruned = false;
  if (!walk.isDepthFirst) await evaluate();
  // `-prune` has no effect with `-depth`.
  const isPruned = walk.isPruned && !walk.isDepthFirst;
  const shouldDescend =
    stat.kind === "directory" && depth < walk.maxDepth && !isPruned && !excluded.has(files.real(path));
  if (shouldDescend) await visitChildren(context, path, depth + 1, folder);
  if (walk.isDepthFirst && !walk.shouldQuit) await evaluate();
}

async function visitChildren(context: VisitContext, path: string, depth: number, folder?: FolderVisit): Promise<void> {
  const { process, walk } = context;
  const names = await tryOrReport(process, path, () => process.files.names(path));
  if (!names) walk.exitCode = 1;
  for (const name of names ?? []) {
    if (walk.shouldQuit) return;
    await visit(context, join(path, name), depth, folder);
  }
}

export const find: Program = async (process) => {
  const args = process.args.slice(1);
  const followLinks = args[0] === "-L" || args.includes("-follow");
  if (args[0] === "-H" && args.some((word) => tryCall(() => process.files.readLink(word)))) refuse("-H with a link");
  if (/^-[HLP]$/.test(args[0] ?? "")) args.shift();
  // The expression starts at the first option, `!` or `(`. The arguments before it are paths.
  const expressionStart = args.findIndex((word) => /^-.|^[!(]$/.test(word));
  const pathCount = expressionStart < 0 ? args.length : expressionStart;
  const paths = args.slice(0, pathCount);

  const walk: FindWalk = {
    maxDepth: Number.POSITIVE_INFINITY,
    minDepth: 0,
    isDepthFirst: false,
    isPruned: false,
    shouldQuit: false,
    isOneDevice: false,
    exitCode: 0,
    finalizers: [],
  };
  const predicate = withRegexLimit(() => readExpression(process, args.slice(pathCount), walk));

  // With -xdev, do not enter mount points, except those that are starting points.
  const excludedDirs = new Set(walk.isOneDevice ? process.files.mounts().map(({ path }) => path) : []);
  for (const path of paths.length > 0 ? paths : ["."]) {
    if (walk.shouldQuit) break;
    if (process.files.kind(path)) excludedDirs.delete(process.files.real(path));
    await visit({ process, walk, predicate, startPath: path, followLinks, excluded: excludedDirs }, path, 0);
  }
  for (const flush of walk.finalizers) await flush();
  return walk.exitCode;
};
