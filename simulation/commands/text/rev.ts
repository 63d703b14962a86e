import { isGnu } from "../../files/users.js";
import type { Program } from "../../kernel/program.js";
import { readOptions, refuse } from "../../lib/command-line/options.js";
import { fromBinaryString, mapLines, toBinaryString } from "../../lib/io/bytes.js";

function reverseLine(line: string): string {
  if (line.includes("\0")) refuse("NUL in the input");
  // Decode non-ASCII text first, so that the bytes of each character stay in order.
  if (/[\x80-\xff]/.test(line)) return toBinaryString([...fromBinaryString(line)].reverse().join(""));
  let text = "";
  for (let at = line.length - 1; at >= 0; at--) text += line[at];
  return text;
}

export const rev: Program = (process) => {
  const { operands } = readOptions(process.args, "");
  if (operands.includes("-") && isGnu(process.files)) refuse("a file named -");
  return mapLines(process, operands, reverseLine);
};
