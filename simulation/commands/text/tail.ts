import { isOutputError, SystemError, tryCall } from "../../errors.js";
import type { Handle } from "../../files/files.js";
import { runUnobserved } from "../../files/observer.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { printError } from "../../lib/command-line/complain.js";
import { expandNumericOption, parseCount } from "../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, refuse } from "../../lib/command-line/options.js";
import { NEWLINE, openInput, readingError } from "../../lib/io/streams.js";
import { InputCountdown, readEnd } from "./countdown.js";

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

/** How far `tail -f` has got, for a fork of the cluster. A file has no position unless it is open, and still at its path. */
export interface TailProgress {
  readonly files: readonly { readonly path: string; readonly position: number | undefined }[];
  readonly lastPrinted: number;
  readonly nextPollMs: number;
}

async function printFrom(input: ProgramInput, process: Process, { amount, inBytes }: TailRange): Promise<void> {
  const toSkip = new InputCountdown(Math.max(0, amount - 1), inBytes);
  for (let bytes = await input.read(); bytes; bytes = await input.read()) {
    const index = toSkip.consume(bytes);
    if (index < bytes.length) await process.stdout.write(bytes.subarray(index));
  }
}

async function printLast(input: ProgramInput, process: Process, { amount, inBytes }: TailRange): Promise<void> {
  const { rest } = await readEnd(process, input, amount, inBytes);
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

function rewindIfTruncated(file: TailFile): void {
  if (file.handle && file.handle.stat().size < file.position) {
    file.handle.seek(0);
    file.position = 0;
  }
}

function readRange(options: CommandOptions): TailRange {
  if (options.has("c") && options.has("n")) refuse("counting both lines and bytes");
  const inBytes = options.has("c");
  const text = options.value(inBytes ? "c" : "n") ?? "10";
  return {
    amount: parseCount(text.replace(/^[+-]/, "")),
    inBytes,
    countsFromStart: text.startsWith("+"),
  };
}

/** Prints the ends of files, and remembers the files so that it can follow them. */
class TailPrinter {
  readonly files: TailFile[] = [];
  exitCode = 0;
  /** Whether an operand other than a directory could not be read. */
  hasUnreadableFile = false;
  private lastPrintedFile: TailFile | undefined;
  /** The position up to which each followed file has been printed. */
  private printed = new Map<TailFile, number>();
  private readonly followsByName: boolean;
  private readonly hasTitles: boolean;

  constructor(
    private readonly process: Process,
    options: CommandOptions,
  ) {
    this.followsByName = options.has("F");
    this.hasTitles = options.has("v") || (options.operands.length > 1 && !options.has("q"));
  }

  async printRange(path: string, range: TailRange): Promise<void> {
    const { process, files, followsByName } = this;
    try {
      const file: TailFile = { path, handle: openRegularFile(process, path), position: 0 };
      const input = file.handle ? createFileInput(process, file) : openInput(process, path);
      const title = this.formatTitle(path);
      // The first title has no blank line before it.
      await process.stdout.write(files.length === 0 ? title.slice(1) : title);
      files.push(file);
      if (range.countsFromStart) await printFrom(input, process, range);
      else await printLast(input, process, range);
    } catch (error) {
      if (!(error instanceof SystemError) || isOutputError(error)) throw error;
      await printError(process, readingError(process, path, error));
      if (followsByName) files.push({ path, handle: undefined, position: 0 });
      this.hasUnreadableFile ||= error.code !== "EISDIR";
      this.exitCode = 1;
    }
  }

  /** Polls the files and prints what is appended to them. Never returns. */
  async follow(intervalMs: number, resumed?: TailProgress): Promise<number> {
    const { process, files, followsByName } = this;
    for (const { path, position } of resumed?.files ?? []) {
      const handle = position === undefined ? undefined : tryCall(() => openRegularFile(process, path));
      handle?.seek(position ?? 0);
      files.push({ path, handle, position: position ?? 0 });
    }
    this.lastPrintedFile = files.at(resumed?.lastPrinted ?? -1);
    let nextPollAt = process.now() + (resumed?.nextPollMs ?? intervalMs);
    if (!resumed) process.checkpoint?.commit();
    this.printed = new Map(files.map((file) => [file, file.position]));
    process.checkpoint?.keepProgress(() => this.describeProgress(Math.max(0, nextPollAt - process.now())));
    // None of the inputs can grow, so wait until the process is killed.
    if (!followsByName && files.every((file) => !file.handle)) return process.until(new Promise<number>(() => {}));

    for (; ; nextPollAt = process.now() + intervalMs) {
      await process.sleep(nextPollAt - process.now());
      let hasGrown = false;
      for (const file of files) {
        const hasPrinted = await this.printNewData(file);
        hasGrown ||= hasPrinted;
      }
      if (!hasGrown) process.trace?.onFilePolled(files[0].path);
    }
  }

  private describeProgress(nextPollMs: number): TailProgress {
    const { files: view } = this.process;
    const files = this.files.map((file) => {
      const inode = runUnobserved(view, () => tryCall(() => view.stat(file.path).inode));
      const isAtPath = file.handle !== undefined && file.handle.stat().inode === inode;
      return { path: file.path, position: isAtPath ? Math.min(file.position, this.printed.get(file) ?? 0) : undefined };
    });
    return { files, lastPrinted: this.files.indexOf(this.lastPrintedFile as TailFile), nextPollMs };
  }

  /** Returns whether the file had new data. */
  private async printNewData(file: TailFile): Promise<boolean> {
    const { process, followsByName } = this;
    if (followsByName) await reopenIfReplaced(process, file);
    if (!file.handle) return false;
    rewindIfTruncated(file);

    let hasGrown = false;
    const input = createFileInput(process, file);
    for (let bytes = await input.read(); bytes; bytes = await input.read()) {
      if (this.lastPrintedFile !== file) await process.stdout.write(this.formatTitle(file.path));
      hasGrown = true;
      await process.stdout.write(bytes);
      this.lastPrintedFile = file;
      this.printed.set(file, file.position);
      process.checkpoint?.commit();
    }
    return hasGrown;
  }

  private formatTitle(path: string): string {
    if (!this.hasTitles) return "";
    return `\n==> ${path === "-" ? "standard input" : path} <==\n`;
  }
}

export const tail: Program = async (process) => {
  // `--retry` alone follows nothing.
  const follows = process.args.some((arg) => /^(-[qv]*f|--follow)/.test(arg));
  const args = process.args.map((arg) => (arg === "--follow=name" || (arg === "--retry" && follows) ? "-F" : arg));
  const options = readOptions(
    expandNumericOption(args),
    "n,lines: c,bytes: s,sleep-interval: f,follow F --retry q,quiet,silent v,verbose",
  );
  const range = readRange(options);
  const paths = options.operands.length > 0 ? options.operands : ["-"];
  const withGnu = isGnu(process.files);

  const printer = new TailPrinter(process, options);
  const intervalMs = Number(options.value("s") ?? 1) * 1000;
  const resumed = process.checkpoint?.takeProgress<TailProgress>();
  if (resumed) return printer.follow(intervalMs, resumed.progress);
  for (const path of paths) await printer.printRange(path, range);
  if (printer.files.length === 0) {
    if (printer.hasUnreadableFile && !withGnu) await printError(process, "no files");
    return printer.exitCode;
  }

  if (!options.has("f") && !options.has("F")) return printer.exitCode;
  return printer.follow(intervalMs);
};
