/** Runs a simple command: assignments, functions, built-in commands and programs. */

import { OutOfMemory, SystemError, WriteError } from "../../errors.js";
import { type Child, waitForChild } from "../../kernel/child.js";
import { isNotSimulatedError } from "../../kernel/unsimulated.js";
import { STRING_OVERHEAD } from "../../lib/process/memory.js";
import { findBuiltin } from "../builtins/index.js";
import {
  ExecRequest,
  FATAL_STATUS,
  RedirectionError,
  ShellError,
  ShellExit,
  ShellSyntaxError,
  unsimulatedError,
} from "../errors.js";
import { evaluateArithmetic } from "../expansion/arithmetic.js";
import { expandBraces } from "../expansion/braces.js";
import { yieldIfDue } from "../expansion/extglob.js";
import { MAX_FIELDS } from "../expansion/fields.js";
import { elementOf, expandSubscript } from "../expansion/parameters.js";
import { arithmeticContext, expandToString, expandWords, resolveSubscript } from "../expansion/words.js";
import { createTerminalGate, waitInForeground } from "../interactive/foreground.js";
import type { TerminalGate } from "../interactive/gate.js";
import { type ExpandedCommand, once, Resources } from "../state/journal.js";
import { GETOPTS_START, type Shell, type ShellBuiltin } from "../state/shell.js";
import { elementsOf } from "../state/variables.js";
import { type Steps, wait } from "../steps.js";
import { forDialect } from "../syntax/dialect.js";
import { DECLARATION_COMMANDS, SPECIAL_BUILTINS, startsWithKey } from "../syntax/parser.js";
import { literalWord } from "../syntax/scanner.js";
import type { Assignment, ShellCommand, ShellWord } from "../syntax/tree.js";
import { findProgram, NOT_EXECUTABLE_CODE, reportFatalSignal, withProgramPath } from "./programs.js";
import { redirect } from "./redirect.js";
import { runCommand } from "./run.js";
import { runPreservingStatus } from "./source.js";
import { beforeCommand } from "./supervised.js";
import { printTrace, quoteForTrace } from "./trace.js";

type SimpleCommand = ShellCommand & { readonly kind: "simple" };

function* expandCommand(shell: Shell, parsed: SimpleCommand): Steps<ExpandedCommand> {
  shell.line = parsed.line;
  shell.substitutionStatus = 0;
  const expand = parsed.words.some((word) => word.assignment) ? expandDeclaration : expandWords;
  const args = parsed.words.length > 0 ? yield* expand(shell, parsed.words) : [];
  if (args.length === 0) return { args, command: parsed };

  const [name] = args;
  const unsimulated = findUnsimulatedUse(shell, parsed, args);
  if (unsimulated) throw unsimulatedError(unsimulated);
  shell.process.onShellCommand?.(shell.sourcedFileName ?? shell.name, parsed.line, args);
  beforeCommand(shell, name, parsed.words);
  const command = shell.options.has("xtrace") ? yield* traceCommand(shell, parsed, args) : parsed;
  return { args, command, shellFunction: shell.functions.get(name) };
}

/** `isLast` means that the shell exits after this command, so a program may replace the shell. */
export function* runSimple(shell: Shell, parsed: SimpleCommand, isLast: boolean): Steps<number> {
  const { journal } = shell;
  const { position } = journal;
  const { args, command, shellFunction } =
    journal.begin<ExpandedCommand>() ?? journal.finish(position, yield* expandCommand(shell, parsed));
  if (!shellFunction) shell.lastArgument = args.at(-1) ?? "";
  if (args.length === 0) return yield* runAssignments(shell, command);

  const [name] = args;
  const builtin = shellFunction ? undefined : findBuiltin(shell.dialect, name);
  if (!shellFunction && !builtin) return yield* runProgram(shell, command, args, isLast && shell.traps.isEmpty);
  if (name === "exec") return yield* runExec(shell, command, args);

  let undo: (() => void) | undefined;
  try {
    if (command.redirections.length > 0) undo = yield* redirect(shell, command.redirections);
  } catch (error) {
    return yield* reportFailure(shell, error, name);
  }

  const { assignments } = command;
  const hasTemporaryScope = assignments.length > 0 && !keepsAssignments(shell, name);
  if (hasTemporaryScope && journal.isFirstTime()) shell.variables.pushScope(shell.isBash);
  try {
    for (const assignment of assignments) yield* once(journal, assignForCommand(shell, assignment, hasTemporaryScope));
    const arrays = arrayArgumentsOf(command);
    const readOnlyBefore = arrays.filter((array) => isReadOnly(shell, array));
    const status = shellFunction
      ? yield* callFunction(shell, shellFunction.body, args)
      : yield* callBuiltin(shell, builtin as ShellBuiltin, args);
    // An array argument, as in `declare a=(1 2)`, is passed by name only, and assigned after the command.
    shell.lastArgument = args[args.length - 1];
    for (const array of arrays) yield* assignArrayArgument(shell, array, readOnlyBefore.includes(array));
    return status;
  } finally {
    if (hasTemporaryScope) shell.variables.popScope();
    undo?.();
    closeSubstitutions(shell);
  }
}

function findUnsimulatedUse(
  shell: Shell,
  { assignments, words }: SimpleCommand,
  args: readonly string[],
): string | undefined {
  const [name, next = ""] = args;
  const hasAssignments = assignments.length > 0;
  // The variable would end with the scope of these assignments.
  if (hasAssignments && shell.functionDepth > 0 && /\b(?:local|declare|typeset)\b/.test(name === "eval" ? next : name))
    return "an assignment before a declaration";
  if (shell.isBash && assignments.some((assignment) => assignment.name === "SECONDS"))
    return "SECONDS before a command";
  if (shell.shoptOptions.has("posix") && SPECIAL_BUILTINS.has(name) && (hasAssignments || shell.functions.has(name)))
    return `the special treatment of ${name} with -o posix`;
  // Dash does not split the assignments of a declaration, even if it learns the command's name only now.
  const declarer = name === "command" ? next : name;
  const isSplit = shell.isDash && args.length > words.length && words[0].plain !== declarer;
  return isSplit && DECLARATION_COMMANDS.has(declarer) ? `an unquoted value after an indirect ${declarer}` : undefined;
}

function arrayArgumentsOf({ words }: SimpleCommand): Assignment[] {
  const arrays: Assignment[] = [];
  for (const { assignment } of words) if (assignment?.items) arrays.push(assignment);
  return arrays;
}

/** In POSIX shells, assignments before a special built-in command stay in effect after the command. */
const keepsAssignments = (shell: Shell, name: string): boolean => !shell.isBash && SPECIAL_BUILTINS.has(name);

const isReadOnly = (shell: Shell, { name }: Assignment): boolean => shell.variables.find(name)?.isReadOnly === true;

/** Applies an assignment that precedes a function or a built-in command, as in `IFS=: read a b`. */
function* assignForCommand(shell: Shell, assignment: Assignment, hasTemporaryScope: boolean): Steps<string> {
  const value = yield* expandAssignedValue(shell, assignment);
  if (shell.isBash && isReadOnly(shell, assignment)) throw unsimulatedError("a read-only variable before a command");
  if (hasTemporaryScope) shell.variables.makeLocal(assignment.name);
  shell.variables.set(assignment.name, value);
  if (hasTemporaryScope) shell.variables.export(assignment.name);
  return value;
}

function* assignArrayArgument(shell: Shell, array: Assignment, wasReadOnly: boolean): Steps<void> {
  if (wasReadOnly || !isReadOnly(shell, array)) return yield* assign(shell, array);
  // The command has just made the array read-only, as in `readonly a=(1 2)`. Allow this one assignment.
  const variable = shell.variables.find(array.name);
  if (variable) variable.isReadOnly = false;
  yield* assign(shell, array);
  shell.variables.getWritable(array.name).isReadOnly = true;
}

export const hookOf = ({ traps, shoptOptions, functionDepth }: Shell, event: "DEBUG" | "RETURN"): string | undefined =>
  traps.get(event, shoptOptions.has("functrace") ? 0 : functionDepth);

/** Runs the DEBUG or RETURN trap, unless one is already running. */
export function* runHook(shell: Shell, event: "DEBUG" | "RETURN"): Steps<void> {
  const text = hookOf(shell, event);
  if (!text || shell.isInDebugOrReturnTrap) return;
  shell.isInDebugOrReturnTrap = true;
  try {
    yield* wait(runPreservingStatus(shell, text));
  } finally {
    shell.isInDebugOrReturnTrap = false;
  }
}

/** Closes the descriptors of process substitutions, once the command that used them has finished. */
function closeSubstitutions(shell: Shell): void {
  for (const fd of shell.substitutionFds.splice(0)) shell.process.assign(fd, undefined);
}

/** Expands a command's words. Assignment arguments, as in `export a=$b`, are not split into fields. */
function* expandDeclaration(shell: Shell, words: readonly ShellWord[]): Steps<string[]> {
  const args: string[] = [];
  for (const word of words) {
    const { assignment } = word;
    if (!assignment) {
      for (const field of yield* expandWords(shell, [word])) args.push(field);
    } else if (assignment.items) args.push(assignment.name);
    else {
      const value = yield* expandToString(shell, assignment.value, true);
      args.push(`${assignment.name}${assignment.isAppend ? "+" : ""}=${value}`);
    }
  }
  return args;
}

/** The value that `=` or `+=` gives a variable, or one of its elements. */
export function combineValue(shell: Shell, name: string, text: string, isAppend: boolean, key = "0"): string {
  const old = isAppend ? (elementOf(shell, name, key) ?? "") : "";
  if (!shell.variables.find(name)?.isInteger) return old + text;
  return String(evaluateArithmetic(old ? `${old}+(${text || 0})` : text, arithmeticContext(shell)));
}

function* expandAssignedValue(shell: Shell, { name, value, isAppend }: Assignment, key?: string): Steps<string> {
  return combineValue(shell, name, value.plain ?? (yield* expandToString(shell, value, true)), isAppend, key);
}

/**
 * Assigns a whole array (`items`), one element (`index`) or a scalar. `isAppend` means `+=`. A variable with
 * `isAssociative` is an associative array. Throws ShellError.
 */
function* assign(shell: Shell, assignment: Assignment): Steps<void> {
  const { name, index, items } = assignment;
  const { variables } = shell;
  if (items && variables.find(name)?.isAssociative && !startsWithKey(items[0]))
    return yield* assignKeyValuePairs(shell, assignment, items);

  if (items) yield* assignArray(shell, assignment, items);
  else if (index) {
    const key = yield* expandSubscript(shell, name, index);
    variables.setItem(name, key, yield* expandAssignedValue(shell, assignment, key));
  } else variables.set(name, yield* expandAssignedValue(shell, assignment));
  if (shell.options.has("allexport")) variables.export(name);
}

/** Returns the elements that an array assignment keeps: with `+=`, all. An existing scalar becomes element 0. */
const keptElements = (shell: Shell, { name, isAppend }: Assignment): Map<string, string> =>
  new Map(isAppend ? elementsOf(shell.variables.find(name)) : []);

/** Assigns an associative array from alternating keys and values, as in `declare -A m=(a 1 b 2)`. */
function* assignKeyValuePairs(shell: Shell, assignment: Assignment, items: readonly ShellWord[]): Steps<void> {
  const elements = keptElements(shell, assignment);
  const fields = yield* expandWords(shell, items);
  for (let i = 0; i < fields.length; i += 2) elements.set(fields[i], fields[i + 1] ?? "");
  shell.variables.setItems(assignment.name, elements);
}

/** Matches `[key]=value`. */
const KEYED_ITEM = /^\[([^\]]*)\]=(.*)$/s;

/** Returns the key and the value of `[key]=value`, and nothing for an ordinary item. */
function* expandKeyedItem(shell: Shell, name: string, word: ShellWord): Steps<readonly string[]> {
  const isAssociative = shell.variables.find(name)?.isAssociative;
  const hasKey = startsWithKey(word) && word.parts.some((part) => part.kind === "text" && /\]\+?=/.test(part.text));
  if (!hasKey && !isAssociative) return [];
  const [, key, text] = KEYED_ITEM.exec(yield* expandToString(shell, word)) ?? [];
  // In an indexed array, bash expands braces first, and all values before any key.
  const isExpandedEarlier = !isAssociative && (/\+\+|--|=/.test(key) || expandBraces(word).length > 1);
  if (key === undefined || text.startsWith("~") || isExpandedEarlier)
    throw unsimulatedError(`an item in the list of ${name}`);
  return [isAssociative ? key : resolveSubscript(shell, name, key), text];
}

function indexAfter(keys: Iterable<string>): number {
  let next = 0;
  for (const key of keys) if (Number(key) >= next) next = Number(key) + 1;
  return next;
}

/** Runs `a+=(…)` without copying or searching the array. */
function* appendElements(shell: Shell, name: string, words: readonly ShellWord[]): Steps<void> {
  const { variables } = shell;
  const fields = yield* expandWords(shell, words);
  const array = variables.find(name);
  let index = array?.nextIndex ?? indexAfter(array?.items?.keys() ?? []);
  for (const field of fields) {
    variables.setItem(name, String(index++), field);
    yield* yieldIfDue(shell);
  }
  variables.getWritable(name).nextIndex = index || undefined;
}

function* assignArray(shell: Shell, assignment: Assignment, items: readonly ShellWord[]): Steps<void> {
  const { name, isAppend } = assignment;
  const old = shell.variables.find(name);
  if (isAppend && old?.items && !items.some(startsWithKey)) return yield* appendElements(shell, name, items);
  const elements = keptElements(shell, assignment);
  // Items without an explicit `[key]=` continue after the highest existing index.
  let nextIndex = indexAfter(elements.keys());
  for (const word of items) {
    const [key, text] = yield* expandKeyedItem(shell, name, word);
    if (key !== undefined) {
      if (key.startsWith("-") && !old?.isAssociative) throw new ShellError(`${name}: bad array subscript`);
      elements.set(key, text);
      nextIndex = Number(key) + 1;
    } else {
      for (const field of yield* expandWords(shell, [word])) {
        elements.set(String(nextIndex++), field);
        if (elements.size > MAX_FIELDS) throw new OutOfMemory();
        yield* yieldIfDue(shell);
      }
    }
  }
  shell.variables.setItems(name, elements);
}

/** Runs a command that has only assignments and redirections. */
const runAssignments = (shell: Shell, command: SimpleCommand): Steps<number> =>
  command.redirections.length === 0 ? assignAll(shell, command.assignments) : assignWithRedirections(shell, command);

/** Bash redirects last, and the others first. */
function* assignWithRedirections(shell: Shell, { assignments, redirections }: SimpleCommand): Steps<number> {
  // A saved shell goes on in the order in which it has begun.
  const assignsFirst = shell.isBash || (shell.journal.isReplaying && !shell.journal.hasResourcesNext);
  if (assignsFirst) yield* assignAll(shell, assignments);
  let undo: (() => void) | undefined;
  try {
    undo = yield* redirect(shell, redirections);
    return assignsFirst ? shell.substitutionStatus : yield* assignAll(shell, assignments);
  } catch (error) {
    return yield* reportFailure(shell, error);
  } finally {
    undo?.();
  }
}

function* assignAll(shell: Shell, assignments: readonly Assignment[]): Steps<number> {
  for (const assignment of assignments) {
    const { position } = shell.journal;
    if (shell.journal.begin()) continue;
    yield* assign(shell, assignment);
    shell.journal.finish(position, true);
    if (!shell.options.has("xtrace")) continue;
    const value = assignment.items ? "(...)" : quoteForTrace(shell.get(assignment.name) ?? "", shell.dialect);
    yield* wait(printTrace(shell, `${assignment.name}=${value}`));
  }
  shell.causes.current = shell.causes.ofSubstitution;
  return shell.substitutionStatus;
}

/** Reports an error that ends only the command. In dash and ash, any but that of a redirection ends the script. */
export function* reportFailure(shell: Shell, error: unknown, name = ""): Steps<number> {
  if (shell.isDash && FATAL_BUILTINS.has(name)) throw error;
  if (!(error instanceof ShellError) || isNotSimulatedError(error.message)) throw error;
  if (!shell.isBash && !(error instanceof RedirectionError) && !error.isInHereDoc) throw error;
  const status = yield* wait(shell.reportError(error));
  return shell.dialect === "ash" ? 1 : status;
}

/** The sourced files that have defined functions, by their bodies. A restored snapshot does not know them. */
export const FILES_OF_FUNCTIONS = new WeakMap<ShellCommand, string | undefined>();

function* callFunction(shell: Shell, body: ShellCommand, [name, ...args]: readonly string[]): Steps<number> {
  const { loopDepth, callStack, callers, journal, line } = shell;
  const { isReplaying } = journal;
  const positional = journal.remember(shell.positional);
  // Recursion keeps the arguments of every level.
  const heldBytes = callStack.includes(name) ? args.reduce((sum, arg) => sum + STRING_OVERHEAD + arg.length, 0) : 0;
  if (heldBytes > 0) shell.process.allocate(heldBytes);
  shell.callStack = [name, ...(callStack.length === 0 && shell.hasScriptName ? ["main"] : callStack)];
  if (shell.isBash) shell.callers = [{ file: FILES_OF_FUNCTIONS.get(body), line }, ...callers];
  shell.loopDepth = 0;
  shell.functionDepth++;
  if (!isReplaying) {
    shell.positional = args;
    shell.variables.pushScope();
    shell.getoptsOfCallers.push(shell.getoptsPosition);
    if (!shell.isBash) shell.getoptsPosition = GETOPTS_START;
  }
  try {
    const status = yield* shell.withNestingLimit(() => runCommand(shell, body, false));
    if (!shell.traps.isEmpty) yield* runHook(shell, "RETURN");
    shell.line = line;
    if (shell.pendingJump?.kind !== "return") return status;
    shell.pendingJump = undefined;
    return shell.status;
  } finally {
    // In dash and ash, the position of `getopts` belongs to the arguments, and in bash to OPTIND.
    const outerPosition = shell.getoptsOfCallers.pop() ?? shell.getoptsPosition;
    const hasOwnPosition = shell.isBash && shell.variables.isLocal("OPTIND");
    if (!shell.isBash) shell.getoptsPosition = outerPosition;
    shell.variables.popScope();
    if (hasOwnPosition) shell.getoptsPosition = outerPosition;
    if (heldBytes > 0) shell.process.allocate(-heldBytes);
    shell.traps.returnTo(--shell.functionDepth);
    shell.loopDepth = loopDepth;
    shell.callStack = callStack;
    shell.callers = callers;
    shell.positional = positional;
  }
}

/** Built-in commands whose errors end a script. */
const FATAL_BUILTINS = new Set([...SPECIAL_BUILTINS, "local", "source"]);

function isFatalBuiltinError(shell: Shell, name: string, error: ShellError | ShellSyntaxError): boolean {
  const isFatal =
    error instanceof ShellError
      ? forDialect(error.status, "bash") === FATAL_STATUS
      : isNotSimulatedError(error.message);
  return isFatal || (!shell.isBash && FATAL_BUILTINS.has(name));
}

function printSystemError(shell: Shell, name: string, error: SystemError): Promise<void> {
  const message = `write error: ${error.message}`;
  if (error instanceof WriteError) return shell.printAppletError([`${name}: I/O error`, message, message]);
  return shell.printError(error.code === "EPIPE" || error.code === "EBADF" ? message : error.message);
}

function* callBuiltin(shell: Shell, builtin: ShellBuiltin, args: readonly string[]): Steps<number> {
  const outerCommand = shell.currentBuiltin;
  shell.currentBuiltin = args[0];
  shell.causes.beginBuiltin(args);
  const checkpoint = shell.journal.isStarted ? shell.process.checkpoint : undefined;
  if (checkpoint && shell.journal.isFirstTime()) checkpoint.commit();
  try {
    const status = builtin(shell, args);
    return typeof status === "number" ? status : yield status;
  } catch (error) {
    if (error instanceof ShellError || error instanceof ShellSyntaxError) {
      error.command ??= shell.currentBuiltin;
      if (isFatalBuiltinError(shell, args[0], error)) throw error;
      return yield* wait(shell.reportError(error));
    }
    if (!(error instanceof SystemError)) throw error;
    yield* wait(printSystemError(shell, args[0], error));
    return 1;
  } finally {
    checkpoint?.endBuiltin();
    shell.currentBuiltin = outerCommand;
  }
}

/** `exec`: makes the redirections permanent, and replaces the shell with the program, if one is given. */
function* runExec(shell: Shell, command: SimpleCommand, args: readonly string[]): Steps<number> {
  let rest = args.slice(1);
  // Skip the options of `exec`. Only `-a` takes a value.
  if (/^-[al] (?:.* )?-c /.test(rest.join(" "))) throw unsimulatedError(`exec ${rest[0]} for a shell`);
  if (/^-[acl]/.test(rest[0] ?? "")) shell.warnOfIgnored(`exec ${rest[0]}`);
  while (/^-[acl]/.test(rest[0] ?? "")) rest = rest.slice(rest[0] === "-a" ? 2 : 1);
  if (rest[0] === "--" && !shell.isDash) rest = rest.slice(1);

  try {
    yield* redirect(shell, command.redirections, false);
  } catch (error) {
    const status = yield* reportFailure(shell, error);
    if (shell.isInteractive || shell.isBash) return status;
    throw new ShellExit(status);
  }
  if (rest.length === 0) return shell.isBash ? 0 : yield* assignAll(shell, command.assignments);

  const env = yield* buildEnvironment(shell, command);
  const outerCommand = shell.currentBuiltin;
  shell.currentBuiltin = "exec";
  const programOrStatus = yield* wait(findProgram(shell, rest, env));
  shell.currentBuiltin = outerCommand;
  if (typeof programOrStatus !== "number") throw new ExecRequest(programOrStatus.args, env);
  if (shell.isInteractive) return programOrStatus;
  throw new ShellExit(rest[0] === "" && !shell.isBash ? NOT_EXECUTABLE_CODE : programOrStatus);
}

function* buildEnvironment(shell: Shell, { assignments }: SimpleCommand): Steps<ReadonlyMap<string, string>> {
  if (assignments.length === 0) return shell.variables.environment();
  const entries = yield* once(shell.journal, expandAssignments(shell, assignments));
  return new Map([...shell.variables.environment(), ...entries]);
}

/** Starts a program as a child, or in place of the shell. Returns the status if it cannot be started. */
function* startProgram(
  shell: Shell,
  command: SimpleCommand,
  args: readonly string[],
  isLast: boolean,
): Steps<{ readonly child: Child; readonly gate?: TerminalGate | undefined } | number> {
  let undo: (() => void) | undefined;
  try {
    const env = withProgramPath(shell, args[0], yield* buildEnvironment(shell, command));
    const replacesShell = isLast && shell.substitutionFds.length === 0;
    if (command.redirections.length > 0) undo = yield* redirect(shell, command.redirections, !replacesShell);
    const programOrStatus = yield* wait(findProgram(shell, args, env));
    if (typeof programOrStatus === "number") return programOrStatus;
    if (replacesShell) throw new ExecRequest(programOrStatus.args, env);
    const gated = createTerminalGate(shell);
    const terminal = gated && { descriptors: gated.descriptors, leads: true as const };
    return { child: shell.start({ ...programOrStatus, env, ...terminal }), gate: gated?.gate };
  } catch (error) {
    return yield* reportFailure(shell, error);
  } finally {
    undo?.();
  }
}

function* runProgram(shell: Shell, command: SimpleCommand, args: readonly string[], isLast: boolean): Steps<number> {
  const { process, journal } = shell;
  const { position } = journal;
  const [restored] = journal.begin<Resources>()?.children ?? [];
  const started = restored ? { child: restored } : yield* startProgram(shell, command, args, isLast);
  if (typeof started === "number") return started;
  const { child, gate } = started;
  if (!restored) journal.finish(position, new Resources([child]));
  const status = yield* wait(
    gate ? waitInForeground(shell, [child], gate, shell.currentCommandText) : waitForChild(process, child),
  );
  if (child.endedBy) yield* reportFatalSignal(shell, child);
  shell.traps.throwIfInterrupted();
  closeSubstitutions(shell);
  return status;
}

/** Expands the assignments before a command to names and values. Each value can refer to the earlier assignments. */
function* expandAssignments(shell: Shell, assignments: readonly Assignment[]): Steps<[string, string][]> {
  const { variables, journal } = shell;
  const entries: [string, string][] = [];
  if (journal.isFirstTime()) variables.pushScope();
  try {
    for (const assignment of assignments) {
      const value = yield* once(journal, expandAssignedValue(shell, assignment));
      if (shell.isBash && isReadOnly(shell, assignment)) {
        yield* wait(shell.printError(`${assignment.name}: readonly variable`));
        continue;
      }
      entries.push([assignment.name, value]);
      variables.makeLocal(assignment.name);
      variables.set(assignment.name, value);
    }
    return entries;
  } finally {
    variables.popScope();
  }
}

/** Prints a command for `set -x`. Returns it with its assignments expanded, so that substitutions run only once. */
function* traceCommand(shell: Shell, command: SimpleCommand, args: readonly string[]): Steps<SimpleCommand> {
  const entries = yield* once(shell.journal, expandAssignments(shell, command.assignments));
  const texts = entries.map(([name, value]) => `${name}=${quoteForTrace(value, shell.dialect)}`);
  const words = args.map((word) => quoteForTrace(word, shell.dialect));
  if (shell.isBash) {
    // Bash prints each assignment on its own line.
    for (const text of texts) yield* wait(printTrace(shell, text));
    yield* wait(printTrace(shell, words.join(" ")));
  } else {
    yield* wait(printTrace(shell, [...texts, ...words].join(" ")));
  }
  return {
    ...command,
    assignments: entries.map(([name, value]) => ({ name, isAppend: false, value: literalWord(value) })),
  };
}
