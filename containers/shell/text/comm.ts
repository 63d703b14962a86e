import type { Program } from "../../program.js";
import { readOptions, UsageError } from "../options.js";
import { BufferedOutput, eachLine, requireInput } from "./bytes.js";

/**
 * Compares two sorted files. The three columns show lines unique to the first, lines unique to the second, and common
 * lines.
 */
export const comm: Program = async (process) => {
  const options = readOptions(process.args, "123");
  const [leftPath, rightPath] = options.rest;
  if (rightPath === undefined) throw new UsageError("missing operand");
  const [first, second] = [leftPath, rightPath].map((path) => eachLine(process, requireInput(process, path)));
  const hidden = ["1", "2", "3"].map(options.has);
  const output = new BufferedOutput(process.stdout);
  const print = async (column: number, line: string): Promise<void> => {
    // Indent by one tab for each visible column to the left.
    if (!hidden[column])
      await output.add(`${"\t".repeat(hidden.slice(0, column).filter((isHidden) => !isHidden).length)}${line}\n`);
  };
  let [a, b]: (string | undefined)[] = [(await first.next()).value, (await second.next()).value];
  while (a !== undefined || b !== undefined) {
    // The smaller line is printed next: in column 0 if it is `a`, 1 if it is `b`, and 2 if they are equal.
    const column = b === undefined || (a !== undefined && a < b) ? 0 : a === undefined || b < a ? 1 : 2;
    await print(column, (column === 1 ? b : a) as string);
    if (column !== 1) a = (await first.next()).value;
    if (column !== 0) b = (await second.next()).value;
  }
  await output.flush();
  return 0;
};
