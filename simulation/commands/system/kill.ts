/** `kill`, `killall` and `pidof`. */

import { parseSignal, SIGNALS, type Signal } from "../../../containers/contract/index.js";
import type { ProcessInfo } from "../../files/process-info.js";
import type { Process, Program } from "../../kernel/program.js";
import { printError } from "../../lib/command-line/complain.js";
import { UsageError } from "../../lib/command-line/options.js";
import { readText } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { sendSignal, splitSignal } from "../../lib/process/signals.js";
import { shortName } from "./ps.js";

const NAMES = Object.keys(SIGNALS) as Signal[];

interface SignalArguments {
  /** Undefined for `-0`, which only checks whether a process exists. */
  readonly signal: Signal | undefined;
  readonly rest: readonly string[];
}

/** Parses the signal option and the remaining arguments. Throws UsageError. */
function parseSignalArgs(words: readonly string[]): SignalArguments {
  const { name, rest } = splitSignal(words);
  const signal = parseSignal(name);
  if (!signal && name !== "0") throw new UsageError(`bad signal name '${name}'`);
  if (rest.length === 0) throw new UsageError("you need to specify whom to kill");
  return { signal, rest };
}

/** Implements `kill -l`. Lists all signals, or converts between signal names and numbers. */
function listSignals(words: readonly string[]): string {
  if (words.length === 0) return NAMES.map((name) => `${String(SIGNALS[name]).padStart(2)}) ${name}\n`).join("");
  return words
    .map((word) => {
      // The number can also be the exit code of a killed process, which is 128 plus the signal number.
      const signal = parseSignal(/^\d+$/.test(word) ? String(Number(word) % 128) : word);
      if (!signal) throw new UsageError(`unknown signal '${word}'`);
      return `${/^\d+$/.test(word) ? signal : SIGNALS[signal]}\n`;
    })
    .join("");
}

export const kill: Program = async (process) => {
  const words = process.args.slice(1);
  if (words[0] === "-l") return writeAndReturn(process.stdout, listSignals(words.slice(1)));
  const { signal, rest } = parseSignalArgs(words);
  let code = 0;
  for (const word of rest) {
    const pid = /^-?\d+$/.test(word) ? Number(word) : undefined;
    if (pid !== undefined && sendSignal(process.machine, pid, signal)) continue;
    await printError(
      process,
      pid === undefined ? `invalid number '${word}'` : `can't kill pid ${pid}: No such process`,
    );
    code = 1;
  }
  return code;
};

const findByName = (process: Process, names: readonly string[]): readonly ProcessInfo[] =>
  process.machine
    .processes()
    .filter(
      (info) => info.pid !== process.pid && names.some((name) => name === shortName(info) || name === info.args[0]),
    );

export const killall: Program = async (process) => {
  const words = process.args.slice(1);
  if (words[0] === "-l") return kill(process);
  const isQuiet = words[0] === "-q";
  const { signal, rest } = parseSignalArgs(isQuiet ? words.slice(1) : words);
  let code = 0;
  for (const name of rest) {
    const found = findByName(process, [name]);
    if (signal) {
      for (const { pid } of found) process.machine.signal(pid, signal);
    }
    if (found.length > 0) continue;
    if (!isQuiet) await printError(process, `${name}: no process killed`);
    code = 1;
  }
  return code;
};

/** Finds processes by name in the node's `/proc`. Returns undefined unless the command runs on the node. */
function findNodePids(process: Process, names: readonly string[]): number[] | undefined {
  const { files } = process;
  if (files.kind("/proc/self") || !files.kind("/proc/1/comm")) return undefined;
  const nameOf = (pid: string): string => readText(process, `/proc/${pid}/comm`).trim();
  const pids = files.names("/proc").filter((name) => /^\d+$/.test(name) && names.includes(nameOf(name)));
  return pids.map(Number).sort((a, b) => a - b);
}

export const pidof: Program = async (process) => {
  const words = process.args.slice(1);
  const names = words.filter((word) => !word.startsWith("-"));
  const found = findNodePids(process, names) ?? findByName(process, names).map(({ pid }) => pid);
  const shown = (words.includes("-s") ? found.slice(0, 1) : found).reverse();
  if (shown.length > 0) await process.stdout.write(`${shown.join(" ")}\n`);
  return shown.length > 0 ? 0 : 1;
};
