/** Limits concurrent commands, per learner and in total, and sets their priority. */
import { availableParallelism, totalmem } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { createLimiter } from "../../client/helpers/limiter.js";
import { SandboxBusy, type SandboxedProcess } from "./types.js";

const MAX_COMMANDS_PER_LEARNER = 8;
const SPARE_SLOTS_FOR_CHECKS = 8;
/**
 * The average memory use of a `kubectl --watch`. It determines how many commands fit in half of the machine's memory.
 */
const BYTES_PER_COMMAND = 64 * 1024 ** 2;

/** A command that runs longer than this is assumed to be idle, like a watch or a shell in a pod. */
const BUSY_MS = 200;
/** How long a started command counts as competing for the CPU. */
const COMPETING_MS = 3000;

/** Each nice level divides a process's share of the CPU by this factor; see sched(7). */
const NICE_FACTOR = 1.25;
/**
 * The highest nice level used. Against a busy process, level 10 still gets a tenth of a core, whereas level 19 gets a
 * seventieth and starves.
 */
const MAX_NICE = 10;

/**
 * Returns the nice level at which this many commands together get the CPU share of one normal process. This leaves
 * mockube enough CPU to echo keystrokes when many commands run.
 */
function niceFor(commands: number): number {
  // Solves NICE_FACTOR ** level === commands.
  const level = Math.log(commands) / Math.log(NICE_FACTOR);
  return Math.min(Math.round(level), MAX_NICE);
}

const waitForExitOrTimeout = (started: Promise<SandboxedProcess>, ms: number): Promise<unknown> =>
  started.then(
    ({ exited }) => Promise.race([exited, pause(ms, undefined, { ref: false })]),
    () => {},
  );

export interface CommandSlots {
  /**
   * Takes a slot, and returns a function that releases it. Throws SandboxBusy if none is free. Checks have spare slots, so
   * that open watches cost no points.
   */
  take(isCheck?: boolean): () => void;
  /**
   * Queues the start of a command, and passes it its nice level. When a whole class presses Enter, running a few
   * commands at a time gives most learners their output sooner, and keeps mockube responsive.
   */
  schedule(start: (nice: number) => Promise<SandboxedProcess>): Promise<SandboxedProcess>;
}

function createStartScheduler(): CommandSlots["schedule"] {
  const limitConcurrency = createLimiter(2 * availableParallelism());
  /** The number of queued or recently started commands. Long-running watches do not count. */
  let competingCount = 0;
  return (start) =>
    new Promise((resolve, reject) => {
      competingCount++;
      void limitConcurrency(async () => {
        const started = start(niceFor(competingCount));
        started.then(resolve, reject);
        void waitForExitOrTimeout(started, COMPETING_MS).then(() => competingCount--);
        // Let the next command start once this one has exited, or is assumed to be idle.
        await waitForExitOrTimeout(started, BUSY_MS);
      });
    });
}

/**
 * Returns a function that creates the slots of one learner. All learners share `maxTotal` and the queue of starting
 * commands.
 */
export function createCommandSlots(
  maxTotal = Math.max(MAX_COMMANDS_PER_LEARNER, Math.floor(totalmem() / 2 / BYTES_PER_COMMAND)),
): () => CommandSlots {
  const schedule = createStartScheduler();
  let totalCount = 0;
  return () => {
    let learnerCount = 0;
    return {
      take(isCheck) {
        const spare = isCheck ? SPARE_SLOTS_FOR_CHECKS : 0;
        if (learnerCount >= MAX_COMMANDS_PER_LEARNER + spare)
          throw new SandboxBusy(
            `you already have ${learnerCount} kubectl commands running: stop one with Ctrl-C first`,
          );
        if (totalCount >= maxTotal + spare)
          throw new SandboxBusy(
            `the class is running ${totalCount} kubectl commands, the limit for this machine: try again soon`,
          );
        learnerCount++;
        totalCount++;
        return () => {
          learnerCount--;
          totalCount--;
        };
      },
      schedule,
    };
  };
}
