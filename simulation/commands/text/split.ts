import type { Program } from "../../kernel/program.js";
import { parseCount } from "../../lib/command-line/numbers.js";
import { readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { requireInput } from "../../lib/io/bytes.js";
import { openOutputFile } from "../../lib/io/streams.js";
import { InputCountdown } from "./countdown.js";

const ALPHABET_SIZE = 26;
const LETTER_A = "a".charCodeAt(0);

/** Returns an output file's suffix: `aa`, `ab`, … `zz`. Throws UsageError after the last one. */
function suffix(index: number, suffixLength: number): string {
  if (index >= ALPHABET_SIZE ** suffixLength) throw new UsageError("suffixes exhausted");
  let text = "";
  let rest = index;
  while (text.length < suffixLength) {
    text = String.fromCharCode(LETTER_A + (rest % ALPHABET_SIZE)) + text;
    rest = Math.floor(rest / ALPHABET_SIZE);
  }
  return text;
}

export const split: Program = async (process) => {
  const options = readOptions(process.args, "b,bytes: l,lines: a,suffix-length:");
  const [path = "-", prefix = "x"] = options.operands;
  const suffixLength = Number(options.value("a") ?? 2);
  const inBytes = options.has("b");
  const size = parseCount((inBytes ? options.value("b") : options.value("l")) ?? "1000");
  if (/\D/.test(options.value("l") ?? "")) refuse("a number of lines with a unit");
  if (size === 0) throw new UsageError("invalid number '0'");

  const input = requireInput(process, path);
  let fileCount = 0;
  let output: ReturnType<typeof openOutputFile> | undefined;
  const roomInFile = new InputCountdown(0, inBytes);
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    for (let from = 0; from < bytes.length;) {
      if (roomInFile.remaining === 0) {
        output?.close();
        output = openOutputFile(process, prefix + suffix(fileCount++, suffixLength));
        roomInFile.remaining = size;
      }
      const to = roomInFile.consume(bytes, from);
      await output?.write(bytes.subarray(from, to));
      from = to;
    }
  }
  output?.close();
  return 0;
};
