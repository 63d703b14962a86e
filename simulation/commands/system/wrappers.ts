/** Commands that run other commands. */

import { SIGKILL_EXIT_CODE } from "../../../api/machinery/exit-codes.js";
import { parseSignal } from "../../../containers/contract/index.js";
import { tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { isGnu } from "../../files/users.js";
import { type Child, waitForChild } from "../../kernel/child.js";
import type { Process, Program } from "../../kernel/program.js";
import { tryOrReport } from "../../lib/command-line/complain.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { readOptions, UsageError } from "../../lib/command-line/options.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { execProgram, reportFailedStart } from "./env.js";
import { keepDeadline } from "./sleep.js";

const TIMED_OUT_EXIT_CODE = 124;

/** Starts a command; when that fails, prints the reason and returns the exit code. */
export async function startOrReport(
  process: Process,
  args: readonly string[],
  files?: ProcessFiles,
): Promise<Child | number> {
  const run = (): Child => process.run({ args, files });
  return tryCall(run, (error) => reportFailedStart(process, args[0], error));
}

export const timeout: Program = async (process) => {
  const options = readOptions(process.args, "+ s,signal: k,kill-after: v,verbose p,preserve-status f,foreground");
  const [duration = "", ...args] = options.operands;
  if (args.length === 0) throw new UsageError("missing operand");
  const signal = parseSignal(options.value("s") ?? "TERM");
  if (!signal) throw new UsageError(`bad signal name '${options.value("s")}'`);
  const totalMs = parseDuration(duration);
  const ms = keepDeadline(process, totalMs);

  const child = await startOrReport(process, args);
  if (typeof child === "number") return child;

  let hasTimedOut = false;
  const killAfter = options.value("k");
  const signalAfterTimeout: Program = async (timerProcess) => {
    await timerProcess.sleep(ms);
    hasTimedOut = true;
    child.signal(signal);
    if (killAfter !== undefined) {
      await timerProcess.sleep(parseDuration(killAfter));
      child.signal("KILL");
    }
    return 0;
  };
  const timer =
    totalMs > 0 ? process.run({ args: ["timeout"], program: signalAfterTimeout, isInternal: true }) : undefined;

  for (const name of ["TERM", "INT", "HUP"] as const) process.on(name, () => child.signal(name));
  const code = await waitForChild(process, child);
  timer?.signal("KILL");
  if (!hasTimedOut) return code;

  // After a timeout, GNU exits with 124 unless the command got SIGKILL. Busybox always passes on the command's exit
  // code.
  const preservesCode = !isGnu(process.files) || options.has("p") || code === SIGKILL_EXIT_CODE;
  return preservesCode ? code : TIMED_OUT_EXIT_CODE;
};

export const time: Program = async (process) => {
  const options = readOptions(process.args, "+p", "operand");
  const startTime = process.now();
  const child = await startOrReport(process, options.operands);
  if (typeof child === "number") return child;
  const code = await waitForChild(process, child);
  const seconds = (process.now() - startTime) / 1000;

  const report = options.has("p")
    ? `real ${seconds.toFixed(2)}\nuser 0.00\nsys 0.00\n`
    : `real\t${Math.floor(seconds / 60)}m ${(seconds % 60).toFixed(2)}s\nuser\t0m 0.00s\nsys\t0m 0.00s\n`;
  return writeAndReturn(process.stderr, report, code);
};

export const nice: Program = async (process) => {
  const options = readOptions(process.args, "+n:");
  if (options.operands.length > 0) return execProgram(process, options.operands);
  // Without a command, `nice` prints the current niceness.
  return writeAndReturn(process.stdout, "0\n");
};

export const nohup: Program = async (process) => {
  process.on("HUP", "ignore");
  return execProgram(process, readOptions(process.args, "+", "operand").operands);
};

export const setsid: Program = async (process) => {
  const child = process.run({ args: readOptions(process.args, "+c", "operand").operands, leads: true });
  return waitForChild(process, child);
};

export const chroot: Program = async (process) => {
  const [path, ...command] = readOptions(process.args, "+", "operand").operands;
  const files = await tryOrReport(process, `can't change root directory to '${path}'`, () => process.files.below(path));
  if (!files) return 1;
  const args = command.length > 0 ? command : [process.env.get("SHELL") || "/bin/sh", "-i"];
  const child = await startOrReport(process, args, files);
  return typeof child === "number" ? child : waitForChild(process, child);
};
