import type { ApiObject } from "../../api/kinds/object.js";
import type { Release } from "../../api/kinds/releases/types.js";
import type { WorkLength } from "../../api/machinery/budgets.js";
import type { Client, Informers } from "../client.js";
import type { EventNameGenerator } from "../events/names.js";
import type { WorkQueueMetrics } from "../workqueue/metrics.js";
import type { Heartbeats } from "./heartbeats.js";
import type { DecisionJournal } from "./journal.js";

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

/** The context that controllers start with. */
export interface ControllerContext {
  /** Sends its requests as `system:serviceaccount:kube-system:<name>-controller`, or as the given component. */
  readonly client: Client;
  readonly informers: Informers;
  /** The cluster's Kubernetes version and features. */
  readonly release: Release;
  readonly clock: Clock;
  readonly log: Logger;
  /** Returns the Event recorder for a component such as `statefulset-controller`. Only kubelets pass `host`. */
  recorder(component: string, host?: string): EventRecorder;
  /** Generates unique Event names, for components that write Events without a recorder. */
  readonly eventNames: EventNameGenerator;
  readonly heartbeats: Heartbeats;
  /** Where components record what they are waiting for, and why. */
  readonly journal: DecisionJournal;
  /** Seeded random numbers in [0,1), for jitter and names. */
  random(): number;
  /** Returns a seeded UUID, without affecting the sequence of `random`. */
  newUuid(): string;
  /**
   * True in a fork, and after a restart that defers starting the controllers. Earlier controllers have already handled
   * the existing objects, so Events are not repeated.
   */
  readonly isResumed?: boolean;
  /**
   * Whether the API server has a backlog of writes. New reconciles should then wait, because a queued key takes far
   * less memory than a running reconcile.
   */
  readonly hasWriteBacklog?: () => boolean;
  /** Whether the keys being enqueued belong to the initial sync after a restart, which has low priority. */
  readonly isInitialSync?: (() => boolean) | undefined;
  /** Counts work in progress, so that `settle` knows when the control plane is idle. */
  readonly activity: ActivityTracker;
  /** The metrics of all work queues, served at /metrics. */
  readonly queueMetrics: WorkQueueMetrics;
  /** The maximum retry backoff in milliseconds. Defaults to client-go's 1000 seconds. */
  readonly maxRetryDelayMs?: number;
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

/** Returned by a reconcile to requeue its key after a delay. `periodic` is passed to `Clock.setTimeout`. */
export type ReconcileResult =
  | { readonly requeueAfterMs: number; readonly periodic?: RecurringTimerKind }
  | undefined
  // biome-ignore lint/suspicious/noConfusingVoidType: an async function that returns nothing is the usual reconcile
  | void;

/**
 * Reconciles one key (`namespace/name` or `name`). If it throws, the key is retried with client-go's exponential
 * backoff, from 5 ms up to `maxRetryDelayMs`.
 */
export type Reconcile = (key: string) => Promise<ReconcileResult>;

export interface WorkQueue {
  /** Enqueues a key unless it is already queued. A key that is being reconciled runs again afterwards. */
  add(key: string): void;
  /** Enqueues a key after a delay. `periodic` is passed to `Clock.setTimeout`. */
  addAfter(key: string, ms: number, periodic?: RecurringTimerKind): void;
  stop(): void;
}

export interface QueueOptions {
  readonly name: string;
  /** How many keys run at a time; 1 by default. */
  readonly workers?: number;
  /**
   * Delays reconciles until the cluster is otherwise idle, by at most this many tasks. Use it if one reconcile can
   * handle many accumulated changes.
   */
  readonly batchDelayTasks?: number;
  /**
   * Selects the keys that `batchDelayTasks` applies to (all, by default). Enqueuing any other key also ends the delay of
   * the waiting keys.
   */
  canDelay?(key: string): boolean;
  /**
   * Returns the number of pods that reconciling a key reads. Keys with hundreds of pods are delayed, so that one
   * reconcile covers many changes.
   */
  podCountOf?(key: string): number;
  readonly reconcile: Reconcile;
}

/** A started controller. */
export interface RunningController {
  stop(): void;
}

/** A controller definition. `start` connects informers to a work queue and returns immediately. */
export interface Controller {
  readonly name: string;
  /**
   * Set if the controller reads every kind at startup. In a large cluster, it starts only after the other controllers
   * have handled new work.
   */
  readonly readsAllKinds?: true | undefined;
  start(ctx: ControllerContext): RunningController;
}
