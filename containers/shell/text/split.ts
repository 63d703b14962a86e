import type { Program } from "../../program.js";
import { readOptions, UsageError } from "../options.js";
import { openOutputFile } from "../streams.js";
import { requireInput } from "./bytes.js";
import { parseCount } from "./numbers.js";

const NEWLINE = 10;
const LETTER_A = "a".charCodeAt(0);

/** Returns an output file's suffix: `aa`, `ab`, … `zz`. */
function suffix(index: number, suffixLength: number): string {
  let text = "";
  for (let left = index, i = 0; i < suffixLength; i++, left = Math.floor(left / 26))
    text = String.fromCharCode(LETTER_A + (left % 26)) + text;
  return text;
}

export const split: Program = async (process) => {
  const options = readOptions(process.args, "b,bytes: l,lines: a,suffix-length:");
  const [path = "-", prefix = "x"] = options.rest;
  const suffixLength = Number(options.value("a") ?? 2);
  const inBytes = options.has("b");
  const size = parseCount((inBytes ? options.value("b") : options.value("l")) ?? "1000");
  if (size === 0) throw new UsageError("invalid number '0'");
  const input = requireInput(process, path);
  let fileCount = 0;
  let output: ReturnType<typeof openOutputFile> | undefined;
  let remainingInFile = 0;
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    for (let from = 0; from < bytes.length; ) {
      if (remainingInFile === 0) {
        output?.close();
        if (fileCount >= 26 ** suffixLength) throw new UsageError("suffixes exhausted");
        output = openOutputFile(process, prefix + suffix(fileCount++, suffixLength));
        remainingInFile = size;
      }
      let to = from;
      if (inBytes) {
        to = Math.min(bytes.length, from + remainingInFile);
        remainingInFile -= to - from;
      } else
        while (remainingInFile > 0 && to < bytes.length) {
          const end = bytes.indexOf(NEWLINE, to);
          if (end >= 0) remainingInFile--;
          to = end < 0 ? bytes.length : end + 1;
        }
      await output?.write(bytes.subarray(from, to));
      from = to;
    }
  }
  output?.close();
  return 0;
};
