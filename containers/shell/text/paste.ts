import type { Program } from "../../program.js";
import { readOptions } from "../options.js";
import { BufferedOutput, eachLine, requireInput, toBinaryString } from "./bytes.js";
import { decodeSedEscapes } from "./sed/replace.js";

export const paste: Program = async (process) => {
  const options = readOptions(process.args, "d,delimiters: s,serial");
  // `\0` means no separator
  const delimiters = (
    decodeSedEscapes(toBinaryString(options.value("d") ?? "\t").replaceAll("\\0", "\0")).match(/[\s\S]/g) ?? [""]
  ).map((delimiter) => delimiter.replace("\0", ""));
  const paths = options.rest.length > 0 ? options.rest : ["-"];
  const output = new BufferedOutput(process.stdout);
  if (options.has("s")) {
    for (const path of paths) {
      let i = 0;
      for await (const line of eachLine(process, requireInput(process, path))) {
        await output.add((i > 0 ? delimiters[(i - 1) % delimiters.length] : "") + line);
        i++;
      }
      await output.add("\n");
    }
    await output.flush();
    return 0;
  }
  // All `-` operands share one reader, so they take lines of standard input in turn.
  const stdin = paths.includes("-") ? eachLine(process, process.stdin) : undefined;
  const inputs = paths.map((path) => (path === "-" && stdin ? stdin : eachLine(process, requireInput(process, path))));
  for (;;) {
    const lines: (string | undefined)[] = [];
    for (const input of inputs) lines.push((await input.next()).value);
    if (lines.every((line) => line === undefined)) break;
    await output.add(
      `${lines.map((line, i) => (i > 0 ? delimiters[(i - 1) % delimiters.length] : "") + (line ?? "")).join("")}\n`,
    );
  }
  await output.flush();
  return 0;
};
