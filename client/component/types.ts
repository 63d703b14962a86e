import type { ApiObject } from "../../api/kinds/object.js";
import type { WorkLength } from "../../api/machinery/budgets.js";

/** An opaque timer handle. */
export type Timer = unknown;

/**
 * Marks a timer that recurs for as long as the cluster runs, so that settling does not wait for it. `periodic` is
 * internal work, such as leases and resyncs. `scheduled` is work that users wait for, such as a CronJob's next run.
 * `background` is the work of a pod that never finishes, such as a loop's `sleep`. Nobody waits for it, but advancing a
 * manual clock does not jump over it.
 */
export type RecurringTimerKind = "periodic" | "scheduled" | "background";

/**
 * A cluster's source of time. Controllers use it instead of `Date` and the global timers, so that tests can control
 * time.
 */
export interface Clock {
  /** Returns milliseconds since the epoch. It must never go backwards, because deadlines are computed from it. */
  now(): number;
  /** Sets a timer. `repeats` marks it as recurring, so that it does not count as remaining work. */
  setTimeout(run: () => void, ms: number, repeats?: RecurringTimerKind): Timer;
  /** Cancels a timer. */
  clearTimeout(timer: Timer | undefined): void;
}

/** A structured logger, compatible with pino. */
export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

/**
 * Writes core/v1 Events as client-go's recorder and correlator do. Recording never throws or blocks. As upstream, an
 * Event that cannot be written is lost.
 */
export interface EventRecorder {
  /** Records an Event. `fieldPath` identifies a part of the object, such as `spec.containers{nginx}`. */
  event(
    involvedObject: ApiObject,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
    fieldPath?: string,
  ): void;
}

export interface IdleLimits {
  /** For a call that needs only the controllers. A repeatable cluster still waits, to keep the order of its work. */
  readonly ignoresLongWork?: boolean;
  /** Gives up after this many tasks. */
  readonly maxTasks?: number;
  /** Gives up once work has waited this long, in real time, for something outside the cluster. */
  readonly outsideMs?: number;
  /** Ends the wait early. */
  until?(): boolean;
}

/** Tracks queued and running work. activity.ts defines the states, and api/machinery/budgets.ts defines a task. */
export interface ActivityTracker {
  /** Counts one task as being in progress, until the matching call of `end`. */
  begin(length?: WorkLength): void;
  end(length?: WorkLength): void;
  /** Reports work that goes on over many turns of the event loop, without a call of `begin` or `end`. */
  recordProgress(tasks: number): void;
  readonly tasksDone: number;
  readonly isBusy: boolean;
  /** Whether a caller, such as an advance of the clock, will go on once the cluster is idle. */
  readonly isAwaited: boolean;
  /** How often the cluster has become idle. */
  readonly idleCount: number;
  /** Whether the order of all work must be the same on every machine, as with a manual clock. */
  readonly isRepeatable: boolean;
  /** Set while an advance of the clock passes a time in which no object changes. Periodic work may then skip rounds. */
  maySkipRounds: boolean;
  /**
   * Waits for an operation that Node does in the background, such as file I/O, compression or an import. In a repeatable
   * cluster, its result arrives when nothing else can go on. The operation must end without the cluster's help.
   */
  awaitHost<T>(operation: Promise<T>, length?: WorkLength): Promise<T>;
  /** Resolves in the next turn in which nothing is queued or running. */
  whenIdle(): Promise<void>;
  /** Like `whenIdle`, but gives up on a write loop or a silent webhook. Resolves to whether the cluster is idle. */
  whenIdleWithin(limits?: IdleLimits): Promise<boolean>;
  /**
   * Resolves to true when the cluster is blocked or idle, or to false if the work does not end. Pending work may itself wait for
   * this. Components hear of it first, then callers, and then endless containers that wait for their turn.
   */
  whenBlocked(group: "component" | "caller" | "endlessTurn"): Promise<boolean>;
  /**
   * Calls `run` when no other work can go on, or after `maxTasks`. The caller must call `begin` before, and `end` when
   * the work is done.
   */
  defer(run: () => void, maxTasks: number): void;
}
