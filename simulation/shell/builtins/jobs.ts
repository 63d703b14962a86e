/** Job-control builtins. A job's exit status is that of its last process. */

import { parseSignal, type Signal } from "../../../containers/contract/index.js";
import { isUnsimulatedSignal } from "../../kernel/signals.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { sendSignal, splitSignal } from "../../lib/process/signals.js";
import { ShellError, unsimulatedError } from "../errors.js";
import { formatJobLine, waitInForeground } from "../interactive/foreground.js";
import { reportFatalSignal } from "../interpreter/programs.js";
import { describeJobState, type ShellJob } from "../state/jobs.js";
import type { Shell, ShellBuiltin } from "../state/shell.js";
import { runCoroutine } from "../steps.js";
import { forDialect } from "../syntax/dialect.js";
import { splitFlags } from "./usage.js";

const lastProcessOf = ({ children }: ShellJob): ShellJob["children"][number] => children[children.length - 1];

/**
 * Waits for a job, and returns its exit status. If a trapped signal interrupts the wait, returns the status for that
 * signal instead.
 */
async function waitFor(shell: Shell, job: ShellJob, isKept = false): Promise<number> {
  const { causes } = shell.process;
  causes.foreground = job.children;
  const status = job.status ?? (await shell.traps.interruptible(lastProcessOf(job).exited));
  causes.inherit(lastProcessOf(job), status ?? 0);
  if (status === undefined) return shell.traps.interruptStatus;
  if (!isKept) shell.jobs.remove(job);
  const child = lastProcessOf(job);
  if (!shell.isBash || child.endedBy !== "TERM") await runCoroutine(reportFatalSignal(shell, child, job.text));
  return status;
}

/** Waits for whichever job ends first. */
async function waitForAnyJob(shell: Shell): Promise<number> {
  const jobs = shell.jobs.list();
  if (jobs.length === 0) return 127;
  const exits = jobs.map((job) => (job.status === undefined ? lastProcessOf(job).exited.then(() => job) : job));
  const first = await shell.traps.interruptible(Promise.race(exits));
  return first ? waitFor(shell, first) : shell.traps.interruptStatus;
}

async function waitForAllJobs(shell: Shell): Promise<number> {
  for (const job of shell.jobs.list()) {
    await waitFor(shell, job);
    shell.causes.current = undefined;
    if (shell.traps.isPending) return shell.traps.interruptStatus;
  }
  return 0;
}

async function waitForNamedJobs(shell: Shell, words: readonly string[]): Promise<number> {
  let status = 0;
  for (const word of words) {
    const { position } = shell.journal;
    status = shell.journal.begin<number>() ?? shell.journal.finish(position, await waitForNamedJob(shell, word));
  }
  return status;
}

async function waitForNamedJob(shell: Shell, word: string): Promise<number> {
  const job = shell.jobs.find(word);
  const isJobName = word.startsWith("%");
  if (job) return waitFor(shell, job, isJobName && shell.isDash);
  if (isJobName) await shell.printError(shell.isDash ? `No such job: ${word}` : `${word}: no such job`);
  else if (!/^\d+$/.test(word))
    throw new ShellError(shell.isBash ? `\`${word}': not a pid or valid job spec` : `Illegal number: ${word}`);
  else if (shell.isBash) await shell.printError(`pid ${word} is not a child of this shell`);
  return isJobName && !shell.isBash ? 2 : 127;
}

export const wait: ShellBuiltin = (shell, args) => {
  const words = args.slice(1).filter((arg) => arg !== "--");
  if (words[0] === "-n" && words.length > 1) throw unsimulatedError("-n with operands");
  if (words[0] === "-n") return waitForAnyJob(shell);
  return words.length === 0 ? waitForAllJobs(shell) : waitForNamedJobs(shell, words);
};

/** `+` marks the newest job, and `-` the one before it. */
function recencyMark(job: ShellJob, jobs: readonly ShellJob[]): "+" | "-" | " " {
  if (job === jobs.at(-1)) return "+";
  return job === jobs.at(-2) ? "-" : " ";
}

export const jobs: ShellBuiltin = async (shell, args) => {
  const letters = args.filter((arg) => arg.startsWith("-")).join("");
  const printsPidsOnly = letters.includes("p");
  // Except in dash, `$(jobs -p)` and `jobs | …` list the jobs of the parent.
  const owner = (shell.jobs.list().length === 0 && !shell.isDash && shell.parent) || shell;
  const jobs = owner.jobs.list().filter((job) => !letters.includes("r") || job.status === undefined);
  for (const job of jobs) {
    const state = describeJobState(job);
    const mark = recencyMark(job, jobs);
    await shell.process.stdout.write(
      printsPidsOnly ? `${job.children[0].pid}\n` : formatJobLine(shell, job, state, mark),
    );
    if (job.status !== undefined && owner === shell) shell.jobs.remove(job);
  }
  return 0;
};

const requireJobFromArgs = (shell: Shell, [, name]: readonly string[]): ShellJob => {
  const job = shell.jobs.find(name ?? "%+");
  if (!job) throw new ShellError(`${name ?? "%+"}: no such job`);
  return job;
};

export const foreground: ShellBuiltin = async (shell, args) => {
  const job = requireJobFromArgs(shell, args);
  await shell.process.stdout.write(`${job.text}\n`);
  if (!job.gate || job.status !== undefined) return waitFor(shell, job);
  const status = await waitInForeground(shell, job.children, job.gate, job.text);
  if (!job.gate.isStopped) shell.jobs.remove(job);
  return status;
};

/** `bg`: resumes a stopped job in the background, where it cannot read from the terminal. */
export const background: ShellBuiltin = async (shell, args) => {
  const job = requireJobFromArgs(shell, args);
  await shell.process.stdout.write(`[${job.number}]+ ${job.text} &\n`);
  job.gate?.setState("background");
  return 0;
};

export const disown: ShellBuiltin = (shell, args) => {
  const { letters, words } = splitFlags(args);
  // If no job is named, disown the current job, or every job if an option such as `-a` is given.
  const unnamed = letters ? shell.jobs.list() : [shell.jobs.find("%%")];
  const jobs = words.length > 0 ? words.map((word) => shell.jobs.find(word)) : unnamed;
  for (const job of jobs) if (job) shell.jobs.remove(job);
  return jobs.every((job) => job) ? 0 : 1;
};

/** Runs `kill -l` for a signal's number, or an exit status (128 plus that number). */
function printSignalName(shell: Shell, [, ...words]: readonly string[]): Promise<number> {
  const signal = words.length === 2 ? parseSignal(String(Number(words[1]) % 128)) : undefined;
  if (!signal) throw unsimulatedError(words.join(" "));
  return writeAndReturn(shell.process.stdout, `${signal}\n`);
}

function printKillUsage(shell: Shell): Promise<void> {
  if (shell.isBash)
    return shell.printStderr(
      "kill: usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]\n",
    );
  const usage = "kill [-s sigspec | -signum | -sigspec] [pid | job]... or\nkill -l [exitstatus]";
  return shell.printAppletError([`Usage: ${usage}`, "you need to specify whom to kill", ""]);
}

/** Returns the PIDs that an argument of `kill` names. An argument that is neither a job nor a number gives NaN. */
function resolvePids(shell: Shell, word: string): readonly number[] {
  // `Number("")` is 0, which would signal the whole process group. Ash ignores an empty word, and the others reject it.
  if (word.trim() === "") return shell.dialect === "ash" ? [] : [Number.NaN];
  const job = word.startsWith("%") ? shell.jobs.find(word) : undefined;
  if (!job) return [Number(word)];
  // Dash signals the job's process group, which exists only with job control.
  const hasNoGroup = shell.isDash && !shell.isInteractive && !shell.options.has("monitor");
  return hasNoGroup ? [-job.children[0].pid] : job.children.map((child) => child.pid);
}

/** Returns whether the PID was valid and its process was found. */
function trySignal(shell: Shell, pid: number, signal: Signal | undefined): boolean {
  // PID 0 means the shell's own process group, which is addressed by its negated ID.
  const target = pid === 0 && signal ? -processGroupOf(shell) : pid;
  return sendSignal(shell.process.machine, target, signal) && Number.isInteger(pid);
}

function printKillFailure(shell: Shell, word: string, pid: number): Promise<void> {
  return shell.printAppletError(
    Number.isInteger(pid)
      ? ["No such process\n", `can't kill pid ${pid}: No such process`, `(${pid}) - No such process`]
      : [`Illegal number: ${word}`, `invalid number '${word}'`, `${word}: arguments must be process or job IDs`],
  );
}

export const kill: ShellBuiltin = async (shell, args) => {
  if (args[1] === "-l" || args[1] === "-L") return printSignalName(shell, args);

  const { name, rest: words } =
    args[1] === "-n" && !shell.isBash ? { name: "n", rest: [] } : splitSignal(args.slice(1));
  // Signal 0 only checks that the process exists.
  const signal = name === "0" ? undefined : parseSignal(name);
  if (isUnsimulatedSignal(name)) throw unsimulatedError(`the signal ${name}`);
  if (!signal && name !== "0") {
    await shell.printAppletError([
      `Illegal option -${name[0]}`,
      `bad signal name '${name}'`,
      `${name}: invalid signal specification`,
    ]);
    return forDialect([2, 1, 1], shell.dialect);
  }
  if (words.length === 0) {
    await printKillUsage(shell);
    return forDialect([2, 1, 2], shell.dialect);
  }

  let status = 0;
  for (const word of words) {
    for (const pid of resolvePids(shell, word)) {
      if (trySignal(shell, pid, signal)) continue;
      await printKillFailure(shell, word, pid);
      status = 1;
    }
  }
  return status;
};

const processGroupOf = ({ process }: Shell): number =>
  process.machine.processes().find(({ pid }) => pid === process.pid)?.group ?? process.pid;
