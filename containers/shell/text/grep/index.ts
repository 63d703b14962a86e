import { SystemError } from "../../../errors.js";
import type { Process, Program, ProgramInput } from "../../../program.js";
import { commandName, printError, withErrorExitCode } from "../../complain.js";
import { Allocation, STRING_OVERHEAD } from "../../memory.js";
import { openInput } from "../../streams.js";
import { isGnu } from "../../users.js";
import { BufferedOutput, lineBatches, toBinaryString } from "../bytes.js";
import type { RegexMatch } from "../regex.js";
import { type GrepSearch, readSearch } from "./options.js";

const STDIN = "(standard input)";
/** The maximum recursion depth. */
const MAX_DEPTH = 200;

/** The leftmost-longest match at or after `from`. */
function findNextMatch(search: GrepSearch, line: string, from: number): RegexMatch | undefined {
  let best: RegexMatch | undefined;
  for (const pattern of search.patterns) {
    const match = pattern.find(line, from);
    if (match && (!best || match.start < best.start || (match.start === best.start && match.end > best.end)))
      best = match;
  }
  return best;
}

function* matchedParts(search: GrepSearch, line: string): Generator<string> {
  for (let index = 0; index <= line.length; ) {
    const match = findNextMatch(search, line, index);
    if (!match) return;
    if (match.end > match.start) yield line.slice(match.start, match.end);
    index = match.end > match.start ? match.end : match.end + 1;
  }
}

/** Colours the matches in a line. */
function highlightMatches(search: GrepSearch, line: string): string {
  const { match: paint } = search.colours;
  // Skip the search if colours are off.
  const hasColours = paint("x") !== "x";
  if (!hasColours) return line;
  let text = "";
  let from = 0;
  for (let index = 0; index <= line.length; ) {
    const match = findNextMatch(search, line, index);
    if (!match) break;
    text += line.slice(from, match.start) + paint(line.slice(match.start, match.end));
    from = match.end;
    index = match.end > match.start ? match.end : match.end + 1;
  }
  return text + line.slice(from);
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
    const { patterns, has, before, after, max, colours } = this.search;
    const name = colours.name(toBinaryString(path));
    const inverts = has("v");
    const isSelected = (line: string): boolean => {
      const isMatch = patterns.some((pattern) => pattern.test(line));
      return inverts ? !isMatch : isMatch;
    };
    const showsOnlyMatches = has("o");
    const showsLineNumbers = has("n");
    const hidesLines = ["q", "l", "L", "c"].some(has);
    const terminator = has("z") ? "\0" : "\n";
    const formatPrefix = (lineNumber: number, mark: string): string =>
      (this.showsFileNames ? name + colours.mark(mark) : "") +
      (showsLineNumbers ? colours.number(String(lineNumber)) + colours.mark(mark) : "");
    const beforeContext: string[] = [];
    const contextMemory = new Allocation(this.process);
    let lineNumber = 0;
    let matchCount = 0;
    let afterContextLeft = 0;
    let lastPrintedLine = 0;
    reading: for await (const { lines } of lineBatches(this.process, input, terminator)) {
      for (const line of lines) {
        await this.process.turn();
        lineNumber++;
        if (matchCount < max && isSelected(line)) {
          matchCount++;
          // With `-L`, success means a file without a match, which is checked below.
          if (!has("L")) this.isFound = true;
          if (has("q") || has("l") || has("L")) break reading;
          if (hidesLines) continue;
          if (showsOnlyMatches) {
            if (!inverts)
              for (const part of matchedParts(this.search, line))
                await this.out.add(formatPrefix(lineNumber, ":") + colours.match(part) + terminator);
            continue;
          }
          // Separate groups of lines that are not adjacent.
          if ((before > 0 || after > 0) && this.hasPrinted && lineNumber - beforeContext.length > lastPrintedLine + 1)
            await this.out.add(`${colours.mark("--")}\n`);
          for (let i = beforeContext.length; i > 0; i--)
            await this.out.add(
              formatPrefix(lineNumber - i, "-") + beforeContext[beforeContext.length - i] + terminator,
            );
          beforeContext.length = 0;
          contextMemory.free();
          await this.out.add(
            formatPrefix(lineNumber, ":") + (inverts ? line : highlightMatches(this.search, line)) + terminator,
          );
          this.hasPrinted = true;
          afterContextLeft = after;
          lastPrintedLine = lineNumber;
        } else if (afterContextLeft > 0) {
          afterContextLeft--;
          lastPrintedLine = lineNumber;
          await this.out.add(formatPrefix(lineNumber, "-") + line + terminator);
        } else if (matchCount < max && before > 0) {
          beforeContext.push(line);
          contextMemory.grow(line.length + STRING_OVERHEAD);
          if (beforeContext.length > before)
            contextMemory.grow(-(beforeContext.shift() as string).length - STRING_OVERHEAD);
        }
        if (matchCount >= max && afterContextLeft === 0) break reading;
      }
      await this.out.flush();
    }
    contextMemory.free();
    if (has("c") && !has("q") && !has("l") && !has("L"))
      await this.out.add(`${this.showsFileNames ? name + colours.mark(":") : ""}${matchCount}\n`);
    const printsName = has("l") ? matchCount > 0 : has("L") && matchCount === 0;
    if (!has("q") && printsName) {
      await this.out.add(`${name}\n`);
      this.isFound = true;
    }
    await this.out.flush();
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
