/** Decides whether this machine can run a command of `kubectl exec`, a probe or a hook. Pure. */
import { posix } from "node:path";
import { isBuiltin } from "../../../simulation/shell/builtins/index.js";
import { inlineScriptOf, parseScript, type ShellCommand } from "../../../simulation/shell/syntax/index.js";
import type { CommandRequest } from "../messages.js";
import { INSTALLED_PROGRAM } from "./command.js";
import { findCode, SCRIPT_NAME } from "./interpreters.js";

/** The files that the command would see. Relative paths start at its working directory. */
export interface CommandFiles {
  /** Returns the path of a program, for which a name without a slash is looked up on the PATH. */
  findProgram(word: string): string | undefined;
  exists(file: string): boolean;
  /** Returns the text of a file in a volume, which the manifest has supplied. */
  readFromVolume(file: string): string | undefined;
}

export const SHELL = /^(?:ba|da|a)?sh$/;
/** Commands that run their first operand. */
const WRAPPER = /^(?:exec|env|nohup|timeout)$/;
const WRAPPER_ARGUMENT = /^-|^\w+=|^[\d.]+[smhd]?$|^(?:SIG)?(?:KILL|TERM|INT|QUIT)$/;
/** The program of a mapped container is not process 1, but a simulated command reaches it there. */
const USES_PROCESS_1 = /\bkill\b[^;&|\n]*\s1(?![\w>])|\/proc\/1\//;
/** Scripts may call each other in a cycle. */
const MAX_SCRIPTS = 20;

/** Yields the commands in any part of a syntax tree. */
function* listCommands(node: unknown): Iterable<ShellCommand> {
  if (typeof node !== "object" || node === null) return;
  if ("redirections" in node) yield node as ShellCommand;
  for (const child of Object.values(node)) yield* listCommands(child);
}

const PROCESS_1_REASON = "the local program is not process 1";
const describeMissing = (word: string): string => `this machine has no ${word}`;

/** Its methods return why a command must be simulated, or undefined if it can run. */
class CommandCheck {
  private scriptCount = 0;
  private readonly functions = new Set<string>();

  constructor(
    private readonly files: CommandFiles,
    private readonly simulatedPrograms: readonly string[] | undefined,
  ) {}

  /** A word is empty if only the shell can expand it. Such a program is assumed to exist. */
  checkCommand([word, ...args]: readonly string[], isInScript: boolean): string | undefined {
    if (!word || this.functions.has(word)) return undefined;
    const name = posix.basename(word);
    if (WRAPPER.test(name)) {
      const index = args.findIndex((argument) => !WRAPPER_ARGUMENT.test(argument));
      return index < 0 ? undefined : this.checkCommand(args.slice(index), false);
    }
    if (isInScript && isBuiltin(word)) return undefined;
    const program = this.files.findProgram(word);
    if (!program) return this.checkMissing(word);

    const inline = SHELL.test(name) && inlineScriptOf(args);
    if (inline) return this.checkScript(inline.text);
    const code = findCode([name, ...args]);
    const script = code && !code.isInline ? args[code.index - 1] : "";
    // The real image may have a script that the project lacks, such as the output of its build.
    if ((SCRIPT_NAME.test(script) || script.includes("/")) && !this.files.exists(script))
      return this.checkMissing(script);
    const text = this.files.readFromVolume(SHELL.test(name) ? script : program) ?? "";
    return SHELL.test(name) || /^#!.*\b(?:ba|da|a)?sh\b/.test(text) ? this.checkScript(text) : undefined;
  }

  /** If the simulation lacks it too, a client is better served by the rest of its script, and by the real error. */
  private checkMissing(word: string): string | undefined {
    return this.simulatedPrograms?.includes(posix.basename(word)) === false ? undefined : describeMissing(word);
  }

  private checkScript(text = ""): string | undefined {
    if (++this.scriptCount > MAX_SCRIPTS) return undefined;
    if (USES_PROCESS_1.test(text)) return PROCESS_1_REASON;
    const commands = [...listCommands(parseScript(text, true))];
    for (const command of commands) if (command.kind === "function") this.functions.add(command.name);
    return commands
      .values()
      .map((command) => (command.kind === "simple" ? command.words.map(({ plain = "" }) => plain) : []))
      .map((words) => this.checkCommand(words, true))
      .find(Boolean);
  }
}

/** Returns the command line to run, or why the command must be simulated. */
export function planExec(
  { argv: [word = "", ...args], simulatedPrograms }: CommandRequest,
  files: CommandFiles,
): string[] | string {
  // The image may have its programs in another `bin` folder than this machine, and the PATH has the mapping's first.
  const isInstalled = word.startsWith("/") && INSTALLED_PROGRAM.test(word) && files.readFromVolume(word) === undefined;
  const argv = [isInstalled && files.findProgram(posix.basename(word)) ? posix.basename(word) : word, ...args];
  if (!files.findProgram(argv[0])) return describeMissing(word);
  if (USES_PROCESS_1.test(argv.join(" "))) return PROCESS_1_REASON;
  return new CommandCheck(files, simulatedPrograms).checkCommand(argv, false) ?? argv;
}
