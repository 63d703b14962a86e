/** Recognizes commands that only wait, so that starting them can be deferred. Anything in doubt is not idle. */

import { baseName } from "../../images/programs.js";
import type { CommandList, Redirection, ShellCommand, ShellWord, WordPart } from "../../shell/syntax/tree.js";

/** The words of a simple command. `$` stands for a word that is known only at run time. */
export type Words = readonly string[];

/** What a script may rely on. */
export interface ScriptContext {
  /** Whether the image has a working program of this name or path. */
  hasProgram(name: string): boolean;
  /** Whether the image's variables are known, so that expanding one cannot be a gap in the simulation. */
  readonly knowsVariables: boolean;
}

export interface IdleScript {
  readonly seconds: number;
  /** Whether the script handles a signal. */
  readonly hasTrap: boolean;
}

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3600, d: 86_400 };
const FOREVER = Number.POSITIVE_INFINITY;
/** Programs that only print, and cannot fail without arguments. */
const PRINTING_PROGRAMS = new Set(["date", "hostname", "env", "printenv", "uname"]);
const TRAPPED_SIGNAL = /^(?:TERM|INT|QUIT|HUP|EXIT)$/;

/** Whether expanding a word can neither fail nor depend on files. */
const isSimplePart = (part: WordPart, context: ScriptContext): boolean => {
  if (part.kind === "quotes") return part.parts.every((inner) => isSimplePart(inner, context));
  if (part.kind === "text") return part.isQuoted || !/[*?[]/.test(part.text);
  return part.kind === "parameter" && !part.operator && !part.index && (context.knowsVariables || part.name === "!");
};

const isSimpleWord = ({ plain, parts }: ShellWord, context: ScriptContext): boolean =>
  plain !== undefined || parts.every((part) => isSimplePart(part, context));

const isHarmlessRedirection = ({ operator, target: { plain } }: Redirection): boolean =>
  operator === ">&" ? plain === "1" || plain === "2" : operator === ">" && plain === "/dev/null";

function wordsOf(command: ShellCommand, context: ScriptContext): Words | undefined {
  if (command.kind !== "simple" || command.assignments.length > 0) return undefined;
  const isSimple =
    command.redirections.every(isHarmlessRedirection) && command.words.every((word) => isSimpleWord(word, context));
  return isSimple ? command.words.map(({ plain }) => plain ?? "$") : undefined;
}

/**
 * Lists the commands of a script without pipes and `||`. A background command is followed by the word list `["&"]`.
 * Returns undefined for any other script.
 */
function flatten(list: CommandList, context: ScriptContext): (Words | ShellCommand)[] | undefined {
  const commands: (Words | ShellCommand)[] = [];
  for (const { first, rest, isBackground } of list) {
    if (rest.some(({ isAnd }) => !isAnd) || (isBackground && rest.length > 0)) return undefined;
    for (const { commands: stages, isNegated, isTimed } of [first, ...rest.map(({ pipeline }) => pipeline)]) {
      if (stages.length !== 1 || isNegated || isTimed) return undefined;
      commands.push(wordsOf(stages[0], context) ?? stages[0]);
    }
    if (isBackground) commands.push(["&"]);
  }
  return commands;
}

const isWords = (command: Words | ShellCommand | undefined): command is Words => Array.isArray(command);

/** Whether a command succeeds at once, and has no effect outside the shell and its log. */
function isPreamble(command: Words | ShellCommand, context: ScriptContext): boolean {
  if (!isWords(command)) return false;
  const [name = "", ...args] = command;
  if (name === "echo" || name === ":" || name === "true") return true;
  if (name === "set") return args.length > 0 && args.every((arg) => /^-[ex]+$/.test(arg));
  if (name === "export") return args.length > 0 && args.every((arg) => /^(?!PATH=)[A-Za-z_]\w*=/.test(arg));
  if (name === "trap") return args.length > 1 && args.slice(1).every((signal) => TRAPPED_SIGNAL.test(signal));
  return args.length === 0 && PRINTING_PROGRAMS.has(name) && context.hasProgram(name);
}

/** Returns how long `sleep` or `tail -f /dev/null` waits, or 0 for any other command. */
export function waitSeconds([name = "", ...args]: Words, context: ScriptContext): number {
  const program = baseName(name);
  if ((program !== "sleep" && program !== "tail") || !context.hasProgram(name)) return 0;
  if (program === "tail") return /^-[fF] \/dev\/null$/.test(args.join(" ")) ? FOREVER : 0;
  if (args.length !== 1) return 0;
  if (args[0] === "infinity") return FOREVER;
  const [, number, unit = ""] = /^(\d{1,12}(?:\.\d+)?)([smhd]?)$/.exec(args[0]) ?? [];
  return number === undefined ? 0 : Number(number) * SECONDS_PER_UNIT[unit];
}

const withoutExec = (words: Words): Words => (words[0] === "exec" ? words.slice(1) : words);

/** Returns how long `sleep N` or `sleep N & wait` waits, if only `exit`, `true` or `false` follows. Otherwise 0. */
function finalWaitSeconds([first, ...rest]: readonly (Words | ShellCommand)[], context: ScriptContext): number {
  if (!isWords(first) || !rest.every(isWords)) return 0;
  const after = rest.map((words) => words.join(" ")).join(";");
  const isFinal = /^(?:&;wait(?: \$)?(?:;|$))?(?:true|false|:|exit(?: \d+)?)?$/.test(after);
  return isFinal ? waitSeconds(withoutExec(first), context) : 0;
}

/** Whether the command is a loop such as `while true; do sleep 30; done`. */
function isEndlessWait(command: Words | ShellCommand | undefined, context: ScriptContext): boolean {
  if (!command || isWords(command) || command.kind !== "while" || command.isUntil) return false;
  const [test, body] = [flatten(command.test, context), flatten(command.body, context)];
  if (!test || !body || command.redirections.length > 0) return false;
  const commands = [...test, ...body].filter(
    (words) => !isWords(words) || !/^(?:true|:|&|wait(?: \$)?)$/.test(words.join(" ")),
  );
  const hasBackgroundSleep = body.some((words) => isWords(words) && words[0] === "&");
  const waits = !hasBackgroundSleep || body.some((words) => isWords(words) && words[0] === "wait");
  return waits && commands.length === 1 && isWords(commands[0]) && waitSeconds(commands[0], context) > 0;
}

/** Splits a script after its preamble. Returns undefined if it is not a simple sequence of commands. */
function splitPreamble(list: CommandList, context: ScriptContext) {
  const commands = flatten(list, context);
  const end = commands?.findIndex((command) => !isPreamble(command, context)) ?? -1;
  if (!commands || end < 0) return undefined;
  const hasTrap = commands.slice(0, end).some((command) => isWords(command) && command[0] === "trap");
  return { hasTrap, rest: commands.slice(end) };
}

/** Returns how long a script waits, if it does nothing else but print some lines first. */
export function analyzeIdleScript(list: CommandList, context: ScriptContext): IdleScript | undefined {
  const { hasTrap = false, rest = [] } = splitPreamble(list, context) ?? {};
  // A trap runs when the current `sleep` ends, and a late start would shift the loop's sleeps.
  if (rest.length === 1 && !hasTrap && isEndlessWait(rest[0], context)) return { seconds: FOREVER, hasTrap };
  const seconds = finalWaitSeconds(rest, context);
  return seconds > 0 ? { seconds, hasTrap } : undefined;
}

/** Returns the last command of a script, if the script is certain to reach it at once. */
export function mainCommandOf(list: CommandList, context: ScriptContext): Words | undefined {
  const [command, ...more] = splitPreamble(list, context)?.rest ?? [];
  return isWords(command) && more.length === 0 ? withoutExec(command) : undefined;
}
