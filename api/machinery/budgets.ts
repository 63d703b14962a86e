/**
 * How much work each wait tolerates before it gives up. Work is counted instead of timed, so that a slow machine gets
 * the same result. The unit is the *task*: one reconcile, or as much work as 50 simple shell commands.
 */

/** Programs count in the finer steps of work.ts. */
export const STEPS_PER_TASK = 40_000;
/** A write loop has many commits, but few other tasks. */
export const TASKS_PER_COMMIT = 10;
/** Converts a limit that a caller states in milliseconds. */
export const TASKS_PER_MS = 5;

/** In tasks. A task is about 50 simple shell commands. */
export const BUDGETS = {
  /** A program's time slice. It takes a few milliseconds, so the API keeps responding. */
  slice: 25,
  /** A client waits for a server in an endless container. The server shares these slices with the loop. */
  reply: 50,
  /** A container has done nothing but spin, so it shares `endless` with the others that do. */
  spinning: 50,
  /** An endless container lets other work go first, but must not starve in a busy cluster. */
  endlessTurn: 100,
  /** A fork waits for a container that was busy in its origin, so that the commands before its loop have run. */
  knownBusy: 100,
  /** A controller gathers changes for one write. A large rollout must still show its progress. */
  batch: 500,
  /** A pod's status waits for a container, so that a program which crashes at once is never ready. More is long work. */
  brief: 1000,
  /** A component waits for a blocked cluster. This outlasts a brief wait for the container that owes it a reply. */
  component: 2000,
  /** The results of host operations are held back. This outlasts a component's wait, which may lead to more work. */
  hostResults: 5000,
  /** A container counts as endless. Ordinary scripts need far less, and a loop gets there in about a second. */
  endless: 10_000,
  /** A large cluster postpones its initial sync after a restart, so that a new rollout comes first. */
  initialSync: 15_000,
  /** A call waits for an idle cluster. This outlasts an endless container, and ends the wait for a write loop. */
  idle: 20_000,
  /** A caller waits for a blocked cluster. Giving up breaks a replay, so this covers a rollout of many pods. */
  caller: 50_000,
  /** A start waits for its controllers, which visit each object. The maximum is for a workload that keeps growing. */
  start: { base: 50_000, perObject: 25, max: 1_500_000 },
  /** A copy or stop waits for a database's init scripts. Giving up leaves partial data, so this covers a large dump. */
  firstStart: 100_000,
  /** A request waits until the kubelet of a large cluster has reached its pod, whose node may be offline. */
  podSync: 300_000,
  /** One advance of the clock runs the loops of pods. Otherwise, advancing by a year would never end. */
  advance: 400_000,
} as const;

/** Work is brief, unless a container has been busy with it for more than `BUDGETS.brief`. */
export type WorkLength = "brief" | "long";

export const inSteps = (tasks: number): number => tasks * STEPS_PER_TASK;
