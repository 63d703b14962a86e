import type { Process, Program } from "../../program.js";
import { readOptions } from "../options.js";
import { eachInput, readChunks } from "../streams.js";
import { BufferedOutput, lineBatches } from "./bytes.js";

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

async function printFormatted(
  process: Process,
  paths: readonly string[],
  has: (letter: string) => boolean,
): Promise<number> {
  const output = new BufferedOutput(process.stdout);
  const showsLineEnds = has("e") || has("E") || has("A");
  const showsTabs = has("t") || has("T") || has("A");
  const showsNonPrinting = has("v") || has("e") || has("t") || has("A");
  let lineNumber = 0;
  let wasPreviousEmpty = false;
  const code = await eachInput(process, paths, async (input) => {
    for await (const { lines, endsWithNewline } of lineBatches(process, input)) {
      for (const line of lines) {
        if (has("s") && line === "" && wasPreviousEmpty) continue;
        wasPreviousEmpty = line === "";
        const isNumbered = has("b") ? line !== "" : has("n");
        const text = showsNonPrinting
          ? showNonPrinting(line, showsTabs)
          : showsTabs
            ? line.replaceAll("\t", "^I")
            : line;
        if (isNumbered) lineNumber++;
        const numberColumn = isNumbered ? `${String(lineNumber).padStart(6)}\t` : "";
        const lineEnd = endsWithNewline ? `${showsLineEnds ? "$" : ""}\n` : "";
        await output.add(numberColumn + text + lineEnd);
      }
      await output.flush();
    }
  });
  return code;
}

/** Prints files as they are. */
export const printFiles = (process: Process, paths: readonly string[]): Promise<number> =>
  eachInput(process, paths, async (input) => {
    for await (const bytes of readChunks(input)) await process.stdout.write(bytes);
  });

export const cat: Program = async (process) => {
  const options = readOptions(process.args, "n,number b,number-nonblank A,show-all s,squeeze-blank vteETu");
  if ([..."nbvteAETs"].some(options.has)) return printFormatted(process, options.rest, options.has);
  return printFiles(process, options.rest);
};
