import { isEngineError } from "../../api/machinery/engine-errors.js";
import { type ApiObject, splitKey } from "../api.js";
import type { Informer } from "../client.js";
import type { RecurringTimerKind, Timer } from "../component/types.js";
import { WorkQueueMetrics } from "../controller/queue-metrics.js";
import type { ControllerContext, QueueOptions, RunningController, WorkQueue } from "../controller/types.js";
import { exponentialBackoff } from "./backoff.js";
import { PendingKeys } from "./pending-keys.js";

/**
 * The reconcile of a workload with at least this many pods is delayed by `DELAY_TASKS_PER_POD`. That is about ten
 * times as long as the reconcile takes.
 */
const LARGE_WORKLOAD_PODS = 500;
const DELAY_TASKS_PER_POD = 0.3;

/**
 * Whether more work may start in this event loop turn. The first two items are always allowed, so that no controller
 * starves.
 */
export const canStartWork = (ctx: Pick<ControllerContext, "hasWriteBacklog">, startedCount: number): boolean =>
  startedCount < 2 || !ctx.hasWriteBacklog?.();

/** Creates a `QueueOptions.podCountOf` callback, which looks up the key's object and passes it to `size`. */
export const podCountBy =
  <T extends ApiObject>(informer: Informer<T>, size: (object: T) => number | undefined) =>
  (key: string): number => {
    const { namespace, name } = splitKey(key);
    const object = informer.get(namespace, name);
    return (object && size(object)) ?? 0;
  };

/** The timers of `addAfter`. Each key keeps only its earliest timer. */
class RequeueTimers {
  private readonly byKey = new Map<string, { due: number; timer: Timer; repeats?: RecurringTimerKind }>();

  constructor(
    private readonly ctx: Pick<ControllerContext, "clock">,
    private readonly onDue: (key: string) => void,
  ) {}

  schedule(key: string, ms: number, periodic?: RecurringTimerKind): void {
    const { clock } = this.ctx;
    const existing = this.byKey.get(key);
    // A clock may jump over a "periodic" timer, so the other recurring kinds replace it. The earlier due time is kept.
    const isPromoted = existing?.repeats === "periodic" && (periodic === "scheduled" || periodic === "background");
    const requestedDue = clock.now() + ms;
    const due = isPromoted ? Math.min(requestedDue, existing.due) : requestedDue;
    if (existing && existing.due <= due && !isPromoted) return;

    if (existing) clock.clearTimeout(existing.timer);
    const requeue = (): void => {
      this.byKey.delete(key);
      this.onDue(key);
    };
    const timer = clock.setTimeout(requeue, due - clock.now(), periodic);
    this.byKey.set(key, { due, timer, repeats: periodic });
  }

  clear(): void {
    for (const { timer } of this.byKey.values()) this.ctx.clock.clearTimeout(timer);
    this.byKey.clear();
  }
}

/**
 * Creates a controller's FIFO work queue. Keys are deduplicated, and no key is reconciled concurrently. Processing
 * starts after the current event loop turn, so simultaneous changes cause one reconcile.
 */
export function createWorkQueue(
  ctx: Pick<ControllerContext, "clock" | "log" | "activity"> &
    Partial<Pick<ControllerContext, "queueMetrics" | "maxRetryDelayMs" | "hasWriteBacklog" | "isInitialSync">>,
  options: QueueOptions,
): WorkQueue {
  const workers = options.workers ?? 1;
  const backoff = exponentialBackoff(undefined, ctx.maxRetryDelayMs);
  const { batchDelayTasks } = options;
  const isBatched = batchDelayTasks !== undefined;
  const metrics = (ctx.queueMetrics ?? new WorkQueueMetrics()).forQueue(options.name);

  /**
   * The keys that need a reconcile, each with the time at which it was added. So that `settle()` waits for them, the
   * queue calls `ctx.activity.begin()` for each added key or, if `batchDelayTasks` is set, for each scheduled batch.
   */
  const dirty = new Map<string, number>();
  const running = new Set<string>();
  /** The dirty keys that are ready for a worker: they are neither running nor delayed for their size. */
  const waiting = new PendingKeys();
  /** The waiting keys that are exempt from `batchDelayTasks`. */
  const urgent = new Set<string>();
  const requeueTimers = new RequeueTimers(ctx, (key) => add(key));
  /** Whether processing is scheduled for the end of this turn (`soon`), and for when the cluster is idle (`quiet`). */
  const scheduled = { soon: false, quiet: false };
  let stopped = false;

  const scheduleWorkers = (): void => {
    if (stopped || waiting.isEmpty || running.size >= workers) return;
    const when = isBatched && urgent.size === 0 ? "quiet" : "soon";
    if (scheduled[when]) return;
    scheduled[when] = true;
    if (isBatched) ctx.activity.begin();
    const run = (): void => {
      scheduled[when] = false;
      startWorkers();
      if (isBatched) ctx.activity.end();
    };
    if (when === "soon") setImmediate(run);
    else ctx.activity.defer(run, batchDelayTasks as number);
  };

  const startWorkers = (): void => {
    if (stopped) return;
    waiting.take((taken) => running.size < workers && canStartWork(ctx, taken), processKey);
    scheduleWorkers();
  };

  const markWaiting = (key: string): void => {
    waiting.add(key);
    if (options.canDelay?.(key) === false) urgent.add(key);
  };

  /** Queues a key. The key of a large workload is delayed first, so that one reconcile covers many changes. */
  const enqueue = (key: string): void => {
    const size = options.podCountOf?.(key) ?? 0;
    if (size < LARGE_WORKLOAD_PODS) {
      markWaiting(key);
      return;
    }
    // In a batched queue, dirty keys do not count as activity, so count this delay instead.
    if (isBatched) ctx.activity.begin();
    ctx.activity.defer(() => {
      if (!stopped) markWaiting(key);
      scheduleWorkers();
      if (isBatched) ctx.activity.end();
    }, size * DELAY_TASKS_PER_POD);
  };

  const retryWithBackoff = (key: string, error: unknown): void => {
    const delay = backoff.nextDelayMs(key);
    // Conflicts and refusals are routine, but an error of the engine is a bug.
    ctx.log[isEngineError(error) ? "error" : "debug"](
      { queue: options.name, key, delay, error: error instanceof Error ? error.message : String(error) },
      "reconcile failed, will retry",
    );
    addAfter(key, delay);
  };

  const processKey = async (key: string): Promise<void> => {
    const startTime = performance.now();
    metrics.queueDuration.observe((startTime - (dirty.get(key) ?? startTime)) / 1000);
    metrics.depth--;
    dirty.delete(key);
    urgent.delete(key);
    running.add(key);
    // Without batching, `add` has already begun the key's activity.
    if (isBatched) ctx.activity.begin();

    try {
      const result = await options.reconcile(key);
      backoff.forget(key);
      if (result) addAfter(key, result.requeueAfterMs, result.periodic);
    } catch (error) {
      if (!stopped) retryWithBackoff(key, error);
    }

    running.delete(key);
    metrics.workDuration.observe((performance.now() - startTime) / 1000);
    if (dirty.has(key) && !stopped) enqueue(key);
    scheduleWorkers();
    ctx.activity.end();
  };

  const add = (key: string): void => {
    if (stopped) return;
    const isInitialSync = ctx.isInitialSync?.() === true;
    if (!dirty.has(key)) {
      dirty.set(key, performance.now());
      metrics.adds++;
      metrics.depth++;
      if (!isBatched) ctx.activity.begin();
    } else {
      // The key is already queued. Continue only to promote it from low to normal priority.
      const isPromoted = !isInitialSync && waiting.removeLowPriority(key);
      if (!isPromoted) return;
    }

    // A key that is being reconciled is requeued when it finishes.
    if (running.has(key)) return;
    // The initial sync after a restart has low priority.
    if (isInitialSync) waiting.addLowPriority(key);
    else enqueue(key);
    scheduleWorkers();
  };

  const addAfter = (key: string, ms: number, periodic?: RecurringTimerKind): void => {
    if (stopped) return;
    metrics.retries++;
    if (ms <= 0) add(key);
    else requeueTimers.schedule(key, ms, periodic);
  };

  return {
    add,
    addAfter,
    stop() {
      if (stopped) return;
      stopped = true;
      requeueTimers.clear();
      // End the activity of the keys that will now never be reconciled. Running reconciles end their own.
      if (!isBatched) {
        for (const _ of dirty) ctx.activity.end();
      }
      metrics.depth -= dirty.size;
      dirty.clear();
      waiting.clear();
    },
  };
}

/** Combines stop functions, which run in order, into a running controller. */
export const toRunningController = (...cleanups: readonly (() => void)[]): RunningController => ({
  stop() {
    for (const stop of cleanups) stop();
  },
});
