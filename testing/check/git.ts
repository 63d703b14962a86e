/** Reads revisions from Git's objects, because a checkout or an archive would run hooks and filters. */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { CHECK_OUT_ELSEWHERE, restoreFiltered } from "./git-filters.js";
import { assertFileSize } from "./limits.js";
import { runProgram } from "./programs.js";
import { type CommitReader, type EntryType, findRepository, isBelow, shown, type TreeReader } from "./trees.js";
import { NoVerdictError } from "./types.js";

const MODES: Readonly<Record<string, EntryType>> = { "040000": "folder", "160000": "folder", "120000": "link" };
const SUBMODULE_MODE = "160000";
const EXECUTABLE_MODE = "100755";

interface CommitEntry {
  readonly type: EntryType;
  readonly id: string;
  readonly mode?: string;
  /** The repository or submodule that has the object. */
  readonly owner: Repository;
}

const missingObjectError = (name: string): Error =>
  new NoVerdictError(`this clone lacks ${name}, and mockube downloads nothing\n${CHECK_OUT_ELSEWHERE}`);

export class Repository {
  constructor(
    private readonly scratch: string,
    readonly root: string,
  ) {}

  run = (args: readonly string[], input?: string) =>
    runProgram(this.scratch, ["git", "-C", this.root, "-c", "core.fsmonitor=false", ...args], { input });

  open = (root: string): Repository => new Repository(this.scratch, root);

  /** Returns undefined if Git fails, or prints nothing. */
  async ask(...args: string[]): Promise<string | undefined> {
    const { isSuccess, output } = await this.run(args);
    return (isSuccess && output.toString().trim()) || undefined;
  }

  findCommit = (revision: string): Promise<string | undefined> =>
    this.ask("rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`);

  /** `REF...` or `REF...HEAD` is the commit at which HEAD has left REF. */
  async requireCommit(name: string): Promise<string> {
    const revision = name.replace(/\.\.\.(HEAD)?$/, "");
    const found = await this.run(["rev-parse", "--verify", "--end-of-options", `${revision}^{commit}`]);
    if (!found.isSuccess)
      throw new NoVerdictError(
        `${revision} is neither a folder nor a revision of this repository (${found.error}). In a shallow clone, fetch it first`,
      );
    const commit = found.output.toString().trim();
    const base = revision === name ? commit : await this.ask("merge-base", commit, "HEAD");
    if (!base)
      throw new NoVerdictError(
        `${revision} and HEAD have no common commit. In a shallow clone, fetch their history first`,
      );
    return base;
  }

  async isAncestorOfHead(commit: string): Promise<boolean> {
    const { isSuccess } = await this.run(["merge-base", "--is-ancestor", commit, "HEAD"]);
    return isSuccess;
  }

  /**
   * Lists the values of a trailer in the commits that HEAD has and `commit` lacks. Git looks only in the last paragraph,
   * but a squash merge indents the messages of its commits, or adds paragraphs to them.
   */
  async readTrailers(commit: string, key: string): Promise<string[]> {
    // Unlike `git log`, this runs no program to verify signatures.
    const text = (await this.ask("rev-list", "--no-commit-header", "--format=%B", "HEAD", `^${commit}`, "--")) ?? "";
    const trailer = new RegExp(`^[ \\t]*${RegExp.escape(key)}[ \\t]*:(.*)`, "gim");
    return [...text.matchAll(trailer)].map(([, value]) => value.trim()).filter(Boolean);
  }

  /** `names` are for errors. */
  async readBlobs(ids: readonly string[], names: readonly string[], checkSize = assertFileSize): Promise<Buffer[]> {
    const input = ids.map((id) => `${id}\n`).join("");
    const listing = await this.run(["cat-file", "--batch-check=%(objectsize)"], input);
    const lines = listing.output.toString().split("\n");
    const sizes = names.map((name, i) => {
      if (!/^\d+$/.test(lines[i])) throw missingObjectError(name);
      checkSize(name, Number(lines[i]));
      return Number(lines[i]);
    });
    const { output } = await this.run(["cat-file", "--batch"], input);
    let offset = 0;
    return sizes.map((size) => {
      const start = output.indexOf("\n", offset) + 1;
      offset = start + size + 1;
      return output.subarray(start, start + size);
    });
  }
}

/** Returns false outside a repository. */
export async function isUntracked(scratch: string, file: string): Promise<boolean> {
  if (!findRepository(file)) return false;
  const folder = new Repository(scratch, path.dirname(file));
  return (await folder.ask("ls-files", "--others", "--", `:(literal)${path.basename(file)}`)) !== undefined;
}

/** A revision belongs to the repository in which the user works, also if the path lies in a submodule of it. */
export async function findWorkingRepository(scratch: string, file: string): Promise<Repository | undefined> {
  const root = findRepository(file);
  if (!root) return undefined;
  const repository = new Repository(scratch, root);
  if (isBelow(process.cwd(), root) || !findRepository(path.dirname(root))) return repository;
  const parent = await repository.ask("rev-parse", "--show-superproject-working-tree");
  return parent ? findWorkingRepository(scratch, path.resolve(parent)) : repository;
}

/** `revision` names the commit in errors. `checked` is the checked path, which may lie in a submodule that has moved. */
export async function readCommit(
  top: Repository,
  commit: string,
  revision: string,
  checked: string,
): Promise<CommitReader> {
  const entries = new Map<string, CommitEntry>([[top.root, { type: "folder", id: "", owner: top }]]);
  const names = new Map<string, string[]>();
  const unreadable = new Set<string>();

  async function addSubmodule(folder: string, id: string): Promise<void> {
    const isCheckedOut = existsSync(path.join(folder, ".git"));
    // One that is not checked out is empty in both revisions.
    if (!isCheckedOut && existsSync(folder) && readdirSync(folder).length === 0) return;
    const owner = top.open(isCheckedOut ? folder : (findRepository(checked) ?? top.root));
    if (await owner.findCommit(id)) await addTree(owner, id, folder);
    else unreadable.add(folder);
  }

  async function addTree(owner: Repository, id: string, folder: string): Promise<void> {
    const { isSuccess, output } = await owner.run(["ls-tree", "-rtz", id]);
    if (!isSuccess) throw missingObjectError(`${shown(folder)} in ${revision}`);
    for (const [, mode, objectId, name] of output.toString().matchAll(/(\d+) \w+ (\w+)\t([^\0]*)\0/g)) {
      // A crafted commit can have entries such as `..`.
      if (name.split(/[/\\]/).some((part) => part === "." || part === "..")) continue;
      const file = path.join(folder, name);
      entries.set(file, { type: MODES[mode] ?? "file", id: objectId, mode, owner });
      names.getOrInsert(path.dirname(file), []).push(path.basename(file));
      if (mode === SUBMODULE_MODE) await addSubmodule(file, objectId);
    }
  }

  function namesIn(folder: string): string[] {
    if (!unreadable.has(folder)) return names.get(folder) ?? [];
    throw new NoVerdictError(
      `the commit that ${revision} records for the submodule ${shown(folder)} is missing\nFetch it, or check ${revision} out with its submodules in another folder, and pass that to --against`,
    );
  }

  async function read(files: readonly string[], checkSize = assertFileSize): Promise<Buffer[]> {
    const contents = new Map<string, Buffer>();
    for (const [owner, own] of Map.groupBy(files, (file) => entries.get(file)?.owner ?? top)) {
      const ids = own.map((file) => String(entries.get(file)?.id));
      const described = own.map((file) => `${shown(file)} in ${revision}`);
      const blobs = await owner.readBlobs(ids, described, checkSize);
      const stored = own.map((file, i) => ({ file, id: ids[i], name: described[i], content: blobs[i] }));
      for (const [i, content] of (await restoreFiltered(owner, stored)).entries()) contents.set(own[i], content);
    }
    return files.map((file) => contents.get(file) ?? Buffer.alloc(0));
  }

  // Following a link reads it, and each read starts Git.
  const linkTargets = new Map<string, Promise<Buffer[]>>();
  function readWithCachedLinks(files: readonly string[], checkSize = assertFileSize): Promise<Buffer[]> {
    const isLink = files.length === 1 && entries.get(files[0])?.type === "link";
    return isLink
      ? linkTargets.getOrInsertComputed(String(objectIdOf(files[0])), () => read(files))
      : read(files, checkSize);
  }
  const objectIdOf = (file: string): string | undefined => entries.get(file)?.id;

  await addTree(top, commit, top.root);
  const isExecutable = (file: string): boolean => entries.get(file)?.mode === EXECUTABLE_MODE;
  return { typeOf: (file) => entries.get(file)?.type, namesIn, read: readWithCachedLinks, objectIdOf, isExecutable };
}

/** Lists the files that have CRLF only in the working tree, and that Git would commit with LF. Source: gitattributes(5). */
async function listConvertedFiles(repository: Repository): Promise<Set<string>> {
  const setting = await repository.ask("config", "--get", "core.autocrlf");
  const convertsAll = /^(true|yes|on|1|input)$/i.test(setting ?? "");
  const listing = (await repository.ask("ls-files", "--eol", "-z")) ?? "";
  const converted = new Set<string>();
  for (const line of listing.split("\0")) {
    const [, attribute, name] = /^i\/lf +w\/crlf +attr\/([^\t]*)\t(.*)/s.exec(line) ?? [];
    const isText = attribute?.trim() ? attribute.startsWith("text") : convertsAll;
    if (name && isText) converted.add(path.join(repository.root, name));
  }
  return converted;
}

/** Gives the working tree the line ends that a commit of it would have, so that a checkout's conversion is no change. */
export function withCommittedLineEnds(reader: TreeReader, top: Repository): TreeReader {
  const converted = new Map<string, Promise<Set<string>>>();
  async function restore(file: string, content: Buffer): Promise<Buffer> {
    const root = content.includes("\r\n") && findRepository(file);
    if (!root) return content;
    const files = await converted.getOrInsertComputed(root, () => listConvertedFiles(top.open(root)));
    return files.has(file) ? Buffer.from(content.toString("latin1").replaceAll("\r\n", "\n"), "latin1") : content;
  }
  return {
    ...reader,
    async read(files) {
      const contents = await reader.read(files);
      return Promise.all(files.map((file, i) => restore(file, contents[i])));
    },
  };
}
