/**
 * Runs commands: lists, pipelines and compound commands. The functions are coroutines (see steps.ts). Branches and
 * loops are reported to the supervisor, which stops simulating a script whose result depends on an unsimulated program
 * (see supervised.ts).
 */

import { isYieldDue } from "../../../api/machinery/work.js";
import { SIGNALS } from "../../../containers/contract/index.js";
import type { Cause } from "../../kernel/causes.js";
import { type Child, waitForChild } from "../../kernel/child.js";
import { DEV_NULL } from "../../kernel/streams/descriptor.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { ShellError, ShellExit, unsimulatedError } from "../errors.js";
import { matchesPattern } from "../expansion/extglob.js";
import { expandToNumber, expandToPattern, expandToString, expandWords } from "../expansion/words.js";
import { createTerminalGate } from "../interactive/foreground.js";
import { once, Resources } from "../state/journal.js";
import type { Shell } from "../state/shell.js";
import { isVariableName } from "../state/variables.js";
import { type Steps, wait } from "../steps.js";
import type { AndOrList, CommandList, Pipeline, ShellCommand, ShellWord } from "../syntax/tree.js";
import { isEndlessLoop } from "./endless-loops.js";
import { reportFatalSignal } from "./programs.js";
import { redirect } from "./redirect.js";
import { FILES_OF_FUNCTIONS, hookOf, reportFailure, runHook, runSimple } from "./simple.js";
import { runPreservingStatus } from "./source.js";
import { forkSubshell } from "./subshell.js";
import {
  abandonSimulation,
  afterPipeline,
  countSkipped,
  ignoresFailure,
  type Loop,
  PollingLoopDetector,
  recordCondition,
  supervisorOf,
} from "./supervised.js";
import { evaluateTest } from "./tests.js";
import { printTrace } from "./trace.js";

type ShellCommandOfKind<Kind extends ShellCommand["kind"]> = ShellCommand & { readonly kind: Kind };
type CompoundCommand = Exclude<ShellCommand, { kind: "simple" }>;

/** With `-n`, commands are parsed but not run. An interactive shell ignores that. Source: POSIX, set. */
const onlyChecksSyntax = ({ options, isInteractive }: Shell): boolean => options.has("noexec") && !isInteractive;

/** Runs a command list. If `isLast` is set, nothing follows in this process, so the shell can exec the last command. */
export function* runList(shell: Shell, list: CommandList, isLast = false): Steps<number> {
  if (list.length === 0) shell.status = 0;
  for (let i = 0; i < list.length && !onlyChecksSyntax(shell); i++) {
    const chain = list[i];
    shell.currentCommandText = chain.text;
    shell.process.trace?.onCommandStart(chain.text);
    if (chain.isBackground) yield* startJob(shell, chain);
    else if (chain.rest.length === 0) yield* runPipeline(shell, chain.first, isLast && i === list.length - 1);
    else yield* runChain(shell, chain, isLast && i === list.length - 1);
    if (shell.pendingJump) break;
  }
  return shell.status;
}

export function* runChain(
  shell: Shell,
  { first, rest }: Pick<AndOrList, "first" | "rest">,
  isLast: boolean,
): Steps<void> {
  const { causes } = shell;
  const skippedBefore = countSkipped(shell);
  yield* runCondition(shell, () => runPipeline(shell, first, false));
  // In `! curl … && echo failed && exit 1`, the failure selects each command up to the next `||`.
  let ofSuccesses: Cause | undefined;
  for (const [i, { isAnd, pipeline }] of rest.entries()) {
    if (shell.pendingJump || onlyChecksSyntax(shell)) return;
    // An `&&` in the script's last chain is not recorded as a branch. For example, a final `a && exit 1` fails whether
    // or not `a` succeeds.
    if (!isLast || !isAnd) recordCondition(shell);
    if (!isAnd && !ignoresFailure(pipeline)) supervisorOf(shell)?.recordStatusTest(skippedBefore);
    // `&&` runs only after a success, and `||` only after a failure.
    const shouldRun = isAnd ? shell.status === 0 : shell.status !== 0;
    causes.decide(pipeline, shouldRun);
    ofSuccesses = isAnd ? (causes.ofStatus ?? ofSuccesses) : undefined;
    if (!shouldRun) continue;
    const steps =
      i === rest.length - 1
        ? runPipeline(shell, pipeline, isLast)
        : runCondition(shell, () => runPipeline(shell, pipeline, false));
    yield* causes.inBranch(causes.ofStatus ?? ofSuccesses, steps);
  }
}

/** Runs a condition, whose failure does not end the script. */
function* runCondition<T>(shell: Shell, run: () => Steps<T>): Steps<T> {
  shell.conditionDepth++;
  try {
    return yield* run();
  } finally {
    shell.conditionDepth--;
  }
}

/** Starts a chain in the background (`&`). */
function* startJob(shell: Shell, chain: AndOrList): Steps<void> {
  const { process, isInteractive } = shell;
  if (!shell.journal.isFirstTime()) {
    shell.status = 0;
    return;
  }
  if (process.trace) process.trace.supervisor.hasBackgroundJobs = true;
  const prepareBackground = (subshell: Shell): void => {
    if (subshell.process.trace) subshell.process.trace.isBackground = true;
    if (!isInteractive) for (const signal of ["INT", "QUIT"] as const) subshell.process.on(signal, "ignore");
  };

  // A background job must not consume the shell's input.
  const gated = createTerminalGate(shell);
  gated?.gate.setState("background");
  const jobDescriptors =
    gated?.descriptors ??
    (isInteractive ? process.descriptors : new Map([...process.descriptors, [0, DEV_NULL] as const]));

  const { first, rest } = chain;
  const options = { descriptors: jobDescriptors, isGroupLeader: isInteractive, prepare: prepareBackground };
  const isSinglePipeline = rest.length === 0 && !first.isNegated;
  const children = isSinglePipeline
    ? startPipeline(shell, first.commands, jobDescriptors, prepareBackground)
    : [forkSubshell(shell, { kind: "chain", chain }, options)];
  const job = shell.jobs.add(children, chain.text, gated?.gate);
  shell.status = 0;
  shell.causes.current = undefined;
  shell.causes.ofStatus = undefined;
  if (isInteractive && shell.isBash) yield* wait(shell.printStderr(`[${job.number}] ${shell.jobs.lastPid}\n`));
}

/**
 * Starts each command of a pipeline in a subshell. Only background jobs pass `prepare`, which is called in each
 * subshell before its command. In an interactive shell, the subshells of background jobs become process group leaders.
 */
function startPipeline(
  shell: Shell,
  commands: readonly ShellCommand[],
  baseDescriptors = shell.process.descriptors,
  prepare?: (subshell: Shell) => void,
): Child[] {
  const children: Child[] = [];
  let input = baseDescriptors.get(0);
  for (const [i, command] of commands.entries()) {
    const outputPipe = i < commands.length - 1 ? pipe() : undefined;
    const descriptors = new Map(baseDescriptors);
    if (input) descriptors.set(0, input);
    if (outputPipe) descriptors.set(1, outputPipe.writer);
    const isGroupLeader = prepare !== undefined && shell.isInteractive;
    children.push(forkSubshell(shell, { kind: "command", command }, { descriptors, isGroupLeader, prepare }));
    input = outputPipe?.reader;
  }
  return children;
}

/**
 * Runs a pipeline under `shopt -s lastpipe`. The last command runs in the shell itself, so the variables that it sets
 * outlast the pipeline.
 */
function* runWithLastpipe(shell: Shell, commands: readonly ShellCommand[]): Steps<number> {
  const { process, journal } = shell;
  const { position } = journal;
  const start = (): Resources => {
    const { reader, writer } = pipe();
    const started = startPipeline(shell, commands.slice(0, -1), new Map([...process.descriptors, [1, writer]]));
    const stdin = process.descriptors.get(0);
    stdin?.retain();
    process.assign(0, reader);
    return new Resources(started, new Map([[0, stdin]]));
  };
  const { children, descriptors } = journal.call(start);
  // Once the last command has ended, the journal has only the children, and that command's status.
  let lastStatus = descriptors.size === 0 ? journal.begin<number>() : undefined;
  if (lastStatus === undefined) {
    try {
      lastStatus = yield* runCommand(shell, commands[commands.length - 1], false);
    } finally {
      process.assign(0, descriptors.get(0));
      descriptors.get(0)?.release();
    }
    journal.finish(position, new Resources(children));
    journal.remember(lastStatus);
  }
  return yield* waitForPipeline(shell, children, [lastStatus]);
}

/**
 * Waits for a pipeline and returns its status. `lastpipeStatus` holds the last command's status if the shell ran that
 * command itself.
 */
function* waitForPipeline(
  shell: Shell,
  children: readonly Child[],
  lastpipeStatus: readonly number[] = [],
): Steps<number> {
  shell.process.causes.foreground = children;
  const allExited = Promise.all(children.map((child) => child.exited));
  const childStatuses = yield* wait(shell.process.until(allExited));
  const statuses = [...childStatuses, ...lastpipeStatus];
  shell.pipeStatus = statuses;
  if (lastpipeStatus.length === 0) yield* reportFatalSignal(shell, children[children.length - 1]);
  const lastFailed = statuses.findLastIndex((status) => status !== 0);
  const index = shell.options.has("pipefail") && lastFailed >= 0 ? lastFailed : statuses.length - 1;
  shell.causes.endPipeline(children, index, statuses[index]);
  return statuses[index];
}

/** The kinds of command whose failure triggers `set -e`. For compound commands, an inner command triggers it. */
const ERREXIT_KINDS = new Set<ShellCommand["kind"]>(["simple", "subshell", "number", "test"]);

/** Whether a failure of the pipeline triggers the ERR trap and `set -e`. */
function treatsFailureAsError(shell: Shell, { commands, isNegated }: Pipeline): boolean {
  if (shell.pendingJump || shell.conditionDepth > 0 || isNegated) return false;
  return commands.length !== 1 || ERREXIT_KINDS.has(commands[0].kind);
}

function* runPipeline(shell: Shell, pipeline: Pipeline, isLast: boolean): Steps<void> {
  const { journal, traps } = shell;
  const { position } = journal;
  const endedWith = journal.begin<number>();
  shell.status = endedWith ?? journal.remember(shell.status);
  if (endedWith !== undefined) return;

  const { position: next } = journal;
  const status = journal.begin<number>() ?? journal.finish(next, yield* runCommands(shell, pipeline, isLast));
  shell.status = status;
  if (journal.remember(traps.isPending)) yield* runTraps(shell);
  traps.throwIfInterrupted();

  if (status !== 0 && treatsFailureAsError(shell, pipeline)) yield* onError(shell, status, pipeline.commands);
  journal.finish(position, status);
}

function* onError(shell: Shell, status: number, commands: readonly ShellCommand[] = []): Steps<void> {
  // Bash runs the trap in that subshell too.
  const endsInSubshell = commands.length > 1 && commands.at(-1)?.kind === "subshell";
  if (endsInSubshell && shell.isBash && shell.traps.get("ERR") && !shell.options.has("errexit"))
    throw unsimulatedError("the ERR trap of a pipeline that ends in a subshell");
  yield* runErrorTrap(shell);
  if (shell.options.has("errexit")) throw new ShellExit(status);
}

/** Runs the commands of a pipeline, and returns its status. */
function* runCommands(shell: Shell, pipeline: Pipeline, isLast: boolean): Steps<number> {
  const { commands, isNegated, isTimed } = pipeline;
  const { journal, process } = shell;
  // Every loop, call and trap comes through here.
  const turn = process.turn();
  if (turn) yield turn;
  shell.line = commands[commands.length - 1].line;
  if (!shell.traps.isEmpty && hookOf(shell, "DEBUG") && !journal.isReplaying) yield* runDebugTraps(shell, commands);
  const startAge = isTimed ? journal.remember(process.dateNow() - shell.startedAt) : 0;
  const run = (): Steps<number> => {
    if (commands.length === 1) return runCommand(shell, commands[0], isLast && !isNegated && !isTimed);
    if (journal.remember(shell.shoptOptions.has("lastpipe") && !shell.isInteractive))
      return runWithLastpipe(shell, commands);
    return waitForPipeline(shell, journal.call(() => new Resources(startPipeline(shell, commands))).children);
  };
  // In bash, `!` suspends `set -e` only if that is already on.
  const isCondition = isNegated && (!shell.isBash || shell.options.has("errexit") || journal.isReplaying);
  const result = isCondition ? yield* runCondition(shell, run) : yield* run();
  afterPipeline(shell, pipeline, result);

  const status = isNegated ? Number(result === 0) : result;
  shell.causes.onStatus(result !== 0);
  if (commands.length === 1 && ERREXIT_KINDS.has(commands[0].kind)) shell.pipeStatus = [result];
  if (isTimed) {
    const elapsedMs = process.dateNow() - shell.startedAt - startAge;
    yield* wait(shell.printStderr(formatElapsed(elapsedMs, shell.isBash)));
  }
  return status;
}

/** Runs the DEBUG trap for the commands of a pipeline that have it. The others run it for the commands inside them. */
function* runDebugTraps(shell: Shell, commands: readonly Pick<ShellCommand, "kind" | "line">[]): Steps<true> {
  for (const { kind, line } of commands) {
    if (kind === "count") throw unsimulatedError("the DEBUG trap of for ((…))");
    shell.line = line;
    if (kind === "simple" || (commands.length === 1 && /^(?:number|test|case)$/.test(kind)))
      yield* runHook(shell, "DEBUG");
  }
  return true;
}

function* runErrorTrap(shell: Shell): Steps<void> {
  const { traps } = shell;
  const action = shell.journal.remember(traps.get("ERR", shell.shoptOptions.has("errtrace") ? 0 : shell.functionDepth));
  if (!action || traps.isHandlingError) return;
  traps.isHandlingError = true;
  try {
    yield* wait(runPreservingStatus(shell, action, shell.causes.ofStatus));
  } finally {
    traps.isHandlingError = false;
  }
}

function formatElapsed(ms: number, isBash: boolean): string {
  const minutes = Math.floor(ms / 60_000);
  const seconds = (ms % 60_000) / 1000;
  if (isBash) return `\nreal\t${minutes}m${seconds.toFixed(3)}s\nuser\t0m0.000s\nsys\t0m0.000s\n`;
  return `real\t${minutes}m ${seconds.toFixed(2)}s\nuser\t0m 0.00s\nsys\t0m 0.00s\n`;
}

const MAX_TRAP_DEPTH = 1000;

export function* runTraps(shell: Shell): Steps<void> {
  const { traps, journal } = shell;
  const { position } = journal;
  const takeAction = (): string => journal.call(() => traps.takePendingAction() ?? "");
  if (traps.depth >= MAX_TRAP_DEPTH) crash(shell);
  if (traps.depth++ === 0 && !shell.isBash) traps.statusBeforeSignal = shell.status;
  try {
    for (let text = takeAction(); text !== ""; text = takeAction()) {
      yield* wait(runPreservingStatus(shell, text, undefined, shell.isBash ? 1 : shell.line));
      journal.rewind(position);
    }
  } finally {
    if (--traps.depth === 0) traps.statusBeforeSignal = undefined;
  }
}

/** A trap that raises its own signal, such as `trap 'kill 0' TERM`, overflows the stack of bash and dash. */
function crash({ process, traps }: Shell): never {
  traps.take("EXIT");
  process.on("SEGV", "default");
  process.machine.signal(process.pid, "SEGV");
  // PID 1 has ignored the signal.
  throw new ShellExit(128 + SIGNALS.SEGV);
}

export function runCommand(shell: Shell, command: ShellCommand, isLast: boolean): Steps<number> {
  shell.causes.beginCommand();
  if (ERREXIT_KINDS.has(command.kind)) shell.lastLeafLine = command.line;
  if (command.kind === "simple") return runSimple(shell, command, isLast);
  return command.redirections.length === 0 ? runCompound(shell, command, isLast) : runRedirected(shell, command);
}

function* runRedirected(shell: Shell, command: CompoundCommand): Steps<number> {
  let undo: () => void;
  try {
    undo = yield* redirect(shell, command.redirections);
  } catch (error) {
    shell.status = yield* reportFailure(shell, error);
    // No inner command has run that could trigger `set -e`. Ash leaves it at that.
    const isError = shell.conditionDepth === 0 && !ERREXIT_KINDS.has(command.kind) && shell.dialect !== "ash";
    shell.line = shell.lastLeafLine ?? shell.line;
    if (isError) yield* onError(shell, shell.status);
    return shell.status;
  }
  try {
    return yield* runCompound(shell, command, false);
  } finally {
    undo();
  }
}

/** Runs a compound command. `if` is handled inline, to save a stack frame for each level of a recursive script. */
function* runCompound(shell: Shell, command: CompoundCommand, isLast: boolean): Steps<number> {
  switch (command.kind) {
    case "group":
      return yield* runList(shell, command.body, isLast);
    case "subshell":
      return yield* runSubshell(shell, command.body);
    case "if": {
      const { causes } = shell;
      let selectedBy: Cause | undefined;
      for (const { test, body } of command.branches) {
        const status = yield* runIfCondition(shell, test);
        if (shell.pendingJump) return status;
        selectedBy = causes.ofStatus;
        causes.decide(body, status === 0);
        if (command.otherwise) causes.decide(command.otherwise, status !== 0);
        if (status === 0) return yield* causes.inBranch(selectedBy, runList(shell, body, isLast));
      }
      causes.current = undefined;
      return command.otherwise ? yield* causes.inBranch(selectedBy, runList(shell, command.otherwise, isLast)) : 0;
    }
    case "while":
      return yield* runLoop(shell, command, whileAdvancer(shell, command));
    case "for": {
      if (!isVariableName(command.name))
        return yield* reportFailure(shell, new ShellError(`\`${command.name}': not a valid identifier`));
      const words = command.words
        ? yield* once(shell.journal, expandWords(shell, command.words))
        : shell.journal.remember(shell.positional);
      return yield* runLoop(shell, command, forAdvancer(shell, command, words));
    }
    // for ((start; test; step))
    case "count":
      return yield* runLoop(shell, command, arithmeticForAdvancer(shell, command));
    case "case":
      return yield* runCase(shell, command, isLast);
    case "function":
      shell.functions.set(command.name, command);
      if (shell.callers.length > 0) FILES_OF_FUNCTIONS.set(command.body, shell.callers[0].file);
      return 0;
    // ((expression))
    case "number":
      return statusOfTest(shell, (yield* expandToNumber(shell, command.expression)) !== 0n);
    case "test":
      return statusOfTest(shell, yield* evaluateTest(shell, command.test));
  }
}

function statusOfTest({ causes }: Shell, isTrue: boolean | undefined): number {
  // Only the result is known here, so any of these tests may count retries.
  causes.onTest(true);
  return isTrue === undefined ? 2 : Number(!isTrue);
}

function* runSubshell(shell: Shell, body: CommandList): Steps<number> {
  const child = shell.startOnce(() => forkSubshell(shell, { kind: "list", list: body }));
  const status = yield* wait(waitForChild(shell.process, child));
  yield* reportFatalSignal(shell, child);
  return status;
}

function* runIfCondition(shell: Shell, test: CommandList): Steps<number> {
  const skippedBefore = countSkipped(shell);
  const status = yield* runCondition(shell, () => runList(shell, test));
  const supervisor = supervisorOf(shell);
  // If the condition skipped an unsimulated program, its result is unknown. Stop simulating, because running the
  // wrong branch could do harm.
  if (supervisor && supervisor.counts.skippedPrograms !== skippedBefore) abandonSimulation(shell);
  recordCondition(shell);
  return status;
}

/** Prepares an iteration of a loop, counted from 0, and returns whether the body should run. */
type LoopAdvancer = (round: number) => Steps<boolean> | boolean;

function whileAdvancer(shell: Shell, command: ShellCommandOfKind<"while">): LoopAdvancer {
  return function* (): Steps<boolean> {
    const { position } = shell.journal;
    for (;;) {
      const hasSucceeded = (yield* runCondition(shell, () => runList(shell, command.test))) === 0;
      if (!shell.pendingJump) return hasSucceeded !== command.isUntil;
      if (applyPendingJump(shell) === "break") return false;
      shell.journal.rewind(position);
    }
  };
}

function forAdvancer(shell: Shell, command: ShellCommandOfKind<"for">, words: readonly string[]): LoopAdvancer {
  return (round) => {
    if (round === words.length) return false;
    if (shell.isBash && shell.options.has("xtrace"))
      shell.process.background(printTrace(shell, `for ${command.name} in ${command.text ?? '"$@"'}`));
    shell.variables.set(command.name, words[round]);
    return hookOf(shell, "DEBUG") ? runDebugTraps(shell, [{ kind: "simple", line: command.line }]) : true;
  };
}

function arithmeticForAdvancer(shell: Shell, command: ShellCommandOfKind<"count">): LoopAdvancer {
  const [start, test, step] = command.expressions;
  return function* (round): Steps<boolean> {
    shell.line = command.line;
    yield* once(shell.journal, expandToNumber(shell, round === 0 ? start : step));
    return test.plain?.trim() === "" || (yield* expandToNumber(shell, test)) !== 0n;
  };
}

/** Applies a pending `break`, `continue` or `return` to the innermost loop, and returns what that loop must do. */
function applyPendingJump(shell: Shell): "break" | "continue" {
  const { pendingJump: jump } = shell;
  if (!jump) return "continue";
  if (jump.kind === "return") return "break";
  jump.levels--;
  // If levels remain, as after `break 2`, the jump stays pending for an outer loop.
  if (jump.levels > 0) return "break";
  shell.pendingJump = undefined;
  return jump.kind;
}

function* runLoop(shell: Shell, command: Loop, advance: LoopAdvancer): Steps<number> {
  const supervisor = shell.process.trace?.supervisor;
  const watch = supervisor?.isActive ? new PollingLoopDetector(shell, supervisor, command) : undefined;
  const { causes, journal } = shell;
  const { position } = journal;
  const loop = causes.enterLoop();
  const spin = isEndlessLoop(shell, command) ? shell.process.spin : undefined;
  let status = 0;
  let cause: Cause | undefined;
  shell.loopDepth++;
  try {
    for (let round = 0; ; round++) {
      round = journal.remember(round);
      status = journal.remember(status);
      const { position: advancePosition } = journal;
      let shouldContinue = journal.begin<boolean>();
      if (shouldContinue === undefined) {
        const skippedBefore = countSkipped(shell);
        const resultOrSteps = advance(round);
        shouldContinue = typeof resultOrSteps === "boolean" ? resultOrSteps : yield* resultOrSteps;
        journal.finish(advancePosition, shouldContinue);
        supervisor?.recordBranch();
        supervisor?.recordStatusTest(skippedBefore);
      }
      shell.status = journal.remember(shell.status);
      if (shell.pendingJump?.kind === "return") status = shell.status;
      if (!shouldContinue || onlyChecksSyntax(shell)) break;
      if (command.kind === "while") loop.ofCondition = causes.ofStatus;

      watch?.beginIteration();
      spin?.onRound();
      // The body may be empty.
      if (isYieldDue()) yield* wait(shell.process.turn());
      shell.traps.throwIfInterrupted();
      status = yield* causes.inBranch(loop.ofCondition, runList(shell, command.body));
      cause = causes.current;
      watch?.endIteration();
      if (applyPendingJump(shell) === "break") break;
      journal.rewind(position);
    }
  } finally {
    shell.loopDepth--;
    causes.leaveLoop();
    spin?.reset();
  }
  causes.current = cause;
  return status;
}

function* matchesAnyPattern(shell: Shell, patterns: readonly ShellWord[], text: string): Steps<boolean> {
  for (const pattern of patterns) {
    if (yield* matchesPattern(shell, yield* expandToPattern(shell, pattern), text)) return true;
  }
  return false;
}

function* runCase(
  shell: Shell,
  { word, text: sourceText, branches }: ShellCommandOfKind<"case">,
  isLast: boolean,
): Steps<number> {
  const { journal } = shell;
  const text = yield* once(journal, expandToString(shell, word));
  const selectedBy = shell.causes.ofOperand;
  supervisorOf(shell)?.recordBranch();
  if (shell.isBash && journal.isFirstTime() && shell.options.has("xtrace"))
    yield* wait(printTrace(shell, `case ${sourceText} in`));

  let status = 0;
  let fallsThrough = false;
  for (const { patterns, body, terminator } of branches) {
    const shouldRun = fallsThrough || (yield* once(journal, matchesAnyPattern(shell, patterns, text)));
    if (!shouldRun) continue;
    status = yield* shell.causes.inBranch(selectedBy, runList(shell, body, isLast && terminator === ";;"));
    if (terminator === ";;" || shell.pendingJump) return status;
    // `;&` falls through to the next body, and `;;&` goes on to test the next patterns.
    fallsThrough = terminator === ";&";
  }
  return status;
}
