import type { Program } from "../../kernel/program.js";
import { readOptions } from "../../lib/command-line/options.js";
import { BufferedOutput, eachFile, readLines } from "../../lib/io/bytes.js";
import { Allocation } from "../../lib/process/memory.js";

export const tac: Program = (process) => {
  const output = new BufferedOutput(process.stdout);
  return eachFile(process, readOptions(process.args, "").operands, async (input) => {
    const memory = new Allocation(process);
    const { lines, endsWithNewline } = await readLines(process, input, "\n", memory);
    for (const [i, line] of lines.reverse().entries())
      await output.add(i === 0 && !endsWithNewline ? line : `${line}\n`);
    await output.flush();
    memory.free();
  });
};
