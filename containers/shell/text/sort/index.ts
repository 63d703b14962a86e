import type { Process, Program } from "../../../program.js";
import { printError, withErrorExitCode } from "../../complain.js";
import { STRING_OVERHEAD } from "../../memory.js";
import { readOptions, UsageError } from "../../options.js";
import { openOutputFile } from "../../streams.js";
import { isGnu } from "../../users.js";
import { allLines, BufferedOutput, eachFile, toBinaryString } from "../bytes.js";
import { createSortValueGetter, extractKey, readKey, type SortValue } from "./compare.js";

/** Compares two lines by index. Sorting indexes instead of lines saves memory. */
type LineComparison = (left: number, right: number) => number;

/** How many lines are sorted before yielding to the event loop. */
const RUN_LENGTH = 8192;

/** A merge sort that yields to the event loop between runs. */
async function mergeSort(process: Process, count: number, compare: LineComparison): Promise<Uint32Array> {
  let from = Uint32Array.from({ length: count }, (_, i) => i);
  for (let index = 0; index < count; index += RUN_LENGTH) {
    from.subarray(index, index + RUN_LENGTH).sort(compare);
    await process.turn();
  }
  let to = new Uint32Array(count);
  for (let run = RUN_LENGTH; run < count; run *= 2) {
    for (let start = 0; start < count; start += 2 * run)
      await merge(
        process,
        [from, to],
        [start, Math.min(start + run, count), Math.min(start + 2 * run, count)],
        compare,
      );
    [from, to] = [to, from];
  }
  return from;
}

/** Merges two neighbouring runs of one list into the other list. */
async function merge(
  process: Process,
  [from, to]: readonly [Uint32Array, Uint32Array],
  [start, middle, end]: readonly [number, number, number],
  compare: LineComparison,
): Promise<void> {
  let i = start;
  let j = middle;
  for (let index = start; index < end; index++) {
    to[index] = j >= end || (i < middle && compare(from[i], from[j]) <= 0) ? from[i++] : from[j++];
    if (index % RUN_LENGTH === 0) await process.turn();
  }
}

const OPTIONS = `
  n,numeric-sort V,version-sort h,human-numeric-sort u,unique c,check s,stable z,zero-terminated b,ignore-leading-blanks r,reverse f,ignore-case
  o,output: k,key: t,field-separator: gMdimS:T:
`;

export const sort: Program = withErrorExitCode(2, async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const flags = [..."ngMVhbdfir"].filter(options.has).join("");
  const keys = options.values("k").map(readKey);
  const separator = options.has("t") ? toBinaryString(options.value("t") as string).replace("\\0", "\0") : undefined;
  if (separator !== undefined && separator.length !== 1) throw new UsageError("bad -t parameter");
  const keyFlags = keys.length > 0 ? keys.map((key) => key.flags || flags) : [flags];
  const valueGetters = keyFlags.map(createSortValueGetter);
  const lines: string[] = [];
  /**
   * For each key, the precomputed sort values of all lines. A key that is just the unchanged line shares the `lines`
   * array instead of copying it.
   */
  const values: SortValue[][] = keyFlags.map((letters, i) => (keys[i] || /[^r]/.test(letters) ? [] : lines));
  const computedKeyCount = values.filter((keyValues) => keyValues !== lines).length;
  const directions = keyFlags.map((letters) => (letters.includes("r") ? -1 : 1));
  const byKeys: LineComparison = (left, right) => {
    for (let i = 0; i < directions.length; i++) {
      const a = values[i][left];
      const b = values[i][right];
      if (a !== b) return a < b ? -directions[i] : directions[i];
    }
    return 0;
  };
  const isStable = options.has("s") || options.has("u");
  // lines with equal keys are ordered by their bytes
  const byBytes: LineComparison = (left, right) => {
    if (isStable || lines[left] === lines[right]) return 0;
    const order = lines[left] < lines[right] ? -1 : 1;
    return options.has("r") ? -order : order;
  };
  const compare: LineComparison = (left, right) => byKeys(left, right) || byBytes(left, right);

  const terminator = options.has("z") ? "\0" : "\n";
  const code = await eachFile(process, options.rest, async (input) => {
    const added = await allLines(process, input, terminator);
    process.allocate(added.length * computedKeyCount * STRING_OVERHEAD);
    for (const line of added) {
      lines.push(line);
      for (const [i, keyValues] of values.entries())
        if (keyValues !== lines) keyValues.push(valueGetters[i](keys[i] ? extractKey(line, keys[i], separator) : line));
      if (lines.length % RUN_LENGTH === 0) await process.turn();
    }
  });
  if (code !== 0) return 2;
  if (options.has("c")) {
    // With -u, equal neighbours also count as out of order.
    const firstUnsorted = lines.findIndex((_, i) => i > 0 && compare(i - 1, i) > (options.has("u") ? -1 : 0));
    const [path = "-"] = options.rest;
    if (firstUnsorted >= 0)
      await printError(
        process,
        isGnu(process.files)
          ? `${path}:${firstUnsorted + 1}: disorder: ${lines[firstUnsorted]}`
          : `Check line ${firstUnsorted}`,
      );
    return firstUnsorted < 0 ? 0 : 1;
  }
  const sortedIndexes = await mergeSort(process, lines.length, compare);
  const file = openOutputFile(process, options.value("o") ?? "-");
  const output = new BufferedOutput(file);
  for (let i = 0; i < sortedIndexes.length; i++) {
    if (options.has("u") && i > 0 && byKeys(sortedIndexes[i - 1], sortedIndexes[i]) === 0) continue;
    const wait = output.add(lines[sortedIndexes[i]] + terminator);
    if (wait) await wait;
  }
  await output.flush();
  file.close();
  return 0;
});
