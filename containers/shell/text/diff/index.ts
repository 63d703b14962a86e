import { SystemError } from "../../../errors.js";
import type { Process, Program } from "../../../program.js";
import { failingWith } from "../../complain.js";
import { strftime, zoneOf } from "../../dates.js";
import { Allocation } from "../../memory.js";
import { type CommandOptions, readOptions, UsageError } from "../../options.js";
import { inputOf } from "../../streams.js";
import { isGnu } from "../../users.js";
import { BufferedOutput, fromWord, type Lines, readLines } from "../bytes.js";
import { count } from "../numbers.js";
import { normal } from "./normal.js";
import { changes } from "./script.js";
import { unified } from "./unified.js";

/** How many lines are handled before yielding to the event loop. */
const BATCH_SIZE = 16_384;
const EMPTY_FILE: Lines = { lines: [], endsWithNewline: true };

class Diff {
  private readonly out: BufferedOutput;
  private readonly isGnu: boolean;
  /** Accounts for the memory of the two files being compared. */
  private readonly memory: Allocation;
  /** The command line that GNU repeats before the differences of each file in a folder. */
  private readonly command: string;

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
    const name = (path: string): string => path.slice(path.lastIndexOf("/") + 1);
    if (isFolder(leftPath) && isFolder(rightPath)) return this.compareFolders(leftPath, rightPath);
    // Given a file and a folder, compare the file with its namesake in the folder.
    if (isFolder(leftPath)) return this.comparePaths(`${leftPath}/${name(rightPath)}`, rightPath);
    if (isFolder(rightPath)) return this.comparePaths(leftPath, `${rightPath}/${name(leftPath)}`);
    return this.files(leftPath, rightPath);
  }

  async flush(): Promise<void> {
    await this.out.flush();
  }

  /** Compares two folders. `inside` is their path relative to the folders on the command line. */
  private async compareFolders(leftPath: string, rightPath: string, inside = ""): Promise<boolean> {
    const { files } = this.process;
    const { has } = this.options;
    let isSame = true;
    const [first, second] = [files.names(leftPath), files.names(rightPath)];
    for (const name of [...new Set([...first, ...second])].sort()) {
      const [here, there] = [`${leftPath}/${name}`, `${rightPath}/${name}`];
      const isFolder = files.kind(here) === "directory" || files.kind(there) === "directory";
      if (first.includes(name) && second.includes(name)) {
        if (files.kind(here) !== files.kind(there))
          await this.out.add(`File ${here} is a ${files.kind(here)} while file ${there} is a ${files.kind(there)}\n`);
        else if (isFolder && !has("r")) {
          await this.out.add(`Common subdirectories: ${here} and ${there}\n`);
          continue;
        } else if (
          isFolder ? await this.compareFolders(here, there, `${inside}${name}/`) : await this.files(here, there, true)
        )
          continue;
      } else if (has("N") && !isFolder)
        await this.files(first.includes(name) ? here : "/dev/null", second.includes(name) ? there : "/dev/null");
      else {
        const folder = first.includes(name) ? leftPath : rightPath;
        // busybox's `-r` shows only files, with their relative paths
        if (this.isGnu || !has("r")) await this.out.add(`Only in ${folder}: ${name}\n`);
        else if (!isFolder)
          await this.out.add(`Only in ${inside === "" ? folder : folder.slice(0, -inside.length)}: ${inside}${name}\n`);
      }
      isSame = false;
    }
    return isSame;
  }

  private async files(leftPath: string, rightPath: string, isBelow = false): Promise<boolean> {
    const { has, value, values } = this.options;
    this.memory.free();
    const [first, second] = [await this.read(leftPath), await this.read(rightPath)];
    const found = await changes(await this.keys(first), await this.keys(second), () => this.process.turn());
    const isSame = found.length === 0;
    if (isSame && has("s")) await this.out.add(`Files ${leftPath} and ${rightPath} are identical\n`);
    if (isSame) return true;
    if (has("q")) await this.out.add(`Files ${leftPath} and ${rightPath} differ\n`);
    else {
      const labels = values("L");
      if (isBelow && this.isGnu) await this.out.add(fromWord(`${this.command} ${leftPath} ${rightPath}\n`));
      if (this.isGnu && !has("u") && !has("U")) {
        for (const text of normal(first, second, found)) await this.out.add(text);
        return false;
      }
      await this.out.add(
        fromWord(`--- ${labels[0] ?? this.title(leftPath)}\n+++ ${labels[1] ?? this.title(rightPath)}\n`),
      );
      for (const line of unified(first, second, found, count(value("U") ?? "3"))) await this.out.add(line);
    }
    return false;
  }

  private title(path: string): string {
    if (!this.isGnu) return path;
    const { files, env } = this.process;
    const time = files.kind(path) ? files.stat(path).modified : this.process.now();
    return `${path}\t${strftime("%Y-%m-%d %H:%M:%S.%N %z", time, zoneOf(env.get("TZ")))}`;
  }

  /** Normalizes lines for comparison, according to `-w`, `-b` and `-i`. */
  private async keys({ lines, endsWithNewline: isWhole }: Lines): Promise<readonly string[]> {
    const { has } = this.options;
    if (isWhole && !has("w") && !has("b") && !has("i")) return lines;
    const keys: string[] = [];
    for (const line of lines) {
      let key = line;
      if (has("w")) key = key.replace(/\s+/g, "");
      else if (has("b")) key = key.replace(/\s+/g, " ").trimEnd();
      keys.push(has("i") ? key.toLowerCase() : key);
      if (keys.length % BATCH_SIZE === 0) await this.process.turn();
    }
    // Mark an unterminated last line, so that it differs from a terminated one. A newline is a safe marker, as no line
    // contains one.
    if (!isWhole) keys[keys.length - 1] += "\n";
    return keys;
  }

  private async read(path: string): Promise<Lines> {
    if (path === "/dev/null" || (this.options.has("N") && path !== "-" && this.process.files.kind(path) === undefined))
      return EMPTY_FILE;
    const input = inputOf(this.process, path);
    const text = await readLines(this.process, input, "\n", this.memory);
    input.close();
    return text;
  }
}

const OPTIONS = `
  a,text b,ignore-space-change i,ignore-case N,new-file q,brief r,recursive s,report-identical-files u,unified w,ignore-all-space
  L,label: dTtS:U:
`;

export const diff: Program = failingWith(2, async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const [leftPath, rightPath] = options.rest;
  if (rightPath === undefined || options.rest.length > 2)
    throw new UsageError(rightPath === undefined ? "missing operand" : `extra operand '${options.rest[2]}'`);
  const work = new Diff(process, options);
  for (const path of [leftPath, rightPath])
    if (path !== "-" && !options.has("N") && process.files.kind(path) === undefined && !path.startsWith("/dev/"))
      throw new UsageError(`can't stat '${path}': ${new SystemError("ENOENT").message}`);
  const isSame = await work.comparePaths(leftPath, rightPath);
  await work.flush();
  return isSame ? 0 : 1;
});
