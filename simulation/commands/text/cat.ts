import type { Process, Program } from "../../kernel/program.js";
import { isApplet } from "../../lib/command-line/applets.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { BufferedOutput, filterInput, type TextFilter } from "../../lib/io/bytes.js";
import { eachInput, printFiles } from "../../lib/io/streams.js";

/** `-v`: shows invisible characters as `^A` and `M-x`. */
function showNonPrinting(char: string): string {
  const code = char.charCodeAt(0);
  if (code > 127) return `M-${showNonPrinting(String.fromCharCode(code - 128))}`;
  // Flipping bit 6 gives the caret notation: 1 is ^A, and 127 is ^?.
  return code < 32 || code === 127 ? `^${String.fromCharCode(code ^ 64)}` : char;
}

function printFormatted(process: Process, { has, operands }: CommandOptions): Promise<number> {
  const lineEnd = [..."eEA"].some(has) ? "$\n" : "\n";
  const showsTabs = [..."tTA"].some(has);
  const showsNonPrinting = [..."vetA"].some(has);
  let lineNumber = 0;
  let wasPreviousEmpty = false;
  let isSqueezed = false;
  // BusyBox ends every line that it only numbers.
  const missingNewline = isApplet(process) && !showsNonPrinting ? "\n" : "";
  const filter: TextFilter = {
    add(part, startsLine) {
      const text = showsNonPrinting ? part.replace(/[^\t -~]/g, showNonPrinting) : part;
      const shown = showsTabs ? text.replaceAll("\t", "^I") : text;
      if (!startsLine) return shown;
      isSqueezed = has("s") && part === "" && wasPreviousEmpty;
      wasPreviousEmpty = part === "";
      // `-n` numbers all lines, and `-b` only those that are not empty.
      const isNumbered = !isSqueezed && (has("b") ? part !== "" : has("n"));
      return isNumbered ? `${String(++lineNumber).padStart(6)}\t${shown}` : shown;
    },
    endLine(newline) {
      if (newline === "") return missingNewline;
      return isSqueezed ? "" : lineEnd;
    },
  };
  return eachInput(process, operands, (input) => filterInput(input, filter, new BufferedOutput(process.stdout)));
}

export const cat: Program = async (process) => {
  const options = readOptions(process.args, "n,number b,number-nonblank A,show-all s,squeeze-blank vteETu");
  if ([..."nbvteAETs"].some(options.has)) return printFormatted(process, options);
  return printFiles(process, options.operands);
};
