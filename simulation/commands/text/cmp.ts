import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { printError, tryOrReport, withErrorExitCode } from "../../lib/command-line/complain.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { NEWLINE, openInput, takeBytes } from "../../lib/io/streams.js";

interface CmpFile {
  readonly path: string;
  readonly input: ProgramInput;
}

const formatOctal = (byte: number): string => byte.toString(8).padStart(3);

/** Compares two files chunk by chunk, and prints their first difference or all differences. */
class CmpComparison {
  private readonly isSilent: boolean;
  private readonly listsAllDifferences: boolean;
  private byteNumber = 0;
  private line = 1;
  private hasDifference = false;

  constructor(
    private readonly process: Process,
    private readonly left: CmpFile,
    private readonly right: CmpFile,
    options: CommandOptions,
  ) {
    this.isSilent = options.has("s");
    this.listsAllDifferences = options.has("l");
  }

  /** Returns the exit code. */
  async run(maxBytes: number): Promise<number> {
    const { process, left, right } = this;
    while (this.byteNumber < maxBytes) {
      const leftBytes = await left.input.read();
      const rightBytes = await right.input.read();
      if (!leftBytes && !rightBytes) break;
      if (!leftBytes) return this.failAtEndOf(left);
      if (!rightBytes) return this.failAtEndOf(right);

      await process.turn();
      const length = Math.min(leftBytes.length, rightBytes.length, maxBytes - this.byteNumber);
      await this.compareChunks(leftBytes, rightBytes, length);
      if (this.hasDifference && !this.listsAllDifferences) break;
      left.input.unread(leftBytes.subarray(length));
      right.input.unread(rightBytes.subarray(length));
    }
    return this.hasDifference ? 1 : 0;
  }

  private async compareChunks(leftBytes: Uint8Array, rightBytes: Uint8Array, length: number): Promise<void> {
    for (let i = 0; i < length; i++) {
      this.byteNumber++;
      if (leftBytes[i] !== rightBytes[i]) {
        this.hasDifference = true;
        if (!this.listsAllDifferences) return this.reportFirstDifference();
        await this.process.stdout.write(
          `${this.byteNumber} ${formatOctal(leftBytes[i])} ${formatOctal(rightBytes[i])}\n`,
        );
      }
      if (leftBytes[i] === NEWLINE) this.line++;
    }
  }

  private async reportFirstDifference(): Promise<void> {
    const { process, left, right, byteNumber, line } = this;
    if (!this.isSilent)
      await process.stdout.write(`${left.path} ${right.path} differ: char ${byteNumber}, line ${line}\n`);
  }

  private async failAtEndOf(shorterFile: CmpFile): Promise<number> {
    if (!this.isSilent) await printError(this.process, `EOF on ${shorterFile.path}`);
    return 1;
  }
}

export const cmp: Program = withErrorExitCode(2, async (process) => {
  const options = readOptions(process.args, "l,verbose s,quiet,silent n,bytes:");
  const [leftPath, rightPath = "-", ...skips] = options.operands;
  if (leftPath === undefined) throw new UsageError("missing operand");

  const files: CmpFile[] = [];
  for (const [i, path] of [leftPath, rightPath].entries()) {
    const input = await tryOrReport(process, path, () => openInput(process, path));
    if (!input) return 2;
    // The third and fourth operands give the number of bytes to skip at the start of each file.
    for await (const _ of takeBytes(input, parseCount(skips[i] ?? "0")));
    files.push({ path, input });
  }

  const [left, right] = files;
  const maxBytes = options.has("n") ? parseCount(options.value("n") as string) : Number.POSITIVE_INFINITY;
  return new CmpComparison(process, left, right, options).run(maxBytes);
});
