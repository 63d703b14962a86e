import { isUtf8 } from "node:buffer";
import { isYieldDue } from "../../../../api/machinery/work.js";
import { isOutputError, SystemError } from "../../../errors.js";
import { isGnu } from "../../../files/users.js";
import type { Process, Program, ProgramInput } from "../../../kernel/program.js";
import { commandName, printError, withErrorExitCode } from "../../../lib/command-line/complain.js";
import { refuse } from "../../../lib/command-line/options.js";
import { BufferedOutput, lineBatches, toBytes } from "../../../lib/io/bytes.js";
import { openInput } from "../../../lib/io/streams.js";
import { withRegexLimit } from "../../../lib/regex/index.js";
import { fileTypeOf } from "../../../lib/text/modes.js";
import { baseName } from "../../files/copying.js";
import { type FolderVisit, visitFolder } from "../../files/loops.js";
import { BeforeContext } from "./before-context.js";
import { GrepFormatter } from "./formatter.js";
import { type GrepSearch, parseGrepArgs } from "./options.js";

const STDIN = "(standard input)";
/** The maximum recursion depth. */
const MAX_DEPTH = 200;

/** Returns a test for whether grep selects a line: one that matches a pattern, or with `-v` one that matches none. */
function createLineSelector({ patterns, hasOption }: GrepSearch): (line: string) => boolean {
  const matchesAny = (line: string): boolean => withRegexLimit(() => patterns.some((pattern) => pattern.test(line)));
  const matches = patterns.length === 1 ? (line: string) => patterns[0].test(line) : matchesAny;
  return hasOption("v") ? (line) => !matches(line) : matches;
}

/** The state that the scans of all files share. */
interface GrepProgress {
  /** Whether the search has succeeded, which gives exit code 0. */
  isFound: boolean;
  /** Whether a selected line has been printed. The first group of lines has no separator before it. */
  hasPrinted: boolean;
}

/** Counts the selected lines of one file, and prints them with their context unless an option suppresses that. */
class GrepFileScan {
  private readonly beforeContext: BeforeContext;
  private lineNumber = 0;
  private matchCount = 0;
  private afterContextLeft = 0;
  private lastPrintedLine = 0;
  isBinary = false;

  constructor(
    private readonly process: Process,
    private readonly search: GrepSearch,
    private readonly formatter: GrepFormatter,
    private readonly out: BufferedOutput,
    private readonly progress: GrepProgress,
  ) {
    this.beforeContext = new BeforeContext(process, search.beforeContext);
  }

  /** Scans the file, and returns the number of selected lines. */
  async run(input: ProgramInput): Promise<number> {
    for await (const { lines } of lineBatches(this.process, input, this.formatter.terminator)) {
      this.isBinary ||= this.search.detectsBinaryFiles && lines.some((line) => line.includes("\0"));
      const isDone = (this.isBinary && this.search.hasOption("I")) || (await this.scanBatch(lines));
      if (isDone) break;
      await this.out.flush();
    }
    this.beforeContext.clear();
    return this.matchCount;
  }

  /** Returns true if the rest of the file is not needed. */
  private async scanBatch(lines: readonly string[]): Promise<boolean> {
    const { hasOption, maxCount } = this.search;
    const isSelected = createLineSelector(this.search);
    const showsOnlyCount = hasOption("c");
    const stopsAtFirstMatch = this.isBinary || ["q", "l", "L"].some(hasOption);
    const showsOnlyMatches = hasOption("o");
    const printMatch = (line: string): Promise<void> =>
      showsOnlyMatches ? this.printMatchingParts(line) : this.printSelectedLine(line);

    for (const line of lines) {
      const turn = this.process.turn();
      if (turn) await turn;
      // Another program may have resumed first, and made a slow match.
      if (isYieldDue()) await this.process.turn();
      this.lineNumber++;
      if (this.matchCount < maxCount && isSelected(line)) {
        this.recordMatch();
        if (stopsAtFirstMatch) return true;
        if (!showsOnlyCount) await printMatch(line);
      } else if (this.afterContextLeft > 0) {
        this.afterContextLeft--;
        this.lastPrintedLine = this.lineNumber;
        await this.out.add(this.formatter.contextLine(this.lineNumber, line));
      } else {
        this.keepAsContext(line);
      }
      if (this.hasReachedLimit()) return true;
    }
    return false;
  }

  /** Whether the lines that `-m` allows, and their trailing context, have all been read. */
  private hasReachedLimit(): boolean {
    return this.matchCount >= this.search.maxCount && this.afterContextLeft === 0;
  }

  /** Keeps a line if a later match may need it as leading context. */
  private keepAsContext(line: string): void {
    const { beforeContext, maxCount } = this.search;
    if (this.matchCount < maxCount && beforeContext > 0) this.beforeContext.add(line);
  }

  private recordMatch(): void {
    this.matchCount++;
    // With BusyBox's `-L`, success means a file without a match, which `printSummary` checks.
    if (!this.search.hasOption("L") || isGnu(this.process.files)) this.progress.isFound = true;
  }

  private async printMatchingParts(line: string): Promise<void> {
    for (const text of this.formatter.onlyMatches(this.lineNumber, line)) {
      await this.out.add(text);
      if (isYieldDue()) await this.process.turn();
    }
  }

  /** Prints a selected line, preceded by a group separator and context lines where they apply. */
  private async printSelectedLine(line: string): Promise<void> {
    const { formatter, beforeContext, lineNumber, progress } = this;
    const { afterContext, hasOption, detectsBadEncoding } = this.search;
    if (detectsBadEncoding && /[\x80-\xff]/.test(line) && !isUtf8(toBytes(line))) refuse("a line that is not UTF-8");
    const showsContext = hasOption("A") || hasOption("B") || hasOption("C");
    const groupStart = lineNumber - beforeContext.lines.length;
    const isFirstInFile = this.lastPrintedLine === 0;
    const startsGroup = isFirstInFile || groupStart > this.lastPrintedLine + 1;
    if (showsContext && progress.hasPrinted && startsGroup) await this.out.add(formatter.groupSeparator());
    for (let i = 0; i < beforeContext.lines.length; i++)
      await this.out.add(formatter.contextLine(groupStart + i, beforeContext.lines[i]));
    beforeContext.clear();

    await this.out.add(formatter.selectedLine(lineNumber, line));
    progress.hasPrinted = true;
    this.afterContextLeft = afterContext;
    this.lastPrintedLine = lineNumber;
  }
}

class Grep {
  private readonly progress: GrepProgress = { isFound: false, hasPrinted: false };
  private hasFailed = false;
  private readonly out: BufferedOutput;

  constructor(
    private readonly process: Process,
    private readonly search: GrepSearch,
    private readonly showsFileNames: boolean,
  ) {
    this.out = new BufferedOutput(process.stdout);
  }

  /** Whether the result is known, so that the search can stop. */
  get canStop(): boolean {
    return this.progress.isFound && this.search.hasOption("q");
  }

  get exitCode(): number {
    // With `-q`, a match outweighs errors.
    if (this.canStop) return 0;
    if (this.hasFailed) return 2;
    return this.progress.isFound ? 0 : 1;
  }

  /** Searches a file, or a folder recursively. The path "" is the working directory, whose files get no `./` prefix. */
  async searchPath(path: string, depth = 0, parent?: FolderVisit): Promise<void> {
    const { hasOption } = this.search;
    const { files } = this.process;
    let input: ReturnType<typeof openInput> | undefined;
    try {
      const isFolder = path !== "-" && files.kind(path || ".") === "directory";
      if (!isFolder) {
        input = openInput(this.process, path);
        await this.searchFile(input, path === "-" ? STDIN : path);
      } else if (hasOption("r") || hasOption("R")) {
        await this.searchFolder(path, depth, parent);
      } else if (isGnu(files)) {
        // Only GNU reports the folder. Busybox ignores it without a message.
        this.hasFailed = true;
        if (!hasOption("s")) await printError(this.process, `${path}: ${new SystemError("EISDIR").message}`);
      }
    } catch (error) {
      if (!(error instanceof SystemError) || isOutputError(error)) throw error;
      this.hasFailed = true;
      if (!hasOption("s")) await printError(this.process, `${path}: ${error.message}`);
    } finally {
      input?.close();
    }
  }

  private async searchFolder(path: string, depth: number, parent?: FolderVisit): Promise<void> {
    if (depth > MAX_DEPTH) throw new SystemError("ELOOP");
    const { process, search } = this;
    if (depth === 0 && path !== "" && ![path, baseName(path)].every(search.entersFolder)) return;
    const visit = visitFolder(process.files, path || ".", parent);
    if (visit?.loopStart) {
      if (!search.hasOption("s")) await printError(process, `${path}: warning: recursive directory loop`);
      return;
    }
    for (const name of process.files.names(path || ".")) {
      await process.turn();
      const childPath = path === "" ? name : `${path.replace(/\/+$/, "")}/${name}`;
      if (this.shouldSearch(childPath, name)) await this.searchPath(childPath, depth + 1, visit);
      if (this.canStop) return;
    }
  }

  /** Whether a recursive search includes an entry of a folder. */
  private shouldSearch(path: string, name: string): boolean {
    const { hasOption, includesFile, entersFolder } = this.search;
    const { files } = this.process;
    const { kind } = files.lstat(path);
    const isFolder = (kind === "link" ? files.kind(path) : kind) === "directory";
    // Without -R, GNU follows no symlinks, and busybox only those to files.
    if (kind === "link" && !hasOption("R") && (isFolder || isGnu(files))) return false;
    if (isFolder) return entersFolder(name);
    if (!includesFile(name)) return false;
    // GNU reports a dangling link, and skips pipes and devices unless it has -R.
    if (!files.kind(path)) return isGnu(files);
    return !isGnu(files) || hasOption("R") || fileTypeOf(files.stat(path)) === "f";
  }

  /** Prints a file's selected lines with their context, or only its match count (`-c`) or name (`-l`, `-L`). */
  private async searchFile(input: ProgramInput, path: string): Promise<void> {
    const formatter = new GrepFormatter(this.search, path, this.showsFileNames);
    const scan = new GrepFileScan(this.process, this.search, formatter, this.out, this.progress);
    const matchCount = await scan.run(input);
    if (scan.isBinary && matchCount > 0 && !this.search.hasOption("I"))
      await this.process.stderr.write(`grep: ${path}: binary file matches\n`);
    await this.printSummary(matchCount, formatter);
    await this.out.flush();
  }

  /** Prints the file's name (`-l`, `-L`) or its match count (`-c`), if requested. */
  private async printSummary(matchCount: number, formatter: GrepFormatter): Promise<void> {
    const { hasOption } = this.search;
    if (hasOption("q")) return;
    if (hasOption("l") || hasOption("L")) {
      const isListed = hasOption("l") ? matchCount > 0 : matchCount === 0;
      if (!isListed) return;
      await this.out.add(formatter.fileName());
      if (!isGnu(this.process.files)) this.progress.isFound = true;
    } else if (hasOption("c")) {
      await this.out.add(formatter.formatCount(matchCount));
    }
  }
}

export const grep: Program = withErrorExitCode(2, async (process) => {
  const search = await parseGrepArgs(process, commandName(process));
  if (search.selectsNothing) return 1;
  const isRecursive = search.hasOption("r") || search.hasOption("R");
  const paths = search.paths.length > 0 ? search.paths : [isRecursive ? "" : "-"];
  // The name is omitted if a recursive search has only one file.
  const isOneFile = paths.length === 1 && (!isRecursive || process.files.kind(paths[0] || ".") === "file");
  const searcher = new Grep(process, search, search.showsFileNames ?? !isOneFile);
  for (const path of paths) {
    if (searcher.canStop) break;
    await searcher.searchPath(path);
  }
  return searcher.exitCode;
});
