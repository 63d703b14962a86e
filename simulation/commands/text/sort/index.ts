import { isYieldDue } from "../../../../api/machinery/work.js";
import { isGnu } from "../../../files/users.js";
import type { Process, Program } from "../../../kernel/program.js";
import { runPausable } from "../../../kernel/scheduling/turns.js";
import { isApplet } from "../../../lib/command-line/applets.js";
import { printError, withErrorExitCode } from "../../../lib/command-line/complain.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../../lib/command-line/options.js";
import { BufferedOutput, eachFile, readLines, toBinaryString } from "../../../lib/io/bytes.js";
import { openOutputFile } from "../../../lib/io/streams.js";
import { STRING_OVERHEAD } from "../../../lib/process/memory.js";
import { createSortValueGetter, extractKey, readKey, type SortKey, type SortValue } from "./compare.js";
import { sortIndexes } from "./merge.js";

/** Compares two lines by index. Sorting indexes instead of lines saves memory. */
type LineComparison = (left: number, right: number) => number;

const OPTIONS = `
  n,numeric-sort V,version-sort h,human-numeric-sort u,unique c,check s,stable z,zero-terminated b,ignore-leading-blanks r,reverse f,ignore-case
  o,output: k,key: t,field-separator: gMdimS:T:
`;

/** The precomputed sort values of all lines for one key. */
interface SortKeyColumn {
  /** Undefined if the key is the whole line. */
  readonly key: SortKey | undefined;
  readonly toSortValue: (text: string) => SortValue;
  readonly direction: 1 | -1;
  readonly values: SortValue[];
}

/** The input lines, and their order according to the options. */
class SortableLines {
  readonly lines: string[] = [];
  /** The columns that store values of their own. */
  readonly computedColumns: readonly SortKeyColumn[];
  private readonly columns: readonly SortKeyColumn[];
  private readonly separator: string | undefined;
  private readonly isStable: boolean;
  private readonly isReversed: boolean;

  constructor(options: CommandOptions, isBusybox: boolean) {
    const flags = [..."ngMVhbdfir"].filter(options.has).join("");
    const keys = options.values("k").map(readKey);
    const separator = options.has("t") ? toBinaryString(options.value("t") as string).replace("\\0", "\0") : undefined;
    if (separator !== undefined && separator.length !== 1) throw new UsageError("bad -t parameter");

    this.separator = separator;
    this.isStable = options.has("s") || (options.has("u") && !isBusybox);
    this.isReversed = options.has("r");
    this.columns =
      keys.length > 0 ? keys.map((key) => this.createColumn(key.flags || flags, key)) : [this.createColumn(flags)];
    this.computedColumns = this.columns.filter(({ values }) => values !== this.lines);
  }

  private createColumn(flags: string, key?: SortKey): SortKeyColumn {
    // A key that is just the unchanged line shares the `lines` array instead of copying it.
    const isUnchangedLine = !key && (flags === "" || flags === "r");
    return {
      key,
      toSortValue: createSortValueGetter(flags),
      direction: flags.includes("r") ? -1 : 1,
      values: isUnchangedLine ? this.lines : [],
    };
  }

  add(line: string): void {
    this.lines.push(line);
    for (const { key, toSortValue, values } of this.computedColumns) {
      values.push(toSortValue(key ? extractKey(line, key, this.separator) : line));
    }
  }

  /** Lines with equal keys are ordered by their bytes, unless the sort is stable. */
  readonly compare: LineComparison = (left, right) => this.compareKeys(left, right) || this.breakTie(left, right);

  compareKeys(left: number, right: number): number {
    for (let i = 0; i < this.columns.length; i++) {
      const { values, direction } = this.columns[i];
      if (values[left] !== values[right]) return values[left] < values[right] ? -direction : direction;
    }
    return 0;
  }

  private breakTie(left: number, right: number): number {
    const { lines, isStable } = this;
    if (isStable || lines[left] === lines[right]) return 0;
    const order = lines[left] < lines[right] ? -1 : 1;
    return this.isReversed ? -order : order;
  }
}

/** `-c`: reports the first line that is out of order. Returns the exit code. */
async function checkOrder(
  process: Process,
  options: CommandOptions,
  { lines, compare }: SortableLines,
): Promise<number> {
  // With -u, equal neighbours also count as out of order.
  const isOutOfOrder = (order: number): boolean => (options.has("u") ? order >= 0 : order > 0);
  const firstUnsorted = lines.findIndex((_, i) => i > 0 && isOutOfOrder(compare(i - 1, i)));
  if (firstUnsorted < 0) return 0;

  const [path = "-"] = options.operands;
  await printError(
    process,
    isGnu(process.files)
      ? `${path}:${firstUnsorted + 1}: disorder: ${lines[firstUnsorted]}`
      : `Check line ${firstUnsorted}`,
  );
  return 1;
}

async function writeSorted(
  process: Process,
  options: CommandOptions,
  sortable: SortableLines,
  terminator: string,
): Promise<void> {
  const { lines, compare } = sortable;
  const sortedIndexes = await runPausable(process, sortIndexes(lines.length, compare));
  const file = openOutputFile(process, options.value("o") ?? "-");
  const output = new BufferedOutput(file);
  for (let i = 0; i < sortedIndexes.length; i++) {
    if (options.has("u") && i > 0 && sortable.compareKeys(sortedIndexes[i - 1], sortedIndexes[i]) === 0) continue;
    const wait = output.add(lines[sortedIndexes[i]] + terminator);
    if (wait) await wait;
  }
  await output.flush();
  file.close();
}

export const sort: Program = withErrorExitCode(2, async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const sortable = new SortableLines(options, isApplet(process));
  const terminator = options.has("z") ? "\0" : "\n";
  const code = await eachFile(process, options.operands, async (input) => {
    const { lines: added } = await readLines(process, input, terminator);
    process.allocate(added.length * sortable.computedColumns.length * STRING_OVERHEAD);
    for (const line of added) {
      sortable.add(line);
      if (isYieldDue()) await process.turn();
    }
    // Merging gives the same result as sorting, unless an input is out of order. busybox ignores the option too.
    const start = sortable.lines.length - added.length;
    const isMerging = options.has("m") && isGnu(process.files);
    if (isMerging && added.some((_, i) => i > 0 && sortable.compare(start + i - 1, start + i) > 0))
      refuse("merging input that is not sorted");
  });
  if (code !== 0) return 2;

  if (options.has("c")) return checkOrder(process, options, sortable);
  await writeSorted(process, options, sortable, terminator);
  return 0;
});
