import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import {
  checkUnfinishedLine,
  eachFile,
  eachLine,
  filterText,
  type TextFilter,
  toBinaryString,
  toBytes,
} from "../../lib/io/bytes.js";

/** An inclusive range of positions, which count from 1. */
type CutRange = readonly [first: number, last: number];

/** Parses `1,3-5,7-`. Throws UsageError. */
function parseRanges(text: string): readonly CutRange[] {
  return text.split(",").map((part): CutRange => {
    const [, first, dash, last] = /^(\d*)(-?)(\d*)$/.exec(part) ?? [];
    if (first === undefined || part === "" || part === "-") throw new UsageError(`invalid number '${part}'`);
    const start = Number(first || 1);
    const end = dash === "" ? start : Number(last || Number.POSITIVE_INFINITY);
    if (start < 1 || end < start) throw new UsageError(`invalid range ${part}`);
    return [start, end];
  });
}

type CutSelection = (position: number) => boolean;

function cutBytes(ranges: readonly CutRange[], isSelected: CutSelection, isComplement: boolean): TextFilter {
  let offset = 0;
  return {
    add(text, startsLine) {
      const start = startsLine ? 0 : offset;
      offset = start + text.length;
      if (ranges.length > 1 || isComplement) return [...text].filter((_, i) => isSelected(start + i + 1)).join("");
      const [[first, last]] = ranges;
      return text.slice(Math.max(0, first - 1 - start), Math.max(0, last - start));
    },
    endLine: () => "\n",
  };
}

function cutFields(process: Process, options: CommandOptions, isSelected: CutSelection, delimiter: string): TextFilter {
  const joiner = options.has("O") ? toBinaryString(options.value("O") || refuse("an empty delimiter")) : delimiter;
  const skipsPlainLines = options.has("s");
  let position = 1;
  let hasPrintedField = false;
  // What becomes of the first field depends on whether a delimiter follows it.
  let firstField = "";
  const printsFirstField = isSelected(1) && !skipsPlainLines;
  const startNextField = (): string => {
    const held = position === 1 && isSelected(1) ? firstField : "";
    hasPrintedField ||= isSelected(position);
    position++;
    return held + (hasPrintedField && isSelected(position) ? joiner : "");
  };
  const addToField = (text: string): string => {
    if (position > 1 || printsFirstField) return isSelected(position) ? text : "";
    firstField += text;
    checkUnfinishedLine(process, firstField.length, text);
    return "";
  };
  return {
    add: (text) =>
      text
        .split(delimiter)
        .map((part, i) => (i > 0 ? startNextField() : "") + addToField(part))
        .join(""),
    endLine() {
      const plainLine = skipsPlainLines ? "" : `${firstField}\n`;
      const rest = position === 1 ? plainLine : "\n";
      position = 1;
      hasPrintedField = false;
      firstField = "";
      return rest;
    },
  };
}

/** With a newline as the delimiter, the lines of a file are its fields. */
function cutLines(process: Process, options: CommandOptions, isSelected: CutSelection): Promise<number> {
  if (options.has("s") || options.has("O")) refuse("this option with a newline as the delimiter");
  return eachFile(process, options.operands, async (input) => {
    let position = 0;
    let hasPrinted = false;
    for await (const line of eachLine(process, input)) {
      position++;
      if (!isSelected(position)) continue;
      hasPrinted = true;
      await process.stdout.write(toBytes(`${line}\n`));
    }
    if (hasPrinted || position === 0 || !isGnu(process.files)) return;
    if (position === 1) refuse("a newline as the delimiter of a single line");
    await process.stdout.write("\n");
  });
}

export const cut: Program = async (process) => {
  const options = readOptions(
    process.args,
    "b,bytes: c,characters: d,delimiter: f,fields: s,only-delimited O,output-delimiter: --complement n",
  );
  const [list, otherList] = options.sequence("b", "c", "f");
  if (!list) throw new UsageError("expected a list of bytes, characters, or fields");
  if (otherList) refuse("more than one list");
  const ranges = parseRanges(list.value);
  if (process.args.some((word) => word.startsWith("-O")) && isGnu(process.files)) refuse("option -O");
  const isComplement = options.has("complement");
  const isSelected: CutSelection = (position) =>
    ranges.some(([first, last]) => position >= first && position <= last) !== isComplement;

  if (list.name !== "f") {
    if (options.has("d") || options.has("s"))
      throw new UsageError("suppressing non-delimited lines makes sense only when operating on fields");
    if (options.has("O")) refuse("an output delimiter between bytes");
    return filterText(process, options.operands, cutBytes(ranges, isSelected, isComplement));
  }

  const given = toBinaryString(options.value("d") ?? "\t");
  if (given.length > 1 && isGnu(process.files)) throw new UsageError("the delimiter must be a single character");
  const delimiter = given[0] ?? "\0";
  if (delimiter === "\n") return cutLines(process, options, isSelected);
  return filterText(process, options.operands, cutFields(process, options, isSelected, delimiter));
};
