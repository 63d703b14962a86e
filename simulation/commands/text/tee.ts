import { WriteError } from "../../errors.js";
import type { Program, ProgramOutput } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { forEachOperand, reportWriteError } from "../../lib/command-line/complain.js";
import { readOptions } from "../../lib/command-line/options.js";
import { openOutputFile } from "../../lib/io/streams.js";

export const tee: Program = async (process) => {
  const options = readOptions(process.args, "a,append i,ignore-interrupts");
  if (options.operands.includes("-")) refuseInApplet(process, "the operand -");
  if (options.has("i")) process.on("INT", "ignore");
  const { checkpoint } = process;
  const resumed = checkpoint?.takeProgress<number>();
  const appends = options.has("a") || resumed !== undefined;
  // How many outputs have the current chunk.
  let written = resumed?.progress ?? 0;
  const outputs: ReturnType<typeof openOutputFile>[] = [];
  // For tee, `-` is a file name rather than stdout.
  let code = await forEachOperand(process, options.operands, (path) =>
    outputs.push(openOutputFile(process, path === "-" ? "./-" : path, appends)),
  );
  const working = new Set<ProgramOutput>([process.stdout, ...outputs]);
  checkpoint?.keepProgress(() => written);
  while (working.size > 0) {
    const bytes = await process.stdin.read();
    if (!bytes) break;
    for (const output of [...working].slice(written)) {
      try {
        await output.write(bytes);
      } catch (error) {
        if (!(error instanceof WriteError)) throw error;
        // The other outputs still get all of the input.
        working.delete(output);
        code = await reportWriteError(process, error);
      }
      if (working.has(output)) written++;
    }
    written = 0;
    checkpoint?.commit();
  }
  for (const output of outputs) output.close();
  return code;
};
