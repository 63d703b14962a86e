/** Signal numbers, and what a container's process 1 does with a signal. */
import { constants } from "node:os";
import { readHead } from "../../host/files/read-head.js";
import { hasSignal } from "../common/process-tree.js";

/** Source: signal(7), with glibc. */
const REAL_TIME_SIGNALS = { MIN: 34, MAX: 64 };

/** Accepts `SIGINT`, `INT`, `2` and `SIGRTMIN+3`. */
export function toSignalNumber(signal: string): number {
  const name = signal.toUpperCase().replace(/^SIG/, "");
  const [, end, offset = 0] = /^RT(MIN|MAX)([+-]\d+)?$/.exec(name) ?? [];
  if (end) return REAL_TIME_SIGNALS[end as "MIN" | "MAX"] + Number(offset);
  return Number(name) || constants.signals[`SIG${name}` as NodeJS.Signals] || constants.signals.SIGTERM;
}

export type SignalDisposition = "handles" | "ignores" | "unknown";

/**
 * Determines from a process's files in /proc how it reacts to a signal. Process 1 receives only the signals that it
 * catches, blocks or waits for (pid_namespaces(7)). While an init such as tini waits in sigtimedwait(2), its masks look
 * as if it ignored all signals.
 */
export function parseReaction(status: string, waitChannel: string, signal: number): SignalDisposition {
  const masks = [...status.matchAll(/^Sig(?:Blk|Cgt):\s+([0-9a-f]+)$/gm)].map(([, mask]) => mask);
  if (masks.some((mask) => hasSignal(mask, signal)) || waitChannel.includes("sigtimedwait")) return "handles";
  // The wait channel is 0 while the process runs, and where the kernel hides it.
  return masks.length === 0 || ["", "0"].includes(waitChannel) ? "unknown" : "ignores";
}

/** Lists which of SIGHUP and SIGTERM are pending for a process that blocks both signals. */
export function readPendingSignals(pid: number): number[] {
  const [, mask = "0"] = /^ShdPnd:\s+([0-9a-f]+)$/m.exec(readHead(`/proc/${pid}/status`, 65_536)) ?? [];
  return [constants.signals.SIGHUP, constants.signals.SIGTERM].filter((signal) => hasSignal(mask, signal));
}

export const readReaction = (pid: number, signal: number): SignalDisposition =>
  parseReaction(readHead(`/proc/${pid}/status`, 65_536), readHead(`/proc/${pid}/wchan`, 256), signal);
