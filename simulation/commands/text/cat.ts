import type { Process, Program } from "../../kernel/program.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { BufferedOutput, lineBatches } from "../../lib/io/bytes.js";
import { eachInput, printFiles } from "../../lib/io/streams.js";

/** `-v`: shows invisible characters as `^A` and `M-x`. */
function showNonPrinting(line: string, withTabs: boolean): string {
  let text = "";
  for (let i = 0; i < line.length; i++) {
    const code = line.charCodeAt(i);
    const asciiCode = code & 127;
    const metaPrefix = code > 127 ? "M-" : "";
    const isControl = asciiCode < 32 || asciiCode === 127;
    // Flipping bit 6 gives the caret notation: 1 is ^A, and 127 is ^?.
    const visible = isControl ? `^${String.fromCharCode(asciiCode ^ 64)}` : String.fromCharCode(asciiCode);
    text += line[i] === "\t" && !withTabs ? "\t" : metaPrefix + visible;
  }
  return text;
}

/** Applies the formatting options of `cat` to consecutive lines. */
class CatFormatter {
  private readonly showsLineEnds: boolean;
  private readonly showsTabs: boolean;
  private readonly showsNonPrinting: boolean;
  private lineNumber = 0;
  private wasPreviousEmpty = false;

  constructor(private readonly options: CommandOptions) {
    const { has } = options;
    this.showsLineEnds = has("e") || has("E") || has("A");
    this.showsTabs = has("t") || has("T") || has("A");
    this.showsNonPrinting = has("v") || has("e") || has("t") || has("A");
  }

  /** Returns undefined for a repeated empty line that `-s` drops. */
  format(line: string, endsWithNewline: boolean): string | undefined {
    if (this.options.has("s") && line === "" && this.wasPreviousEmpty) return undefined;
    this.wasPreviousEmpty = line === "";

    const text = this.nextNumberColumn(line) + this.visibleText(line);
    if (!endsWithNewline) return text;
    return text + (this.showsLineEnds ? "$\n" : "\n");
  }

  /** `-n` numbers all lines, and `-b` only those that are not empty. */
  private nextNumberColumn(line: string): string {
    const isNumbered = this.options.has("b") ? line !== "" : this.options.has("n");
    if (!isNumbered) return "";
    this.lineNumber++;
    return `${String(this.lineNumber).padStart(6)}\t`;
  }

  private visibleText(line: string): string {
    if (this.showsNonPrinting) return showNonPrinting(line, this.showsTabs);
    return this.showsTabs ? line.replaceAll("\t", "^I") : line;
  }
}

function printFormatted(process: Process, options: CommandOptions): Promise<number> {
  const output = new BufferedOutput(process.stdout);
  const formatter = new CatFormatter(options);
  return eachInput(process, options.operands, async (input) => {
    for await (const { lines, endsWithNewline } of lineBatches(process, input)) {
      for (const line of lines) {
        const text = formatter.format(line, endsWithNewline);
        if (text !== undefined) await output.add(text);
      }
      await output.flush();
    }
  });
}

export const cat: Program = async (process) => {
  const options = readOptions(process.args, "n,number b,number-nonblank A,show-all s,squeeze-blank vteETu");
  if ([..."nbvteAETs"].some(options.has)) return printFormatted(process, options);
  return printFiles(process, options.operands);
};
