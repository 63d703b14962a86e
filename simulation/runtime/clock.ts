import type { KernelClock } from "../kernel/options.js";

interface ContainerTimer {
  due: number;
  fire(): void;
  handle?: unknown;
  /** `shorten` leaves it alone. */
  isFixed?: true;
}

/** The clock of a lazily started container. It stays at the container's start time until its programs first block. */
export class ContainerClock implements KernelClock {
  private frozenAt: number | undefined;
  /** While the timers are held, the time up to which they have fired. */
  private heldAt: number | undefined;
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
  setTimeout(run: () => void, ms: number): ContainerTimer {
    const wait = this.frozenAt === undefined ? ms : Math.max(0, this.frozenAt + ms - this.time.now());
    const fire = (): void => {
      this.timers.delete(timer);
      this.onWakeUp?.(this.time.now() - timer.due);
      run();
    };
    const timer: ContainerTimer = { due: (this.heldAt ?? this.time.now()) + Math.max(wait, 0), fire };
    this.timers.add(timer);
    if (this.heldAt === undefined)
      timer.handle = this.time.setTimeout(fire, wait, this.isRoutine ? "background" : undefined);
    return timer;
  }

  setFixedTimeout(run: () => void, ms: number): unknown {
    return Object.assign(this.setTimeout(run, ms), { isFixed: true });
  }

  clearTimeout(timer: unknown): void {
    if (this.timers.delete(timer as ContainerTimer) && this.heldAt === undefined)
      this.time.clearTimeout((timer as ContainerTimer).handle);
  }

  /** From now on, only `skip` fires timers. */
  hold(): void {
    if (this.heldAt !== undefined) return;
    this.heldAt = this.time.now();
    for (const { handle } of this.timers) this.time.clearTimeout(handle);
  }

  nextDelayMs(): number {
    const next = this.listMovable().reduce((min, { due }) => Math.min(min, due), Number.POSITIVE_INFINITY);
    return next - (this.heldAt ?? this.time.now());
  }

  /** `now` does not follow, or keys would expire early, and volumes would keep times from the cluster's future. */
  skip(ms: number): void {
    if (this.heldAt === undefined) return;
    const until = this.heldAt + ms;
    this.heldAt = until;
    const dueTimers = [...this.timers].filter(({ due }) => due <= until).sort((a, b) => a.due - b.due);
    for (const timer of dueTimers) if (this.timers.has(timer)) timer.fire();
  }

  /** Brings all timers forward. Unlike after `hold`, they keep following the cluster's clock. As in `skip`, `now` stays. */
  shorten(ms: number): void {
    if (this.heldAt !== undefined) return;
    const now = this.time.now();
    const timers = this.listMovable().sort((a, b) => a.due - b.due);
    for (const timer of timers) {
      this.time.clearTimeout(timer.handle);
      timer.due -= ms;
      if (timer.due > now)
        timer.handle = this.time.setTimeout(timer.fire, timer.due - now, this.isRoutine ? "background" : undefined);
    }
    for (const timer of timers) if (timer.due <= now && this.timers.has(timer)) timer.fire();
  }

  private listMovable(): ContainerTimer[] {
    return [...this.timers].filter(({ isFixed }) => !isFixed || this.heldAt !== undefined);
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
