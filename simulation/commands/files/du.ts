import type { Stat } from "../../files/node.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { tryOrReport } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { formatGnuSize, formatHumanSize, roundUpToBlocks } from "../../lib/text/sizes.js";
import { join } from "./copying.js";

class DiskUsage {
  exitCode = 0;

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
  ) {}

  formatSize(bytes: number): string {
    const { options } = this;
    if (options.has("h")) return isGnu(this.process.files) ? formatGnuSize(bytes) : formatHumanSize(bytes);
    return String(options.has("b") ? bytes : Math.ceil(bytes / (options.has("m") ? 1024 ** 2 : 1024)));
  }

  /** The size of an entry, not counting the contents of a folder. */
  private ownSize({ kind, size }: Stat): number {
    if (this.options.has("b")) return size;
    return kind === "link" ? 0 : roundUpToBlocks(size);
  }

  private shouldPrint(depth: number, isFolder: boolean): boolean {
    const maxDepth = this.options.has("s") ? 0 : Number(this.options.value("d") ?? Number.POSITIVE_INFINITY);
    const isOperand = depth === 0;
    return depth <= maxDepth && (isFolder || isOperand || this.options.has("a"));
  }

  /** Returns the size of a file or tree in bytes, and prints the lines that the options ask for. */
  async measure(path: string, depth = 0): Promise<number> {
    const { files } = this.process;
    await this.process.turn();
    const sum = await tryOrReport(this.process, path, async () => {
      const stat = files.lstat(path);
      let bytes = this.ownSize(stat);
      const isFolder = stat.kind === "directory";
      if (isFolder) {
        for (const name of files.names(path)) bytes += await this.measure(join(path, name), depth + 1);
      }
      if (this.shouldPrint(depth, isFolder)) await this.process.stdout.write(`${this.formatSize(bytes)}\t${path}\n`);
      return bytes;
    });
    if (sum === undefined) this.exitCode = 1;
    return sum ?? 0;
  }
}

export const du: Program = async (process) => {
  const options = readOptions(process.args, "a,all s,summarize h,human-readable c,total d,max-depth: b,bytes kmxl");
  const usage = new DiskUsage(process, options);
  let sum = 0;
  for (const path of options.operands.length > 0 ? options.operands : ["."]) sum += await usage.measure(path);
  if (options.has("c")) await process.stdout.write(`${usage.formatSize(sum)}\ttotal\n`);
  return usage.exitCode;
};
