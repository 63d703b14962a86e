import type { Time } from "../kernel/kernel.js";

/** How long the clock stays at the start time if the programs never block, in real milliseconds. */
const MAX_CATCH_UP_MS = 200;

/** The clock of a lazily started container. It stays at the container's start time until its programs first block. */
export class ContainerClock implements Time {
  private past: number | undefined;
  private readonly madeAt = performance.now();

  constructor(
    private readonly time: Time,
    startedAt: number,
    private readonly isRoutine = false,
  ) {
    if (startedAt < time.now()) this.past = startedAt;
  }

  now(): number {
    if (this.past !== undefined && performance.now() - this.madeAt > MAX_CATCH_UP_MS) this.catchUp();
    return this.past ?? this.time.now();
  }

  /** Timers that were due in the past run at once. */
  setTimeout(run: () => void, ms: number): unknown {
    const wait = this.past === undefined ? ms : Math.max(0, this.past + ms - this.time.now());
    return this.time.setTimeout(run, wait, this.isRoutine ? "periodic" : undefined);
  }

  clearTimeout(timer: unknown): void {
    this.time.clearTimeout(timer);
  }

  catchUp(): void {
    this.past = undefined;
  }
}
