import type { Program } from "../../program.js";
import { forEachOperand } from "../complain.js";
import { readOptions } from "../options.js";
import { openOutputFile } from "../streams.js";

export const tee: Program = async (process) => {
  const options = readOptions(process.args, "a,append i,ignore-interrupts");
  if (options.has("i")) process.on("INT", "ignore");
  const outputs: ReturnType<typeof openOutputFile>[] = [];
  // For tee, `-` is a file name rather than stdout.
  const code = await forEachOperand(process, options.operands, (path) =>
    outputs.push(openOutputFile(process, path === "-" ? "./-" : path, options.has("a"))),
  );
  for (let bytes = await process.stdin.read(); bytes; bytes = await process.stdin.read()) {
    await process.stdout.write(bytes);
    for (const output of outputs) await output.write(bytes);
  }
  for (const output of outputs) output.close();
  return code;
};
