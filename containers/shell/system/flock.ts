import { SystemError } from "../../errors.js";
import { type OpenedFile, tryLock, unlock, watchLock } from "../../kernel/locks.js";
import { open } from "../../kernel/open.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import type { Process, Program } from "../../program.js";
import { CommandError, readOptions, UsageError } from "../options.js";
import { isGnu } from "../users.js";
import { parseDuration } from "./sleep.js";

/** Opens the file on a free descriptor, so that the command inherits it and its lock. */
function openInheritable(process: Process, path: string): OpenedFile | undefined {
  let fd = 3;
  while (process.descriptors.has(fd)) fd++;
  const isFolder = process.files.kind(path) === "directory";
  if (isFolder) throw new CommandError(notSimulatedMessage("locking a directory"));
  const stream = open(process, path, { read: true, create: process.files.kind(path) === undefined });
  process.assign(fd, stream);
  return stream.file;
}

/** Waits up to `timeoutMs` for the lock. Returns false on timeout. */
async function lock(process: Process, file: OpenedFile, isShared: boolean, timeoutMs: number): Promise<boolean> {
  const deadline = process.now() + timeoutMs;
  while (!tryLock(file, isShared)) {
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
  return true;
}

export const flock: Program = async (process) => {
  const gnuOptionSpec = isGnu(process.files)
    ? " w,wait,timeout: E,conflict-exit-code: o,close F,no-fork --verbose"
    : "";
  const options = readOptions(process.args, `+ s,shared x,exclusive n,nonblock u,unlock e${gnuOptionSpec}`);
  const [target, ...commandWords] = options.rest;
  if (target === undefined) throw new UsageError("missing operand");
  const isShellCommand = commandWords[0] === "-c" || commandWords[0] === "--command";
  if (isShellCommand && commandWords.length !== 2)
    throw new CommandError(
      commandWords.length < 2 ? "option requires an argument -- 'c'" : "-c takes only one argument",
    );
  // `flock FILE COMMAND` locks a path, and `flock FD` locks a descriptor that is already open.
  let file: OpenedFile | undefined;
  if (commandWords.length > 0)
    try {
      file = openInheritable(process, target);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      throw new CommandError(`can't open '${target}': ${error.message}`);
    }
  else {
    if (!/^\d+$/.test(target)) throw new CommandError(`invalid number '${target}'`);
    const stream = process.descriptors.get(Number(target));
    if (!stream) throw new CommandError(`${target}: Bad file descriptor`);
    file = stream.file;
  }
  // `file` is undefined if the descriptor is not a file, such as a pipe. Locking it then always succeeds.
  if (file && options.has("u")) unlock(file);
  else if (file) {
    const seconds = options.value("w");
    const timeoutMs = options.has("n") ? 0 : seconds === undefined ? Number.POSITIVE_INFINITY : parseDuration(seconds);
    if (!(await lock(process, file, options.has("s"), timeoutMs))) return Number(options.value("E") ?? 1);
  }
  if (commandWords.length === 0) return 0;
  const args = isShellCommand ? [process.env.get("SHELL") || "/bin/sh", "-c", commandWords[1]] : commandWords;
  try {
    return await process.until(process.run({ args }).exited);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    throw new CommandError(`${args[0]}: ${error.message}`);
  }
};
