/**
 * Keeps an endless container to its share of a core, by pausing it between time slices. The pauses are in real time.
 * They change nothing that is repeatable, because the cluster no longer waits for such a container.
 */

/** How much CPU time an endless container gets at full speed, because its work may yet end. */
const BURST_MS = { usual: 2000, expectedToEnd: 60_000 };
const CORES_WITHOUT_LIMIT = 0.1;
/** Even with a tiny limit, a program must react to its input. */
const MAX_PAUSE_MS = 1000;
/** A container gets a new burst once it has done no endless work for this long. */
const RECOVERY_MS = 2000;

export interface ThrottleTerms {
  limitInCores(): number | undefined;
  /** Whether the current work is of a kind that usually ends, such as a Job or a command of `exec`. */
  isExpectedToEnd(): boolean;
  /** Whether a server or its client is working through data. That ends with the data, however large it is. */
  isProcessingData(): boolean;
}

export class Throttle {
  /** Without terms, the container is never paused. */
  terms: ThrottleTerms | undefined;
  /** When the container may run again, from `performance.now()`. */
  private resumeAt: number | undefined;

  constructor(public usedMs = 0) {}

  get isActive(): boolean {
    if (!this.terms || this.usedMs < BURST_MS.usual || this.hasRecovered || this.terms.isProcessingData()) return false;
    return this.usedMs >= BURST_MS.expectedToEnd || !this.terms.isExpectedToEnd();
  }

  private get hasRecovered(): boolean {
    return this.resumeAt !== undefined && performance.now() > this.resumeAt + RECOVERY_MS;
  }

  /** Records CPU time that the container has just used while it was endless. */
  charge(cpuMs: number): void {
    if (this.terms?.isProcessingData()) return;
    const now = performance.now();
    this.usedMs = cpuMs + (this.hasRecovered ? 0 : this.usedMs);
    const cores = this.usedMs < BURST_MS.usual ? 1 : (this.terms?.limitInCores() ?? CORES_WITHOUT_LIMIT);
    const startedAt = Math.max(this.resumeAt ?? 0, now - cpuMs);
    this.resumeAt = Math.min(startedAt + cpuMs / cores, now + MAX_PAUSE_MS);
  }

  /** Calls `resume` when the container is no longer ahead of its share. Returns a function that cancels the call. */
  afterPause(resume: () => void): () => void {
    const pauseMs = (this.resumeAt ?? 0) - performance.now();
    const timer = pauseMs >= 1 && this.isActive ? setTimeout(resume, pauseMs) : undefined;
    if (!timer) resume();
    return () => clearTimeout(timer);
  }
}
