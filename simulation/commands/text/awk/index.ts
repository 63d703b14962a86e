import { SystemError } from "../../../errors.js";
import { isGnu } from "../../../files/users.js";
import type { Program } from "../../../kernel/program.js";
import { printError, tryOrReport, withErrorExitCode } from "../../../lib/command-line/complain.js";
import { readOptions, UsageError } from "../../../lib/command-line/options.js";
import { readProgram, toBinaryString } from "../../../lib/io/bytes.js";
import { openInput } from "../../../lib/io/streams.js";
import { withRegexLimit } from "../../../lib/regex/index.js";
import { findAwkDialect } from "./dialect.js";
import { AwkMachine, type MainInput } from "./machine.js";
import { AwkParser } from "./parse.js";
import { RecordReader } from "./reader.js";
import { type AwkEntryPoints, Compiler } from "./statements.js";
import { AwkStreams } from "./streams.js";
import { AwkLexer, decodeAwkEscapes } from "./tokens.js";
import { type AwkValue, InputText, toNumber } from "./values.js";

const ASSIGNMENT = /^([A-Za-z_]\w*)=([\s\S]*)$/;

/** Reads the files in ARGV in order. Operands such as `a=b` assign variables between files. */
class Operands implements MainInput {
  /** Whether a file could not be opened or read. */
  hasFailed = false;
  private argIndex = 1;
  private hasTriedInput = false;
  private reader: RecordReader | undefined;
  private close = (): void => {};

  constructor(private readonly machine: AwkMachine) {}

  /** The next record, if it is already buffered. */
  takeBuffered(): string | undefined {
    return this.countRecord(this.reader?.takeBuffered(this.separator));
  }

  async next(): Promise<string | undefined> {
    for (;;) {
      if (!this.reader && !(await this.openNextFile())) return undefined;
      const buffered = this.takeBuffered();
      if (buffered !== undefined) return buffered;
      // Flush first, so that the user sees all output before awk blocks on input.
      await this.machine.streams.stdout.flush();
      try {
        const record = await this.reader?.next(this.separator);
        if (record !== undefined) return this.countRecord(record);
      } catch (error) {
        if (!(error instanceof SystemError)) throw error;
        await printError(this.machine.process, error.message);
        this.hasFailed = true;
      }
      this.skipFile();
    }
  }

  /** Skips the rest of the current file. */
  skipFile(): void {
    this.close();
    this.reader = undefined;
  }

  private get separator(): string {
    return this.machine.toText(this.machine.globalVariable("RS").value as AwkValue);
  }

  private countRecord(record: string | undefined): string | undefined {
    if (record === undefined) return undefined;
    this.machine.incrementCounter("NR");
    this.machine.incrementCounter("FNR");
    return record;
  }

  private async openNextFile(): Promise<boolean> {
    const { machine } = this;
    const words = machine.globalVariable("ARGV").value as Map<string, AwkValue>;
    while (this.argIndex < toNumber(machine.globalVariable("ARGC").value as AwkValue)) {
      const key = String(this.argIndex++);
      const word = machine.toText(machine.dialect.isBusybox ? words.getOrInsert(key, undefined) : words.get(key));
      if (word === "") continue;
      if (tryAssign(machine, word)) continue;
      this.hasTriedInput = true;
      if (await this.openFile(Buffer.from(word, "latin1").toString())) return true;
    }
    // Without any file operand, read stdin once.
    if (this.hasTriedInput) return false;
    this.hasTriedInput = true;
    return this.openFile("-");
  }

  private async openFile(path: string): Promise<boolean> {
    const input = await tryOrReport(this.machine.process, path, () => openInput(this.machine.process, path));
    if (!input) {
      this.hasFailed = true;
      return false;
    }
    this.reader = new RecordReader(this.machine.process, input, this.machine.dialect);
    this.close = input.close;
    this.machine.globalVariable("FILENAME").value = toBinaryString(path);
    this.machine.globalVariable("FNR").value = 0;
    return true;
  }
}

/** Applies an operand of the form `name=value`. Returns false for any other operand. */
function tryAssign(machine: AwkMachine, word: string): boolean {
  const [, name, value] = ASSIGNMENT.exec(word) ?? [];
  if (name === undefined) return false;
  machine.globalVariable(name).value = new InputText(decodeAwkEscapes(value, machine.dialect));
  return true;
}

/** Reads every record, and runs the main rules on it if there are any. */
async function processRecords(machine: AwkMachine, { rules }: AwkEntryPoints, input: Operands): Promise<void> {
  for (let record = await input.next(); record !== undefined; record = input.takeBuffered() ?? (await input.next())) {
    machine.record.set(record);
    if (rules === undefined) continue;
    const wait = machine.run(rules);
    if (wait) await wait;
    if (machine.stopReason === "exit") return;
    if (machine.stopReason === "nextfile") input.skipFile();
  }
}

async function execute(machine: AwkMachine, entryPoints: AwkEntryPoints, input: Operands): Promise<number> {
  if (entryPoints.begin !== undefined) await machine.run(entryPoints.begin);
  const readsInput = entryPoints.rules !== undefined || entryPoints.end !== undefined;
  if (readsInput && machine.stopReason !== "exit") await processRecords(machine, entryPoints, input);
  // The END rules run even after an `exit` in BEGIN or in a main rule.
  if (entryPoints.end !== undefined) await machine.run(entryPoints.end);
  await machine.streams.closeAll();

  if (machine.exitCode || !input.hasFailed) return machine.exitCode;
  return isGnu(machine.process.files) ? 2 : 1;
}

export const awk: Program = withErrorExitCode([1, 2], async (process) => {
  const options = readOptions(process.args, "+ F,field-separator: v,assign: f,file: e,source:");
  const { lines, operands } = await readProgram(process, options, "no program");
  const dialect = findAwkDialect(process);
  const lexer = new AwkLexer(lines.join("\n"), options.value("f") ?? "cmd. line", dialect);
  const program = withRegexLimit(() => new AwkParser(lexer).parse());
  const compiler = new Compiler(program.functions, dialect);
  const entryPoints = compiler.compileProgram(program);
  const machine = new AwkMachine(process, dialect, new AwkStreams(process, dialect), compiler.instructions);

  const separator = options.value("F");
  // POSIX: `-F t` sets the field separator to a tab.
  if (separator !== undefined)
    machine.globalVariable("FS").value =
      separator === "t" ? "\t" : decodeAwkEscapes(toBinaryString(separator), dialect);
  for (const word of options.values("v")) {
    if (!tryAssign(machine, toBinaryString(word))) throw new UsageError(`invalid -v argument '${word}'`);
  }
  machine.globalVariable("ARGC").value = operands.length + 1;
  machine.globalVariable("ARGV").value = new Map(
    ["awk", ...operands].map((word, i): [string, AwkValue] => [String(i), new InputText(toBinaryString(word))]),
  );

  const input = new Operands(machine);
  machine.mainInput = input;
  return execute(machine, entryPoints, input);
});
