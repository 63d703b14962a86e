import { maxBackdateMs } from "../container.js";
import type { KernelClock } from "../kernel/kernel.js";

/** The clock of a lazily started container. It stays at the container's start time until its programs first block. */
export class ContainerClock implements KernelClock {
  private frozenAt: number | undefined;
  private frozenUntil = 0;

  constructor(
    private readonly time: KernelClock,
    startedAt: number,
    /** Whether the container's timers are scheduled as periodic background work. */
    private readonly isRoutine = false,
  ) {
    if (startedAt < time.now()) this.backdate(startedAt);
  }

  now(): number {
    if (this.frozenAt !== undefined && performance.now() > this.frozenUntil) this.backdate(undefined);
    return this.frozenAt ?? this.time.now();
  }

  /**
   * Schedules a timer. While the clock is frozen, the delay counts from the container's start time, so the timer may be
   * due at once.
   */
  setTimeout(run: () => void, ms: number): unknown {
    const wait = this.frozenAt === undefined ? ms : Math.max(0, this.frozenAt + ms - this.time.now());
    return this.time.setTimeout(run, wait, this.isRoutine ? "periodic" : undefined);
  }

  clearTimeout(timer: unknown): void {
    this.time.clearTimeout(timer);
  }

  /** Freezes the clock at an earlier time, or lets it show the cluster's current time again. */
  backdate(time: number | undefined): void {
    this.frozenAt = time;
    if (time !== undefined) this.frozenUntil = performance.now() + maxBackdateMs(this.time.now() - time);
  }
}
