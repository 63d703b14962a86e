import { resultOrError } from "../../../../api/machinery/unless-throws.js";
import { SystemError } from "../../../errors.js";
import type { Process, Program } from "../../../kernel/program.js";
import { DEV_NULL } from "../../../kernel/streams/descriptor.js";
import { isApplet } from "../../../lib/command-line/applets.js";
import { printErrorAndReturn } from "../../../lib/command-line/complain.js";
import { parseCount } from "../../../lib/command-line/numbers.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../../lib/command-line/options.js";
import { fromBinaryString, requireInput, toBinaryString } from "../../../lib/io/bytes.js";
import { openInput } from "../../../lib/io/streams.js";
import { decodeSedEscapes } from "../../../lib/regex/replace.js";
import { readConfirmation } from "../../files/confirm.js";
import { MAX_COMMAND_LENGTH, splitAtDelimiter, splitWords, type XargsWord } from "./split.js";

const EXIT_CODES = { commandFailed: 123, commandAborted: 124, commandKilled: 125, cannotRun: 126, notFound: 127 };

const MAX_SIGNAL = 64;

/** Thrown to make xargs print a message and exit with `code`. */
class XargsExit extends Error {
  constructor(
    readonly code: number,
    text: string,
  ) {
    super(text);
  }
}

class Xargs {
  code = 0;
  private readonly running = new Set<Promise<void>>();

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
  ) {}

  async run(args: readonly string[]): Promise<void> {
    const { process, options } = this;
    if (options.has("t") || options.has("p"))
      await process.stderr.write(`${args.join(" ")}${options.has("p") ? " ?..." : "\n"}`);
    if (options.has("p") && !(await readConfirmation(process, openInput(process, "/dev/tty")))) return;

    const descriptors = new Map(process.descriptors);
    if (!options.has("a") || isApplet(process)) descriptors.set(0, DEV_NULL);
    const exited = resultOrError(SystemError, () => process.run({ args, descriptors }).exited);
    if (exited instanceof SystemError) {
      const code = exited.code === "ENOENT" ? EXIT_CODES.notFound : EXIT_CODES.cannotRun;
      throw new XargsExit(code, `${args[0]}: ${exited.message}`);
    }

    const completion = process.until(exited).then((code) => this.checkExitCode(args[0], code));
    // Avoid an unhandled rejection. `waitForSlot` rethrows the error later.
    completion.catch(() => {});
    this.running.add(completion);
    // `-P 0` means no limit.
    const maxProcesses = options.has("P") ? parseCount(options.value("P") as string) || Number.POSITIVE_INFINITY : 1;
    if (this.running.size >= maxProcesses) await this.waitForSlot();
  }

  async waitForAll(): Promise<void> {
    while (this.running.size > 0) await this.waitForSlot();
  }

  private async waitForSlot(): Promise<void> {
    // Find which task finishes first. Each task is wrapped in an array, because `then` would otherwise unwrap the
    // promise.
    const [finishedTask] = await Promise.race([...this.running].map((task) => task.then(() => [task] as const)));
    this.running.delete(finishedTask);
  }

  private checkExitCode(name: string, code: number): void {
    if (code === 255) throw new XargsExit(EXIT_CODES.commandAborted, `${name}: exited with status 255; aborting`);
    if (code > 128 && code <= 128 + MAX_SIGNAL)
      throw new XargsExit(EXIT_CODES.commandKilled, `${name}: killed by signal ${code - 128}`);
    if (code !== 0) this.code = EXIT_CODES.commandFailed;
  }
}

/** `-I`: runs the command once for each item, which replaces the placeholder. */
async function runForEachItem(
  runner: Xargs,
  words: AsyncIterable<XargsWord>,
  command: readonly string[],
  placeholder: string,
): Promise<void> {
  for await (const { text } of words) {
    const item = fromBinaryString(text).trimStart();
    if (item !== "") await runner.run(command.map((word) => word.replaceAll(placeholder, () => item)));
  }
}

function readLimit(options: CommandOptions, letter: string): number {
  const text = options.value(letter);
  return text === undefined ? Number.POSITIVE_INFINITY : parseCount(text) || refuse(`-${letter} 0`);
}

/** Runs the command repeatedly, each time with as many words as the limits allow. */
async function runBatches(
  runner: Xargs,
  words: AsyncIterable<XargsWord>,
  command: readonly string[],
  options: CommandOptions,
): Promise<void> {
  const maxWords = readLimit(options, "n");
  const maxLines = readLimit(options, "L");
  const maxLength = Math.min(MAX_COMMAND_LENGTH, readLimit(options, "s"));
  const baseCommandLength = command.reduce((sum, word) => sum + word.length + 1, 0);
  if (baseCommandLength >= maxLength) refuse("a command that leaves no room for arguments");

  let items: string[] = [];
  let commandLength = baseCommandLength;
  let lineCount = 0;
  let hasRun = false;
  const runBatch = async (): Promise<void> => {
    await runner.run([...command, ...items]);
    items = [];
    commandLength = baseCommandLength;
    lineCount = 0;
    hasRun = true;
  };

  for await (const { text, endsLine } of words) {
    if (text === options.value("E")) break;
    const lengthWithSeparator = text.length + 1;
    if (items.length > 0 && commandLength + lengthWithSeparator > maxLength) await runBatch();
    commandLength += lengthWithSeparator;
    if (commandLength > maxLength) throw new UsageError("argument line too long");
    items.push(fromBinaryString(text));
    if (endsLine) lineCount++;
    if (items.length >= maxWords || lineCount >= maxLines) await runBatch();
  }

  // With empty input, the command still runs once, unless `-r` is given.
  const mustRunOnce = !hasRun && !options.has("r");
  if (items.length > 0 || mustRunOnce) await runBatch();
}

const OPTIONS =
  "+ 0,null r,no-run-if-empty t,verbose p,interactive x,exit a,arg-file: I,replace: n,max-args: s,max-chars: P,max-procs: L,max-lines: d,delimiter: E:";

export const xargs: Program = async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const command = options.operands.length > 0 ? options.operands : ["echo"];
  const input = requireInput(process, options.value("a") ?? "-");
  let delimiter: string | undefined;
  if (options.has("0")) delimiter = "\0";
  else if (options.has("d")) delimiter = decodeSedEscapes(toBinaryString(options.value("d") as string));
  else if (options.has("I")) delimiter = "\n";
  const words = delimiter === undefined ? splitWords(input) : splitAtDelimiter(process, input, delimiter);

  const placeholder = options.value("I");
  process.checkpoint?.children.keepEnded();
  const runner = new Xargs(process, options);
  try {
    if (placeholder === undefined) await runBatches(runner, words, command, options);
    else await runForEachItem(runner, words, command, placeholder);
    await runner.waitForAll();
    return runner.code;
  } catch (error) {
    if (!(error instanceof XargsExit)) throw error;
    return printErrorAndReturn(process, error.message, error.code);
  }
};
