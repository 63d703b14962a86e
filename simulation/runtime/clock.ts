import type { KernelClock } from "../kernel/kernel.js";

interface ContainerTimer {
  readonly due: number;
  handle?: unknown;
}

/** The clock of a lazily started container. It stays at the container's start time until its programs first block. */
export class ContainerClock implements KernelClock {
  private frozenAt: number | undefined;
  private readonly timers = new Set<ContainerTimer>();

  constructor(
    private readonly time: KernelClock,
    startedAt: number,
    /** Whether the container's timers are scheduled as background work. */
    private readonly isRoutine: boolean,
    /** Called before a timer fires, with how late it is. */
    private readonly onWakeUp?: (lateMs: number) => void,
  ) {
    if (startedAt < time.now()) this.backdate(startedAt);
  }

  now(): number {
    return this.frozenAt ?? this.time.now();
  }

  /**
   * Schedules a timer. While the clock is frozen, the delay counts from the container's start time, so the timer may be
   * due at once.
   */
  setTimeout(run: () => void, ms: number): unknown {
    const wait = this.frozenAt === undefined ? ms : Math.max(0, this.frozenAt + ms - this.time.now());
    const timer: ContainerTimer = { due: this.time.now() + Math.max(wait, 0) };
    const fire = (): void => {
      this.timers.delete(timer);
      this.onWakeUp?.(this.time.now() - timer.due);
      run();
    };
    this.timers.add(timer);
    timer.handle = this.time.setTimeout(fire, wait, this.isRoutine ? "background" : undefined);
    return timer;
  }

  clearTimeout(timer: unknown): void {
    if (this.timers.delete(timer as ContainerTimer)) this.time.clearTimeout((timer as ContainerTimer).handle);
  }

  hasTimerBy(time: number): boolean {
    for (const { due } of this.timers) if (due <= time) return true;
    return false;
  }

  /** Freezes the clock at an earlier time, or lets it show the cluster's current time again. */
  backdate(time: number | undefined): void {
    this.frozenAt = time;
  }
}
