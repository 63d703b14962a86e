/**
 * Notices when a cluster is *still*: none of its work can go on, because it has finished or waits for something else.
 * Work that can go on does so within a few turns of the event loop, so this counts turns and needs no clock.
 */

/** TLS within the process takes up to three turns from one packet to the next. */
const STILL_TURNS = 4;
/** A write loop has many commits, but few other tasks. */
const TASKS_PER_COMMIT = 10;
/** A cluster that is never still gets the results of host operations after this many tasks. */
const MAX_TASKS_BEFORE_RESULTS = 5000;

export interface ProgressWatcher {
  /** A caller hears of stillness later than a component, because the component may then have more to do. */
  readonly role: "component" | "caller";
  /** Called in each turn, until the cluster is still. */
  onTurn(isStill: boolean): void;
}

export class ProgressMonitor {
  tasksDone = 0;
  private hasMoved = false;
  private isCheckScheduled = false;
  /** The number of turns without progress that each watcher has seen. */
  private readonly watchers = new Map<ProgressWatcher, number>();
  private runningOperations = 0;
  /** The results of host operations that are held back, in the order in which the operations began. */
  private held: { readonly releases: (() => void)[]; readonly dueAt: number; quietTurns: number } | undefined;

  constructor(private readonly hasQueuedWrites: () => boolean) {}

  record(tasks: number): void {
    this.tasksDone += tasks;
    this.hasMoved = true;
    this.scheduleCheck();
  }

  /** Returns a function that removes the watcher. */
  watch(watcher: ProgressWatcher): () => void {
    this.watchers.set(watcher, 0);
    this.scheduleCheck();
    return () => void this.watchers.delete(watcher);
  }

  /** Keeps the cluster from being still until the operation has ended. */
  track<T>(operation: Promise<T>): Promise<T> {
    this.runningOperations++;
    return operation.finally(() => {
      this.runningOperations--;
      this.scheduleCheck();
    });
  }

  /** Resolves when all host operations have ended and nothing else moves, so that their duration changes no order. */
  whenResultsAreDue(): Promise<void> {
    this.held ??= { releases: [], dueAt: this.tasksDone + MAX_TASKS_BEFORE_RESULTS, quietTurns: 0 };
    const { releases } = this.held;
    this.record(0);
    return new Promise((release) => releases.push(release));
  }

  scheduleCheck(): void {
    if (this.isCheckScheduled || (this.watchers.size === 0 && !this.held)) return;
    this.isCheckScheduled = true;
    setImmediate(() => this.check());
  }

  private check(): void {
    if (this.hasQueuedWrites()) this.record(TASKS_PER_COMMIT);
    const { hasMoved } = this;
    const awaitsHost = this.runningOperations > 0 || this.held !== undefined;
    this.isCheckScheduled = false;
    this.hasMoved = false;
    if (hasMoved) this.scheduleCheck();
    this.releaseResults(hasMoved);
    for (const [watcher, previous] of [...this.watchers]) {
      if (!this.watchers.has(watcher)) continue;
      const quietTurns = hasMoved || awaitsHost ? 0 : previous + 1;
      const isStill = quietTurns >= (watcher.role === "caller" ? 2 * STILL_TURNS : STILL_TURNS);
      this.watchers.set(watcher, quietTurns);
      watcher.onTurn(isStill);
      if (!isStill && !awaitsHost) this.scheduleCheck();
    }
  }

  private releaseResults(hasMoved: boolean): void {
    const { held } = this;
    if (!held) return;
    held.quietTurns = hasMoved ? 0 : held.quietTurns + 1;
    if (held.quietTurns < STILL_TURNS && this.tasksDone < held.dueAt) this.scheduleCheck();
    else if (this.runningOperations === 0) {
      this.held = undefined;
      this.record(0);
      for (const release of held.releases) release();
    }
  }
}
