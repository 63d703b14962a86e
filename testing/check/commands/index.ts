/** Runs the commands of `--prepare` and `--render`, each in a temporary copy of a revision. */
import { mkdirSync, mkdtempSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { pointToKubeconfig } from "../../../client/kubeconfig/variables.js";
import { removeTree } from "../../../host/files/remove-tree.js";
import { findOwnKubeconfigIn, guardEnvironment } from "../../guard/wrapped-command.js";
import { type RevisionSource, type RevisionTree, shown } from "../trees.js";
import { NoVerdictError, type PathRun } from "../types.js";
import { nameOf } from "./copy-entries.js";
import { namesWorkingTree, redirectEnvironment } from "./environment.js";
import { describeFailure } from "./failure.js";
import { saveChanges } from "./prepared-tree.js";
import { type CopyChanges, createCopy, type RevisionCopy } from "./revision-copy.js";
import { locate } from "./revision-source.js";
import { runShell, type ShellResult } from "./shell.js";

interface UserCommand {
  readonly flag: "--prepare" | "--render";
  readonly text: string;
}

interface CopyRunResult {
  readonly output: Buffer;
  readonly copy: RevisionCopy;
  readonly changes: CopyChanges;
}

/** The bytes up to this one are blanks and control characters. */
const SPACE = 0x20;

const copies = new WeakMap<RevisionSource, Promise<RevisionCopy>>();
const preparedTrees = new WeakMap<RevisionTree, Map<string, Promise<RevisionTree>>>();
/** The folder in which a command has hung. It would probably take as long in each of the others. */
const hangs = new WeakMap<RevisionSource, string>();
let lastTurn: Promise<unknown> = Promise.resolve();

/** Commands take turns, because they share the copies, and caches such as Helm's. */
function inTurn<T>(task: () => Promise<T>): Promise<T> {
  const result = lastTurn.then(task);
  lastTurn = Promise.allSettled([result]).then(() => undefined);
  return result;
}

function assertHarmless({ flag, text }: UserCommand, source: RevisionSource, cwd: string): void {
  const kubeconfig = findOwnKubeconfigIn([text], { cwd });
  if (kubeconfig !== undefined)
    throw new NoVerdictError(
      `the command of ${flag} names ${kubeconfig}\nLeave the path out. To turn the guards off, set MOCKUBE_OWN_CLUSTER=allow`,
    );
  if (namesWorkingTree(text, source))
    throw new NoVerdictError(
      `the command of ${flag} has an absolute path into ${source.workingTop}, so it would not use the copy of each revision\nMake the path relative. If your shell has expanded $PWD, put the command in single quotes`,
    );
}

async function runGuarded(run: PathRun, command: UserCommand, copy: RevisionCopy, cwd: string): Promise<ShellResult> {
  const { scratch } = run;
  const folder = mkdtempSync(path.join(scratch, "command-"));
  const [kubeconfig, temporary] = [path.join(folder, "kubeconfig"), path.join(folder, "tmp")];
  writeFileSync(kubeconfig, "", { mode: 0o600 });
  mkdirSync(temporary);
  // A command that is stopped cannot remove its own temporary files, which may have decrypted values.
  const ownFolders = { PWD: cwd, TMPDIR: temporary, TMP: temporary, TEMP: temporary };
  const env = { ...(await redirectEnvironment(scratch, copy)), ...ownFolders };
  pointToKubeconfig(env, kubeconfig);
  const guarded = guardEnvironment(env, { command: [command.text], cwd });
  try {
    return await runShell(command.text, { cwd, env: guarded.env, keepsOutput: command.flag === "--render", scratch });
  } finally {
    await guarded.release();
    await removeTree(folder);
  }
}

const isFile = (file: string): boolean => unlessThrows(() => statSync(file).isFile()) ?? false;

/** Runs a command in the copy of `file`, or in the folder that has it. It must be the caller's turn. */
async function runInCopy(
  run: PathRun,
  command: UserCommand,
  source: RevisionSource,
  file: string,
): Promise<CopyRunResult> {
  const { flag } = command;
  const { top } = source;
  const place = locate(source, file);
  const name = top === undefined ? undefined : nameOf({ ...source, top }, place);
  if (top === undefined || name === undefined)
    throw new NoVerdictError(
      `${flag} runs in a copy of the folder around ${place}, and mockube copies no home folder or temporary folder as a whole\nMove the files into a folder of their own`,
    );
  assertHarmless(command, source, isFile(file) ? path.dirname(file) : file);
  if (hangs.has(source))
    throw new NoVerdictError(`the command of ${flag} was not run, because it has hung in ${hangs.get(source)}`);
  const copy = await copies.getOrInsertComputed(source, () => createCopy(run.scratch, { ...source, top }));
  await copy.restore();

  const copied = path.join(copy.root, name);
  const cwd = isFile(copied) ? path.dirname(copied) : copied;
  const { end, output, error } = await runGuarded(run, command, copy, cwd);
  if (end.type === "timeout") hangs.set(source, shown(file));
  const changes = copy.findChanges();
  const lacksOutput = flag === "--render" && !output.some((byte) => byte > SPACE);
  if (end.type === "exit" && end.code === 0 && !lacksOutput) return { output, copy, changes };
  throw new NoVerdictError(
    describeFailure({
      flag,
      end,
      error: error.replaceAll(copy.root, shown(top)),
      folder: shown(path.join(top, path.relative(copy.root, cwd))),
      top,
      isCommit: source.commit !== undefined,
      withheld: copy.withheld.map(shown),
    }),
  );
}

const isPacked = (source: RevisionSource, file: string): boolean =>
  source.commit ? source.commit.typeOf(file) === "file" : isFile(locate(source, file));

function noteSkippedLinks(tree: RevisionTree, { skippedLinks }: RevisionCopy): void {
  for (const link of skippedLinks) tree.skippedLinks.add(link);
}

/** Returns a tree in which `--prepare` has run in `folder`. It runs once for each tree and folder. */
export async function prepareFolder(run: PathRun, tree: RevisionTree, folder: string): Promise<RevisionTree> {
  const { source } = tree;
  const text = run.options.prepare;
  // A packed chart has its dependencies.
  if (text === undefined || !source || isPacked(source, folder)) return tree;
  const prepare = async (): Promise<RevisionTree> => {
    const { copy, changes } = await runInCopy(run, { flag: "--prepare", text }, source, folder);
    noteSkippedLinks(tree, copy);
    return tree.withReader(saveChanges(copy, changes, mkdtempSync(path.join(run.scratch, "prepared-"))));
  };
  return preparedTrees.getOrInsert(tree, new Map()).getOrInsertComputed(folder, () => inTurn(prepare));
}

/** Returns the standard output of `--render` for the path `root`. */
export async function runRenderCommand(run: PathRun, tree: RevisionTree, root: string): Promise<Buffer> {
  const { source } = tree;
  if (!path.isAbsolute(root))
    throw new NoVerdictError("--render takes the place of standard input\nName a folder instead of -");
  if (!source) throw new NoVerdictError("--render cannot run in a file\nPass a Git revision or a folder to --against");
  const command: UserCommand = { flag: "--render", text: run.options.render ?? "" };
  const { output, copy } = await inTurn(() => runInCopy(run, command, source, root));
  noteSkippedLinks(tree, copy);
  return output;
}
