import { SystemError } from "../../errors.js";
import type { Handle } from "../../files/files.js";
import type { Process, Program, ProgramInput } from "../../program.js";
import { printError } from "../complain.js";
import { Allocation } from "../memory.js";
import { readOptions } from "../options.js";
import { openInput, readingError } from "../streams.js";
import { isGnu } from "../users.js";
import { countLines } from "./bytes.js";
import { expandNumericOption, parseCount } from "./numbers.js";

const NEWLINE = 10;
const CHUNK_BYTES = 65_536;

interface TailRange {
  readonly amount: number;
  readonly inBytes: boolean;
  /** Set for `+N`, which means that `amount` counts from the start of the input instead of its end. */
  readonly countsFromStart: boolean;
}

/** A file to follow. Only regular files have a `handle` for polling. Other inputs cannot grow after they reach EOF. */
interface TailFile {
  readonly path: string;
  handle: Handle | undefined;
  position: number;
}

async function printFrom(input: ProgramInput, process: Process, { amount, inBytes }: TailRange): Promise<void> {
  let amountToSkip = Math.max(0, amount - 1);
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    let index = 0;
    if (inBytes) {
      index = Math.min(amountToSkip, bytes.length);
      amountToSkip -= index;
    } else
      for (; amountToSkip > 0 && index < bytes.length; amountToSkip--) {
        const end = bytes.indexOf(NEWLINE, index);
        index = end < 0 ? bytes.length : end + 1;
        if (end < 0) break;
      }
    if (index < bytes.length) await process.stdout.write(bytes.subarray(index));
  }
}

async function printLast(input: ProgramInput, process: Process, { amount, inBytes }: TailRange): Promise<void> {
  const chunks: { readonly bytes: Uint8Array; readonly size: number }[] = [];
  const memory = new Allocation(process);
  let total = 0;
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    if (amount === 0) continue;
    const size = inBytes ? bytes.length : countLines(bytes);
    memory.grow(bytes.length);
    chunks.push({ bytes: Uint8Array.from(bytes), size });
    total += size;
    // Drop the oldest chunk only if the others hold more than `amount`. When counting lines, the extra newline marks
    // the start of the first line to print.
    while (total - chunks[0].size > amount) {
      const [oldest] = chunks.splice(0, 1);
      total -= oldest.size;
      memory.grow(-oldest.bytes.length);
    }
  }
  memory.free();
  const rest = Buffer.concat(chunks.map((chunk) => chunk.bytes));
  if (inBytes) return process.stdout.write(rest.subarray(Math.max(0, rest.length - amount)));
  let index = rest.length;
  // Step back one line at a time. `index - 2` skips the newline that ends the line itself.
  for (let left = amount; left > 0 && index > 0; left--)
    index = index < 2 ? 0 : rest.lastIndexOf(NEWLINE, index - 2) + 1;
  if (index < rest.length) await process.stdout.write(rest.subarray(index));
}

/** Opens a regular file. Returns undefined for stdin, pipes, and paths in /proc or /dev other than /dev/shm. */
function openRegularFile(process: Process, path: string): Handle | undefined {
  const isRegular =
    path !== "-" &&
    process.files.kind(path) === "file" &&
    !process.files.stat(path).pipe &&
    !/^\/(dev\/(?!shm\/)|proc\/)/.test(process.files.real(path));
  return isRegular ? process.files.open(path, { read: true }) : undefined;
}

const createFileInput = (process: Process, file: TailFile): ProgramInput => ({
  async read() {
    await process.turn();
    const bytes = file.handle?.read(CHUNK_BYTES);
    file.position += bytes?.length ?? 0;
    return bytes && bytes.length > 0 ? bytes : undefined;
  },
  unread: () => {},
});

/** `-F`: reopens the file if it has been replaced. */
async function reopenIfReplaced(process: Process, file: TailFile): Promise<void> {
  let handle: Handle | undefined;
  try {
    if (file.handle && process.files.stat(file.path).inode === file.handle.stat().inode) return;
    handle = openRegularFile(process, file.path);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    if (file.handle) await printError(process, `${file.path} has become inaccessible: ${error.message}`);
  }
  if (handle)
    await printError(
      process,
      `${file.path} has ${file.handle ? "been replaced" : "appeared"}; following end of new file`,
    );
  file.handle?.close();
  file.handle = handle;
  file.position = 0;
}

async function follow(
  process: Process,
  files: readonly TailFile[],
  intervalMs: number,
  followsByName: boolean,
  formatTitle: (path: string) => string,
): Promise<number> {
  // None of the inputs can grow, so wait until the process is killed.
  if (!followsByName && files.every((file) => !file.handle)) return process.until(new Promise<number>(() => {}));
  let lastPrintedFile = files.at(-1);
  for (;;) {
    await process.sleep(intervalMs);
    let hasGrown = false;
    for (const file of files) {
      if (followsByName) await reopenIfReplaced(process, file);
      if (!file.handle) continue;
      // The file was truncated, so read it again from the start.
      if (file.handle.stat().size < file.position) {
        file.handle.seek(0);
        file.position = 0;
      }
      const input = createFileInput(process, file);
      for (let bytes = await input.read(); bytes; bytes = await input.read()) {
        if (lastPrintedFile !== file) await process.stdout.write(formatTitle(file.path));
        lastPrintedFile = file;
        hasGrown = true;
        await process.stdout.write(bytes);
      }
    }
    if (!hasGrown) process.trace?.onFilePolled(files[0].path);
  }
}

export const tail: Program = async (process) => {
  const options = readOptions(
    expandNumericOption(process.args),
    "n,lines: c,bytes: s,sleep-interval: f,follow F,retry q,quiet,silent v,verbose",
  );
  const inBytes = options.has("c");
  const text = options.value(inBytes ? "c" : "n") ?? "10";
  const range: TailRange = {
    amount: parseCount(text.replace(/^[+-]/, "")),
    inBytes,
    countsFromStart: text.startsWith("+"),
  };
  const followsByName = options.has("F");
  const paths = options.rest.length > 0 ? options.rest : ["-"];
  const hasTitles = options.has("v") || (paths.length > 1 && !options.has("q"));
  const formatTitle = (path: string): string =>
    hasTitles ? `\n==> ${path === "-" ? "standard input" : path} <==\n` : "";
  const files: TailFile[] = [];
  const withGnu = isGnu(process.files);
  let code = 0;
  let hasUnreadableFile = false;
  for (const path of paths)
    try {
      const file: TailFile = { path, handle: openRegularFile(process, path), position: 0 };
      const input = file.handle ? createFileInput(process, file) : openInput(process, path);
      // The first title has no blank line before it.
      await process.stdout.write(files.length === 0 ? formatTitle(path).slice(1) : formatTitle(path));
      files.push(file);
      await (range.countsFromStart ? printFrom : printLast)(input, process, range);
    } catch (error) {
      if (!(error instanceof SystemError) || error.code === "EPIPE") throw error;
      await printError(process, readingError(process, path, error));
      if (followsByName) files.push({ path, handle: undefined, position: 0 });
      hasUnreadableFile ||= error.code !== "EISDIR";
      code = 1;
    }
  if (files.length === 0 && hasUnreadableFile && !withGnu) await printError(process, "no files");
  if (files.length === 0 || !(options.has("f") || followsByName)) return code;
  return follow(process, files, Number(options.value("s") ?? 1) * 1000, followsByName, formatTitle);
};
