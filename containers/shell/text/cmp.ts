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
  let exitCode = 0;
  let remainingBytes = options.has("n") ? parseCount(options.value("n") as string) : Number.POSITIVE_INFINITY;
  while (remainingBytes > 0) {
    const leftBytes = await inputs[0].read();
    const rightBytes = await inputs[1].read();
    if (!leftBytes || !rightBytes) {
      if (!leftBytes && !rightBytes) return exitCode;
      if (!isSilent) await printError(process, `EOF on ${leftBytes ? rightPath : leftPath}`);
      return 1;
    }
    await process.turn();
    const length = Math.min(leftBytes.length, rightBytes.length, remainingBytes);
    for (let i = 0; i < length; i++) {
      byteNumber++;
      if (leftBytes[i] !== rightBytes[i]) {
        exitCode = 1;
        if (!isSilent && !listsAllDifferences)
          await process.stdout.write(`${leftPath} ${rightPath} differ: char ${byteNumber}, line ${line}\n`);
        if (!listsAllDifferences) return 1;
        const [a, b] = [leftBytes[i], rightBytes[i]].map((byte) => byte.toString(8).padStart(3));
        await process.stdout.write(`${byteNumber} ${a} ${b}\n`);
      }
      if (leftBytes[i] === NEWLINE) line++;
    }
    remainingBytes -= length;
    inputs[0].unread(leftBytes.subarray(length));
    inputs[1].unread(rightBytes.subarray(length));
  }
  return exitCode;
});
