import { isGnu } from "../../files/users.js";
import { waitForChild } from "../../kernel/child.js";
import { open } from "../../kernel/open.js";
import type { Process, Program } from "../../kernel/program.js";
import { holderOf, type OpenedFile, tryLock, unlock, watchLock } from "../../kernel/streams/locks.js";
import { tryOrFail } from "../../lib/command-line/complain.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { CommandError, type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";

/** Opens the file on a free descriptor, so that the command inherits it and its lock. */
function openInheritable(process: Process, path: string): OpenedFile | undefined {
  let fd = 3;
  while (process.descriptors.has(fd)) fd++;
  return tryOrFail(`can't open '${path}'`, () => {
    const isFolder = process.files.kind(path) === "directory";
    if (isFolder) refuse("locking a directory");
    const stream = open(process, path, { read: true, create: process.files.kind(path) === undefined });
    process.assign(fd, stream);
    return stream.file;
  });
}

/** Returns the file that is open on the descriptor with the number `target`. Throws CommandError. */
function fileOfDescriptor(process: Process, target: string): OpenedFile | undefined {
  if (!/^\d+$/.test(target)) throw new CommandError(`invalid number '${target}'`);
  const stream = process.descriptors.get(Number(target));
  if (!stream) throw new CommandError(`${target}: Bad file descriptor`);
  return stream.file;
}

function lockTimeoutMs(options: CommandOptions): number {
  if (options.has("n")) return 0;
  const seconds = options.value("w");
  return seconds === undefined ? Number.POSITIVE_INFINITY : parseDuration(seconds);
}

/** Returns the command to run under the lock. `-c SCRIPT` becomes a call of the user's shell. */
function parseCommand(process: Process, words: readonly string[]): readonly string[] {
  if (words[0] !== "-c" && words[0] !== "--command") return words;
  if (words.length < 2) throw new CommandError("option requires an argument -- 'c'");
  if (words.length > 2) throw new CommandError("-c takes only one argument");
  return [process.env.get("SHELL") || "/bin/sh", "-c", words[1]];
}

/** Waits up to `timeoutMs` for the lock. Returns false on timeout. */
async function lock(process: Process, file: OpenedFile, isShared: boolean, timeoutMs: number): Promise<boolean> {
  const deadline = process.now() + timeoutMs;
  file.holder = process.machine.name;
  while (!tryLock(file, isShared)) {
    process.reportAttempt({ kind: "lock", target: file.path, error: "locked", by: holderOf(file) });
    if (process.now() >= deadline) return false;
    const [changed, stopWatching] = watchLock(file);
    let cancelTimeout = (): void => {};
    const timeout = new Promise<void>((resolve) => {
      if (Number.isFinite(deadline)) cancelTimeout = process.after(deadline - process.now(), resolve);
    });
    await process.until(Promise.race([changed, timeout]));
    stopWatching();
    cancelTimeout();
  }
  process.reportAttempt({ kind: "lock", target: file.path });
  return true;
}

/** `flock FILE COMMAND` locks a path, and `flock FD` a descriptor that is already open. Returns false on timeout. */
async function applyLock(process: Process, options: CommandOptions, target: string, isPath: boolean): Promise<boolean> {
  const file = isPath ? openInheritable(process, target) : fileOfDescriptor(process, target);
  // `file` is undefined if the descriptor is not a file, such as a pipe. Locking it then always succeeds.
  if (!file) return true;
  if (!options.has("u")) return lock(process, file, options.has("s"), lockTimeoutMs(options));
  unlock(file);
  return true;
}

export const flock: Program = async (process) => {
  const gnuOptionSpec = isGnu(process.files)
    ? " w,wait,timeout: E,conflict-exit-code: o,close F,no-fork --verbose"
    : "";
  const options = readOptions(process.args, `+ s,shared x,exclusive n,nonblock u,unlock e${gnuOptionSpec}`);
  const [target, ...commandWords] = options.operands;
  if (target === undefined) throw new UsageError("missing operand");
  const args = parseCommand(process, commandWords);

  // In a copy, the process already has the descriptor and its lock.
  const hasLock = process.checkpoint?.takeProgress() !== undefined;
  if (!hasLock && !(await applyLock(process, options, target, args.length > 0))) return Number(options.value("E") ?? 1);

  if (args.length === 0) return 0;
  process.checkpoint?.keepProgress(() => true);
  process.checkpoint?.children.keepEnded();
  const child = tryOrFail(args[0], () => process.run({ args }));
  return waitForChild(process, child);
};
