import type { Program, ProgramInput } from "../../kernel/program.js";
import { checkedWidth, parseCount } from "../../lib/command-line/numbers.js";
import { readOptions, UsageError } from "../../lib/command-line/options.js";
import { BufferedOutput, eachFile } from "../../lib/io/bytes.js";

const BASES: Readonly<Record<string, number>> = { o: 8, d: 10, x: 16 };

const isPrintableOrTab = (byte: number): boolean => (byte >= 32 && byte < 127) || byte === 9;

/** Finds runs of printable characters. A run is printed as it grows, so that a long one is not buffered. */
class PrintableRunScanner {
  private bytesRead = 0;
  /** The start of the current run, while it is still too short to print. */
  private pending = "";
  private isPrinting = false;

  constructor(
    private readonly minLength: number,
    private readonly linePrefix: (offset: number) => string,
  ) {}

  /** Takes the next byte, and returns the text to print, if any. */
  feed(byte: number): string | undefined {
    this.bytesRead++;
    if (!isPrintableOrTab(byte)) return this.endRun();
    const char = String.fromCharCode(byte);
    if (this.isPrinting) return char;

    this.pending += char;
    if (this.pending.length < this.minLength) return undefined;
    this.isPrinting = true;
    return this.linePrefix(this.bytesRead - this.pending.length) + this.pending;
  }

  /** Returns the line break to print, if the run was printed. */
  endRun(): string | undefined {
    const lineBreak = this.isPrinting ? "\n" : undefined;
    this.isPrinting = false;
    this.pending = "";
    return lineBreak;
  }
}

async function printRuns(input: ProgramInput, scanner: PrintableRunScanner, output: BufferedOutput): Promise<void> {
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    for (const byte of bytes) {
      const text = scanner.feed(byte);
      if (text) await output.add(text);
    }
    await output.flush();
  }
  const lineBreak = scanner.endRun();
  if (lineBreak) await output.add(lineBreak);
  await output.flush();
}

export const strings: Program = (process) => {
  // `-8` is short for `-n8`.
  const args = process.args.map((word) => word.replace(/^-(?=\d+$)/, "-n"));
  const options = readOptions(args, "a,all f,print-file-name n,bytes: t,radix: o");
  const minLength = checkedWidth(parseCount(options.value("n") ?? "4")) || 1;
  const base = options.has("o") ? 8 : BASES[options.value("t") ?? "d"];
  if (!base) throw new UsageError(`invalid argument '${options.value("t")}' to 't'`);

  const output = new BufferedOutput(process.stdout);
  return eachFile(process, options.operands, (input, path) => {
    const linePrefix = (start: number): string =>
      (options.has("f") ? `${path}: ` : "") +
      (options.has("o") || options.has("t") ? `${start.toString(base).padStart(7)} ` : "");
    return printRuns(input, new PrintableRunScanner(minLength, linePrefix), output);
  });
};
