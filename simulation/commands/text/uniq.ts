import type { Program } from "../../kernel/program.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { BufferedOutput, lineBatches, requireInput } from "../../lib/io/bytes.js";
import { openOutputFile } from "../../lib/io/streams.js";

/** Creates a function that returns the part of a line that is compared. */
function createKeyExtractor(options: CommandOptions): (line: string) => string {
  const fieldsToSkip = parseCount(options.value("f") ?? "0");
  const charsToSkip = parseCount(options.value("s") ?? "0");
  const width = options.has("w") ? parseCount(options.value("w") as string) : undefined;
  const comparesWholeLines = fieldsToSkip === 0 && charsToSkip === 0 && width === undefined && !options.has("i");
  if (comparesWholeLines) return (line) => line;

  return (line) => {
    let from = 0;
    // A field is any blanks, followed by other characters.
    for (let i = 0; i < fieldsToSkip; i++) from += /^[ \t]*[^ \t]*/.exec(line.slice(from))?.[0].length ?? 0;
    const key = line.slice(from + charsToSkip, width === undefined ? undefined : from + charsToSkip + width);
    return options.has("i") ? key.toLowerCase() : key;
  };
}

export const uniq: Program = async (process) => {
  const options = readOptions(
    process.args,
    "c,count d,repeated u,unique i,ignore-case f,skip-fields: s,skip-chars: w,check-chars: z",
  );
  const [source = "-", target = "-"] = options.operands;
  const terminator = options.has("z") ? "\0" : "\n";
  const keyOf = createKeyExtractor(options);
  const file = openOutputFile(process, target);
  const output = new BufferedOutput(file);

  // A run is a series of adjacent lines with the same key.
  let firstLineOfRun = "";
  let key: string | undefined;
  let repeatCount = 0;
  const printRun = (): Promise<void> | undefined => {
    // `-u` hides repeated lines, and `-d` hides unique ones.
    const isHidden = repeatCount > 1 ? options.has("u") : options.has("d");
    if (repeatCount === 0 || isHidden) return undefined;
    const countPrefix = options.has("c") ? `${String(repeatCount).padStart(7)} ` : "";
    return output.add(countPrefix + firstLineOfRun + terminator);
  };

  for await (const group of lineBatches(process, requireInput(process, source), terminator)) {
    for (const line of group.lines) {
      const lineKey = keyOf(line);
      if (lineKey !== key) {
        const pendingWrite = printRun();
        if (pendingWrite) await pendingWrite;
        firstLineOfRun = line;
        key = lineKey;
        repeatCount = 0;
      }
      repeatCount++;
    }
  }

  await printRun();
  await output.flush();
  file.close();
  return 0;
};
