import type { Program, ProgramInput } from "../../program.js";
import { printError, tryOrReport, withErrorExitCode } from "../complain.js";
import { readOptions, UsageError } from "../options.js";
import { openInput, takeBytes } from "../streams.js";
import { parseCount } from "./numbers.js";

const NEWLINE = 10;

export const cmp: Program = withErrorExitCode(2, async (process) => {
  const options = readOptions(process.args, "l,verbose s,quiet,silent n,bytes:");
  const [leftPath, rightPath = "-", ...skips] = options.rest;
  const isSilent = options.has("s");
  const listsAllDifferences = options.has("l");
  if (leftPath === undefined) throw new UsageError("missing operand");
  const inputs: ProgramInput[] = [];
  for (const [i, path] of [leftPath, rightPath].entries()) {
    const input = await tryOrReport(process, path, () => openInput(process, path));
    if (!input) return 2;
    // The third and fourth operands give the number of bytes to skip at the start of each file.
    for await (const _ of takeBytes(input, parseCount(skips[i] ?? "0")));
    inputs.push(input);
  }
  let byteNumber = 0;
  let line = 1;
  let code = 0;
  let remainingBytes = options.has("n") ? parseCount(options.value("n") as string) : Number.POSITIVE_INFINITY;
  while (remainingBytes > 0) {
    const first = await inputs[0].read();
    const second = await inputs[1].read();
    if (!first || !second) {
      if (!first && !second) return code;
      if (!isSilent) await printError(process, `EOF on ${first ? rightPath : leftPath}`);
      return 1;
    }
    await process.turn();
    const length = Math.min(first.length, second.length, remainingBytes);
    for (let i = 0; i < length; i++) {
      byteNumber++;
      if (first[i] !== second[i]) {
        code = 1;
        if (!isSilent && !listsAllDifferences)
          await process.stdout.write(`${leftPath} ${rightPath} differ: char ${byteNumber}, line ${line}\n`);
        if (!listsAllDifferences) return 1;
        const [a, b] = [first[i], second[i]].map((byte) => byte.toString(8).padStart(3));
        await process.stdout.write(`${byteNumber} ${a} ${b}\n`);
      }
      if (first[i] === NEWLINE) line++;
    }
    remainingBytes -= length;
    inputs[0].unread(first.subarray(length));
    inputs[1].unread(second.subarray(length));
  }
  return code;
});
