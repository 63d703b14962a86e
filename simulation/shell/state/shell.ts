/**
 * The state of a running shell, and how it reports errors. A subshell inherits what the constructor copies, and a
 * fork or a snapshot what ../interpreter/continuation.ts saves, so consider both for a new field.
 */
import { SystemError } from "../../errors.js";
import type { Child } from "../../kernel/child.js";
import type { Process, ProcessStart } from "../../kernel/program.js";
import type { Descriptor } from "../../kernel/streams/descriptor.js";
import { warnOfIgnored } from "../../kernel/unsimulated.js";
import { readNextChunk } from "../../lib/io/streams.js";
import { FATAL_STATUS, ShellError, ShellSyntaxError, UnsetVariableError, unsimulatedError } from "../errors.js";
import { runCoroutine, type Steps } from "../steps.js";
import { type Dialect, forDialect, type PerDialect } from "../syntax/dialect.js";
import { inlineScriptOf } from "../syntax/index.js";
import type { ShellFunction } from "../syntax/tree.js";
import { ShellCauses } from "./causes.js";
import type { CommandHistory } from "./command-history.js";
import type { CompletionRule } from "./completion-rule.js";
import { Jobs } from "./jobs.js";
import { Journal, Resources } from "./journal.js";
import type { ShellOption } from "./options.js";
import { type CallSite, specialParameter } from "./special.js";
import { Traps } from "./traps.js";
import { ShellVariables } from "./variables.js";

/** A pending `break`, `continue` or `return`. */
interface ControlTransfer {
  readonly kind: "break" | "continue" | "return";
  /** The number of enclosing loops that `break` or `continue` applies to. */
  levels: number;
  /** The operand of `return`. */
  readonly status?: number;
}

/** The index that `getopts` is at, as OPTIND shows it, and the offset within the word, or 0 to start again. */
type GetoptsPosition = { readonly index: number; readonly offset: number };
export const GETOPTS_START: GetoptsPosition = { index: 1, offset: 0 };

/** The maximum nesting depth of functions, sourced files and `eval`. */
const MAX_DEPTH = 1000;
const STACK_UNWIND_INTERVAL = 16;
export class Shell {
  readonly variables: ShellVariables;
  readonly functions: Map<string, ShellFunction>;
  readonly aliases: Map<string, string>;
  readonly options: Set<ShellOption>;
  /** The options of bash's `shopt`. */
  readonly shoptOptions: Set<string>;
  /** Where the shell has found scripts, by PATH and name. */
  readonly scriptPaths = new Map<string, string>();
  ignoredAtStart: readonly string[] = [];
  readonly jobs = new Jobs();
  readonly journal = new Journal();
  readonly traps: Traps;
  readonly causes: ShellCauses;
  positional: readonly string[] = [];
  /** The script or shell name (`$0`). */
  name: string;
  /** Whether the shell runs a script file or was given a name. If so, errors include the line number. */
  hasScriptName = false;
  isInteractive = false;
  /** Set in an interactive shell and its subshells, whose errors have no line number. */
  isInInteractiveSession = false;
  currentCommandText = "";
  /** What bash's syntax errors call the running code if it does not come from a file: `-c` or `eval`. */
  inlineSourceName: string | undefined;
  /** The file that is being sourced with `.`. Bash includes it in error messages. */
  sourcedFileName: string | undefined;
  isSourcing = false;
  /** The exit status of the last command (`$?`). */
  status = 0;
  /** The exit status of the last `$(…)`. A command with only assignments, such as `a=$(false)`, returns this status. */
  substitutionStatus = 0;
  /** `$$`: the top-level shell's PID, even in subshells. */
  readonly pid: number;
  /** `$_`. A copy needs no saved value, because the command in progress sets it again. */
  lastArgument = "";
  line = 0;
  /** The line of the last simple command, subshell or test. Bash's ERR trap has it after a failed redirection. */
  lastLeafLine: number | undefined;
  pendingJump: ControlTransfer | undefined;
  loopDepth = 0;
  functionDepth = 0;
  /** The call stack, innermost function first. In bash it also includes sourced files and the script. */
  callStack: readonly string[] = [];
  /** Where the entries of `callStack` come from. A replay rebuilds them. */
  callers: readonly CallSite[] = [];
  /** Descriptors of process substitutions, closed after the current command. */
  substitutionFds: number[] = [];
  /** The exit codes of the last pipeline. */
  pipeStatus: readonly number[] = [];
  getoptsPosition = GETOPTS_START;
  /** The positions that `getopts` had before each running function. */
  getoptsOfCallers: GetoptsPosition[] = [];
  /** Greater than 0 while a condition runs, which suspends `set -e`. */
  conditionDepth = 0;
  /** The name of the running builtin, which prefixes error messages. */
  currentBuiltin: string | undefined;
  /** The current nesting depth of functions, sourced files and `eval`. */
  depth = 0;
  isInDebugOrReturnTrap = false;
  history: CommandHistory | undefined;
  /** The tab completion rules, by command name. */
  readonly completions: Map<string, CompletionRule>;
  /** The directory stack, most recent first. */
  directoryStack: readonly string[] = [];
  startedAt: number;
  /** Set once the EXIT trap runs, with the status of the script. */
  exitTrap: { readonly text: string; readonly status: number } | undefined;

  constructor(
    public process: Process,
    readonly dialect: Dialect,
    readonly parent?: Shell,
  ) {
    this.variables = parent ? parent.variables.fork() : new ShellVariables(process.env);
    this.variables.onMemoryChange = (bytes) => this.process.allocate(bytes);
    this.causes = new ShellCauses(this, parent?.causes);
    this.variables.findCause = () => this.causes.ofOperand;
    this.variables.interceptAssignment = (name, text) => this.interceptAssignment(name, text);
    this.variables.onOptindChange = (text = "1") => (this.getoptsPosition = { index: Number(text), offset: 1 });
    this.functions = new Map(parent?.functions);
    this.aliases = new Map(parent?.aliases);
    this.options = new Set(parent?.options);
    this.shoptOptions = new Set(parent?.shoptOptions);
    this.completions = new Map(parent?.completions);
    this.traps = new Traps(process, parent?.traps, this.isBash && this.shoptOptions.has("errtrace"));
    this.name = process.args[0];
    this.pid = process.pid;
    this.startedAt = process.dateNow();
    if (!parent) return;

    this.positional = parent.positional;
    this.name = parent.name;
    this.hasScriptName = parent.hasScriptName;
    this.inlineSourceName = parent.inlineSourceName;
    this.sourcedFileName = parent.sourcedFileName;
    this.isSourcing = parent.isSourcing;
    this.callStack = parent.callStack;
    this.callers = parent.callers;
    this.getoptsPosition = parent.getoptsPosition;
    this.pipeStatus = parent.pipeStatus;
    // In dash and ash, `break` ends a subshell that is inside a loop.
    if (!this.isBash) this.loopDepth = parent.loopDepth;
    this.currentBuiltin = parent.currentBuiltin;
    this.status = parent.status;
    this.pid = parent.pid;
    this.line = parent.line;
    this.lastArgument = parent.lastArgument;
    this.depth = parent.depth;
    this.conditionDepth = parent.conditionDepth;
    this.functionDepth = parent.functionDepth;
    this.startedAt = parent.startedAt;
    this.directoryStack = parent.directoryStack;
    this.jobs.lastPid = parent.jobs.lastPid;
    this.history = parent.history;
    this.isInInteractiveSession = parent.isInInteractiveSession;
  }

  get isBash(): boolean {
    return this.dialect === "bash";
  }

  get isDash(): boolean {
    return this.dialect === "dash";
  }

  /** Whether the script is the argument of `-c`. */
  get hasInlineScript(): boolean {
    return inlineScriptOf(this.process.args.slice(1)) !== undefined;
  }

  /** Says that something has no effect. Unlike a refusal, that leaves the script's result valid. */
  warnOfIgnored(what: string): void {
    this.process.background(warnOfIgnored(this.process, [what]));
  }

  /** Handles the variables that mean something to the shell. Returns true if the value must not be stored. */
  private interceptAssignment(name: string, text: string): boolean {
    const hasFile = (path = ""): boolean => this.process.files.kind(path) === "file";
    if (name === "RANDOM" && !this.isDash) this.warnOfIgnored("a seed for RANDOM");
    else if (!this.isBash) return false;
    else if (name === "SECONDS") this.startedAt = this.process.dateNow() - (Number(text) || 0) * 1000;
    else if (name === "GLOBIGNORE" && text !== "") throw unsimulatedError(name);
    else if (name === "SHELLOPTS") throw new ShellError(`${name}: readonly variable`);
    else if (name === "HISTFILESIZE" && !this.isInInteractiveSession && hasFile(this.get("HISTFILE")))
      throw unsimulatedError("truncating the history file");
    else return false;
    return true;
  }

  /** The value of a scalar parameter. */
  get(name: string): string | undefined {
    const variable = this.variables.find(name);
    this.causes.ofOperand ??= name === "?" ? this.causes.ofStatus : variable?.cause;
    if (variable) return variable.items ? variable.items.get("0") : variable.value;
    if (/^\d/.test(name)) return Number(name) === 0 ? this.name : this.positional[Number(name) - 1];
    if (!this.isBash || name !== "BASH_COMMAND") return specialParameter(this, name);
    // Scripts print it in an error message, so it is empty rather than refused.
    this.warnOfIgnored(`$${name}`);
    return "";
  }

  /** Prints an error with the script name and line. */
  async printError(message: PerDialect<string>, line = this.line, name = this.currentBuiltin): Promise<void> {
    const command = name === undefined ? "" : `${name}: `;
    const linePrefix = this.isInInteractiveSession ? "" : `line ${line}: `;
    const dashPrefix = `${line}: ${command}`;
    const ashPrefix = this.hasScriptName || command ? `${command}${linePrefix}` : "";
    const bashPrefix = `${linePrefix}${command}`;
    const prefixes = [dashPrefix, ashPrefix, bashPrefix] as const;
    const scriptName = this.isInInteractiveSession ? this.name : (this.sourcedFileName ?? this.name);
    await this.printStderr(
      `${scriptName}: ${forDialect(prefixes, this.dialect)}${forDialect(message, this.dialect)}\n`,
    );
  }

  private async printSyntaxError({
    messages,
    line,
    sourceLine,
    file,
    command = this.currentBuiltin,
  }: ShellSyntaxError): Promise<void> {
    if (!this.isBash) return this.printError(messages, line, command);
    const isTypedAtPrompt = this.isInInteractiveSession && file === undefined;
    const isSourcedAtPrompt = this.isInInteractiveSession && file !== undefined;
    const name = isSourcedAtPrompt ? `${this.name}: ${file}` : (this.sourcedFileName ?? this.name);
    const sourcePrefix = this.inlineSourceName === undefined ? "" : `${this.inlineSourceName}: `;
    const linePrefix = isTypedAtPrompt ? "" : `line ${line}: `;
    const location = `${name}: ${sourcePrefix}${linePrefix}`;
    const quotedSource = sourceLine === undefined || isTypedAtPrompt ? "" : `${location}\`${sourceLine}'\n`;
    await this.printStderr(`${location}${forDialect(messages, "bash")}\n${quotedSource}`);
  }

  /** Prints an error, and returns the status. */
  async reportError(error: ShellSyntaxError | ShellError): Promise<number> {
    if (error instanceof ShellSyntaxError) {
      this.causes.current = undefined;
      await this.printSyntaxError(error);
      if (error.isCertain !== undefined) this.process.trace?.onScriptError(error.isCertain);
      return 2;
    }
    await this.printError(error.messages, this.line, error.command ?? this.currentBuiltin);
    if (!(error instanceof UnsetVariableError)) return forDialect(error.status, this.dialect);
    this.process.trace?.onScriptError(false);
    if (!this.isBash) return 2;
    return this.hasInlineScript && !this.options.has("errexit") ? FATAL_STATUS : 1;
  }

  /** Prints an error of a builtin that busybox implements as an applet. In ash, such an error has no line number. */
  async printAppletError(message: PerDialect<string>): Promise<void> {
    if (this.dialect === "ash")
      await this.printStderr(`${this.name.slice(this.name.lastIndexOf("/") + 1)}: ${forDialect(message, "ash")}\n`);
    else await this.printError(message);
  }

  /** Writes to standard error, if it is open. */
  async printStderr(text: string): Promise<void> {
    try {
      await this.process.stderr.write(text);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
    }
  }

  /** Prepares an interactive shell to continue after an error. */
  reset(): void {
    this.pendingJump = undefined;
    this.currentBuiltin = undefined;
    this.substitutionFds = [];
  }

  /**
   * Runs a function, a sourced file or `eval` under a depth limit. Every `STACK_UNWIND_INTERVAL` levels, it continues
   * in a microtask, so that the JavaScript stack does not overflow.
   */
  *withNestingLimit<T>(run: () => Steps<T>): Steps<T> {
    if (this.depth >= MAX_DEPTH) throw new ShellError("maximum nesting level exceeded");
    this.depth++;
    try {
      if (this.depth % STACK_UNWIND_INTERVAL === 0) return yield Promise.resolve().then(() => runCoroutine(run()));
      return yield* run();
    } finally {
      this.depth--;
    }
  }

  /** Starts a child that the shell waits for. A shell that continues in a copy gets the child of its origin. */
  startOnce(start: () => Child): Child {
    return this.journal.call(() => new Resources([start()])).children[0];
  }

  /** Starts a child. Throws SystemError if the program no longer exists, and ShellError at the process limit. */
  start(start: ProcessStart): Child {
    try {
      return this.process.run(start);
    } catch (error) {
      if (!(error instanceof SystemError) || error.code !== "EAGAIN") throw error;
      throw new ShellError(["Cannot fork", `can't fork: ${error.message}`, `fork: ${error.message}`], [2, 2, 254]);
    }
  }

  /** Reads the next bytes of a stream; undefined at its end. */
  async readChunk({ source }: Descriptor): Promise<Uint8Array | undefined> {
    if (!source) throw new SystemError("EBADF");
    await this.process.turn();
    return readNextChunk(this.process, source);
  }
}

/** `args[0]` is its name. Returns the exit status. A ShellError ends the script, and a SystemError is printed. */
export type ShellBuiltin = (shell: Shell, args: readonly string[]) => number | Promise<number>;
