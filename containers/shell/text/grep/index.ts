import { SystemError } from "../../../errors.js";
import type { Process, Program, ProgramInput } from "../../../program.js";
import { commandName, printError, withErrorExitCode } from "../../complain.js";
import { openInput } from "../../streams.js";
import { isGnu } from "../../users.js";
import { BufferedOutput, lineBatches } from "../bytes.js";
import { BeforeContext } from "./before-context.js";
import { GrepFormatter } from "./formatter.js";
import { type GrepSearch, readSearch } from "./options.js";

const STDIN = "(standard input)";
/** The maximum recursion depth. */
const MAX_DEPTH = 200;

/** Returns a test for whether grep selects a line: one that matches a pattern, or with `-v` one that matches none. */
function createLineSelector({ patterns, has }: GrepSearch): (line: string) => boolean {
  const matches = (line: string): boolean => patterns.some((pattern) => pattern.test(line));
  return has("v") ? (line) => !matches(line) : matches;
}

class Grep {
  isFound = false;
  hasFailed = false;
  private readonly out: BufferedOutput;
  private hasPrinted = false;

  constructor(
    private readonly process: Process,
    private readonly search: GrepSearch,
    private readonly showsFileNames: boolean,
  ) {
    this.out = new BufferedOutput(process.stdout);
  }

  /** Whether the result is known, so that the search can stop. */
  get canStop(): boolean {
    return this.isFound && this.search.has("q");
  }

  /** Searches a file, or a folder recursively. The path "" is the working directory, whose files get no `./` prefix. */
  async searchPath(path: string, depth = 0): Promise<void> {
    const { has, includesFile, entersFolder } = this.search;
    const { files } = this.process;
    let input: ReturnType<typeof openInput> | undefined;
    try {
      if (path !== "-" && files.kind(path || ".") === "directory") {
        if (!has("r") && !has("R")) {
          // busybox ignores the folder without a message
          if (!isGnu(files)) return;
          this.hasFailed = true;
          if (!has("s")) await printError(this.process, `${path}: ${new SystemError("EISDIR").message}`);
          return;
        }
        if (depth > MAX_DEPTH) throw new SystemError("ELOOP");
        for (const name of files.names(path || ".")) {
          const childPath = path === "" ? name : `${path.replace(/\/+$/, "")}/${name}`;
          const { kind } = files.lstat(childPath);
          const isFolder = (kind === "link" ? files.kind(childPath) : kind) === "directory";
          // Without -R, GNU follows no symlinks, and busybox only those to files.
          if (kind === "link" && !has("R") && (isFolder || isGnu(files))) continue;
          if (isFolder ? entersFolder(name) : includesFile(name) && files.kind(childPath) === "file")
            await this.searchPath(childPath, depth + 1);
          if (this.canStop) return;
        }
        return;
      }
      input = openInput(this.process, path);
      await this.searchFile(input, path === "-" ? STDIN : path);
    } catch (error) {
      if (!(error instanceof SystemError) || error.code === "EPIPE") throw error;
      this.hasFailed = true;
      if (!has("s")) await printError(this.process, `${path}: ${error.message}`);
    } finally {
      input?.close();
    }
  }

  /** Prints a file's selected lines with their context, or only its match count (`-c`) or name (`-l`, `-L`). */
  private async searchFile(input: ProgramInput, path: string): Promise<void> {
    const formatter = new GrepFormatter(this.search, path, this.showsFileNames);
    const matchCount = await this.scanLines(input, formatter);
    await this.printSummary(matchCount, formatter);
    await this.out.flush();
  }

  /** Counts the selected lines, and prints them with their context unless an option suppresses that. */
  private async scanLines(input: ProgramInput, formatter: GrepFormatter): Promise<number> {
    const { has, before, after, max } = this.search;
    const isSelected = createLineSelector(this.search);
    const stopsAtFirstMatch = has("q") || has("l") || has("L");
    const showsOnlyCount = has("c");
    const showsOnlyMatches = has("o");
    const showsContext = before > 0 || after > 0;
    const beforeContext = new BeforeContext(this.process, before);
    let lineNumber = 0;
    let matchCount = 0;
    let afterContextLeft = 0;
    let lastPrintedLine = 0;
    reading: for await (const { lines } of lineBatches(this.process, input, formatter.terminator)) {
      for (const line of lines) {
        await this.process.turn();
        lineNumber++;
        if (matchCount < max && isSelected(line)) {
          matchCount++;
          // With `-L`, success means a file without a match, which `printSummary` checks.
          if (!has("L")) this.isFound = true;
          if (stopsAtFirstMatch) break reading;
          if (showsOnlyCount) continue;
          if (showsOnlyMatches) {
            for (const text of formatter.onlyMatches(lineNumber, line)) await this.out.add(text);
            continue;
          }
          const groupStart = lineNumber - beforeContext.lines.length;
          const hasSkippedLines = groupStart > lastPrintedLine + 1;
          if (showsContext && this.hasPrinted && hasSkippedLines) await this.out.add(formatter.groupSeparator());
          for (let i = 0; i < beforeContext.lines.length; i++)
            await this.out.add(formatter.contextLine(groupStart + i, beforeContext.lines[i]));
          beforeContext.clear();
          await this.out.add(formatter.selectedLine(lineNumber, line));
          this.hasPrinted = true;
          afterContextLeft = after;
          lastPrintedLine = lineNumber;
        } else if (afterContextLeft > 0) {
          afterContextLeft--;
          lastPrintedLine = lineNumber;
          await this.out.add(formatter.contextLine(lineNumber, line));
        } else if (matchCount < max && before > 0) {
          beforeContext.add(line);
        }
        if (matchCount >= max && afterContextLeft === 0) break reading;
      }
      await this.out.flush();
    }
    beforeContext.clear();
    return matchCount;
  }

  /** Prints the file's name (`-l`, `-L`) or its match count (`-c`), if requested. */
  private async printSummary(matchCount: number, formatter: GrepFormatter): Promise<void> {
    const { has } = this.search;
    if (has("q")) return;
    if (has("l") || has("L")) {
      const isListed = has("l") ? matchCount > 0 : matchCount === 0;
      if (!isListed) return;
      await this.out.add(formatter.fileName());
      this.isFound = true;
    } else if (has("c")) {
      await this.out.add(formatter.count(matchCount));
    }
  }
}

export const grep: Program = withErrorExitCode(2, async (process) => {
  const search = await readSearch(process, commandName(process));
  const isRecursive = search.has("r") || search.has("R");
  const paths = search.paths.length > 0 ? search.paths : [isRecursive ? "" : "-"];
  const searcher = new Grep(
    process,
    search,
    search.has("H") || ((paths.length > 1 || isRecursive) && !search.has("h")),
  );
  for (const path of paths) if (!searcher.canStop) await searcher.searchPath(path);
  if (search.has("q") && searcher.isFound) return 0;
  if (searcher.hasFailed) return 2;
  return searcher.isFound ? 0 : 1;
});
