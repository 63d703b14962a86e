import type { Program } from "../../program.js";
import { readOptions, UsageError } from "../options.js";
import { BufferedOutput, eachFile } from "./bytes.js";
import { checkedWidth, parseCount } from "./numbers.js";

const BASES: Readonly<Record<string, number>> = { o: 8, d: 10, x: 16 };

export const strings: Program = (process) => {
  const args = process.args.map((word) => word.replace(/^-(?=\d+$)/, "-n"));
  const options = readOptions(args, "a,all f,print-file-name n,bytes: t,radix: o");
  const minLength = checkedWidth(parseCount(options.value("n") ?? "4")) || 1;
  const base = options.has("o") ? 8 : BASES[options.value("t") ?? "d"];
  if (!base) throw new UsageError(`invalid argument '${options.value("t")}' to 't'`);
  const output = new BufferedOutput(process.stdout);
  return eachFile(process, options.rest, async (input, path) => {
    let text = "";
    let index = 0;
    let start = 0;
    let isPrinting = false;
    const linePrefix = (): string =>
      (options.has("f") ? `${path}: ` : "") +
      (options.has("o") || options.has("t") ? `${start.toString(base).padStart(7)} ` : "");
    for (let bytes = await input.read(); bytes; bytes = await input.read()) {
      for (const byte of bytes) {
        index++;
        const isPrintableOrTab = (byte >= 32 && byte < 127) || byte === 9;
        if (isPrintableOrTab) {
          if (text === "" && !isPrinting) start = index - 1;
          text += String.fromCharCode(byte);
          if (text.length < minLength && !isPrinting) continue;
          // Write the string as it grows, so that a long one is not buffered.
          await output.add((isPrinting ? "" : linePrefix()) + text);
          isPrinting = true;
          text = "";
        } else {
          if (isPrinting) await output.add("\n");
          isPrinting = false;
          text = "";
        }
      }
      await output.flush();
    }
    if (isPrinting) await output.add("\n");
    await output.flush();
  });
};
