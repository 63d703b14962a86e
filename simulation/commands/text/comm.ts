import type { Program } from "../../kernel/program.js";
import { readOptions, UsageError } from "../../lib/command-line/options.js";
import { BufferedOutput, eachLine, requireInput } from "../../lib/io/bytes.js";

/** The indexes of the output columns. */
const ONLY_FIRST = 0;
const ONLY_SECOND = 1;
const COMMON = 2;

/** Returns the column of the smaller line, which is printed next. A line is undefined if its file has ended. */
function nextColumn(firstLine: string | undefined, secondLine: string | undefined): number {
  if (secondLine === undefined) return ONLY_FIRST;
  if (firstLine === undefined) return ONLY_SECOND;
  if (firstLine === secondLine) return COMMON;
  return firstLine < secondLine ? ONLY_FIRST : ONLY_SECOND;
}

/**
 * Compares two sorted files. The three columns show lines unique to the first, lines unique to the second, and common
 * lines.
 */
export const comm: Program = async (process) => {
  const options = readOptions(process.args, "123");
  const [leftPath, rightPath] = options.operands;
  if (rightPath === undefined) throw new UsageError("missing operand");
  const [first, second] = [leftPath, rightPath].map((path) => eachLine(process, requireInput(process, path)));
  const hidden = ["1", "2", "3"].map(options.has);
  const output = new BufferedOutput(process.stdout);
  const print = async (column: number, line: string): Promise<void> => {
    if (hidden[column]) return;
    // Indent by one tab for each visible column to the left.
    const tabs = hidden.slice(0, column).filter((isHidden) => !isHidden).length;
    await output.add(`${"\t".repeat(tabs)}${line}\n`);
  };

  let firstLine: string | undefined = (await first.next()).value;
  let secondLine: string | undefined = (await second.next()).value;
  while (firstLine !== undefined || secondLine !== undefined) {
    const column = nextColumn(firstLine, secondLine);
    await print(column, (column === ONLY_SECOND ? secondLine : firstLine) as string);
    if (column !== ONLY_SECOND) firstLine = (await first.next()).value;
    if (column !== ONLY_FIRST) secondLine = (await second.next()).value;
  }
  await output.flush();
  return 0;
};
