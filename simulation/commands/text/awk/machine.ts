import { countWork, isYieldDue, type Pausable } from "../../../../api/machinery/work.js";
import { SystemError, WriteError } from "../../../errors.js";
import type { Process } from "../../../kernel/program.js";
import { runPausable } from "../../../kernel/scheduling/turns.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { toBinaryString } from "../../../lib/io/bytes.js";
import { ENTRY_OVERHEAD, VariableMemory } from "../../../lib/process/memory.js";
import { Regex } from "../../../lib/regex/index.js";
import { formatNumber } from "../../../lib/text/format.js";
import { type AwkDialect, MAX_INT32 } from "./dialect.js";
import { RecordFields } from "./record.js";
import type { AwkStreams } from "./streams.js";
import { type AwkArray, type AwkValue, type AwkVariable, estimateSize, InputText, toNumber, toText } from "./values.js";

const STEPS_PER_INSTRUCTION = 5;

/** One step of a compiled program. It returns a promise when it has to wait. */
export type AwkInstruction = (machine: AwkMachine) => void | Promise<void>;

interface AwkFrame {
  readonly locals: AwkVariable[];
  readonly returnAddress: number;
}

export type AwkJump = "next" | "nextfile" | "exit";

const MAX_FRAMES = 20_000;

/** The initial values of awk's built-in variables. */
const BUILTIN_VARIABLES = {
  FS: " ",
  OFS: " ",
  ORS: "\n",
  RS: "\n",
  CONVFMT: "%.6g",
  OFMT: "%.6g",
  SUBSEP: "\x1c",
  NR: 0,
  FNR: 0,
  RSTART: 0,
  RLENGTH: -1,
  FILENAME: "",
};

/** The records of awk's input files. Both the main loop and a plain `getline` read from it. */
export interface MainInput {
  next(): Promise<string | undefined>;
}

/**
 * A stack machine for compiled awk programs. For speed, instructions return a promise only when they must block or
 * yield.
 */
export class AwkMachine {
  /** The operand stack. Besides scalars, it holds the regular expressions and arrays that are passed to functions. */
  readonly stack: unknown[] = [];
  readonly globals = new Map<string, AwkVariable>();
  readonly record: RecordFields;
  locals: AwkVariable[] = [];
  /** The index of the next instruction, or -1 once the program has stopped. */
  programCounter = 0;
  /** Why the program stopped before its end. */
  stopReason: AwkJump | undefined;
  exitCode = 0;
  unfinishedLines = 0;
  mainInput: MainInput | undefined;
  /** The seed that `srand()` last set. */
  seed: number | undefined;
  /** The state of the generator behind `rand()`. */
  randomState = 0;
  private readonly convfmt: AwkVariable;
  private readonly subsep: AwkVariable;
  private readonly frames: AwkFrame[] = [];
  readonly memory: VariableMemory;

  constructor(
    readonly process: Process,
    readonly dialect: AwkDialect,
    readonly streams: AwkStreams,
    private readonly instructions: readonly AwkInstruction[],
  ) {
    this.memory = new VariableMemory(process, () => this.measureMemory());
    for (const [name, value] of Object.entries(BUILTIN_VARIABLES)) this.globalVariable(name).value = value;
    this.convfmt = this.globalVariable("CONVFMT");
    this.subsep = this.globalVariable("SUBSEP");

    const [FS, OFS, RS] = ["FS", "OFS", "RS"].map((name) => this.globalVariable(name));
    const record = new RecordFields({ FS, OFS, RS }, dialect, (value) => this.toText(value));
    this.record = record;
    this.globals.set("NF", {
      get value() {
        return record.count;
      },
      set value(count) {
        record.resize(toNumber(count as AwkValue));
      },
    });

    const environment = [...process.env].map(([name, value]): [string, AwkValue] => [
      toBinaryString(name),
      new InputText(toBinaryString(value)),
    ]);
    this.globalVariable("ENVIRON").value = new Map(environment);
  }

  globalVariable(name: string): AwkVariable {
    const variable = this.globals.get(name);
    if (variable) return variable;
    if (this.dialect.unsimulatedNames?.test(name)) refuse(`the variable ${name}`);
    return this.globals.getOrInsert(name, { value: undefined });
  }

  setElement(array: AwkArray, key: string, value: AwkValue): void {
    array.set(key, value);
    this.memory.recordWrite(ENTRY_OVERHEAD + key.length + estimateSize(value));
  }

  private measureMemory(): number {
    const variables = [...this.globals.values(), ...this.locals, ...this.frames.flatMap((frame) => frame.locals)];
    // An array that was passed to a function is held by several variables. The Set makes sure that it is counted once.
    const values = new Set(variables.map(({ value }) => value));
    return [...values].reduce((sum: number, value) => sum + estimateSize(value), 0);
  }

  /** Runs from an instruction index until the program ends or stops. Returns a promise only when it must wait. */
  run(address: number): Promise<void> | undefined {
    this.programCounter = address;
    this.stack.length = 0;
    this.frames.length = 0;
    this.unfinishedLines = 0;
    const wait = this.runUntilBlocked();
    return wait && this.resume(wait);
  }

  stop(stopReason?: AwkJump): void {
    this.stopReason = stopReason;
    this.programCounter = -1;
  }

  call(address: number, locals: AwkVariable[]): void {
    if (this.frames.length >= MAX_FRAMES) throw new CommandError("Too many calls within calls");
    for (const { value } of locals) if (typeof value === "string") this.memory.recordWrite(value.length);
    this.frames.push({ locals: this.locals, returnAddress: this.programCounter });
    this.locals = locals;
    this.programCounter = address;
  }

  popFrame(): void {
    const frame = this.frames.pop();
    if (!frame) throw new CommandError("return outside of a function");
    this.locals = frame.locals;
    this.programCounter = frame.returnAddress;
  }

  /** The format for converting numbers to strings (CONVFMT). */
  get conversionFormat(): string {
    return toText(this.convfmt.value as AwkValue, "%.6g");
  }

  push(value: unknown): void {
    // Whichever instruction takes a text may read all of it.
    if (typeof value === "string") countWork(value.length);
    else if (value instanceof InputText) countWork(value.text.length);
    this.stack.push(value);
  }

  /** Runs the rest of an instruction. Returns a promise only if it has to pause. */
  finish(work: Pausable<void>): Promise<void> | undefined {
    return work.next().done ? undefined : runPausable(this.process, work);
  }

  pop(): AwkValue {
    return this.stack.pop() as AwkValue;
  }

  popText(): string {
    return this.toText(this.pop());
  }

  toText(value: AwkValue, format?: string): string {
    if (typeof value === "string") return value;
    const isFloat = this.dialect.isOldMawk && typeof value === "number" && Math.abs(value) > MAX_INT32;
    const numberFormat = format ?? this.conversionFormat;
    return isFloat ? formatNumber(numberFormat, value) : toText(value, numberFormat);
  }

  /** Pops `count` subscripts and joins them with SUBSEP. */
  popKey(count: number): string {
    if (count === 1) return this.popText();
    return this.stack
      .splice(-count)
      .map((value) => this.toText(value as AwkValue))
      .join(this.toText(this.subsep.value as AwkValue));
  }

  regex(value: unknown): Regex {
    return value instanceof Regex ? value : this.dialect.toRegex(this.toText(value as AwkValue));
  }

  /** Reads a line for `getline`. Returns 0 at EOF, or -1 if the source cannot be read. */
  async readLine(from: "main" | "file" | "command", name: string): Promise<InputText | 0 | -1> {
    let line: string | undefined;
    try {
      if (from === "main") line = await this.mainInput?.next();
      else {
        await this.streams.flush();
        if (this.dialect.isMawk && this.process.files.kind(name) === "directory") refuse("getline from a directory");
        const reader = this.streams.openInput(from, name);
        if (!reader) return -1;
        line = await reader.next(this.toText(this.globalVariable("RS").value as AwkValue));
        if (line !== undefined && from === "command") this.incrementCounter("NR");
      }
    } catch (error) {
      if (!(error instanceof SystemError) || error instanceof WriteError) throw error;
      return -1;
    }
    return line === undefined ? 0 : new InputText(line);
  }

  /** Increments a record counter. */
  incrementCounter(name: "NR" | "FNR"): void {
    const globalVariable = this.globalVariable(name);
    globalVariable.value = toNumber(globalVariable.value as AwkValue) + 1;
  }

  private async resume(firstWait: Promise<void>): Promise<void> {
    let wait: Promise<void> | undefined = firstWait;
    while (wait) {
      await wait;
      wait = this.runUntilBlocked();
    }
  }

  private runUntilBlocked(): Promise<void> | undefined {
    while (this.programCounter >= 0) {
      const wait = this.instructions[this.programCounter++](this);
      if (wait) return wait;

      if (!isYieldDue(STEPS_PER_INSTRUCTION)) continue;
      const turn = this.process.turn();
      if (turn) return turn;
    }
    return undefined;
  }
}
