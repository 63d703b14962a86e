/** Opens the two revisions of a path. The old one is the one that the user means, or there is no verdict. */
import { existsSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { commandLine } from "../../client/explanations/commands.js";
import { REMOVAL_TRAILER } from "./allowances.js";
import { isArchiveName, mountArchive } from "./archive.js";
import { describeFolderSource, describeWorkingSource } from "./commands/revision-source.js";
import { findWorkingRepository, type Repository, readCommit, withCommittedLineEnds } from "./git.js";
import { KUSTOMIZATION_FILES } from "./kustomization.js";
import {
  findRepository,
  isBelow,
  type RevisionSource,
  RevisionTree,
  readFolders,
  shown,
  type TreeReader,
} from "./trees.js";
import { NoVerdictError, type PathRun } from "./types.js";

export interface OldSource {
  readonly tree: RevisionTree;
  /** The folder in which the path may have had another name. Undefined if the source is a copy of the path alone. */
  readonly searchRoot?: string | undefined;
  /** Whether it is certain that a path which it lacks is new. */
  readonly isComplete: boolean;
  /** The values of the trailers since this revision. */
  readonly trailers: readonly string[];
  /** What the reader of the verdict must know about this revision. */
  readonly remark?: string | undefined;
}

export interface PathSources {
  readonly tree: RevisionTree;
  readonly repository: string | undefined;
  readonly old?: OldSource;
}

const isFolder = (file: string): boolean => statSync(file).isDirectory();
const isPacked = (file: string): boolean => isArchiveName(file) && !isFolder(file);
const isUnitFolder = (folder: string): boolean =>
  ["Chart.yaml", ...KUSTOMIZATION_FILES].some((name) => existsSync(path.join(folder, name)));

const findBoundary = (root: string, repository: string | undefined): string =>
  repository ?? (isBelow(root, process.cwd()) ? process.cwd() : path.dirname(root));

const sourcesOfRuns = new WeakMap<PathRun, Map<string, RevisionSource>>();

/** The paths of a run share a source, so that a command needs only one copy of it. */
function share(run: PathRun, source: RevisionSource): RevisionSource {
  const { top, base, place, commit } = source;
  const key = JSON.stringify([top, base, place, commit !== undefined]);
  return sourcesOfRuns.getOrInsert(run, new Map()).getOrInsert(key, source);
}

async function unpackRoot(reader: TreeReader, root: string): Promise<TreeReader> {
  if (!isArchiveName(root) || reader.typeOf(root) !== "file") return reader;
  const [archive] = await reader.read([root]);
  return mountArchive(archive, shown(root), root, reader);
}

/** Whether a folder corresponds to the root of the project, rather than to the checked path. */
function isCheckout(folder: string, root: string, boundary: string): boolean {
  const hasPath = existsSync(path.join(folder, path.relative(boundary, root)));
  if (existsSync(path.join(folder, ".git"))) return hasPath || !isUnitFolder(folder);
  return hasPath && root !== boundary && !isUnitFolder(folder);
}

async function openCopy(run: PathRun, against: string, root: string, boundary: string): Promise<OldSource> {
  const old = realpathSync(against);
  const source = { isComplete: false, trailers: [] };
  if (isPacked(old)) {
    const [archive] = await readFolders().read([old]);
    const folder = isFolder(root) || isPacked(root) ? root : path.dirname(root);
    return { ...source, tree: new RevisionTree(mountArchive(archive, against, folder), boundary) };
  }
  const searchRoot = isFolder(old) && isCheckout(old, root, boundary) ? boundary : undefined;
  const isFileInFolder = isFolder(old) && !isFolder(root) && !isPacked(root);
  const base = searchRoot ?? (isFileInFolder ? path.dirname(root) : root);
  const reader = readFolders((file) => path.resolve(old, path.relative(base, file)));
  // A command would not find a file that has another name.
  const isRunnable = isFolder(old) || (!isFolder(root) && path.basename(old) === path.basename(root));
  const copied = isRunnable ? share(run, describeFolderSource(root, base, old)) : undefined;
  return { ...source, searchRoot, tree: new RevisionTree(await unpackRoot(reader, root), boundary, copied) };
}

async function openRevision(run: PathRun, repository: Repository, against: string, root: string): Promise<OldSource> {
  const commit = await repository.requireCommit(against);
  const reader = await readCommit(repository, commit, against, root);
  const remark = `${against} is no ancestor of HEAD, so its newer changes count as undone. To leave them out, pass ${commandLine("--against", `${against}...`)}`;
  const source = share(run, { ...describeWorkingSource(root, repository.root), commit: reader });
  return {
    tree: new RevisionTree(await unpackRoot(reader, root), repository.root, source),
    searchRoot: repository.root,
    // An archive is built from sources that the revision may well have.
    isComplete: !isPacked(root),
    trailers: await repository.readTrailers(commit, REMOVAL_TRAILER),
    remark: (await repository.isAncestorOfHead(commit)) ? undefined : remark,
  };
}

/** Git refuses such a name too. */
async function assertUnambiguous(scratch: string, against: string, root: string): Promise<void> {
  if (against.startsWith(".") || path.isAbsolute(against)) return;
  try {
    const repository = await findWorkingRepository(scratch, root);
    if (!(await repository?.findCommit(against))) return;
  } catch (error) {
    // A folder needs no Git.
    if (error instanceof NoVerdictError) return;
    throw error;
  }
  const [revision, folder] = [`${against}~0`, `./${against}`].map((name) => commandLine("--against", name));
  throw new NoVerdictError(
    `${against} is both a revision and a ${isFolder(against) ? "folder" : "file"}\nPass ${revision} for the revision, or else ${folder}`,
  );
}

export async function openWorkingTree(root: string, run?: PathRun): Promise<PathSources> {
  const repository = findRepository(root);
  const reader = await unpackRoot(readFolders(), root);
  const source = describeWorkingSource(root, repository);
  return {
    tree: new RevisionTree(reader, findBoundary(root, repository), run ? share(run, source) : source),
    repository,
  };
}

/** `root` is the real, absolute path. */
export async function openSources(run: PathRun, root: string): Promise<PathSources> {
  const { scratch } = run;
  const { against } = run.options;
  if (against !== undefined && !existsSync(against)) {
    const repository = await findWorkingRepository(scratch, root);
    if (!repository) throw new NoVerdictError(`${against} is no folder, and ${shown(root)} is in no Git repository`);
    const asCommitted = withCommittedLineEnds(readFolders(), repository);
    const source = share(run, { ...describeWorkingSource(root, repository.root), asCommitted });
    const tree = new RevisionTree(await unpackRoot(asCommitted, root), repository.root, source);
    return { tree, repository: repository.root, old: await openRevision(run, repository, against, root) };
  }
  const { tree, repository } = await openWorkingTree(root, run);
  if (against === undefined) return { tree, repository };
  await assertUnambiguous(scratch, against, root);
  return { tree, repository, old: await openCopy(run, against, root, findBoundary(root, repository)) };
}
