import type { Release } from "../../api/kinds/releases/types.js";
import type { Client, Informers } from "../client.js";
import type { Heartbeats } from "../component/heartbeats.js";
import type { ActivityTracker, Clock, EventRecorder, Logger, RecurringTimerKind } from "../component/types.js";
import type { EventNameGenerator } from "../events/names.js";
import type { DecisionJournal } from "../explanations/journal.js";
import type { WorkQueueMetrics } from "./queue-metrics.js";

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
