import { SystemError } from "../../../errors.js";
import { isGnu } from "../../../files/users.js";
import type { Process, Program } from "../../../kernel/program.js";
import { printError, withErrorExitCode } from "../../../lib/command-line/complain.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../../lib/command-line/options.js";
import { BufferedOutput, type Lines, readLines, toBinaryString } from "../../../lib/io/bytes.js";
import { openInput } from "../../../lib/io/streams.js";
import { Allocation } from "../../../lib/process/memory.js";
import { strftime } from "../../../lib/text/dates.js";
import { findTimeZone } from "../../../lib/text/time-zones.js";
import { baseName, join } from "../../files/copying.js";
import { type FolderVisit, visitFolder } from "../../files/loops.js";
import { formatNormalDiff } from "./normal.js";
import { computeChanges, type LineChange } from "./script.js";
import { formatUnifiedDiff } from "./unified.js";

/** How many lines are handled before yielding to the event loop. */
const BATCH_SIZE = 16_384;
const EMPTY_FILE: Lines = { lines: [], endsWithNewline: true };

class Diff {
  hasFoundLoop = false;
  private readonly out: BufferedOutput;
  private readonly isGnu: boolean;
  /** Accounts for the memory of the two files being compared. */
  private readonly memory: Allocation;
  /** The command name and options. When GNU diff compares folders, it prints them before each file's differences. */
  private readonly command: string;
  /** The left and the right folder that are being compared. */
  private visits: readonly (FolderVisit | undefined)[] = [];

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
  ) {
    this.memory = new Allocation(process);
    this.out = new BufferedOutput(process.stdout);
    this.isGnu = isGnu(process.files);
    this.command = process.args.filter((word, i) => i === 0 || word.startsWith("-")).join(" ");
  }

  /** Compares two files, or all files of two folders. Returns whether they are the same. */
  async comparePaths(leftPath: string, rightPath: string): Promise<boolean> {
    const { files } = this.process;
    const isFolder = (path: string): boolean => path !== "-" && files.kind(path) === "directory";
    if (isFolder(leftPath) && isFolder(rightPath)) return this.enterFolders(leftPath, rightPath);
    // If only one path is a folder, compare the other with the file of the same name in that folder.
    if (isFolder(leftPath)) return this.comparePaths(join(leftPath, baseName(rightPath)), rightPath);
    if (isFolder(rightPath)) return this.comparePaths(leftPath, join(rightPath, baseName(leftPath)));
    return this.compareFiles(leftPath, rightPath);
  }

  async flush(): Promise<void> {
    await this.out.flush();
  }

  /** Compares two folders, unless links have led back on both sides. A loop on one side ends with the other tree. */
  private async enterFolders(leftPath: string, rightPath: string, relativeFolder = ""): Promise<boolean> {
    const parents = this.visits;
    const visits = [leftPath, rightPath].map((path, side) => visitFolder(this.process.files, path, parents[side]));
    if (visits.every((visit) => visit?.loopStart)) {
      this.hasFoundLoop = true;
      await printError(this.process, `${leftPath}: recursive directory loop`);
      return false;
    }
    this.visits = visits;
    const isSame = await this.compareFolders(leftPath, rightPath, relativeFolder);
    this.visits = parents;
    return isSame;
  }

  /**
   * Compares two folders, and returns whether they are the same. `relativeFolder` is their path below the folders given
   * on the command line.
   */
  private async compareFolders(leftPath: string, rightPath: string, relativeFolder: string): Promise<boolean> {
    const { files } = this.process;
    const { has } = this.options;
    let isSame = true;
    const leftNames = new Set(files.names(leftPath));
    const rightNames = new Set(files.names(rightPath));
    for (const name of [...new Set([...leftNames, ...rightNames])].sort()) {
      await this.process.turn();
      const leftChild = join(leftPath, name);
      const rightChild = join(rightPath, name);
      const isOnLeft = leftNames.has(name);
      if (isOnLeft && rightNames.has(name)) {
        const isChildSame = await this.compareCommonEntry(leftChild, rightChild, relativeFolder + name);
        isSame &&= isChildSame;
        continue;
      }

      const isFolder = files.kind(leftChild) === "directory" || files.kind(rightChild) === "directory";
      // `-N` treats a missing file as empty.
      if (has("N") && !isFolder) {
        const isEmpty = await this.compareFiles(
          isOnLeft ? leftChild : "/dev/null",
          isOnLeft ? "/dev/null" : rightChild,
        );
        isSame &&= isEmpty;
        continue;
      }
      isSame = false;
      await this.reportOnlyIn(Number(!isOnLeft), [leftPath, rightPath], relativeFolder + name, isFolder);
    }
    return isSame;
  }

  /** Compares an entry that both folders have. Returns false if a difference is found. */
  private async compareCommonEntry(leftPath: string, rightPath: string, relativePath: string): Promise<boolean> {
    const { files } = this.process;
    const leftKind = files.kind(leftPath);
    if (leftKind !== files.kind(rightPath)) refuse("comparing entries of different kinds");
    if (leftKind !== "directory") return this.compareFiles(leftPath, rightPath, { isInFolder: true });
    if (this.options.has("r")) return this.enterFolders(leftPath, rightPath, `${relativePath}/`);
    await this.out.add(`Common subdirectories: ${leftPath} and ${rightPath}\n`);
    return true;
  }

  /** Reports an entry that exists on one side only. `path` is relative to the top folders. */
  private async reportOnlyIn(side: number, folders: string[], path: string, isFolder: boolean): Promise<void> {
    if (this.isGnu || !this.options.has("r")) return this.out.add(`Only in ${folders[side]}: ${baseName(path)}\n`);
    // Busybox with `-r` omits folders, and names files by their path below the top folder.
    if (!isFolder) await this.out.add(`Only in ${this.options.operands[side]}: ${path}\n`);
  }

  /** Compares two files and prints their differences. Returns whether they are the same. */
  private async compareFiles(leftPath: string, rightPath: string, { isInFolder = false } = {}): Promise<boolean> {
    const { has } = this.options;
    this.memory.free();
    if (leftPath === "-" && rightPath === "-") return true;
    const leftLines = await this.read(leftPath);
    const rightLines = await this.read(rightPath);
    const lineChanges = await computeChanges(
      await this.comparisonKeys(leftLines),
      await this.comparisonKeys(rightLines),
      () => this.process.turn(),
    );

    const isSame = lineChanges.length === 0;
    if (isSame && has("s")) await this.out.add(`Files ${leftPath} and ${rightPath} are identical\n`);
    if (isSame) return true;
    if (has("q")) {
      await this.out.add(`Files ${leftPath} and ${rightPath} differ\n`);
      return false;
    }

    if (isInFolder && this.isGnu) await this.out.add(toBinaryString(`${this.command} ${leftPath} ${rightPath}\n`));
    for (const text of this.formatChanges(leftPath, leftLines, rightPath, rightLines, lineChanges))
      await this.out.add(text);
    return false;
  }

  /** Uses the unified format, except in GNU diff without `-u` or `-U`. */
  private *formatChanges(
    leftPath: string,
    leftLines: Lines,
    rightPath: string,
    rightLines: Lines,
    changes: readonly LineChange[],
  ): Generator<string> {
    const { has, value, values } = this.options;
    if (this.isGnu && !has("u") && !has("U")) {
      yield* formatNormalDiff(leftLines, rightLines, changes);
      return;
    }
    const [leftLabel = this.formatFileHeader(leftPath), rightLabel = this.formatFileHeader(rightPath)] = values("L");
    yield toBinaryString(`--- ${leftLabel}\n+++ ${rightLabel}\n`);
    yield* formatUnifiedDiff(leftLines, rightLines, changes, parseCount(value("U") ?? "3"));
  }

  private formatFileHeader(path: string): string {
    if (!this.isGnu) return path;
    const { files } = this.process;
    const time = files.kind(path) ? files.stat(path).modified : this.process.now();
    return `${path}\t${strftime("%Y-%m-%d %H:%M:%S.%N %z", time, findTimeZone(this.process))}`;
  }

  /** Normalizes lines for comparison, according to `-w`, `-b` and `-i`. */
  private async comparisonKeys({ lines, endsWithNewline }: Lines): Promise<readonly string[]> {
    const { has } = this.options;
    if (endsWithNewline && !has("w") && !has("b") && !has("i")) return lines;
    const keys: string[] = [];
    for (const line of lines) {
      let key = line;
      if (has("w")) key = key.replace(/\s+/g, "");
      else if (has("b")) key = key.replace(/\s+/g, " ").trimEnd();
      keys.push(has("i") ? key.toLowerCase() : key);
      if (keys.length % BATCH_SIZE === 0) await this.process.turn();
    }
    // If the last line has no newline, it must not equal a line that has one. Append a newline to its key, because no
    // other key can contain that character.
    if (!endsWithNewline) keys[keys.length - 1] += "\n";
    return keys;
  }

  private async read(path: string): Promise<Lines> {
    if (path === "/dev/null" || (this.options.has("N") && path !== "-" && this.process.files.kind(path) === undefined))
      return EMPTY_FILE;
    const input = openInput(this.process, path);
    const text = await readLines(this.process, input, "\n", this.memory);
    input.close();
    return text;
  }
}

const OPTIONS = `
  a,text b,ignore-space-change i,ignore-case N,new-file q,brief r,recursive s,report-identical-files u,unified w,ignore-all-space
  L,label: dTtS:U:
`;

export const diff: Program = withErrorExitCode(2, async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const [leftPath, rightPath] = options.operands;
  if (rightPath === undefined) throw new UsageError("missing operand");
  if (options.operands.length > 2) throw new UsageError(`extra operand '${options.operands[2]}'`);

  const differ = new Diff(process, options);
  for (const path of [leftPath, rightPath]) {
    if (path !== "-" && !options.has("N") && process.files.kind(path) === undefined && !path.startsWith("/dev/"))
      throw new UsageError(`can't stat '${path}': ${new SystemError("ENOENT").message}`);
  }
  const isSame = await differ.comparePaths(leftPath, rightPath);
  await differ.flush();
  if (differ.hasFoundLoop) return 2;
  return isSame ? 0 : 1;
});
