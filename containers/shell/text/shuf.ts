import { randomInt } from "node:crypto";
import { OutOfMemory } from "../../errors.js";
import type { Process, Program } from "../../program.js";
import { STRING_OVERHEAD } from "../memory.js";
import { readOptions, UsageError } from "../options.js";
import { openOutputFile } from "../streams.js";
import { allLines, BufferedOutput, MAX_VALUE_LENGTH, requireInput, toBinaryString } from "./bytes.js";
import { parseCount } from "./numbers.js";

async function inputLines(
  process: Process,
  words: readonly string[],
  range: string | undefined,
  isEcho: boolean,
  terminator: string,
): Promise<string[]> {
  if (isEcho) return words.map(toBinaryString);
  if (range === undefined) return allLines(process, requireInput(process, words[0] ?? "-"), terminator);
  const [, from, to] = /^(\d+)-(\d+)$/.exec(range) ?? [];
  if (from === undefined || Number(to) < Number(from)) throw new UsageError(`invalid range '${range}'`);
  const length = Number(to) - Number(from) + 1;
  if (length > MAX_VALUE_LENGTH / 8) throw new OutOfMemory();
  process.allocate(length * STRING_OVERHEAD);
  return Array.from({ length }, (_, i) => String(Number(from) + i));
}

export const shuf: Program = async (process) => {
  const options = readOptions(process.args, "e,echo i,input-range: n,head-count: o,output: r,repeat z,zero-terminated");
  const terminator = options.has("z") ? "\0" : "\n";
  const lines = await inputLines(process, options.rest, options.value("i"), options.has("e"), terminator);
  let max: number;
  if (options.has("n")) max = parseCount(options.value("n") as string);
  else if (options.has("r")) max = Number.POSITIVE_INFINITY;
  else max = lines.length;
  const file = openOutputFile(process, options.value("o") ?? "-");
  const output = new BufferedOutput(file);
  for (let i = 0; i < max && lines.length > 0 && (options.has("r") || i < lines.length); i++) {
    const index = options.has("r") ? randomInt(lines.length) : i + randomInt(lines.length - i);
    const line = lines[index];
    if (!options.has("r")) [lines[index], lines[i]] = [lines[i], line];
    await output.add(line + terminator);
    if (i % 4096 === 0) await process.turn();
  }
  await output.flush();
  file.close();
  return 0;
};
