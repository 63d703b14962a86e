import type { Program } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { checkedWidth } from "../../lib/command-line/numbers.js";
import { readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { mapLines, toBinaryString } from "../../lib/io/bytes.js";

export const nl: Program = async (process) => {
  const options = readOptions(
    process.args,
    "b,body-numbering: i,line-increment: s,number-separator: v,starting-line-number: w,number-width:",
  );
  // The style selects the lines to number: all (`a`), non-empty (`t`) or none (`n`).
  const style = options.value("b") ?? "t";
  if (style.startsWith("p")) refuse("numbering by a pattern");
  if (!["a", "t", "n"].includes(style)) throw new UsageError(`invalid body numbering style: '${style}'`);
  const step = Number(options.value("i") ?? 1);
  const width = checkedWidth(Number(options.value("w") ?? 6));
  const separator = toBinaryString(options.value("s") ?? "\t");
  let number = Number(options.value("v") ?? 1);
  if (number < 0 || step < 0) refuseInApplet(process, "a negative number");
  const blankPrefix = " ".repeat(width + separator.length);
  return mapLines(process, options.operands, (line) => {
    const isNumbered = style === "a" || (style === "t" && line !== "");
    if (!isNumbered) return blankPrefix + line;
    const text = String(number).padStart(width) + separator + line;
    number += step;
    return text;
  });
};
