import { OutOfMemory } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { BufferedOutput, MAX_VALUE_LENGTH, readLines, requireInput, toBinaryString } from "../../lib/io/bytes.js";
import { openOutputFile } from "../../lib/io/streams.js";
import { STRING_OVERHEAD } from "../../lib/process/memory.js";

/** How many lines are printed before yielding to the event loop. */
const LINES_PER_TURN = 4096;

/** Returns the lines to shuffle: the operands (`-e`), the numbers of a range (`-i`), or the lines of a file. */
async function inputLines(process: Process, options: CommandOptions, terminator: string): Promise<string[]> {
  if (options.has("e")) return options.operands.map(toBinaryString);
  const range = options.value("i");
  const path = options.operands[0] ?? "-";
  if (range === undefined) return (await readLines(process, requireInput(process, path), terminator)).lines;
  const [, from, to] = /^(\d+)-(\d+)$/.exec(range) ?? [];
  if (from === undefined || Number(to) < Number(from)) throw new UsageError(`invalid range '${range}'`);
  const length = Number(to) - Number(from) + 1;
  if (length > MAX_VALUE_LENGTH / 8) throw new OutOfMemory();
  process.allocate(length * STRING_OVERHEAD);
  return Array.from({ length }, (_, i) => String(Number(from) + i));
}

/** One step of a Fisher-Yates shuffle: swaps a random line from `position` onwards into `position`, and returns it. */
function drawWithoutRepeats(process: Process, lines: string[], position: number): string {
  const index = position + process.random.below(lines.length - position);
  [lines[index], lines[position]] = [lines[position], lines[index]];
  return lines[position];
}

export const shuf: Program = async (process) => {
  const options = readOptions(process.args, "e,echo i,input-range: n,head-count: o,output: r,repeat z,zero-terminated");
  const terminator = options.has("z") ? "\0" : "\n";
  const lines = await inputLines(process, options, terminator);
  const allowsRepeats = options.has("r");
  const requestedCount = options.has("n") ? parseCount(options.value("n") as string) : Number.POSITIVE_INFINITY;
  const count = allowsRepeats && lines.length > 0 ? requestedCount : Math.min(requestedCount, lines.length);

  const file = openOutputFile(process, options.value("o") ?? "-");
  const output = new BufferedOutput(file);
  for (let i = 0; i < count; i++) {
    const line = allowsRepeats ? lines[process.random.below(lines.length)] : drawWithoutRepeats(process, lines, i);
    await output.add(line + terminator);
    if (i % LINES_PER_TURN === 0) await process.turn();
  }
  await output.flush();
  file.close();
  return 0;
};
