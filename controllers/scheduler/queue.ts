/**
 * The scheduling queue: active pods ordered by priority and waiting time, and unschedulable pods waiting for a change.
 * Source: pkg/scheduler/backend/queue.
 */
import type { Clock, Timer } from "../../client/component/types.js";
import type { SchedulerPlugin } from "./filters.js";
import type { PodInfo } from "./node-info.js";

interface QueuedPod {
  readonly key: string;
  readonly priority: number;
  /** Counts up as pods are added. Among pods of equal priority, the lowest number goes first. */
  readonly order: number;
}

/** A pod that fits on no node, and the plugins that rejected it. */
interface ParkedPod {
  readonly info: PodInfo;
  readonly plugins: ReadonlySet<SchedulerPlugin>;
  readonly since: number;
}

/**
 * The initial backoff after an error. A pod that is merely unschedulable gets no backoff. Upstream does the same when
 * its active queue is empty (SchedulerPopFromBackoffQ).
 */
const INITIAL_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 10_000;

export class SchedulingQueue {
  private readonly active = new Map<string, QueuedPod>();
  /** The active pods, sorted lazily. Entries that are no longer in `active` are skipped when popped. */
  private sorted: QueuedPod[] = [];
  private needsSort = false;
  private readonly parked = new Map<string, ParkedPod>();
  private readonly backoffTimers = new Map<string, Timer>();
  private readonly errorCounts = new Map<string, number>();
  private nextOrder = 0;

  constructor(
    private readonly clock: Clock,
    /** Called when a pod becomes active. */
    private readonly wake: () => void,
    private readonly priorityOf: (key: string) => number | undefined,
  ) {}

  /** Moves a pod to the active queue, or drops it if it no longer exists. */
  add(key: string): void {
    this.parked.delete(key);
    this.dropBackoff(key);
    if (this.active.has(key)) return;
    const priority = this.priorityOf(key);
    if (priority === undefined) return;
    const entry = { key, priority, order: this.nextOrder++ };
    this.active.set(key, entry);
    this.sorted.push(entry);
    this.needsSort = true;
    this.wake();
  }

  /** Takes the next pod out of the queue. */
  pop(): string | undefined {
    if (this.needsSort) {
      // Pods are popped from the end, so the highest priority and the longest wait go last.
      this.sorted.sort((a, b) => a.priority - b.priority || b.order - a.order);
      this.needsSort = false;
    }
    for (;;) {
      const entry = this.sorted.pop();
      if (!entry) return undefined;
      if (this.active.get(entry.key) !== entry) continue;
      this.active.delete(entry.key);
      return entry.key;
    }
  }

  get length(): number {
    return this.active.size;
  }

  has(key: string): boolean {
    return this.active.has(key) || this.parked.has(key) || this.backoffTimers.has(key);
  }

  /** Whether the pod is in backoff. */
  isInBackoff(key: string): boolean {
    return this.backoffTimers.has(key);
  }

  /** Puts an unschedulable pod aside until a change may help it. */
  addUnschedulable(info: PodInfo, plugins: ReadonlySet<SchedulerPlugin>): void {
    this.errorCounts.delete(info.key);
    this.parked.set(info.key, { info, plugins, since: this.clock.now() });
  }

  /** Requeues a pod with backoff after an error. */
  retry(key: string): void {
    if (this.backoffTimers.has(key)) return;
    const errors = this.errorCounts.get(key) ?? 0;
    this.errorCounts.set(key, errors + 1);
    const requeue = (): void => {
      this.backoffTimers.delete(key);
      this.add(key);
    };
    this.backoffTimers.set(
      key,
      this.clock.setTimeout(requeue, Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** errors)),
    );
  }

  /** Requeues an unschedulable pod with backoff. A change that may help it still activates it earlier. */
  retryIfUnschedulable(key: string): void {
    if (this.parked.has(key)) this.retry(key);
  }

  /** Activates the unschedulable pods that a change may help. */
  activateMatching(mayHelp: (info: PodInfo, plugins: ReadonlySet<SchedulerPlugin>) => boolean): void {
    for (const [key, { info, plugins }] of this.parked) if (mayHelp(info, plugins)) this.add(key);
  }

  activateIfUnschedulable(key: string): void {
    if (this.parked.has(key)) this.add(key);
  }

  /** Activates an unschedulable pod if a change to the pod itself may help it. */
  onPodUpdate(info: PodInfo, mayHelp: (plugins: ReadonlySet<SchedulerPlugin>) => boolean): void {
    const parked = this.parked.get(info.key);
    if (!parked) return;
    this.parked.set(info.key, { ...parked, info });
    if (mayHelp(parked.plugins)) this.add(info.key);
  }

  /** Activates the unschedulable pods that have waited for at least `ms`. */
  activateStale(ms: number): void {
    const cutoff = this.clock.now() - ms;
    for (const [key, parked] of this.parked) if (parked.since <= cutoff) this.add(key);
  }

  /** Forgets a pod that was bound or deleted. */
  remove(key: string): void {
    this.parked.delete(key);
    this.errorCounts.delete(key);
    this.dropBackoff(key);
    this.active.delete(key);
  }

  stop(): void {
    for (const timer of this.backoffTimers.values()) this.clock.clearTimeout(timer);
    this.backoffTimers.clear();
    this.active.clear();
    this.parked.clear();
    this.sorted = [];
  }

  private dropBackoff(key: string): void {
    const timer = this.backoffTimers.get(key);
    if (timer === undefined) return;
    this.clock.clearTimeout(timer);
    this.backoffTimers.delete(key);
  }
}
