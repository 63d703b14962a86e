import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { UsageError } from "../../lib/command-line/options.js";

/** Ten years. A longer sleep takes several timers, because a timer needs a finite date. */
const MAX_TIMER_MS = 3.15e11;

/** Returns how much is left of a wait of the whole program, which may have begun in the origin of a copy. */
export function keepDeadline(process: Process, totalMs: number): number {
  const ms = process.checkpoint?.takeProgress<number>()?.progress ?? totalMs;
  const endsAt = process.now() + ms;
  process.checkpoint?.keepProgress(() => Math.max(0, endsAt - process.now()));
  return ms;
}

export const sleep: Program = async (process) => {
  const words = process.args.slice(1).filter((word) => word !== "--");
  if (words.length === 0) throw new UsageError("missing operand");
  if (/^--(help|version)$/.test(words[0])) throw new UsageError(notSimulatedMessage(`option ${words[0]}`));
  const totalMs = keepDeadline(
    process,
    words.map(parseDuration).reduce((sum, ms) => sum + ms, 0),
  );
  // A loop of timers without a delay would keep a manual clock from ever moving.
  for (let leftMs = totalMs; leftMs > 0; leftMs -= MAX_TIMER_MS) await process.sleep(Math.min(leftMs, MAX_TIMER_MS));
  return 0;
};

export const usleep: Program = async (process) => {
  // The argument is in microseconds, but `parseDuration` reads it as seconds.
  const ms = keepDeadline(process, parseDuration(process.args[1] ?? "") / 1e6);
  if (ms > 0) await process.sleep(ms);
  return 0;
};
