import type { KernelOptions } from "../kernel/kernel.js";

type KernelWork = KernelOptions["activity"];

/**
 * After a container has been continuously busy for this long in real time, it is reported as idle. The limit is needed
 * because some programs never block.
 */
const MAX_BUSY_MS = 2000;
/**
 * A pause shorter than this does not restart the busy time limit. An endless loop that writes output pauses briefly
 * whenever it waits for its reader.
 */
const MIN_IDLE_MS = 20;

/**
 * Wraps a container's busy notifications with a time limit, so that an endless loop cannot block callers that wait for
 * the cluster to become idle.
 */
export const limitBusyTime = (work: KernelWork): BusyTimeLimiter => new BusyTimeLimiter(work);

export class BusyTimeLimiter implements KernelWork {
  private busySince = 0;
  private idleSince = Number.NEGATIVE_INFINITY;
  private isReportedBusy = false;
  /**
   * The timer for the time limit. It is left running between busy periods instead of being recreated, because programs
   * block and resume very often.
   */
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly work: KernelWork) {}

  readonly begin = (): void => {
    const now = performance.now();
    if (now - this.idleSince > MIN_IDLE_MS) this.busySince = now;
    const remainingMs = this.busySince + MAX_BUSY_MS - now;
    if (remainingMs <= 0) return;
    this.isReportedBusy = true;
    this.work.begin();
    if (!this.timer) this.startTimer(remainingMs);
  };

  readonly end = (): void => {
    this.idleSince = performance.now();
    this.reportIdle();
  };

  /** Counts a sleep as a pause of its nominal length, because it takes no real time while a manual clock advances. */
  noteSleep(ms: number): void {
    this.idleSince -= ms;
  }

  private reportIdle(): void {
    if (!this.isReportedBusy) return;
    this.isReportedBusy = false;
    this.work.end();
  }

  private startTimer(delayMs: number): void {
    this.timer = setTimeout(() => this.checkLimit(), delayMs);
    this.timer.unref();
  }

  private checkLimit(): void {
    this.timer = undefined;
    // Time remains if a new busy period has begun since the timer was started.
    const remainingMs = this.busySince + MAX_BUSY_MS - performance.now();
    if (this.isReportedBusy && remainingMs > 0) this.startTimer(remainingMs);
    else this.reportIdle();
  }
}
