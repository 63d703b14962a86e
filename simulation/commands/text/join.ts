import type { Process, Program } from "../../kernel/program.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { BufferedOutput, eachLine, requireInput, toBinaryString } from "../../lib/io/bytes.js";
import { Allocation, ENTRY_OVERHEAD, STRING_OVERHEAD } from "../../lib/process/memory.js";

interface JoinRow {
  readonly key: string;
  readonly fields: readonly string[];
}

const MAX_GROUP_ROWS = 100_000;

/** Groups the rows of a sorted file by their key. */
async function* readGroups(
  process: Process,
  path: string,
  keyIndex: number,
  separator: string | undefined,
): AsyncGenerator<JoinRow[]> {
  let group: JoinRow[] = [];
  const memory = new Allocation(process);
  for await (const line of eachLine(process, requireInput(process, path))) {
    const fields = separator === undefined ? (line.match(/[^ \t]+/g) ?? []) : line.split(separator);
    const row = { key: fields[keyIndex] ?? "", fields };
    if (group.length > 0 && group[0].key !== row.key) {
      yield group;
      group = [];
      memory.free();
    }
    memory.grow(line.length + ENTRY_OVERHEAD + fields.length * STRING_OVERHEAD);
    group.push(row);
    // The real join needs no end of the group once the other file has ended.
    if (group.length > MAX_GROUP_ROWS) refuse("so many lines with one key");
  }
  if (group.length > 0) yield group;
}

class JoinPrinter {
  /** The files ("1" or "2") whose rows are printed even if the other file lacks their key. */
  private readonly unpairedFiles: readonly string[];
  private readonly printsPairs: boolean;
  private readonly outputFields: readonly string[] | undefined;
  private readonly emptyFieldText: string;

  constructor(
    private readonly output: BufferedOutput,
    options: CommandOptions,
    private readonly keyIndexes: readonly number[],
    private readonly separator: string,
  ) {
    this.unpairedFiles = [...options.values("a"), ...options.values("v")];
    this.printsPairs = !options.has("v");
    this.outputFields = options.value("o")?.split(/[ ,]+/);
    this.emptyFieldText = toBinaryString(options.value("e") ?? "");
  }

  /** Prints every combination of the rows of two groups with the same key. */
  async printPairs(leftRows: readonly JoinRow[], rightRows: readonly JoinRow[]): Promise<void> {
    if (!this.printsPairs) return;
    for (const left of leftRows) {
      for (const right of rightRows) await this.output.add(this.formatLine(left, right));
    }
  }

  async printUnpaired(file: "1" | "2", rows: readonly JoinRow[]): Promise<void> {
    if (!this.unpairedFiles.includes(file)) return;
    for (const row of rows)
      await this.output.add(file === "1" ? this.formatLine(row, undefined) : this.formatLine(undefined, row));
  }

  private formatLine(left: JoinRow | undefined, right: JoinRow | undefined): string {
    const { keyIndexes, outputFields, emptyFieldText, separator } = this;
    const key = (left ?? right)?.key ?? "";
    const otherFields = [left, right].flatMap((row, i) => row?.fields.filter((_, at) => at !== keyIndexes[i]) ?? []);
    // Each `-o` entry is `0` for the key, or `FILE.FIELD` with both counted from 1.
    const chosen = outputFields?.map((spec) => {
      if (spec === "0") return key;
      const fileNumber = Number(spec[0]);
      const fieldNumber = Number(spec.slice(2));
      return [left, right][fileNumber - 1]?.fields[fieldNumber - 1] ?? emptyFieldText;
    });
    return `${(chosen ?? [key, ...otherFields]).join(separator)}\n`;
  }
}

/** Whether a group's key sorts before that of the other file's group. `other` is undefined at the end of its file. */
const comesFirst = (group: readonly JoinRow[], other: readonly JoinRow[] | undefined): boolean =>
  other === undefined || group[0].key < other[0].key;

export const join: Program = async (process) => {
  const options = readOptions(process.args, "1:2:j:t:a:v:o:e:");
  const [leftPath, rightPath] = options.operands;
  if (rightPath === undefined) throw new UsageError("missing operand");
  const separator = options.has("t") ? toBinaryString(options.value("t") as string) : undefined;
  const keyIndexes = ["1", "2"].map((letter) => Number(options.value(letter) ?? options.value("j") ?? 1) - 1);
  const leftGroups = readGroups(process, leftPath, keyIndexes[0], separator);
  const rightGroups = readGroups(process, rightPath, keyIndexes[1], separator);
  const output = new BufferedOutput(process.stdout);
  const printer = new JoinPrinter(output, options, keyIndexes, separator ?? " ");

  let left: JoinRow[] | undefined = (await leftGroups.next()).value;
  let right: JoinRow[] | undefined = (await rightGroups.next()).value;
  while (left || right) {
    if (left && comesFirst(left, right)) {
      await printer.printUnpaired("1", left);
      left = (await leftGroups.next()).value;
    } else if (right && comesFirst(right, left)) {
      await printer.printUnpaired("2", right);
      right = (await rightGroups.next()).value;
    } else if (left && right) {
      await printer.printPairs(left, right);
      left = (await leftGroups.next()).value;
      right = (await rightGroups.next()).value;
    }
  }
  await output.flush();
  return 0;
};
