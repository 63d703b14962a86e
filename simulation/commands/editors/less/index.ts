import { SystemError } from "../../../errors.js";
import { isGnu } from "../../../files/users.js";
import type { Process, Program } from "../../../kernel/program.js";
import { forEachOperand } from "../../../lib/command-line/complain.js";
import { CommandError, readOptions } from "../../../lib/command-line/options.js";
import { lineBatches, MAX_VALUE_LENGTH } from "../../../lib/io/bytes.js";
import { eachInput, openInput, printFiles, readChunks } from "../../../lib/io/streams.js";
import { STRING_OVERHEAD } from "../../../lib/process/memory.js";
import { findTerminal, runFullScreen } from "../../../lib/terminal/full-screen.js";
import { fromRegexText } from "../find.js";
import { LessPager } from "./pager.js";

const OPTIONS =
  "F,quit-if-one-screen R,RAW-CONTROL-CHARS X,no-init S,chop-long-lines N,LINE-NUMBERS i,ignore-case I EMmhernsf~";

async function feedPager(
  process: Process,
  inputs: readonly ReturnType<typeof openInput>[],
  pager: LessPager,
): Promise<never> {
  let size = 0;
  for (const input of inputs) {
    try {
      for await (const { lines } of lineBatches(process, input)) {
        const added = lines.reduce((sum, line) => sum + line.length + 1, 0);
        process.allocate(added + lines.length * STRING_OVERHEAD);
        size += added;
        const backpressure = pager.add(lines.map(fromRegexText));
        if (backpressure) await process.until(backpressure);
        // Stop reading at the pager's size limit.
        if (size > MAX_VALUE_LENGTH) break;
      }
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      pager.setMessage(error.message);
    }
  }
  pager.finish();
  // Never resolve, so that `less` exits only when the user quits.
  return process.until(new Promise<never>(() => {}));
}

/** Opens the files, or stdin if there are none. A file that cannot be opened is reported and skipped. */
async function openInputs(process: Process, paths: readonly string[]): Promise<ReturnType<typeof openInput>[]> {
  const inputs: ReturnType<typeof openInput>[] = [];
  await forEachOperand(process, paths.length > 0 ? paths : ["-"], (path) => {
    if (path !== "-" && process.files.kind(path) === "directory") throw new SystemError("EISDIR");
    inputs.push(openInput(process, path));
  });
  return inputs;
}

/** `more` prints everything at once, because the user's terminal can scroll. */
export const more: Program = async (process) => {
  const { operands } = readOptions(process.args, OPTIONS);
  // util-linux's more names each file, unless there is only one and a terminal.
  const hasTitles = isGnu(process.files) && (operands.length > 1 || !process.descriptors.get(0)?.terminal);
  if (!hasTitles || operands.length === 0) return printFiles(process, operands);
  return eachInput(process, operands, async (input, path) => {
    await process.stdout.write(`::::::::::::::\n${path}\n::::::::::::::\n`);
    for await (const bytes of readChunks(input)) await process.stdout.write(bytes);
  });
};

export const less: Program = async (process: Process) => {
  // An argument such as `+G` lists keys to press at the start.
  const startCommands = process.args.filter((arg, i) => i > 0 && arg.startsWith("+"));
  const options = readOptions(
    process.args.filter((arg) => !startCommands.includes(arg)),
    OPTIONS,
  );
  const paths = options.operands;
  const terminal = process.descriptors.get(1)?.terminal && findTerminal(process);
  // With -F, input that fits on one screen is printed without paging. The input's length is not known yet, so treat any
  // input as short enough.
  if (!terminal || options.has("F")) return printFiles(process, paths);
  if (paths.length === 0 && process.descriptors.get(0)?.terminal) throw new CommandError("missing filename");

  const inputs = await openInputs(process, paths);
  if (inputs.length === 0) return 1;

  const name = paths.length === 1 && paths[0] !== "-" ? paths[0] : "";
  const pager = new LessPager({
    name,
    showsLineNumbers: options.has("N"),
    truncatesLines: options.has("S"),
    ignoreCase: options.has("i") || options.has("I"),
  });
  for (const command of startCommands) {
    for (const key of command.slice(1)) pager.press(key);
  }
  return Promise.race([
    feedPager(process, inputs, pager),
    pager.contentReady.then(() => runFullScreen(process, terminal, pager)),
  ]);
};
