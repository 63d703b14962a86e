import type { Process, Program } from "../../program.js";
import { Allocation, ENTRY_OVERHEAD, STRING_OVERHEAD } from "../memory.js";
import { readOptions, UsageError } from "../options.js";
import { BufferedOutput, eachLine, requireInput, toBinaryString } from "./bytes.js";

interface JoinRow {
  readonly key: string;
  readonly fields: readonly string[];
}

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
  }
  if (group.length > 0) yield group;
}

export const join: Program = async (process) => {
  const options = readOptions(process.args, "1:2:j:t:a:v:o:e:");
  const [leftPath, rightPath] = options.rest;
  if (rightPath === undefined) throw new UsageError("missing operand");
  const separator = options.has("t") ? toBinaryString(options.value("t") as string) : undefined;
  const keyIndexes = ["1", "2"].map((letter) => Number(options.value(letter) ?? options.value("j") ?? 1) - 1);
  const leftGroups = readGroups(process, leftPath, keyIndexes[0], separator);
  const rightGroups = readGroups(process, rightPath, keyIndexes[1], separator);
  // The files ("1" or "2") whose rows are printed even if the other file lacks their key.
  const unpairedFiles = [...options.values("a"), ...options.values("v")];
  const outputFields = options.value("o")?.split(/[ ,]+/);
  const emptyFieldText = toBinaryString(options.value("e") ?? "");
  const output = new BufferedOutput(process.stdout);
  const print = async (left: JoinRow | undefined, right: JoinRow | undefined): Promise<void> => {
    const key = (left ?? right)?.key ?? "";
    const otherFields = [left, right].flatMap((row, i) => row?.fields.filter((_, at) => at !== keyIndexes[i]) ?? []);
    // Each `-o` entry is `0` for the key, or `FILE.FIELD` with both counted from 1.
    const chosen = outputFields?.map((spec) => {
      if (spec === "0") return key;
      const fileNumber = Number(spec[0]);
      const fieldNumber = Number(spec.slice(2));
      return [left, right][fileNumber - 1]?.fields[fieldNumber - 1] ?? emptyFieldText;
    });
    await output.add(`${(chosen ?? [key, ...otherFields]).join(separator ?? " ")}\n`);
  };
  let [leftGroup, rightGroup]: (JoinRow[] | undefined)[] = [
    (await leftGroups.next()).value,
    (await rightGroups.next()).value,
  ];
  while (leftGroup || rightGroup) {
    const isLeftUnpaired =
      leftGroup !== undefined && (rightGroup === undefined || leftGroup[0].key < rightGroup[0].key);
    const isRightUnpaired =
      !isLeftUnpaired && rightGroup !== undefined && (leftGroup === undefined || rightGroup[0].key < leftGroup[0].key);
    if (isLeftUnpaired && unpairedFiles.includes("1")) for (const row of leftGroup ?? []) await print(row, undefined);
    if (isRightUnpaired && unpairedFiles.includes("2")) for (const row of rightGroup ?? []) await print(undefined, row);
    if (!isLeftUnpaired && !isRightUnpaired && !options.has("v"))
      for (const left of leftGroup ?? []) for (const right of rightGroup ?? []) await print(left, right);
    if (!isRightUnpaired) leftGroup = (await leftGroups.next()).value;
    if (!isLeftUnpaired) rightGroup = (await rightGroups.next()).value;
  }
  await output.flush();
  return 0;
};
